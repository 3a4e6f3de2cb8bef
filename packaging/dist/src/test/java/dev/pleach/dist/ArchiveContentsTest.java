package dev.pleach.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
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

/**
 * Tests the contents of the archives without running them, including the archives for other
 * platforms.
 */
@Tag("dist")
class ArchiveContentsTest {
  private static final long ARCHIVE_BYTES_MAX = 60_000_000;
  private static final SourceTree SOURCES = BuildOutput.SOURCES;

  @TempDir private Path folder;

  @Test
  void archives_doNotExceedSizeLimit() throws IOException {
    BuildOutput.skipUnlessPlatformIsBuilt();
    List<Path> archives = BuildOutput.findAll("pleach[-_]*.{tar.gz,zip,deb}");
    assertThat(archives).isNotEmpty();
    for (Path archive : archives) {
      assertThat(Files.size(archive)).as("%s", archive).isLessThanOrEqualTo(ARCHIVE_BYTES_MAX);
    }
  }

  @ParameterizedTest
  @EnumSource
  void jars_eachPlatform_haveItsRocksDbAndSqliteButNoWebRtcLibrary(Platform platform)
      throws IOException {
    Jars.copy(SOURCES, platform, folder);
    List<String> natives = new ArrayList<>();
    try (Stream<Path> jars = Files.list(folder.resolve("lib"))) {
      for (Path jar : jars.toList()) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
          zip.stream()
              .map(ZipEntry::getName)
              .filter(entry -> entry.matches(".*\\.(so|dll|dylib|jnilib)"))
              .forEach(natives::add);
        }
      }
    }
    assertThat(natives).singleElement().asString().contains("sqlitejdbc");
    assertThat(folder.resolve("runtime").resolve(platform.rocksDbInRuntime())).isNotEmptyFile();
  }

  @ParameterizedTest
  @EnumSource
  void classPath_eachPlatform_listsLocationsOfItsWebRtcJar(Platform platform) throws IOException {
    Jars.copy(SOURCES, platform, folder);
    String name = BuildOutput.webRtcJarName(platform);
    try (JarFile node = new JarFile(folder.resolve("lib/pleach-node.jar").toFile())) {
      List<String> entries =
          List.of(node.getManifest().getMainAttributes().getValue("Class-Path").split(" ", -1));
      assertThat(entries).contains(name);
      assertThat(entries.contains(Jars.OPERATOR_FOLDER + "/" + name))
          .isEqualTo(!platform.isWindows());
    }
  }

  @Test
  void webRtcGuide_namesTheVersionThatTheNodeNeeds() throws IOException {
    assertThat(SOURCES.root().resolve("docs/how-to/operate/webrtc.md"))
        .content(StandardCharsets.UTF_8)
        .contains(BuildOutput.webRtcJarName(Platform.LINUX_X86_64), Jars.OPERATOR_FOLDER);
  }

  @Test
  void runtime_containsEveryModuleThatPleachUses() throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-summary", "--ignore-missing-deps"));
    arguments.add(SOURCES.nodeTarget().resolve("classes").toString());
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(SOURCES.nodeTarget().resolve("lib"), "pleach-*.jar")) {
      for (Path jar : jars) {
        // With the module descriptor, jdeps would need all modules that the module requires.
        Path plain = Files.copy(jar, folder.resolve(jar.getFileName()));
        try (FileSystem zip = FileSystems.newFileSystem(plain)) {
          Files.deleteIfExists(zip.getPath("module-info.class"));
        }
        arguments.add(plain.toString());
      }
    }
    assertThat(arguments).anyMatch(argument -> argument.contains("pleach-docdb"));
    StringWriter printed = new StringWriter();
    PrintWriter out = new PrintWriter(printed, true);
    ToolProvider.findFirst("jdeps").orElseThrow().run(out, out, arguments.toArray(String[]::new));

    assertThat(Pattern.compile("-> ((?:java|jdk)\\.\\S+)").matcher(printed.toString()).results())
        .extracting(found -> found.group(1))
        .contains("java.sql", "jdk.httpserver")
        .isSubsetOf(Jdk.MODULES);
  }

  @Test
  void jdkAt_releaseFile_identifiesJdkOrThrowsWithRemedy() throws IOException {
    assertThatThrownBy(() -> Jdk.at(folder)).hasMessageContaining("not a JDK");
    Path home = Files.createDirectories(folder.resolve("Contents/Home"));
    String release = "JAVA_VERSION=\"%s.0.1\"\nOS_NAME=\"Darwin\"\nOS_ARCH=\"aarch64\"\n";
    Files.writeString(home.resolve("release"), release.formatted(11));
    assertThatThrownBy(() -> Jdk.at(folder)).hasMessageContaining("is Java 11; use Java");
    Files.writeString(home.resolve("release"), release.formatted(Runtime.version().feature()));
    assertThatThrownBy(() -> Jdk.at(folder)).hasMessageContaining("'jmods'");
    Files.createDirectory(home.resolve("jmods"));
    assertThat(Jdk.at(folder)).isEqualTo(new Jdk(home, Platform.MACOS_AARCH64));
  }
}
