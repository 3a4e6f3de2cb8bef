package dev.pleach.node.internal.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code pleach client database} and {@code pleach join} with a private database. */
@Tag("integration")
class PrivateDatabaseCommandsTest {
  @TempDir private static Path folder;
  private static NodeProcess alice;
  private static JsonNode created;

  @BeforeAll
  static void create() {
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    alice = NodeProcess.start(folder.resolve("alice"), folder.resolve("alice.log"), listen);
    created = runForValue(alice, "database", "create", "--name", "Alice");
    runForValue(alice, "collection", "create", "todos");
    runForValue(alice, "doc", "insert", "todos", "{\"_id\": \"hedge\"}");
  }

  @AfterAll
  static void tearDown() {
    alice.close();
  }

  private static CommandRun run(NodeProcess node, String... args) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(args));
    return CommandRun.of(all.toArray(String[]::new));
  }

  private static List<JsonNode> runForValues(NodeProcess node, String... args) {
    CommandRun run = run(node, args);
    assertThat(run.exitCode()).as(run.messages()).isZero();
    return run.values();
  }

  private static JsonNode runForValue(NodeProcess node, String... args) {
    List<JsonNode> values = runForValues(node, args);
    assertThat(values).hasSize(1);
    return values.get(0);
  }

  private static String runForError(NodeProcess node, String... args) {
    CommandRun run = run(node, args);
    assertThat(run.exitCode()).as(String.join(" ", args)).isEqualTo(2);
    assertThat(run.output()).isEmpty();
    assertThat(run.commandMessages()).as(String.join(" ", args)).hasSize(1);
    return run.commandMessages().get(0);
  }

  private static JsonNode member(String name) {
    return runForValues(alice, "database", "members").stream()
        .filter(member -> member.path("name").asText().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static String invite(String... terms) {
    List<String> args = new ArrayList<>(List.of("database", "invite"));
    args.addAll(List.of(terms));
    return runForValue(alice, args.toArray(String[]::new)).path("link").asText();
  }

  @Test
  void create_defaults_isPrivateWithOwnerAndRecoveryLink() {
    assertThat(created.path("closed").asBoolean()).isTrue();
    assertThat(created.path("role").asText()).isEqualTo("owner");
    assertThat(created.path("recoveryLink").asText()).startsWith("pleach:");
    assertThat(runForValue(alice, "database", "list"))
        .isEqualTo(created.<ObjectNode>deepCopy().without("recoveryLink"));
    assertThat(member("Alice").path("self").asBoolean()).isTrue();
    assertThat(run(alice, "database", "members", "--text").output()).startsWith("Alice, owner\n");
    assertThat(run(alice, "status", "--text").output())
        .contains(created.path("address").asText(), "this device may do everything");
  }

  @Test
  void pageStatus_privateDatabase_listsDatabaseWithoutAddress() {
    JsonNode status = alice.client().call("page/status", Json.node());
    JsonNode database = status.path("databases").path(0);
    assertThat(database.path("role").asText()).isEqualTo("owner");
    assertThat(database.path("collections").path(0).path("name").asText()).isEqualTo("todos");
    assertThat(status.toString()).doesNotContain(created.path("address").asText());
    ObjectNode hedge =
        Json.node("database", database.path("key"), "collection", "todos", "id", "\"hedge\"");
    JsonNode history = alice.client().call("page/history", hedge);
    assertThat(history.path("commits")).hasSize(1);
    assertThat(history.path("document").asText()).contains("hedge");
  }

  @Test
  void share_privateDatabase_warnsThatLinkGrantsNoRights() {
    assertThat(run(alice, "database", "share").commandMessages().get(0))
        .contains("this link grants no rights", "database invite");
  }

  @Test
  void accountCommands_recoverableDatabase_succeed() {
    Path log = folder.resolve("office.log");
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    try (NodeProcess office = NodeProcess.start(folder.resolve("office"), log, listen)) {
      JsonNode answer =
          runForValue(office, "database", "create", "--private", "--recoverable", "--name", "Olga");
      assertThat(
              runForValue(office, "database", "join", answer.path("recoveryLink").asText())
                  .has("waiting"))
          .isFalse();
      runForValue(office, "database", "invite-device", "Olga", "--expires", "10m");
      assertThat(runForValue(office, "database", "members").path("invites")).hasSize(1);
      assertThat(runForValue(office, "database", "revoked-writes", "Olga")).isEmpty();
      runForValue(office, "database", "accept-writes", "Olga");
      assertThat(runForError(office, "database", "sign-out", "--yes")).contains("no owner");
    }
  }

  @Test
  void addRecoveryLink_databaseWithoutLink_printsTheOnlyValidLink() {
    Path log = folder.resolve("late.log");
    try (NodeProcess node = NodeProcess.start(folder.resolve("late"), log, List.of())) {
      node.client().call("database/create", Json.node("recoverable", false));

      String link =
          runForValue(node, "database", "add-recovery-link").path("recoveryLink").asText();

      assertThat(runForValue(node, "database", "join", link).has("waiting")).isFalse();
      assertThat(runForError(node, "database", "add-recovery-link")).contains("already has");
    }
  }

  @Test
  void rules_areSetPrintedAndRemoved() {
    runForValue(alice, "collection", "rules", "todos", "{\"fields\": {\"price\": \"admin\"}}");
    assertThat(runForError(alice, "collection", "rules", "todos", "{\"insertonly\": true}"))
        .contains("'rules.insertonly'; did you mean 'insertOnly'?");
    assertThat(
            runForValue(alice, "collection", "rules", "todos").at("/rules/fields/price").asText())
        .isEqualTo("admin");
    assertThat(runForValue(alice, "collection", "rules", "todos", "{}").at("/rules/fields"))
        .isEmpty();
  }

  private static String text(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void reader_joinsByInvite_readsButCannotWriteUntilGranted() {
    String link = invite("--role", " Read", "--name", "Carol", "--expires", "30m");
    Path log = folder.resolve("carol.log");
    try (NodeProcess carol = NodeProcess.join(folder.resolve("carol"), log, link, List.of())) {
      await("carol reads")
          .until(() -> run(carol, "doc", "find", "todos").output().contains("hedge"));
      String message = "this device is a member and may read";
      await("carol's node reports her role").until(() -> text(log).contains(message));
      assertThat(
              runForValue(carol, "collection", "retention", "todos", "30d")
                  .path("inactive")
                  .asText())
          .contains("admin role", "'read'");
      assertThat(runForError(carol, "doc", "insert", "todos", "{\"_id\": \"x\"}"))
          .contains("'read'");
      assertThat(runForError(carol, "database", "invite", "--role", "read")).isNotEmpty();
      runForValue(alice, "database", "grant", "Carol", "--role", "WRITE", "--collections", "todos");
      assertThat(member("Carol").path("collections"))
          .isEqualTo(Json.node("c", List.of("todos")).get("c"));
      await("carol may write")
          .until(() -> run(carol, "doc", "insert", "todos", "{}").exitCode() == 0);
      assertThat(
              runForValue(
                      alice,
                      "database",
                      "revoke",
                      "--device",
                      carol.peerId(),
                      "--sync-timeout",
                      "0")
                  .toString())
          .contains("\"synced\":false", "\"final\":true")
          .doesNotContain("warning");
      assertThat(member("Carol").path("devices").path(0).path("out").asBoolean()).isTrue();
    }
  }

  @Test
  void limitedReader_keyPerCollection_seesOnlyGrantedCollection() {
    assertThat(runForError(alice, "database", "invite", "--role", "read", "--collections", "todos"))
        .contains("--key-per-collection");
    assertThat(runForError(alice, "database", "create", "--public", "--key-per-collection"))
        .contains("omit --public");
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    try (NodeProcess firm =
        NodeProcess.start(folder.resolve("firm"), folder.resolve("firm.log"), listen)) {
      JsonNode createdDatabase = runForValue(firm, "database", "create", "--key-per-collection");
      assertThat(createdDatabase.path("keyPerCollection").asBoolean()).isTrue();
      runForValue(firm, "collection", "create", "jobs");
      runForValue(firm, "collection", "create", "salaries");
      runForValue(firm, "doc", "insert", "jobs", "{\"_id\": \"roof\"}");
      String link =
          runForValue(firm, "database", "invite", "--role", "read", "--collections", "jobs")
              .path("link")
              .asText();
      try (NodeProcess eve =
          NodeProcess.join(folder.resolve("eve"), folder.resolve("eve.log"), link, List.of())) {
        await("eve reads").until(() -> run(eve, "doc", "find", "jobs").output().contains("roof"));
        assertThat(run(eve, "collection", "list").output())
            .contains("jobs")
            .doesNotContain("salaries");
        assertThat(runForValue(eve, "status").toString()).contains("\"readsOnly\":[\"jobs\"]");
      }
    }
  }

  @Test
  void writeConcurrentWithRevoke_isReportedAndCanBeExported() throws IOException {
    String link = invite("--role", "write", "--name", "Dora");
    try (NodeProcess dora =
        NodeProcess.join(folder.resolve("dora"), folder.resolve("dora.log"), link, List.of())) {
      await("dora reads").until(() -> run(dora, "doc", "find", "todos").output().contains("hedge"));
      String replicator = runForValue(dora, "p2p", "replicator", "list").path("address").asText();
      await("she writes").until(() -> run(dora, "doc", "insert", "todos", "{}").exitCode() == 0);
      runForValue(dora, "p2p", "replicator", "pause", replicator);
      runForValue(dora, "doc", "insert", "todos", "{\"_id\": \"apart\"}");
      assertThat(pageDevices())
          .contains(dora.peerId(), "Dora")
          .doesNotContain(member("Dora").path("id").asText(), created.path("address").asText());
      await("dora shares nothing")
          .until(
              () ->
                  runForValues(alice, "p2p", "peers").stream()
                      .allMatch(peer -> peer.path("sharedScopes").asInt() == 0));
      assertThat(run(alice, "database", "revoke", "Dora").messages()).contains("not in sync");
      runForValue(dora, "p2p", "replicator", "resume", replicator);
      String status = "1 document of 'todos' with changes of this device that nobody else accepts";
      await("the status reports the revoked write")
          .until(() -> run(dora, "status", "--text").output().contains(status));
      Path file = folder.resolve("apart.jsonl");
      runForValue(dora, "doc", "export", "todos", file.toString(), "--revoked");
      assertThat(file).hasContent("{\"_id\":\"apart\"}");

      JsonNode state = runForValue(dora, "database", "sync-state");
      assertThat(state.path("reason").asText()).isEqualTo("removed");
      assertThat(state.path("remedy").asText()).contains("new invite");
      assertThat(state.path("saved")).hasToString("false");
      assertThat(run(alice, "database", "devices", "--text").output())
          .containsPattern("Dora\n  " + dora.peerId() + ".*\n.*, removed")
          .doesNotContain(alice.peerId());
      assertThat(pageDevices()).doesNotContain(dora.peerId());
    }
  }

  private static String pageDevices() {
    JsonNode key = alice.client().call("page/status", Json.node()).at("/databases/0/key");
    return alice.client().call("page/devices", Json.node("database", key)).toString();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void invite_ownDeviceOrRelay_grantsMemberRoleOrNoReadAccess() {
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    try (NodeProcess node =
        NodeProcess.start(folder.resolve("relay"), folder.resolve("relay.log"), listen)) {
      runForValue(node, "database", "join", invite("--role", "relay"));
      await("it is a relay").until(() -> role(node).equals("relay"));
      assertThat(runForError(node, "doc", "find", "todos")).contains("cannot read the database");
      assertThat(runForValue(node, "status").path("closedDatabases").path(0).path("role").asText())
          .isEqualTo("relay");
      await("the relay has the whole database")
          .untilAsserted(
              () ->
                  assertThat(run(node, "database", "sync-state", "--text").output())
                      .startsWith("All saved, complete"));
      assertThat(run(node, "database", "devices").output()).contains(alice.peerId());
    }
    try (NodeProcess phone =
        NodeProcess.start(folder.resolve("phone"), folder.resolve("phone.log"), listen)) {
      runForValue(phone, "database", "join", invite("--own-device", "--expires", "never"));
      await("the device has the owner role").until(() -> role(phone).equals("owner"));
      assertThat(member("Alice").path("devices")).hasSize(2);
    }
  }

  /**
   * Returns the role of a node, or an empty string until another member has accepted the device.
   */
  private static String role(NodeProcess node) {
    JsonNode database = runForValue(node, "database", "list");
    return database.hasNonNull("waiting") ? "" : database.path("role").asText();
  }

  @Test
  void revoke_pendingInvite_removesRole() {
    String _ = invite("--role", "write", "--name", "Dave");
    assertThat(member("Dave").path("expires").isNull()).isFalse();
    runForValue(alice, "database", "revoke", "Dave");
    assertThat(member("Dave").path("role").isNull()).isTrue();
  }

  @Test
  void memberCommands_invalidInput_printOneLineWithRemedy() {
    assertThat(runForError(alice, "database", "invite")).contains("--role", "relay");
    assertThat(runForError(alice, "database", "invite", "--role", "boss"))
        .contains("'boss'", "admin");
    assertThat(runForError(alice, "database", "invite", "--role", "read", "--expires", "7 days"))
        .contains("'7 days'", "7d");
    assertThat(
            runForError(alice, "database", "invite", "--role", "write", "--collections", "a,todos"))
        .contains("a");
    assertThat(runForError(alice, "database", "invite", "--own-device", "--role", "read"))
        .contains("--own-device");
    assertThat(runForError(alice, "database", "revoke")).contains("MEMBER", "--device");
    assertThat(runForError(alice, "database", "revoke", "Nobody", "--sync-timeout=-1"))
        .contains("0 to 3600 seconds");
    assertThat(runForError(alice, "database", "revoke", "Nobody")).contains("'Nobody'");
    assertThat(runForError(alice, "database", "revoke", "--device", "nonsense")).isNotEmpty();
    assertThat(runForError(alice, "database", "grant", "Alice", "--role", "")).contains("role");
    assertThat(runForError(alice, "database", "create", "--public", "--name", "Alice"))
        .contains("omit --public");
  }

  @Test
  void memberCommands_publicDatabase_areRejected() {
    try (NodeProcess node =
        NodeProcess.start(
            folder.resolve("open"), folder.resolve("open.log"), List.of("--no-p2p"))) {
      assertThat(runForValue(node, "database", "create", "--public").size())
          .as("only the address")
          .isEqualTo(1);
      assertThat(runForError(node, "database", "members")).contains("public", "database create");
      assertThat(runForError(node, "database", "invite", "--role", "read"))
          .contains("database create");
    }
  }
}
