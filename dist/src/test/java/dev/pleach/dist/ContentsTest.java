package dev.pleach.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What can be known of the archives without starting them, also of those for other systems. */
@Tag("dist")
class ContentsTest {
  private static final long ARCHIVE_BYTES_MAX = 60_000_000;
  private static final Sources SOURCES =
      new Sources(Path.of(System.getProperty("pleach.root")), "");

  @TempDir private Path folder;

  @Test
  void noArchiveIsTooLarge() throws IOException {
    for (Path archive : Built.all("pleach[-_]*.{tar.gz,zip,deb}")) {
      assertThat(Files.size(archive)).as("%s", archive).isLessThanOrEqualTo(ARCHIVE_BYTES_MAX);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aSystem_getsOneNativeLibraryOfEachKind_andTheLicenceOfEachJar(Platform platform)
      throws IOException {
    Jars.copy(SOURCES, platform, folder);
    List<String> licensed =
        Pattern.compile("`([\\w-]+-)\\*`")
            .matcher(Files.readString(SOURCES.file("licenses/THIRD-PARTY.md")))
            .results()
            .map(found -> found.group(1))
            .toList();
    List<String> natives = new ArrayList<>();
    try (Stream<Path> jars = Files.list(folder.resolve("lib"))) {
      for (Path jar : jars.toList()) {
        String name = jar.getFileName().toString();
        assertThat(name.startsWith("pleach-") || licensed.stream().anyMatch(name::startsWith))
            .as("THIRD-PARTY.md names %s", name)
            .isTrue();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
          zip.stream()
              .map(ZipEntry::getName)
              .filter(entry -> entry.matches(".*\\.(so|dll|dylib|jnilib)"))
              .forEach(natives::add);
        }
      }
    }
    assertThat(natives)
        .hasSize(2)
        .anyMatch(entry -> entry.contains("sqlitejdbc"))
        .anyMatch(entry -> entry.contains("webrtc-java-" + platform.label()));
    assertThat(folder.resolve("runtime").resolve(platform.rocksDbInRuntime())).isNotEmptyFile();
  }

  @Test
  void theRuntime_hasEachModuleThatOurClassesName() throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-summary", "--ignore-missing-deps"));
    arguments.add(SOURCES.nodeTarget().resolve("classes").toString());
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(SOURCES.nodeTarget().resolve("lib"), "pleach-*.jar")) {
      for (Path jar : jars) {
        // With its descriptor jdeps would ask for all that the module requires.
        Path plain = Files.copy(jar, folder.resolve(jar.getFileName()));
        try (FileSystem zip = FileSystems.newFileSystem(plain)) {
          Files.deleteIfExists(zip.getPath("module-info.class"));
        }
        arguments.add(plain.toString());
      }
    }
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed, true);
    ToolProvider.findFirst("jdeps").orElseThrow().run(out, out, arguments.toArray(String[]::new));

    assertThat(Pattern.compile("-> ((?:java|jdk)\\.\\S+)").matcher(printed.toString()).results())
        .extracting(found -> found.group(1))
        .contains("java.sql", "jdk.httpserver")
        .isSubsetOf(Jdk.MODULES);
  }

  @Test
  void aJdk_isKnownByItsFileRelease_orRefusedWithTheRemedy() throws IOException {
    assertThatThrownBy(() -> Jdk.at(folder)).hasMessageContaining("no JDK");
    Path home = Files.createDirectories(folder.resolve("Contents/Home"));
    String release = "JAVA_VERSION=\"%s.0.1\"\nOS_NAME=\"Darwin\"\nOS_ARCH=\"aarch64\"\n";
    Files.writeString(home.resolve("release"), release.formatted(11));
    assertThatThrownBy(() -> Jdk.at(folder)).hasMessageContaining("is Java 11; take Java");
    Files.writeString(home.resolve("release"), release.formatted(Runtime.version().feature()));
    assertThatThrownBy(() -> Jdk.at(folder)).hasMessageContaining("'jmods'");
    Files.createDirectory(home.resolve("jmods"));
    assertThat(Jdk.at(folder)).isEqualTo(new Jdk(home, Platform.MACOS_AARCH64));
  }
}
