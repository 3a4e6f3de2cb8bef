package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.Main;
import dev.pleach.node.internal.http.AdminClient;
import dev.pleach.node.internal.http.TokenFile;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs commands whose standard output is on a full disk, against a node that has the same problem.
 */
@Tag("integration")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OutputFailureTest {
  private static final File FULL_DISK = new File("/dev/full");
  private static final String MESSAGE = "cannot write to standard output";

  private Process node;
  private String http;
  private String data;

  @BeforeAll
  void start(@TempDir Path folder) throws IOException {
    data = folder.resolve("data").toString();
    Path log = folder.resolve("log");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
    command.addAll(
        List.of(
            Main.class.getName(), "start", "--data", data, "--no-p2p", "--http", "127.0.0.1:0"));
    node =
        new ProcessBuilder(command).redirectOutput(FULL_DISK).redirectError(log.toFile()).start();
    String messages =
        Awaitility.await()
            .atMost(Duration.ofMinutes(2))
            .until(() -> Files.readString(log), text -> text.contains(MESSAGE));
    http =
        Pattern.compile("HTTP at ([0-9.:]+)")
            .matcher(messages)
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    AdminClient client = new AdminClient(HostPort.parse(http), TokenFile.in(Path.of(data)).read());
    client.call("database/create", Json.node("private", false));
    client.call("collection/create", Json.node("collection", "c"));
    client.call(
        "doc/insert", Json.node("collection", "c", "document", Json.node("_id", "a", "text", "b")));
  }

  @AfterAll
  void stop() throws InterruptedException {
    node.destroy();
    assertThat(node.waitFor()).isZero();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--version",
        "help export",
        "completion",
        "export",
        "client status",
        "client watch c",
        "client doc find c",
        "client doc export c",
        "client doc export c --format csv",
        "client doc save c a text -o -",
        "client doc changes c --follow"
      })
  void command_fullDisk_failsWithOneMessage(String command) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(command.split(" ")));
    if (command.startsWith("client")) {
      arguments.addAll(1, List.of("--http", http));
    } else if (command.equals("export")) {
      arguments.addAll(List.of("--data", data));
    }
    PrintStream outBefore = System.out;
    PrintStream errBefore = System.err;
    ByteArrayOutputStream messages = new ByteArrayOutputStream();
    try (PrintStream full = new PrintStream(FULL_DISK, StandardCharsets.UTF_8)) {
      System.setOut(full);
      System.setErr(new PrintStream(messages, true, StandardCharsets.UTF_8));
      assertThat(CommandRun.execute(arguments.toArray(String[]::new))).isEqualTo(1);
    } finally {
      System.setOut(outBefore);
      System.setErr(errBefore);
    }
    assertThat(messages.toString(StandardCharsets.UTF_8))
        .containsOnlyOnce(MESSAGE)
        .doesNotContain("Exception", "\"blocks\"");
  }
}
