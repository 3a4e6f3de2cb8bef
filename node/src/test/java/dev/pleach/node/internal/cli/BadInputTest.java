package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.node.CommandRun;
import dev.pleach.port.Store;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * Tests that invalid command-line input produces a one-line error with the invalid value, and the
 * correct exit code.
 */
@Tag("integration")
class BadInputTest {
  @TempDir private Path folder;

  private static void assertFails(CommandRun run, int code, String... parts) {
    assertThat(run.commandMessages()).as(run.messages()).hasSize(1);
    assertThat(run.commandMessages().get(0)).contains(parts);
    assertThat(run.exitCode()).isEqualTo(code);
  }

  @Test
  void main_noCommand_pointsToHelp() {
    assertFails(CommandRun.of(), 2, "--help");
  }

  @Test
  void main_unknownCommand_listsValidCommands() {
    assertFails(CommandRun.of("strat"), 2, "strat", "start");
    assertFails(CommandRun.of("client", "--http", "127.0.0.1:1", "stauts"), 2, "stauts", "status");
    assertFails(CommandRun.of("start", "alice"), 2, "alice", "pleach start --help");
  }

  @Test
  void start_relayAddressWithoutPeerId_reportsMissingId() {
    String relay = "/ip4/127.0.0.1/tcp/4001/p2p-circuit";
    String data = folder.resolve("none").toString();
    assertFails(
        CommandRun.of("start", "--data", data, "--listen", relay), 2, relay, "the relay's id");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--announce node.example:443 | wss://node.example:443",
        "--announce wss://node.example | needs a --listen",
        "--http-url node.example | such as https://",
        "--http-url https://node.example | needs an --http",
        "--metrics 9464 | HOST:PORT",
        "--log-format xml | JSON",
        "--log-level loud | DEBUG"
      })
  void start_invalidServerOption_failsBeforeCreatingDataDirectory(String options, String remedy) {
    Path data = folder.resolve("none");
    List<String> all = new ArrayList<>(List.of("start", "--data", data.toString()));
    all.addAll(List.of(options.split(" ")));
    assertFails(CommandRun.of(all.toArray(String[]::new)), 2, remedy);
    assertThat(data).doesNotExist();
  }

  @Test
  void verify_unknownOption_reportsOption() {
    assertFails(CommandRun.of("verify", "--data", "x", "--dta", "x"), 2, "--dta");
  }

  @Test
  void verify_missingDirectory_reportsPath() {
    assertFails(CommandRun.of("verify", "--data", folder.resolve("none").toString()), 2, "none");
  }

  @Test
  void verify_directoryInUse_reportsPath() {
    Path data = folder.resolve("data");
    try (Store store = RocksStores.open(RocksStoreOptions.of(data))) {
      assertThat(store.states().get("x")).isEmpty();
      assertFails(CommandRun.of("verify", "--data", data.toString()), 1, "data");
    }
  }

  @Test
  void start_directoryInUse_reportsPath() {
    Path data = folder.resolve("data");
    try (Store store = RocksStores.open(RocksStoreOptions.of(data))) {
      assertThat(store.states().get("x")).isEmpty();
      assertFails(CommandRun.of("start", "--data", data.toString()), 1, "data");
    }
  }

  @Test
  void start_dataPathIsAFile_reportsPath() throws IOException {
    Path file = Files.writeString(folder.resolve("file"), "not a directory");
    assertFails(CommandRun.of("start", "--data", file.toString()), 1, "file");
  }

  @Test
  void start_invalidMultiaddr_reportsAddress() {
    CommandRun run =
        CommandRun.of(
            "start", "--data", folder.resolve("d").toString(), "--listen", "/ip4/1/tcp/x");
    assertFails(run, 2, "/ip4/1/tcp/x");
  }

  @Test
  void start_invalidPeer_reportsAddress() {
    CommandRun run =
        CommandRun.of("start", "--data", folder.resolve("d").toString(), "--peer", "nonsense");
    assertFails(run, 2, "nonsense");
  }

  @Test
  void start_invalidHttpAddress_reportsAddress() {
    CommandRun run =
        CommandRun.of("start", "--data", folder.resolve("d").toString(), "--http", "localhost");
    assertFails(run, 2, "localhost");
  }

  @Test
  void start_unknownAdapter_listsAvailableAdapters() {
    String data = folder.resolve("d").toString();
    assertFails(
        CommandRun.of("start", "--data", data, "--store", "paper"), 2, "memory, postgres, rocksdb");
    assertFails(
        CommandRun.of("start", "--data", data, "--transport", "pigeon"), 2, "pigeon", "libp2p");
  }

  @Test
  void start_invalidRemoteStorage_reportsAddress() {
    String data = folder.resolve("d").toString();
    assertFails(
        CommandRun.of("start", "--data", data, "--no-p2p", "--via", "/home/ann"),
        2,
        "folder:/home/ann");
    assertFails(
        CommandRun.of("start", "--data", data, "--no-p2p", "--via", "ftp:x"),
        2,
        "'ftp'",
        "folder, ipfs");
  }

  @Test
  void start_invalidAdapterSetting_reportsSetting() {
    String data = folder.resolve("d").toString();
    assertFails(CommandRun.of("start", "--data", data, "--store", "rocksdb,cache=1"), 2, "'cache'");
    assertFails(
        CommandRun.of("start", "--data", data, "--store", "rocksdb,cacheBytes=x"), 2, "'x'");
    assertFails(
        CommandRun.of("start", "--data", data, "--store", "rocksdb,cacheBytes"), 2, "KEY=VALUE");
    assertFails(CommandRun.of("start", "--data", data, "--transport", "libp2p,X=1"), 2, "'X'");
  }

  @Test
  void start_invalidSignalSettingWithToken_omitsTheToken() {
    String data = folder.resolve("d").toString();
    for (List<String> bad :
        List.of(
            List.of("--signal", "https://localhost/?token=hunter2"),
            List.of("--signal", "ws://localhost/?token=% hunter2"),
            List.of("--transport", "webrtc,SIGNAL=ws://localhost/?token=hunter2,TRUST"))) {
      CommandRun run = CommandRun.of("start", "--data", data, bad.get(0), bad.get(1));
      assertFails(run, 2, bad.get(0).equals("--signal") ? "://localhost/" : "'TRUST'");
      assertThat(run.messages()).doesNotContain("hunter2");
    }
  }

  @Test
  void client_invalidJson_reportsError() {
    CommandRun run =
        CommandRun.of("client", "--http", "127.0.0.1:1", "doc", "insert", "todos", "{\"a\":");
    assertFails(run, 2, "not JSON");
  }

  @Test
  void client_severalJsonValues_suggestsArray() {
    CommandRun run =
        CommandRun.of("client", "--http", "127.0.0.1:1", "doc", "insert", "todos", "{} {}");
    assertFails(run, 2, "put several values into an array");
  }

  @Test
  void client_nodeNotRunning_reportsError() {
    assertFails(CommandRun.of("client", "--http", "127.0.0.1:1", "status"), 1, "no node answers");
  }

  @Test
  void demo_joinWithoutWeb_isRejected() {
    assertFails(CommandRun.of("demo", "--join", "x"), 2, "--web");
  }

  @Test
  void replay_missingFile_reportsPath() {
    assertFails(CommandRun.of("replay", "missing.json.gz"), 2, "missing.json.gz");
  }

  @Test
  void replay_fileIsNotJson_reportsPath() throws IOException {
    Path file = Files.writeString(folder.resolve("x.json.gz"), "plain text");
    assertFails(CommandRun.of("replay", file.toString()), 2, "x.json.gz");
  }

  @Test
  void replay_jsonIsNotATrace_reportsMissingField() throws IOException {
    Path file = folder.resolve("empty.json.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write("{}".getBytes(StandardCharsets.UTF_8));
    }
    assertFails(CommandRun.of("replay", file.toString()), 2, "empty.json.gz", "txns");
  }

  @Test
  void simulate_numberOutOfRange_reportsOption() {
    String most = Long.toString(Long.MAX_VALUE);
    assertFails(CommandRun.of("simulate", "--case", "document", "--rtt", most), 2, "--rtt");
    assertFails(CommandRun.of("simulate", "--case", "document", "--runs", "0"), 2, "--runs");
  }

  @Test
  void start_emptyToken_isRejected() {
    CommandRun run =
        CommandRun.of(
            "start",
            "--data",
            folder.resolve("d").toString(),
            "--http",
            "127.0.0.1:0",
            "--http-token",
            "");
    assertFails(run, 2, "--http-token");
  }

  @Test
  void start_topicWithoutDiscovery_reportsMissingOption() {
    String data = folder.resolve("d").toString();
    String[] alone = {"start", "--data", data, "--transport", "libp2p,GOSSIP=false"};
    assertFails(CommandRun.of(with(alone, "--topic", "hedge")), 2, "--topic", "--signal");
    assertFails(CommandRun.of("start", "--data", data, "--topic", ""), 2, "1 to 256 characters");
    assertFails(
        CommandRun.of("start", "--data", data, "--topic", "x", "--signal", "http://x"),
        2,
        "http://x");
    assertFails(
        CommandRun.of("start", "--data", data, "--no-p2p", "--topic", "hedge"), 2, "--no-p2p");
  }

  private static String[] with(String[] command, String... more) {
    return Stream.concat(Stream.of(command), Stream.of(more)).toArray(String[]::new);
  }

  @Test
  void start_unreachableRelay_reportsMissingOption() {
    String data = folder.resolve("d").toString();
    assertFails(CommandRun.of("start", "--data", data, "--relay"), 2, "--relay", "--listen");
    assertFails(CommandRun.of("start", "--data", data, "--no-p2p", "--relay"), 2, "--no-p2p");
    assertFails(
        CommandRun.of("start", "--data", data, "--listen", "/ip4/127.0.0.1/tcp/0/wss"),
        1,
        "/ip4/127.0.0.1/tcp/0/wss",
        "TLS_CERTIFICATE");
  }

  @Test
  void start_misspelledOptionWithToken_omitsTheToken() {
    CommandRun run = CommandRun.of("start", "--singal=wss://signal.example/?token=secret-token");

    assertFails(run, 2, "--singal");
    assertThat(run.toString()).doesNotContain("secret-token");
  }

  @Test
  void origin_invalidValue_reportsExpectedForm() {
    for (String command : List.of("start", "signal")) {
      assertFails(
          CommandRun.of(command, "--origin", "a.example"), 2, "--origin", "'https://a.example'");
      assertFails(CommandRun.of(command, "--origin", ""), 2, "--origin", "''");
    }
  }

  @Test
  void signal_invalidOption_reportsOption() throws IOException {
    String missing = folder.resolve("none").toString();
    String shortKey = Files.writeString(folder.resolve("key"), "short").toString();
    assertFails(CommandRun.of("signal", "--listen", "localhost"), 2, "localhost");
    String key = Files.write(folder.resolve("good-key"), new byte[32]).toString();
    for (List<String> bad :
        List.of(
            List.of("--topic", "x", "--hours", "-5"),
            List.of("--topic", "x", "--hours", "99999999999"),
            List.of("--topic", "x", "--uses", "0"),
            List.of("--all-rooms", "--topic", "x"),
            List.of("--room", "x"))) {
      List<String> command = new ArrayList<>(List.of("signal", "token", "--key", key));
      command.addAll(bad);
      assertFails(CommandRun.of(command.toArray(new String[0])), 2, bad.get(bad.size() - 2));
    }
    assertFails(CommandRun.of("signal", "--listen", "0.0.0.0:0"), 2, "0.0.0.0", "key");
    assertFails(CommandRun.of("signal", "--metrics", "localhost"), 2, "--metrics", "localhost");
    assertFails(CommandRun.of("signal", "--key", missing), 2, "none");
    assertFails(CommandRun.of("signal", "--key", shortKey), 2, "16 to 1024 bytes");
    assertFails(CommandRun.of("signal", "--tls", missing), 2, "--tls");
    assertFails(CommandRun.of("signal", "--tls", missing, missing), 1, "none");
    assertFails(CommandRun.of("signal", "--ice", "http://x"), 2, "http://x");
    assertFails(CommandRun.of("signal", "--lissten", "127.0.0.1:0"), 2, "--lissten");
    assertFails(CommandRun.of("signal", "token", "--key", shortKey), 2, "--topic or --room");
  }

  @Test
  void main_commandInArgumentFile_isFound() throws IOException {
    Path file = Files.writeString(folder.resolve("arguments"), "client\np2p\npubsub\n");
    assertThat(CommandRun.of("@" + file).messages())
        .contains("'pleach client p2p pubsub' needs one of");
  }

  @Test
  void help_everyCommand_printsUsage() {
    assertPrintsUsage(CommandRun.commandLine("--help"), new ArrayList<>());
  }

  private static void assertPrintsUsage(CommandLine command, List<String> path) {
    List<String> help = new ArrayList<>(path);
    help.add("--help");
    CommandRun run = CommandRun.of(help.toArray(String[]::new));
    assertThat(run.exitCode()).as("%s: %s", help, run.messages()).isZero();
    assertThat(run.output()).as("%s", help).contains("Usage:").doesNotContain("[-hh");
    command
        .getSubcommands()
        .forEach(
            (name, subcommand) -> {
              List<String> deeper = new ArrayList<>(path);
              deeper.add(name);
              assertPrintsUsage(subcommand, deeper);
            });
  }
}
