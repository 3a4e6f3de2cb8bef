package dev.pleach.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the archive for this platform. The archive is unpacked into a folder with a space in its
 * name, and is run through a symbolic link without an installed Java.
 */
@Tag("dist")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ArchiveTest {
  @TempDir private Path folder;
  private Path home;
  private NodeProcess.Launcher pleach;

  @BeforeEach
  void unpack() throws IOException {
    BuildOutput.skipUnless(
        !BuildOutput.currentPlatform().isWindows(), "the tests support only the launcher for sh");
    BuildOutput.skipUnlessPlatformIsBuilt();
    Path archive =
        BuildOutput.findOne("pleach-*-" + BuildOutput.currentPlatform().label() + ".tar.gz");
    home = Files.createDirectory(folder.resolve("my programs"));
    BuildOutput.run("tar", "-xzf", archive, "-C", home, "--strip-components=1");
    Path link = folder.resolve("pleach");
    Files.createSymbolicLink(link, Path.of("my programs/bin/pleach"));
    pleach = NodeProcess.withoutJava(link, folder);
  }

  @Test
  void node_restartedWithStartupCache_retainsData() throws IOException {
    try (NodeProcess node = start(pleach)) {
      node.assertWritesAndReads();
      node.assertExitsCleanlyOnSigterm(node.handle());
    }
    BuildOutput.run(pleach.with(List.of("--keep-classes")));
    Path loaded = folder.resolve("loaded");
    NodeProcess.Launcher loggingLauncher =
        arguments -> {
          ProcessBuilder builder = pleach.with(arguments);
          builder.environment().put("PLEACH_OPTS", "-Xlog:class+load:file=" + loaded);
          return builder;
        };
    try (NodeProcess node = start(loggingLauncher)) {
      node.assertContainsWrittenDocument();
    }
    assertThat(Files.readAllLines(loaded))
        .filteredOn(line -> line.contains(" dev.pleach.node.Main "))
        .singleElement(STRING)
        .endsWith("source: shared objects file");
  }

  @Test
  void runtime_supportsRocksDbFileEncodingsAndCollations() throws IOException {
    Path plants = folder.resolve("plants.csv");
    Files.writeString(plants, "name\nÄpfel\nZucker\n", Charset.forName("x-MacRoman"));
    try (NodeProcess node = start(pleach, "--store", "rocksdb")) {
      node.assertWritesAndReads();
      node.client("doc", "import", "todos", plants.toString(), "--encoding", "x-MacRoman");
      assertThat(node.client("doc", "find", "todos", "--sort", "name", "--collation", "de"))
          .containsSubsequence("Äpfel", "Zucker");
      assertThat(node.client("doc", "find", "todos", "--sort", "name", "--collation", "sv"))
          .containsSubsequence("Zucker", "Äpfel");
    }
  }

  @Test
  void licenses_areInTheArchive() throws IOException {
    LicensesTest.assertComplete(home, home);
  }

  @Test
  void webRtc_withoutTheLibrary_failsAndNamesTheRemedy() throws IOException {
    String jar = BuildOutput.webRtcJarName(BuildOutput.currentPlatform());
    BuildOutput.skipUnless(
        !Files.exists(Path.of(Jars.OPERATOR_FOLDER, jar)), "this machine has the WebRTC jar");
    List<String> arguments = new ArrayList<>(List.of("start", "--data", folder + "/my data"));
    arguments.addAll(List.of("--listen", "/ip4/127.0.0.1/tcp/0"));
    arguments.addAll(NodeProcess.WEBRTC_OPTIONS);
    Process node = pleach.with(arguments).redirectErrorStream(true).start();
    try {
      assertThat(node.onExit()).succeedsWithin(Duration.ofMinutes(2));
      assertThat(node.exitValue()).isEqualTo(1);
      assertThat(node.getInputStream())
          .asString(StandardCharsets.UTF_8)
          .contains("the native library is not installed", jar, Jars.OPERATOR_FOLDER);
    } finally {
      node.destroyForcibly();
    }
  }

  @Test
  void webRtc_libraryAddedAfterStartupCache_isFound() throws IOException {
    BuildOutput.skipUnlessWebRtcLinks(folder);
    BuildOutput.run(pleach.with(List.of("--keep-classes")));
    Path jar = Jars.nativeWebRtc(BuildOutput.SOURCES);
    Files.copy(jar, home.resolve("lib").resolve(jar.getFileName()));

    try (NodeProcess node = start(pleach, NodeProcess.WEBRTC_OPTIONS.toArray(String[]::new))) {
      node.assertWritesAndReads();
    }
  }

  private NodeProcess start(NodeProcess.Launcher launcher, String... more) throws IOException {
    List<String> start = new ArrayList<>(List.of("start", "--data", folder + "/my data"));
    start.addAll(List.of(more));
    return new NodeProcess(launcher, start, folder.resolve("log"));
  }
}
