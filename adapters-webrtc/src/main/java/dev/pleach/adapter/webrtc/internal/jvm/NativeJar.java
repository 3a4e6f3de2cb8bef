package dev.pleach.adapter.webrtc.internal.jvm;

import dev.onvoid.webrtc.RTCConfiguration;
import dev.pleach.port.support.internal.NativeLibraryFolder;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/**
 * The jar that contains the native WebRTC library of one platform. The archives, the container
 * image and the Debian package do not include this jar.
 *
 * @param classifier the Maven classifier of the jar, such as {@code linux-x86_64}
 */
record NativeJar(String classifier) {
  private static final String LIBRARY_NAME = "webrtc-java";
  private static final String LOADER_CLASS = "dev.onvoid.webrtc.internal.NativeLoader";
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

  private String libraryFile() {
    return System.mapLibraryName(LIBRARY_NAME + "-" + classifier);
  }

  /**
   * Unpacks the library into a folder, and loads the library. The loader of webrtc-java supports
   * only the temporary folder, so this method also adds the library to the private set of libraries
   * that the loader skips.
   */
  void loadFrom(Path parent) throws IOException, ReflectiveOperationException {
    ClassLoader loader = RTCConfiguration.class.getClassLoader();
    Field loaded = Class.forName(LOADER_CLASS, true, loader).getDeclaredField("LOADED_LIB_SET");
    loaded.setAccessible(true);
    try (InputStream library = loader.getResourceAsStream(libraryFile());
        NativeLibraryFolder folder = NativeLibraryFolder.createIn(parent)) {
      if (library == null) {
        throw new FileNotFoundException(libraryFile());
      }
      Path file = folder.path().resolve(libraryFile());
      Files.copy(library, file);
      System.load(file.toString());
    }
    Set.class.getMethod("add", Object.class).invoke(loaded.get(null), LIBRARY_NAME);
  }

  /** Returns instructions for adding the jar, or empty if the jar is on the class path. */
  Optional<String> remedyIfAbsent() {
    if (RTCConfiguration.class.getClassLoader().getResource(libraryFile()) != null) {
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
    } catch (IOException _) {
      // The instructions are still useful with a placeholder.
    }
    return properties.getProperty("version", "VERSION");
  }
}
