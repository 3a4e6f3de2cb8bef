package dev.pleach.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A folder with all that runs on one system: archive, image and package each hold it. */
record Installation(Platform platform, Path folder) {
  static Installation make(Sources sources, Jdk jdk) throws IOException {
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
      copy(ClassList.of(sources), folder.resolve("lib"));
    }
    copy(sources.file("service/pleach.properties"), folder.resolve("etc"));
    if (platform.isLinux()) {
      copy(sources.file("service/pleach.service"), folder.resolve("etc"));
    }
    copy(sources.root().resolve("LICENSE"), folder);
    Licenses.collect(sources, folder);
    RuntimeSource.write(jdk, folder.resolve(Licenses.FOLDER).resolve("runtime"));
    // All pages, since those for operators link to the others.
    try (Stream<Path> files = Files.walk(sources.root().resolve("docs"))) {
      for (Path page : files.filter(Files::isRegularFile).toList()) {
        copy(page, folder.resolve(sources.root().relativize(page).getParent()));
      }
    }
    return new Installation(platform, folder);
  }

  /** Its files, by their names below the folder. */
  SortedMap<String, Path> files() throws IOException {
    SortedMap<String, Path> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(folder)) {
      all.filter(Files::isRegularFile)
          .forEach(file -> files.put(folder.relativize(file).toString().replace('\\', '/'), file));
    }
    return files;
  }

  /** The permissions of a file, by its name: the system that builds may have none. */
  static int mode(String name) {
    return name.matches("(runtime/)?bin/.*|runtime/lib/(jspawnhelper|jexec)") ? 0755 : 0644;
  }

  private static void copy(Path file, Path into) throws IOException {
    Files.copy(file, Files.createDirectories(into).resolve(file.getFileName()));
  }
}
