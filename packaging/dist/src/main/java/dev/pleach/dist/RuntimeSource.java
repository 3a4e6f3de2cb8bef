package dev.pleach.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * Records where the source code of a bundled Java runtime is. The runtime is under the GPL, and
 * {@code jlink} keeps neither the vendor nor the revision of the JDK.
 */
final class RuntimeSource {
  private static final String HEADING =
      """
      The folder "runtime" was made with jlink from the JDK below. Its licences are in runtime/legal.

      """;

  /** The entries of a JDK's file {@code release} that identify the build. */
  private static final List<String> KEYS =
      List.of(
          "IMPLEMENTOR",
          "IMPLEMENTOR_VERSION",
          "JAVA_VERSION",
          "JAVA_RUNTIME_VERSION",
          "OS_NAME",
          "OS_ARCH",
          "SOURCE_REPO",
          "SOURCE",
          "BUILD_SOURCE_REPO",
          "BUILD_SOURCE");

  private RuntimeSource() {}

  /** Writes {@code SOURCE.txt} into the folder, and the copyright file of a packaged JDK. */
  static void write(Jdk jdk, Path folder) throws IOException {
    Properties release = Jdk.release(jdk.home());
    StringBuilder text = new StringBuilder(HEADING);
    for (String key : KEYS) {
      if (!release.getProperty(key, "").isBlank()) {
        text.append(key + ": " + release.getProperty(key) + "\n");
      }
    }
    Files.createDirectories(folder);
    Optional<String> systemPackage = systemPackage(jdk);
    if (systemPackage.isPresent()) {
      text.append("\nThe source code is this source package of the distribution IMPLEMENTOR:\n")
          .append("apt-get source " + Dpkg.source(systemPackage.get()) + "\n");
      Files.copy(Dpkg.copyright(systemPackage.get()), folder.resolve("copyright"));
    } else if (release.containsKey("SOURCE_REPO") && !release.getProperty("SOURCE", "").isBlank()) {
      text.append("\nThe source code is the revision SOURCE of the repository SOURCE_REPO.\n");
    } else {
      text.append("\nIMPLEMENTOR publishes the source code of this version.\n");
      System.out.printf(
          "%s names no source repository: get its source code from its vendor before you publish"
              + " the files for %s%n",
          jdk.home(), jdk.platform().label());
    }
    Files.writeString(folder.resolve("SOURCE.txt"), text);
  }

  private static Optional<String> systemPackage(Jdk jdk) throws IOException {
    Path release = jdk.home().resolve("release").toRealPath();
    return Dpkg.isAvailable()
        ? Dpkg.packagesOf(List.of(release)).stream().findFirst()
        : Optional.empty();
  }
}
