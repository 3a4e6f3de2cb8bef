package dev.pleach.dist;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.spi.ToolProvider;

/** A JDK for any platform, from whose modules the running JDK's {@code jlink} creates a runtime. */
record Jdk(Path home, Platform platform) {
  /**
   * The modules that the node's classes refer to, and the modules that are only looked up at run
   * time: elliptic curves for TLS, file encodings, collation rules, TXT records, and Kerberos and
   * certificate names for PostgreSQL.
   */
  static final List<String> MODULES =
      List.of(
          "java.base",
          "java.logging",
          "java.management",
          "java.naming",
          "java.net.http",
          "java.security.jgss",
          "java.sql",
          "java.xml",
          "jdk.charsets",
          "jdk.crypto.ec",
          "jdk.httpserver",
          "jdk.localedata",
          "jdk.management",
          "jdk.naming.dns",
          "jdk.net",
          "jdk.unsupported");

  /**
   * The resources with the names of months, currencies and time zones in languages other than
   * English, which a node does not use.
   */
  private static final String LOCALIZED_NAMES =
      "regex:/jdk.localedata/sun/(text|util)/resources/cldr/ext/[A-Za-z]+_(?!en[_.]).*";

  static final Path CURRENT_HOME = Path.of(System.getProperty("java.home"));

  /**
   * Reads the version and the platform of the JDK in a folder.
   *
   * @throws IllegalArgumentException with the reason, if the running JDK cannot create a runtime
   *     from that JDK
   */
  static Jdk at(Path folder) throws IOException {
    Path bundled = folder.resolve("Contents/Home");
    Path home = Files.isDirectory(bundled) ? bundled : folder;
    if (!Files.isRegularFile(home.resolve("release"))) {
      throw new IllegalArgumentException(folder + " is not a JDK: it has no file 'release'");
    }
    Properties release = release(home);
    String version = release.getProperty("JAVA_VERSION", "").replaceFirst("\\D.*", "");
    int needed = Runtime.version().feature();
    if (!version.equals(String.valueOf(needed))) {
      throw new IllegalArgumentException(
          folder
              + " is Java "
              + version
              + "; use Java "
              + needed
              + ", like the JDK that runs the build");
    }
    // Since Java 24, a JDK may have no jmods folder. Such a JDK can link only its own runtime.
    if (!Files.isDirectory(home.resolve("jmods")) && !(home.equals(CURRENT_HOME) && needed >= 24)) {
      throw new IllegalArgumentException(
          folder + " has no folder 'jmods'; use a JDK that has this folder");
    }
    String system = release.getProperty("OS_NAME", "");
    if (release.getProperty("LIBC", "").equals("musl")) {
      system += " with musl";
    }
    String processor = release.getProperty("OS_ARCH", "");
    String unsupported =
        folder + " is for " + system + " on " + processor + ", which is not a supported platform";
    return new Jdk(
        home,
        Platform.of(system, processor)
            .orElseThrow(() -> new IllegalArgumentException(unsupported)));
  }

  /** Reads the file {@code release} of a JDK. */
  static Properties release(Path home) throws IOException {
    Properties release = new Properties();
    release.load(new StringReader(Files.readString(home.resolve("release")).replace("\"", "")));
    return release;
  }

  /**
   * Creates the runtime. The runtime is not compressed, so that it starts faster and compresses
   * better in an archive.
   */
  void link(Path runtime) {
    List<String> arguments = new ArrayList<>();
    if (!home.equals(CURRENT_HOME)) {
      arguments.addAll(List.of("--module-path", home.resolve("jmods").toString()));
    }
    arguments.addAll(List.of("--add-modules", String.join(",", MODULES)));
    arguments.addAll(List.of("--exclude-resources", LOCALIZED_NAMES));
    arguments.addAll(
        List.of("--strip-java-debug-attributes", "--no-header-files", "--no-man-pages"));
    arguments.addAll(List.of("--output", runtime.toString()));
    ToolProvider jlink = ToolProvider.findFirst("jlink").orElseThrow();
    if (jlink.run(System.out, System.err, arguments.toArray(String[]::new)) != 0) {
      throw new IllegalStateException(
          "jlink failed to create a runtime from " + home + ", see above");
    }
  }
}
