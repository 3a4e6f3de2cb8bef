package dev.pleach.dist;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Collects the licence texts and notices of an installation's jars in its folder {@code licenses}.
 * The texts come from the jars, and from {@code packaging/dist/src/licenses} where a jar lacks
 * them.
 */
final class Licenses {
  static final String FOLDER = "licenses";

  private static final String INDEX = "THIRD-PARTY.md";
  private static final Pattern TEXT =
      Pattern.compile("(?i)META-INF/(.*/)?[^/]*(LICEN[SC]E|NOTICE|COPYING)[^/]*(?<!\\.class)");

  /** Libraries under the Apache License 2.0 whose jars do not contain its text. */
  private static final Set<String> APACHE = Set.of("jspecify", "picocli", "webrtc-java");

  private Licenses() {}

  /**
   * Writes the index and the texts for the jars in the folder {@code lib} of an installation.
   *
   * @throws IllegalStateException if a third-party jar has no licence text
   */
  static void collect(SourceTree sources, Path installation) throws IOException {
    Path licenses = installation.resolve(FOLDER);
    Files.copy(sources.file(FOLDER).resolve(INDEX), installation.resolve(INDEX));
    copyCommittedTexts(sources.file(FOLDER), licenses);
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(installation.resolve("lib"), "*.jar")) {
      for (Path jar : jars) {
        String library = libraryOf(jar);
        Path folder = licenses.resolve(library);
        extractTexts(jar, folder);
        if (APACHE.contains(library)) {
          Files.createDirectories(folder);
          Files.copy(sources.root().resolve("LICENSE"), folder.resolve("LICENSE.Apache"));
        }
        if (!isOwn(jar) && !hasLicense(folder)) {
          throw new IllegalStateException(
              jar.getFileName()
                  + " has no licence text; see packaging/dist/src/licenses/README.md");
        }
      }
    }
  }

  /** Returns the name of a jar's folder: the artifact id, or one name for all of Netty's jars. */
  static String libraryOf(Path jar) {
    String artifact = jar.getFileName().toString().replaceFirst("(-\\d.*)?\\.jar$", "");
    return artifact.startsWith("netty-") ? "netty" : artifact;
  }

  private static boolean isOwn(Path jar) {
    return libraryOf(jar).startsWith("pleach-");
  }

  private static void copyCommittedTexts(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (!from.equals(file.getParent())) {
          Path copy = to.resolve(from.relativize(file));
          Files.createDirectories(copy.getParent());
          Files.copy(file, copy);
        }
      }
    }
  }

  /**
   * Extracts the licence texts of a jar. Pleach's own jars are searched too, because they can embed
   * third-party code.
   */
  private static void extractTexts(Path jar, Path folder) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        String name = entry.getName();
        if (TEXT.matcher(name).matches() && !(isOwn(jar) && name.equals("META-INF/LICENSE"))) {
          Path text = folder.resolve(name.replaceAll("META-INF/(maven/[^/]+/[^/]+/)?", ""));
          Files.createDirectories(text.getParent());
          try (InputStream in = zip.getInputStream(entry)) {
            // Several jars can share a folder and contain the same file.
            Files.write(text, in.readAllBytes());
          }
        }
      }
    }
  }

  /** Returns true if a folder contains a licence text. A notice alone is not a licence text. */
  private static boolean hasLicense(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return false;
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> file.getFileName().toString().toUpperCase(Locale.ROOT))
          .anyMatch(name -> name.matches("(LICEN[SC]E|COPYING).*"));
    }
  }
}
