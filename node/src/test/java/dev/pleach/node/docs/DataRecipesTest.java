package dev.pleach.node.docs;

import static dev.pleach.node.docs.ShellRecipe.client;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the shell recipes that remove, restore or move data. */
@Tag("integration")
@Tag("long")
@Tag("extended")
class DataRecipesTest {
  private static final String[] LOOPBACK = {"--listen", "/ip4/127.0.0.1/tcp/0"};

  @TempDir private static Path folder;
  private static NodeProcess alice;

  @BeforeAll
  static void startNode() {
    alice = start("alice");
  }

  /** The recipes name no database, so each recipe needs a node without other databases. */
  @AfterEach
  void deleteDatabase() {
    field(client(alice, "database", "list"), "address").forEach(DataRecipesTest::delete);
  }

  private static void delete(String address) {
    client(alice, "--database", address, "database", "delete", "--discard-unsent", "--yes");
  }

  @AfterAll
  static void stopNode() {
    alice.close();
  }

  @Test
  void roles_invitedDemotedAndRemoved_keepsTheMembersWrite() throws IOException {
    try (ShellRecipe recipe =
        ShellRecipe.read("how-to/access-control.md", "Roles from the shell")) {
      recipe.runNext(alice);
      create("plans");
      recipe.replace("pleach:…", field(recipe.runNext(alice), "link").get(0));
      try (NodeProcess bob = recipe.startNext(folder, LOOPBACK)) {
        client(bob, "sync");
        client(bob, "doc", "insert", "plans", "{\"_id\": \"gate\"}");
        await("Alice has Bob's write").until(() -> ids(alice, "plans").contains("gate"));
        assertThat(field(recipe.runNext(alice), "role")).containsExactly("owner", "write");
        recipe.runNext(alice);
        assertThat(roles()).containsExactly("owner", "read");
        recipe.runNext(alice);
        assertThat(roles()).containsExactly("owner", "");
        assertThat(ids(alice, "plans")).containsExactly("gate");
      }
    }
  }

  @Test
  void limitedReader_invited_isGrantedOneCollection() throws IOException {
    ShellRecipe.read("how-to/access-control.md", "Readers of some collections").runRemaining(alice);

    assertThat(client(alice, "database", "members").values().get(1).toString())
        .contains("\"Eve\"", "\"read\"", "[\"jobs\"]");
  }

  @Test
  void erase_personOnTwoDevices_removesOnlyThePersonsDocuments() throws IOException {
    client(alice, "database", "create", "--public");
    create("people", "{'_id': 'meier'}", "{'_id': 'lund'}");
    create("orders", "{'_id': 'a', 'customer': 'meier'}", "{'_id': 'b', 'customer': 'lund'}");
    try (NodeProcess till = start("till")) {
      client(till, "database", "join", share(alice));
      client(till, "sync");

      // The second device adds an order that the first erasure cannot find.
      ShellRecipe.read("how-to/erase.md", "Erasing a person").runRemaining(alice);
      client(till, "doc", "insert", "orders", "{\"_id\": \"c\", \"customer\": \"meier\"}");
      client(till, "sync");
      assertThat(ids(alice, "orders")).containsExactly("b", "c");
      ShellRecipe.read("how-to/erase.md", "Erasing a person").runRemaining(alice);
      client(till, "sync");

      for (NodeProcess node : List.of(alice, till)) {
        client(node, "compact");
        assertPersonIsErased(node);
      }
    }
    try (NodeProcess restored = startFromBackupOf("till")) {
      assertPersonIsErased(restored);
    }
  }

  private static void assertPersonIsErased(NodeProcess node) {
    assertThat(ids(node, "people")).containsExactly("lund");
    assertThat(ids(node, "orders")).containsExactly("b");
    assertThat(history(node, "people", "lund")).isNotEmpty();
    assertThat(history(node, "people", "meier") + history(node, "orders", "c")).isEmpty();
  }

  private static NodeProcess startFromBackupOf(String name) {
    String data = folder.resolve(name).toString();
    String archive = data + ".car";
    assertThat(CommandRun.execute("export", "--data", data, "-o", archive)).isZero();
    assertThat(CommandRun.execute("import", "--data", data + "-copy", "-i", archive)).isZero();
    return start(name + "-copy");
  }

  @Test
  void purge_overwrittenValue_leavesOnlyTheCurrentValue() throws IOException {
    client(alice, "database", "create", "--public");
    create("notes", "{'_id': 'a', 'title': 'secret'}");
    client(alice, "doc", "update", "notes", "a", "{\"$set\": {\"title\": \"public\"}}");

    ShellRecipe.read("how-to/purge.md", "Purging former values").runRemaining(alice);

    assertThat(client(alice, "doc", "history", "notes", "a", "title").output())
        .contains("public")
        .doesNotContain("secret");
  }

  @Test
  void backup_restoredIntoNewDirectory_hasTheDocuments() throws IOException {
    client(alice, "database", "create", "--public");
    create("todos", "{'_id': 'hedge'}");
    try (ShellRecipe recipe = ShellRecipe.read("how-to/backup.md", "By command")) {
      List.of("alice", "garden.car", "restored")
          .forEach(name -> recipe.replace(name, folder.resolve(name)));
      recipe.runNext();
      assertThat(recipe.runNext().output()).contains("todos");
      recipe.runNext();
      try (NodeProcess restored = recipe.startNext(folder, LOOPBACK)) {
        assertThat(ids(restored, "todos")).containsExactly("hedge");
      }
    }
  }

  @Test
  void backup_intoAFolder_verifiesAndImports() throws IOException {
    client(alice, "database", "create", "--public");
    create("todos", "{'_id': 'hedge'}");
    Path backups = Files.createDirectory(folder.resolve("backups"));
    try (ShellRecipe recipe = ShellRecipe.read("how-to/backup.md", "Many databases")) {
      List.of("alice", "backups", "copy")
          .forEach(name -> recipe.replace(name, folder.resolve(name)));
      recipe.runNext();
      assertThat(backups.resolve("backup.index")).exists();
      assertThat(recipe.runNext().output()).contains("todos");
      assertThat(field(recipe.runNext(), "databases")).containsExactly("1");
    }
  }

  @Test
  void changeFeed_fromPrintedPosition_returnsOnlyLaterChanges() throws IOException {
    client(alice, "database", "create", "--public");
    create("orders", "{'_id': 'a'}");
    try (ShellRecipe recipe = ShellRecipe.read("how-to/change-feed.md", "Exactly-once delivery")) {
      CommandRun first = recipe.runNext(alice);
      assertThat(field(first, "kind")).containsExactly("upserted");
      client(alice, "doc", "insert", "orders", "{\"_id\": \"b\"}");
      recipe.replace("POSITION", field(first, "position").get(0));
      assertThat(recipe.runNext(alice).output()).contains("\"b\"").doesNotContain("\"a\"");
    }
  }

  /** Operators' scripts may move a database in this way, without hosting. */
  @Test
  void shards_databaseMovedByInvites_newShardHasEarlierAndLaterWrites() throws IOException {
    client(alice, "database", "create", "--public");
    create("todos", "{'_id': 'earlier'}");
    try (NodeProcess shard = start("shard");
        NodeProcess device = start("device")) {
      client(device, "database", "join", share(alice));
      client(device, "sync");
      String oldAddress = field(client(device, "p2p", "replicator", "list"), "address").get(0);

      client(shard, "database", "join", share(alice));
      client(device, "database", "join", share(shard));
      client(device, "p2p", "replicator", "remove", oldAddress);
      client(shard, "sync");
      delete(field(client(alice, "database", "leave"), "left").get(0));

      client(device, "doc", "insert", "todos", "{\"_id\": \"later\"}");
      await("the new shard has both writes")
          .untilAsserted(() -> assertThat(ids(shard, "todos")).containsExactly("earlier", "later"));
    }
  }

  private static NodeProcess start(String name) {
    return NodeProcess.start(
        folder.resolve(name), folder.resolve(name + ".log"), List.of(LOOPBACK));
  }

  private static String share(NodeProcess node) {
    return field(client(node, "database", "share"), "link").get(0);
  }

  private static void create(String collection, String... documents) {
    client(alice, "collection", "create", collection);
    for (String document : documents) {
      client(alice, "doc", "insert", collection, document.replace('\'', '"'));
    }
  }

  private static String history(NodeProcess node, String collection, String id) {
    return CommandRun.of("client", "--http", node.http(), "doc", "history", collection, id)
        .output();
  }

  private static List<String> roles() {
    return field(client(alice, "database", "members"), "role");
  }

  private static List<String> ids(NodeProcess node, String collection) {
    return field(client(node, "doc", "find", collection), "_id");
  }

  private static List<String> field(CommandRun run, String name) {
    return run.values().stream().map(value -> value.path(name).asText("")).toList();
  }
}
