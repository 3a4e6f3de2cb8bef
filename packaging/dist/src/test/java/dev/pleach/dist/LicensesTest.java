package dev.pleach.dist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a distribution contains the licence texts of its libraries and the source reference of
 * its runtime.
 */
@Tag("dist")
class LicensesTest {
  /**
   * The licence file that each component of RocksDB's library needs, keyed by a part of the
   * component's symbol names.
   */
  private static final Map<String, String> ROCKSDB_COMPONENTS =
      Map.of(
          "snappy", "LICENSE.snappy",
          "LZ4_", "LICENSE.lz4",
          "ZSTD_", "LICENSE.zstd",
          "divsufsort", "LICENSE.divsufsort",
          "deflate_copyright", "LICENSE.zlib",
          "BZ2_", "LICENSE.bzip2",
          "XXH", "LICENSE.xxhash",
          "Percona", "LICENSE.perconaft");

  @TempDir private Path folder;

  /**
   * Asserts that an unpacked distribution has the texts for its jars and its runtime.
   *
   * @param program the folder that contains {@code lib} and {@code runtime}
   * @param documents the folder that contains {@code THIRD-PARTY.md} and {@code licenses}
   */
  static void assertComplete(Path program, Path documents) throws IOException {
    Path licenses = documents.resolve("licenses");
    String index = Files.readString(documents.resolve("THIRD-PARTY.md"));
    List<String> libraries =
        list(program.resolve("lib")).stream()
            .filter(file -> file.toString().endsWith(".jar"))
            .map(Licenses::libraryOf)
            .filter(library -> !library.startsWith("pleach-"))
            .toList();
    assertThat(libraries).contains("netty", "rocksdbjni");
    for (String library : libraries) {
      assertThat(index).as("THIRD-PARTY.md").contains("`" + library + "`");
      assertThat(licenses.resolve(library)).isDirectoryContaining("glob:**/LICENSE*");
    }
    assertThat(documents.resolve("LICENSE")).isNotEmptyFile();
    assertThat(licenses.resolve("netty/NOTICE.txt")).isNotEmptyFile();
    assertThat(licenses.resolve("jackson-core/NOTICE")).isNotEmptyFile();
    assertThat(licenses.resolve("pleach-re2j/re2j/LICENSE")).isNotEmptyFile();
    assertThat(licenses.resolve("runtime/SOURCE.txt"))
        .content(UTF_8)
        .contains("JAVA_VERSION: " + Runtime.version().feature());
    assertThat(program.resolve("runtime/legal/java.base/LICENSE"))
        .content(UTF_8)
        .contains("\"CLASSPATH\" EXCEPTION");
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  private void writeJar(String name, String... entries) throws IOException {
    Path jar = Files.createDirectories(folder.resolve("lib")).resolve(name);
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      for (String entry : entries) {
        zip.putNextEntry(new ZipEntry(entry));
        zip.write(entry.getBytes(UTF_8));
      }
    }
  }

  @Test
  void collect_jarWithOnlyANotice_throwsAndNamesTheJar() throws IOException {
    writeJar("unknown-1.0.jar", "META-INF/NOTICE", "META-INF/versions/9/License.class");

    assertThatThrownBy(() -> Licenses.collect(BuildOutput.SOURCES, folder))
        .hasMessageContaining("unknown-1.0.jar has no licence text");
  }

  @Test
  void collect_ownJarWithEmbeddedLibrary_copiesOnlyTheThirdPartyText() throws IOException {
    writeJar("pleach-docdb-0.1.0.jar", "META-INF/LICENSE", "META-INF/LICENSE-embedded.txt");

    Licenses.collect(BuildOutput.SOURCES, folder);

    assertThat(list(folder.resolve("licenses/pleach-docdb")))
        .singleElement()
        .satisfies(text -> assertThat(text).hasContent("META-INF/LICENSE-embedded.txt"));
  }

  @Test
  void collect_nativeLibraries_haveTheTextsOfTheirComponents() throws IOException {
    Platform platform = Platform.LINUX_X86_64;
    Jars.copy(BuildOutput.SOURCES, platform, folder);
    Licenses.collect(BuildOutput.SOURCES, folder);

    String index = Files.readString(folder.resolve("THIRD-PARTY.md"));
    String rocksDb =
        Files.readString(
            folder.resolve("runtime").resolve(platform.rocksDbInRuntime()), ISO_8859_1);
    ROCKSDB_COMPONENTS.forEach(
        (symbol, text) -> {
          assertThat(rocksDb.contains(symbol)).as("RocksDB contains %s", symbol).isTrue();
          assertThat(folder.resolve("licenses/rocksdbjni").resolve(text)).isNotEmptyFile();
          assertThat(index).contains("`" + text + "`");
        });
    // These texts come from the published jar, which embeds SQLite's libraries.
    assertThat(list(folder.resolve("licenses/pleach-adapters-sqlite/sqlite-jdbc")))
        .map(text -> text.getFileName().toString())
        .contains(
            "LICENSE", "LICENSE.zentus", "LICENSE.isc", "NOTICE", "COPYING.MinGW-w64-runtime.txt");
    // A new version can contain other components, so its texts must be checked again.
    assertThat(list(folder.resolve("lib")))
        .map(jar -> jar.getFileName().toString())
        .filteredOn(name -> name.matches("(rocksdbjni|sqlite-jdbc)-.*"))
        .map(name -> name.replaceFirst("-(\\d[\\d.]*\\d).*", ":$1`"))
        .hasSize(2)
        .allSatisfy(coordinates -> assertThat(index).contains(coordinates));
  }

  @Test
  void runtimeSource_jdkWithSourceRepository_namesTheRevision() throws IOException {
    Files.writeString(
        folder.resolve("release"),
        "SOURCE=\".:git:0123abcd\"\nSOURCE_REPO=\"https://example.org/jdk17u.git\"\n");

    RuntimeSource.write(new Jdk(folder, Platform.WINDOWS_X86_64), folder);

    assertThat(folder.resolve("SOURCE.txt"))
        .content(UTF_8)
        .contains("SOURCE: .:git:0123abcd", "SOURCE_REPO: https://example.org/jdk17u.git");
  }

  @Test
  void runtimeSource_jdkFromDebian_namesTheSourcePackageAndItsVersion() throws IOException {
    // Debian 12 has no JDK 25, and the version does not matter here.
    Path home = Path.of("/usr/lib/jvm/default-java");
    BuildOutput.skipUnless(
        Dpkg.isAvailable() && Files.exists(home), "default-jdk-headless is not installed");

    RuntimeSource.write(new Jdk(home.toRealPath(), BuildOutput.currentPlatform()), folder);

    assertThat(folder.resolve("SOURCE.txt"))
        .content(UTF_8)
        .containsPattern("apt-get source openjdk-\\w+=\\d+\\S*-\\S+\n");
    assertThat(folder.resolve("copyright")).isNotEmptyFile();
  }
}
