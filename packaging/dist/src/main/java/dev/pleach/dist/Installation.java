package dev.pleach.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A folder with all files that run on one platform. The archive, the image and the package each
 * contain this folder.
 */
record Installation(Platform platform, Path folder) {
  static Installation create(SourceTree sources, Jdk jdk) throws IOException {
    Platform platform = jdk.platform();
    Path folder = sources.work().resolve(platform.label());
    jdk.link(folder.resolve("runtime"));
    Jars.copy(sources, platform, folder);
    if (platform.isWindows()) {
      String script = Files.readString(sources.file("launcher/pleach.cmd"));
      Files.createDirectories(folder.resolve("bin"));
      Files.writeString(folder.resolve("bin/pleach.cmd"), script.replaceAll("\r?\n", "\r\n"));
    } else {
      copy(sources.file("launcher/pleach"), folder.resolve("bin"));
      copy(sources.file("launcher/jvm.sh"), folder.resolve("lib"));
    }
    copy(sources.file("service/pleach.properties"), folder.resolve("etc"));
    if (platform.isLinux()) {
      copy(sources.file("service/pleach.service"), folder.resolve("etc"));
    }
    copy(sources.root().resolve("LICENSE"), folder);
    Licenses.collect(sources, folder);
    RuntimeSource.write(jdk, folder.resolve(Licenses.FOLDER).resolve("runtime"));
    // Copies all pages, because the pages for operators link to the other pages.
    try (Stream<Path> files = Files.walk(sources.root().resolve("docs"))) {
      for (Path page : files.filter(Files::isRegularFile).toList()) {
        copy(page, folder.resolve(sources.root().relativize(page).getParent()));
      }
    }
    return new Installation(platform, folder);
  }

  /** Returns the files, by their paths relative to the folder. */
  SortedMap<String, Path> files() throws IOException {
    SortedMap<String, Path> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      all.filter(Files::isRegularFile)
          .forEach(file -> files.put(folder.relativize(file).toString().replace('\\', '/'), file));
    }
    return files;
  }

  /**
   * Returns the permissions of a file. They are derived from its name, because the build system may
   * not support permissions.
   */
  static int mode(String name) {
    return name.matches("(runtime/)?bin/.*|runtime/lib/(jspawnhelper|jexec)") ? 0755 : 0644;
  }

  private static void copy(Path file, Path into) throws IOException {
    Files.copy(file, Files.createDirectories(into).resolve(file.getFileName()));
  }
}
