package dev.pleach.node.docs;

import static dev.pleach.node.docs.ShellRecipe.client;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.build.manual.CodeBlocks;
import dev.pleach.build.manual.Shell;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.runtime.HostTokens;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backs up, destroys, restores and moves a host, with real processes and the printed commands. */
@Tag("integration")
@Tag("long")
@EnabledOnOs(OS.LINUX)
@Tag("extended")
class HostRecipesTest {
  /** Replaces the commands that need root, and adds the settings as the guide says. */
  private static final String FUNCTIONS =
      """
      systemctl() { :; }
      chown() { :; }
      runuser() { shift 3; "$@" --config pleach.properties; }
      """;

  private static final String HOSTING = "how-to/operate/hosting.md";
  private static final String[] PHONE = {
    "--listen", "/ip4/127.0.0.1/tcp/0", "--transport", "libp2p,MDNS=false", "--attachments", "asked"
  };
  private static final String SECRET = "a-secret-for-this-test-only-0123";
  private static final int PHOTO_BYTES = 200_000;

  @TempDir private Path folder;
  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  private int port;
  private int schemas;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable one : running) {
      one.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"rocksdb", "sqlite", "postgres"})
  void restore_withAndWithoutSurvivingDevices_hasEverythingThatWasSaved(String kind)
      throws Exception {
    String store = kind.equals("postgres") ? startPostgres() : kind;
    Files.createDirectories(folder.resolve("backups"));
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    selectEmptyStore(store);
    NodeProcess host = startHost();
    NodeProcess alice = start("alice");
    String link =
        call(alice, "database/create", "recoverable", true, "name", "Alice")
            .path("recoveryLink")
            .asText();
    client(alice, "collection", "create", "expenses");
    JsonNode rules =
        call(
            alice,
            "collection/rules",
            "collection",
            "expenses",
            "rules",
            Json.node("fields", Json.node("paid", "admin")));
    call(alice, "database/host", "address", host.server());
    NodeProcess bob = addMember(alice, "Bob");
    attach(alice, "rent");
    attach(bob, "balls");
    runScript("Backup");
    attach(bob, "after the backup");

    host = destroyAndRestore(host, store);
    awaitPhotos(host, 3);

    alice.kill();
    bob.kill();
    host = destroyAndRestore(host, store);
    try (ShellRecipe recipe = ShellRecipe.read(HOSTING, "Backing up a host");
        NodeProcess phone =
            recipe
                .replace("SERVER", host.server())
                .replace("RECOVERY-LINK", link)
                .startNext(folder, PHONE)) {
      awaitSaved(phone);
      assertThat(client(phone, "doc", "find", "expenses").values()).hasSize(2);
      assertPhoto(phone, "rent");
      assertPhoto(phone, "balls");
      assertThat(call(phone, "collection/rules", "collection", "expenses")).isEqualTo(rules);
      assertThat(client(phone, "database", "members").values())
          .map(one -> one.path("name").asText() + " " + one.path("role").asText())
          .containsExactly("Alice owner", "host relay", "Bob write");
    }
  }

  @Test
  void move_byTheOperatorAndThenByAnAdmin_keepsThePhotoOfALostPhone() throws Exception {
    NodeProcess first = start("first", "--host-for", SECRET);
    NodeProcess second = start("second", "--host-for", SECRET);
    NodeProcess alice = start("alice");
    client(alice, "database", "create", "--private");
    client(alice, "collection", "create", "expenses");
    call(alice, "collection/retention", "collection", "expenses", "period", "30d");
    String token = new HostTokens(List.of(SECRET)).issue("club");
    assertThat(client(alice, "database", "host", first.address(), token).output())
        .contains("expenses: retention");
    NodeProcess bob = addMember(alice, "Bob");
    attach(bob, "balls");
    bob.kill();
    alice.close();

    try (ShellRecipe recipe = ShellRecipe.read("how-to/operate/stores.md", "Moving a database")) {
      recipe.replace("NEW-ADDRESS", second.address()).replace("TOKEN", token).runRemaining(first);
    }
    awaitPhotos(second, 1);
    alice = start("alice");
    attach(alice, "rent");
    awaitPhotos(second, 2);

    NodeProcess third = start("third", "--host-for", SECRET);
    try (ShellRecipe recipe = ShellRecipe.read(HOSTING, "Moving a database to another host")) {
      recipe
          .replace("NEW-ADDRESS", third.address())
          .replace("NEW-TOKEN", token)
          .replace("OLD-ADDRESS", second.address())
          .replace("OLD-TOKEN", token)
          .runRemaining(alice);
    }
    awaitPhotos(third, 2);
    assertPhoto(alice, "balls");
  }

  private String startPostgres() {
    try {
      EmbeddedPostgres server = EmbeddedPostgres.builder().setServerConfig("fsync", "on").start();
      running.push(server);
      return "postgres,url=" + server.getJdbcUrl("postgres", "postgres") + ",schema=club%d";
    } catch (IOException | RuntimeException e) {
      return abort("PostgreSQL cannot be started on this machine: " + e);
    }
  }

  private void selectEmptyStore(String store) throws IOException {
    Files.writeString(
        folder.resolve("pleach.properties"),
        "store=" + store.replace("%d", Integer.toString(schemas++)));
  }

  private NodeProcess destroyAndRestore(NodeProcess host, String store) throws IOException {
    host.kill();
    selectEmptyStore(store);
    runScript("Restore"); // The script moves the former data directory away.
    return startHost();
  }

  private NodeProcess startHost() {
    NodeProcess host =
        NodeProcess.start(
            folder.resolve("lib/pleach"),
            folder.resolve("host.log"),
            List.of(
                "--server",
                "127.0.0.1:" + port,
                "--listen",
                "/ip4/127.0.0.1/tcp/" + port,
                "--transport",
                "libp2p,MDNS=false",
                "--config",
                folder.resolve("pleach.properties").toString()));
    running.push(host);
    return host;
  }

  private NodeProcess start(String name, String... options) {
    NodeProcess node =
        NodeProcess.start(
            folder.resolve(name),
            folder.resolve(name + ".log"),
            Stream.concat(Stream.of(PHONE), Stream.of(options)).toList());
    running.push(node);
    return node;
  }

  private NodeProcess addMember(NodeProcess admin, String name) {
    NodeProcess node = start(name);
    call(admin, "database/invite", "role", "write", "name", name);
    call(
        node,
        "database/join",
        "address",
        call(admin, "database/invite-device", "member", name).path("link").asText());
    awaitSaved(node);
    return node;
  }

  private void attach(NodeProcess node, String id) throws IOException {
    byte[] photo = new byte[PHOTO_BYTES];
    new Random(id.hashCode()).nextBytes(photo);
    Path file = Files.write(folder.resolve(id + ".jpg"), photo);
    client(node, "doc", "attach", "expenses", id, "photo", file.toString(), "--upsert");
    awaitSaved(node);
  }

  private void assertPhoto(NodeProcess node, String id) {
    Path copy = folder.resolve(id + ".copy");
    client(node, "doc", "save", "expenses", id, "photo", "-o", copy.toString());
    assertThat(copy).hasSameBinaryContentAs(folder.resolve(id + ".jpg"));
  }

  private static void awaitSaved(NodeProcess node) {
    await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(
            () -> {
              JsonNode result = call(node, "sync", "timeout", 20);
              JsonNode state = call(node, "database/sync-state");
              assertThat(result.path("outcome").asText()).as("%s", result).isEqualTo("complete");
              assertThat(state.path("saved").asBoolean() && state.path("complete").asBoolean())
                  .as("%s", state)
                  .isTrue();
            });
  }

  private static void awaitPhotos(NodeProcess host, int count) {
    await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(
            () ->
                assertThat(call(host, "database/users").path("bytes").asLong() / PHOTO_BYTES)
                    .isEqualTo(count));
  }

  private static JsonNode call(NodeProcess node, String route, Object... fields) {
    return node.client().call(route, Json.node(fields));
  }

  private void runScript(String heading) throws IOException {
    String script =
        CodeBlocks.read("how-to/operate/production.md", heading).get(0).replace("/var/", "./");
    assertThat(script).as("a script without absolute paths").doesNotContain(" /");
    try (Shell shell = new Shell(folder)) {
      shell.run(FUNCTIONS + script);
    }
  }
}
