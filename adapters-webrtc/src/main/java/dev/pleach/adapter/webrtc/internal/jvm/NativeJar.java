package dev.pleach.adapter.webrtc.internal.jvm;

import dev.onvoid.webrtc.RTCConfiguration;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;

/**
 * The jar that contains the native WebRTC library of one platform. The archives, the container
 * image and the Debian package do not include this jar.
 *
 * @param classifier the Maven classifier of the jar, such as {@code linux-x86_64}
 */
record NativeJar(String classifier) {
  private static final String MAVEN_PROPERTIES =
      "/META-INF/maven/dev.onvoid.webrtc/webrtc-java/pom.properties";

  static NativeJar ofThisSystem() {
    return of(System.getProperty("os.name", ""), System.getProperty("os.arch", ""));
  }

  /**
   * Returns the jar for the given values of the system properties {@code os.name} and {@code
   * os.arch}.
   */
  static NativeJar of(String system, String processor) {
    String family = system.toLowerCase(Locale.ROOT).replace("mac os", "macos");
    String architecture =
        switch (processor) {
          case "amd64" -> "x86_64";
          case "arm64" -> "aarch64";
          case "arm" -> "aarch32";
          default -> processor;
        };
    return new NativeJar(family.replaceFirst(" .*", "") + "-" + architecture);
  }

  /** Returns instructions for adding the jar, or empty if the jar is on the class path. */
  Optional<String> remedyIfAbsent() {
    String library = System.mapLibraryName("webrtc-java-" + classifier);
    if (RTCConfiguration.class.getClassLoader().getResource(library) != null) {
      return Optional.empty();
    }
    String version = version();
    String folder =
        classifier.startsWith("windows")
            ? "the folder lib of the installation"
            : "/usr/local/lib/pleach";
    return Optional.of(
        String.format(
            "the native library is not installed. For an installed node, copy"
                + " webrtc-java-%1$s-%2$s.jar (Maven: dev.onvoid.webrtc:webrtc-java:%1$s:jar:%2$s)"
                + " into %3$s; for a program, add the jar to the class path. See how-to/operate/webrtc.md",
            version, classifier, folder));
  }

  /** Returns the version of the Java classes, which the native library must match. */
  private static String version() {
    Properties properties = new Properties();
    try (InputStream in = RTCConfiguration.class.getResourceAsStream(MAVEN_PROPERTIES)) {
      if (in != null) {
        properties.load(in);
      }
    } catch (IOException e) {
      // The instructions are still useful with a placeholder.
    }
    return properties.getProperty("version", "VERSION");
  }
}
