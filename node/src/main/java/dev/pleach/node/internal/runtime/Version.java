package dev.pleach.node.internal.runtime;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import picocli.CommandLine.IVersionProvider;

/** Reads the version of the program from its jar manifest. */
public final class Version implements IVersionProvider {
  @Override
  public String[] getVersion() {
    return new String[] {"pleach " + text()};
  }

  public static String text() {
    String version = Version.class.getPackage().getImplementationVersion();
    return version == null ? "(from sources)" : version;
  }

  /**
   * Returns a checksum of Pleach's own jars, or "unknown" if the program does not run from a jar.
   */
  public static String buildId() {
    try {
      return buildId(
          Path.of(Version.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
    } catch (IOException | URISyntaxException | RuntimeException _) {
      return "unknown";
    }
  }

  static String buildId(Path jar) throws IOException {
    CRC32 checksum = new CRC32();
    checksum.update(Files.readAllBytes(jar));
    // The libraries are in "lib" in a source tree, and next to the jar in an installation.
    Path folder = jar.resolveSibling(Files.isDirectory(jar.resolveSibling("lib")) ? "lib" : ".");
    try (Stream<Path> libraries = Files.list(folder)) {
      for (Path library : libraries.sorted().toList()) {
        if (String.valueOf(library.getFileName()).matches("pleach-.*\\.jar")) {
          checksum.update(Files.readAllBytes(library));
        }
      }
    }
    return "%08x".formatted(checksum.getValue());
  }
}
