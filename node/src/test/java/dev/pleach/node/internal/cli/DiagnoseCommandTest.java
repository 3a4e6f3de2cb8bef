package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.dag.Digest;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.WriteRule;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code pleach diagnose} and {@code pleach client diagnose}. */
@Tag("integration")
class DiagnoseCommandTest {
  private static final String VALUE = "confidential words";
  private static final Document MINUTES = Document.of("_id", "minutes", "text", VALUE);
  private static final String PASSWORD = "a long enough password";

  @TempDir private Path folder;

  private Path data() {
    return folder.resolve("data");
  }

  private CommandRun diagnose(String... more) {
    List<String> arguments = new ArrayList<>(List.of("diagnose", "--data", data().toString()));
    arguments.addAll(List.of(more));
    return CommandRun.of(arguments.toArray(String[]::new));
  }

  private static void writeMinutes(Pleach pleach) {
    Collection notes = pleach.privateDatabase("club").createCollection("notes");
    notes.createIndex(Index.ascending("text"));
    notes.insertOne(MINUTES);
  }

  private static JsonNode assertListsMinutes(CommandRun run) {
    assertThat(run.exitCode()).as(run.messages()).isZero();
    assertThat(run.output()).doesNotContain(VALUE).hasLineCount(1);
    JsonNode report = run.values().get(0);
    assertThat(report.path("writes"))
        .filteredOn(write -> write.path("subject").asText().equals("document"))
        .map(
            write ->
                Stream.of("state", "database", "collection", "id")
                    .map(name -> write.path(name).asText())
                    .toList())
        .containsExactly(List.of("unsent", "club", "notes", "minutes"));
    return report;
  }

  private Map<Path, Digest> hashFiles() throws IOException {
    Map<Path, Digest> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data())) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(file, Digest.sha256(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  @Test
  void diagnose_folderOfAnApplication_listsUnsentWriteAndChangesNoFile() throws IOException {
    WriteRule rule = write -> true;
    String device;
    try (Pleach pleach =
        Pleach.open(
            data(),
            options -> options.offline().rule(rule.withVersion(1)).keepsAttachments(false))) {
      writeMinutes(pleach);
      device = pleach.replica().peerId().toString();
    }
    Map<Path, Digest> before = hashFiles();

    JsonNode report = assertListsMinutes(diagnose("--json"));
    CommandRun text = diagnose("--text");

    assertThat(report.path("device").asText()).isEqualTo(device);
    assertThat(report.path("problems")).isEmpty();
    assertThat(text.output())
        .contains("minutes", "notes")
        .doesNotContain(VALUE)
        .doesNotStartWith("{");
    assertThat(hashFiles()).isEqualTo(before);
  }

  @Test
  void diagnose_encryptedFolder_needsThePassword() throws IOException {
    try (Pleach pleach =
        Pleach.open(
            data(), PASSWORD.getBytes(StandardCharsets.UTF_8), PleachOptions.Builder::offline)) {
      writeMinutes(pleach);
    }
    String file = Files.writeString(folder.resolve("password"), PASSWORD).toString();

    assertFails(diagnose(), "--password-file");
    assertListsMinutes(diagnose("--json", "--password-file", file));
  }

  @Test
  void diagnose_incompleteFolder_failsAndCreatesNothing() throws IOException {
    assertFails(diagnose(), "no data directory");
    assertThat(data()).doesNotExist();

    Files.createDirectory(data());
    assertFails(diagnose(), "is not the data directory");
    assertThat(data()).isEmptyDirectory();

    Pleach.open(data(), PleachOptions.Builder::offline).close();
    Files.move(data().resolve("keys"), folder.resolve("keys"));
    assertFails(diagnose(), "has no folder 'keys'");
    assertThat(data().resolve("keys")).doesNotExist();
  }

  private static void assertFails(CommandRun run, String message) {
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.output()).isEmpty();
    assertThat(run.commandMessages()).singleElement().asString().contains(message);
  }

  @Test
  void diagnose_nodeRunningOrStopped_listsUnsentWrite() {
    try (NodeProcess node =
        NodeProcess.start(
            data(), folder.resolve("log"), List.of("--listen", "/ip4/127.0.0.1/tcp/0"))) {
      node.client().call("database/create", Json.node("databaseName", "club", "private", false));
      node.client().call("collection/create", Json.node("collection", "notes"));
      JsonNode document = Json.parse("a document", MINUTES.toJson());
      node.client().call("doc/insert", Json.node("collection", "notes", "document", document));

      JsonNode report =
          assertListsMinutes(CommandRun.of("client", "--http", node.http(), "diagnose", "--json"));
      assertThat(report.has("text")).isFalse();
      assertThat(CommandRun.of("client", "--http", node.http(), "diagnose", "--text").output())
          .contains("minutes", "notes")
          .doesNotStartWith("{");
      CommandRun inUse = diagnose("--json");
      assertListsMinutes(inUse);
      assertThat(inUse.messages()).contains("pleach client diagnose");
    }
    assertListsMinutes(diagnose("--json"));
  }
}
