package dev.pleach.dist;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.spi.ToolProvider;

/** A JDK of any system, from whose modules this JDK's {@code jlink} makes a runtime. */
record Jdk(Path home, Platform platform) {
  /**
   * What the node's classes name, and what is only looked up: elliptic curves for TLS, encodings of
   * files, the order of letters by language, Kerberos and names in certificates for PostgreSQL.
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
          "jdk.net",
          "jdk.unsupported");

  /** Names of months, currencies and zones in other languages than the English of a node. */
  private static final String NAMES_BY_LANGUAGE =
      "regex:/jdk.localedata/sun/(text|util)/resources/cldr/ext/[A-Za-z]+_(?!en[_.]).*";

  static final Path OWN = Path.of(System.getProperty("java.home"));

  /**
   * Reads what kind of JDK this folder is.
   *
   * @throws IllegalArgumentException with the reason, if no runtime can be made of it here
   */
  static Jdk at(Path folder) throws IOException {
    Path bundled = folder.resolve("Contents/Home");
    Path home = Files.isDirectory(bundled) ? bundled : folder;
    if (!Files.isRegularFile(home.resolve("release"))) {
      throw new IllegalArgumentException(folder + " is no JDK: it has no file 'release'");
    }
    Properties release = release(home);
    String version = release.getProperty("JAVA_VERSION", "").replaceFirst("\\D.*", "");
    int needed = Runtime.version().feature();
    if (!version.equals(String.valueOf(needed))) {
      throw new IllegalArgumentException(
          folder + " is Java " + version + "; take Java " + needed + ", like the JDK that builds");
    }
    // From Java 24 on, a JDK may come without them, and then links only its own runtime.
    if (!Files.isDirectory(home.resolve("jmods")) && !(home.equals(OWN) && needed >= 24)) {
      throw new IllegalArgumentException(folder + " has no folder 'jmods'; take a JDK with one");
    }
    String system = release.getProperty("OS_NAME", "");
    if (release.getProperty("LIBC", "").equals("musl")) {
      system += " with musl";
    }
    String processor = release.getProperty("OS_ARCH", "");
    String refusal = folder + " is for " + system + " on " + processor + ", which has no archive";
    return new Jdk(
        home,
        Platform.of(system, processor).orElseThrow(() -> new IllegalArgumentException(refusal)));
  }

  /** Reads the file {@code release} of a JDK. */
  static Properties release(Path home) throws IOException {
    Properties release = new Properties();
    release.load(new StringReader(Files.readString(home.resolve("release")).replace("\"", "")));
    return release;
  }

  /** Makes the runtime; it is not compressed, so that it starts faster and packs better. */
  void link(Path runtime) {
    List<String> arguments = new ArrayList<>();
    if (!home.equals(OWN)) {
      arguments.addAll(List.of("--module-path", home.resolve("jmods").toString()));
    }
    arguments.addAll(List.of("--add-modules", String.join(",", MODULES)));
    arguments.addAll(List.of("--exclude-resources", NAMES_BY_LANGUAGE));
    arguments.addAll(
        List.of("--strip-java-debug-attributes", "--no-header-files", "--no-man-pages"));
    arguments.addAll(List.of("--output", runtime.toString()));
    ToolProvider jlink = ToolProvider.findFirst("jlink").orElseThrow();
    if (jlink.run(System.out, System.err, arguments.toArray(String[]::new)) != 0) {
      throw new IllegalStateException("jlink made no runtime of " + home + ", see above");
    }
  }
}
