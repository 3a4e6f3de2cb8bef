package dev.pleach.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.text.Json;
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
class ClosedDatabaseCommandsTest {
  @TempDir private static Path folder;
  private static NodeProcess alice;
  private static JsonNode created;

  @BeforeAll
  static void create() {
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    alice = NodeProcess.start(folder.resolve("alice"), folder.resolve("alice.log"), listen);
    created = one(alice, "database", "create", "--closed", "--name", "Alice");
    one(alice, "collection", "create", "todos");
    one(alice, "doc", "insert", "todos", "{\"_id\": \"hedge\"}");
  }

  @AfterAll
  static void end() {
    alice.close();
  }

  private static Run run(NodeProcess node, String... args) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(args));
    return Run.of(all.toArray(String[]::new));
  }

  private static List<JsonNode> all(NodeProcess node, String... args) {
    Run run = run(node, args);
    assertThat(run.exitCode()).as(run.messages()).isZero();
    return run.values();
  }

  private static JsonNode one(NodeProcess node, String... args) {
    List<JsonNode> values = all(node, args);
    assertThat(values).hasSize(1);
    return values.get(0);
  }

  private static String refusal(NodeProcess node, String... args) {
    Run run = run(node, args);
    assertThat(run.exitCode()).as(String.join(" ", args)).isEqualTo(2);
    assertThat(run.output()).isEmpty();
    assertThat(run.ownLines()).as(String.join(" ", args)).hasSize(1);
    return run.ownLines().get(0);
  }

  private static JsonNode member(String name) {
    return all(alice, "database", "members").stream()
        .filter(member -> member.path("name").asText().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static String invite(String... terms) {
    List<String> args = new ArrayList<>(List.of("database", "invite"));
    args.addAll(List.of(terms));
    return one(alice, args.toArray(String[]::new)).path("link").asText();
  }

  @Test
  void create_makesItsOwner() {
    assertThat(created.path("closed").asBoolean()).isTrue();
    assertThat(created.path("role").asText()).isEqualTo("owner");
    assertThat(one(alice, "database", "list")).isEqualTo(created);
    assertThat(member("Alice").path("self").asBoolean()).isTrue();
    assertThat(run(alice, "database", "members", "--text").output()).startsWith("Alice, owner\n");
    assertThat(run(alice, "status", "--text").output())
        .contains(created.path("address").asText(), "this device may do everything");
  }

  @Test
  void pageOfTheNode_showsTheDatabaseToo() {
    JsonNode status = alice.client().call("page/status", Json.node());
    JsonNode shown = status.path("databases").path(0);
    assertThat(shown.path("role").asText()).isEqualTo("owner");
    assertThat(shown.path("collections").path(0).path("name").asText()).isEqualTo("todos");
    assertThat(status.toString()).doesNotContain(created.path("address").asText());
    ObjectNode hedge =
        Json.node("database", shown.path("key"), "collection", "todos", "id", "\"hedge\"");
    JsonNode history = alice.client().call("page/history", hedge);
    assertThat(history.path("commits")).hasSize(1);
    assertThat(history.path("document").asText()).contains("hedge");
  }

  @Test
  void share_saysThatItsLinkGivesNoRight() {
    assertThat(run(alice, "database", "share").ownLines().get(0))
        .contains("this link grants no rights", "database invite");
  }

  private static String text(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void reader_joinsByTheLink_readsAndIsRefusedInOneLine_untilItMayWrite() {
    String link = invite("--role", " Read", "--name", "Carol", "--expires", "30m");
    Path log = folder.resolve("carol.log");
    try (NodeProcess carol = NodeProcess.join(folder.resolve("carol"), log, link)) {
      await("carol reads")
          .until(() -> run(carol, "doc", "find", "todos").output().contains("hedge"));
      String told = "this device is a member and may read";
      await("carol's node reports her role").until(() -> text(log).contains(told));
      assertThat(refusal(carol, "doc", "insert", "todos", "{\"_id\": \"x\"}")).contains("'read'");
      assertThat(refusal(carol, "database", "invite", "--role", "read")).isNotEmpty();
      one(alice, "database", "grant", "Carol", "--role", "WRITE", "--collections", "todos");
      assertThat(member("Carol").path("collections"))
          .isEqualTo(Json.node("c", List.of("todos")).get("c"));
      await("carol may write")
          .until(() -> run(carol, "doc", "insert", "todos", "{}").exitCode() == 0);
      one(alice, "database", "revoke", "--device", carol.peerId());
      assertThat(member("Carol").path("devices").path(0).path("out").asBoolean()).isTrue();
    }
  }

  @Test
  void readerOfOneCollection_takesAKeyPerCollection_andSeesNoOther() {
    assertThat(refusal(alice, "database", "invite", "--role", "read", "--collections", "todos"))
        .contains("--key-per-collection");
    assertThat(refusal(alice, "database", "create", "--key-per-collection")).contains("--closed");
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    try (NodeProcess firm =
        NodeProcess.start(folder.resolve("firm"), folder.resolve("firm.log"), listen)) {
      JsonNode made = one(firm, "database", "create", "--closed", "--key-per-collection");
      assertThat(made.path("keyPerCollection").asBoolean()).isTrue();
      one(firm, "collection", "create", "jobs");
      one(firm, "collection", "create", "salaries");
      one(firm, "doc", "insert", "jobs", "{\"_id\": \"roof\"}");
      String link =
          one(firm, "database", "invite", "--role", "read", "--collections", "jobs")
              .path("link")
              .asText();
      try (NodeProcess eve =
          NodeProcess.join(folder.resolve("eve"), folder.resolve("eve.log"), link)) {
        await("eve reads").until(() -> run(eve, "doc", "find", "jobs").output().contains("roof"));
        assertThat(run(eve, "collection", "list").output())
            .contains("jobs")
            .doesNotContain("salaries");
        assertThat(one(eve, "status").toString()).contains("\"readsOnly\":[\"jobs\"]");
      }
    }
  }

  @Test
  void whatIsWrittenApart_andCountsForNobody_isNamedAndCanBeSaved() throws IOException {
    String link = invite("--role", "write", "--name", "Dora");
    try (NodeProcess dora =
        NodeProcess.join(folder.resolve("dora"), folder.resolve("dora.log"), link)) {
      await("dora reads").until(() -> run(dora, "doc", "find", "todos").output().contains("hedge"));
      String duty = one(dora, "p2p", "replicator", "list").path("address").asText();
      await("she writes").until(() -> run(dora, "doc", "insert", "todos", "{}").exitCode() == 0);
      one(dora, "p2p", "replicator", "pause", duty);
      one(dora, "doc", "insert", "todos", "{\"_id\": \"apart\"}");
      one(alice, "database", "revoke", "Dora");
      one(dora, "p2p", "replicator", "resume", duty);
      String status = "1 document of 'todos' with changes of this device that nobody else accepts";
      await("the status reports the revoked write")
          .until(() -> run(dora, "status", "--text").output().contains(status));
      Path file = folder.resolve("apart.jsonl");
      one(dora, "doc", "export", "todos", file.toString(), "--uncounted");
      assertThat(file).hasContent("{\"_id\":\"apart\"}");
    }
  }

  @Test
  @Tag("long")
  void ownDevice_hasTheRightsOfItsMember_andARelayNone() {
    List<String> listen = List.of("--listen", "/ip4/127.0.0.1/tcp/0");
    try (NodeProcess node =
        NodeProcess.start(folder.resolve("relay"), folder.resolve("relay.log"), listen)) {
      one(node, "database", "join", invite("--role", "relay"));
      await("it is a relay").until(() -> role(node).equals("relay"));
      assertThat(refusal(node, "doc", "find", "todos")).contains("cannot read the database");
      assertThat(one(node, "status").path("closedDatabases").path(0).path("role").asText())
          .isEqualTo("relay");
    }
    try (NodeProcess phone =
        NodeProcess.start(folder.resolve("phone"), folder.resolve("phone.log"), listen)) {
      one(phone, "database", "join", invite("--own-device", "--expires", "never"));
      await("the device has the owner role").until(() -> role(phone).equals("owner"));
      assertThat(member("Alice").path("devices")).hasSize(2);
    }
  }

  /**
   * Returns the role of a node, or an empty string until another member has accepted the device.
   */
  private static String role(NodeProcess node) {
    JsonNode database = one(node, "database", "list");
    return database.hasNonNull("waiting") ? "" : database.path("role").asText();
  }

  @Test
  void inviteThatWasTakenBack_isNoLongerListedWithARole() {
    String unused = invite("--role", "write", "--name", "Dave");
    assertThat(member("Dave").path("expires").isNull()).isFalse();
    one(alice, "database", "revoke", "Dave");
    assertThat(member("Dave").path("role").isNull()).isTrue();
  }

  @Test
  void whatCannotBe_isOneLineWithTheRemedy() {
    assertThat(refusal(alice, "database", "invite")).contains("--role", "relay");
    assertThat(refusal(alice, "database", "invite", "--role", "boss")).contains("'boss'", "admin");
    assertThat(refusal(alice, "database", "invite", "--role", "read", "--expires", "7 days"))
        .contains("'7 days'", "7d");
    assertThat(refusal(alice, "database", "invite", "--role", "write", "--collections", "a,todos"))
        .contains("a");
    assertThat(refusal(alice, "database", "invite", "--own-device", "--role", "read"))
        .contains("--own-device");
    assertThat(refusal(alice, "database", "revoke")).contains("MEMBER", "--device");
    assertThat(refusal(alice, "database", "revoke", "Nobody")).contains("'Nobody'");
    assertThat(refusal(alice, "database", "revoke", "--device", "nonsense")).isNotEmpty();
    assertThat(refusal(alice, "database", "grant", "Alice", "--role", "")).contains("role");
    assertThat(refusal(alice, "database", "create", "--name", "Alice")).contains("--closed");
  }

  @Test
  void openDatabase_hasNoMembers() {
    try (NodeProcess node =
        NodeProcess.start(
            folder.resolve("open"), folder.resolve("open.log"), List.of("--no-p2p"))) {
      assertThat(one(node, "database", "create").size()).as("only the address").isEqualTo(1);
      assertThat(refusal(node, "database", "members")).contains("public", "--closed");
      assertThat(refusal(node, "database", "invite", "--role", "read")).contains("--closed");
    }
  }
}
