package dev.pleach.node.internal.demo;

import dev.pleach.inspector.internal.text.Failures;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the files that the build of the browser module provides to the demo page: the npm package,
 * and the unpacked WebJars of the editor.
 */
final class PageLibraries {
  private static final String WEB_JARS = "demo-libraries/META-INF/resources/webjars";

  private final Map<String, Path> files = new TreeMap<>();
  private final Map<String, Path> licenses = new TreeMap<>();

  PageLibraries(Path npmPackage) {
    Path webJars = npmPackage.resolveSibling(WEB_JARS);
    requireBuilt(npmPackage.resolve("pleach.wasm"), "the WebAssembly engine");
    requireBuilt(webJars, "the editor");
    for (Path file : listOldestFirst(npmPackage)) {
      String name = file.getFileName().toString();
      // The inspector's subfolder has scripts with the same names as those of the package.
      boolean isTopLevel = npmPackage.relativize(file).getNameCount() == 1;
      if (isTopLevel && (name.endsWith(".js") || name.endsWith(".wasm"))) {
        files.put("pleach/" + name, file);
      }
    }
    // The latest version of a library replaces the versions that earlier builds have unpacked.
    for (Path file : listOldestFirst(webJars)) {
      String library = webJars.relativize(file).getName(0).toString();
      if (file.endsWith("LICENSE")) {
        licenses.put(library, file);
      } else {
        files.put("libraries/" + library + "/" + file.getFileName(), file);
      }
    }
  }

  private static void requireBuilt(Path path, String description) {
    if (!Files.exists(path)) {
      throw new Failures.FailedException(
          description
              + " is missing at "
              + path
              + "; run './mvnw -pl browser -am -Dmaven.test.skip package'");
    }
  }

  private static List<Path> listOldestFirst(Path folder) {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile)
          .sorted(Comparator.comparingLong(file -> file.toFile().lastModified()))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + folder, e);
    }
  }

  /** Returns the scripts, styles and WebAssembly modules, by their URL relative to the page. */
  Map<String, Path> files() {
    return Map.copyOf(files);
  }

  /** Returns the licence notices of the editor's libraries as one text. */
  String readLicenses() throws IOException {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, Path> license : licenses.entrySet()) {
      text.append("# " + license.getKey() + "\n\n" + Files.readString(license.getValue()) + "\n");
    }
    return text.toString();
  }
}
