package dev.pleach.browser.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that the npm package contains the licence text of each library in its compiled files. */
class NpmLicensesTest {
  private static final Path TARGET = Path.of(System.getProperty("pleach.root"), "browser/target");
  private static final Path LICENSES = TARGET.resolve("npm/licenses");

  /** The folder in {@code licenses} for each Maven group whose code is compiled in. */
  private static final Map<String, String> FOLDERS =
      Map.of(
          "org.teavm", "teavm",
          "com.jcraft", "jzlib",
          "org.bouncycastle", "bouncycastle",
          "com.google.guava", "guava",
          "com.fasterxml.jackson.core", "jackson",
          "com.fasterxml.jackson.dataformat", "jackson",
          "org.slf4j", "slf4j");

  /** Texts for code and data that have no Maven group of their own on the class path. */
  private static final List<String> EMBEDDED = List.of("threeten", "unicode", "re2j");

  /** Groups on the compiler's class path that contribute no code to the package. */
  private static final Set<String> NOT_COMPILED_IN =
      Set.of(
          // The compiler uses these libraries.
          "org.ow2.asm",
          "com.carrotsearch",
          "org.mozilla",
          "joda-time",
          // These libraries contain only annotations.
          "org.jspecify",
          "com.google.errorprone",
          "com.google.j2objc",
          // A page uses the transports of the browser instead.
          "io.netty",
          "dev.onvoid.webrtc");

  @Test
  void dependencies_eachGroup_hasALicenseFolderOrIsNotCompiledIn() throws IOException {
    List<String> groups =
        Pattern.compile("(?m)^\\s+([\\w.-]+):[\\w.-]+:jar:")
            .matcher(Files.readString(TARGET.resolve("compile-dependencies.txt")))
            .results()
            .map(found -> found.group(1))
            .filter(group -> !NOT_COMPILED_IN.contains(group))
            .toList();

    assertThat(groups).contains("org.teavm", "org.bouncycastle").isSubsetOf(FOLDERS.keySet());
  }

  @Test
  void licenses_eachLibrary_hasItsTextAndARowInTheIndex() throws IOException {
    String index = Files.readString(TARGET.resolve("npm/THIRD-PARTY.md"));
    for (String library : Stream.concat(FOLDERS.values().stream(), EMBEDDED.stream()).toList()) {
      assertThat(LICENSES.resolve(library))
          .isDirectoryContaining(text -> text.getFileName().toString().startsWith("LICENSE"));
      assertThat(index).contains("`" + library + "`");
    }
    assertThat(LICENSES.resolve("teavm/NOTICE")).isNotEmptyFile();
    assertThat(LICENSES.resolve("jackson/NOTICE")).isNotEmptyFile();
  }
}
