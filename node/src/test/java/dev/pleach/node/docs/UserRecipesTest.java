package dev.pleach.node.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.runtime.HostTokens;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Manages the users of a host, with real processes and the printed commands. */
@Tag("integration")
@Tag("long")
class UserRecipesTest {
  private static final String GUIDE = "how-to/operate/hosting.md";
  private static final String SECRET = "a-secret-for-this-test-only-0123";
  private static final String TOKEN = new HostTokens(List.of(SECRET)).issue("bob");
  private static final List<String> HOST_OPTIONS =
      List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--host-for", SECRET, "--host-quota", "5MB");

  @TempDir private Path folder;

  private NodeProcess start(String name, List<String> options) {
    return NodeProcess.start(folder.resolve(name), folder.resolve(name + ".log"), options);
  }

  private static CommandRun client(NodeProcess node, String... arguments) {
    return CommandRun.of(
        Stream.concat(Stream.of("client", "--http", node.http()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private static CommandRun hostAt(NodeProcess device, NodeProcess host) {
    return client(device, "database", "host", host.address(), TOKEN);
  }

  private static JsonNode next(ShellRecipe recipe, NodeProcess host) {
    return recipe.runNext(host).values().get(0);
  }

  private static void awaitState(NodeProcess device, String expected) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(device.client().call("database/sync-state", Json.node()).toString())
                    .contains(expected));
  }

  @Test
  void userCommands_asPrinted_findLimitBlockAndDeleteAUser() throws IOException {
    try (NodeProcess bob = start("bob", List.of())) {
      try (NodeProcess host = start("host", HOST_OPTIONS)) {
        JsonNode database = bob.client().call("database/create", Json.node("recoverable", true));
        bob.client().call("collection/create", Json.node("collection", "notes"));
        assertThat(hostAt(bob, host).exitCode()).isZero();

        findUser(host, database.path("address").asText());
        changeQuota(host);
        rejectBadInput(host, bob);
        blockAndUnblock(host, bob);
        try (ShellRecipe recipe = ShellRecipe.read(GUIDE, "Deleting a user")) {
          recipe.runNext(host);
          assertThat(next(recipe, host).path("deleted")).containsExactly(database.path("address"));
        }
        assertThat(folder.resolve("host.log"))
            .content()
            .contains("user 'bob' is blocked", "no longer hosting a database for 'bob'");
        host.kill();
      }
      try (NodeProcess host = start("host", HOST_OPTIONS)) {
        assertThat(hostAt(bob, host).messages()).contains("has blocked this user");
        assertThat(client(host, "database", "list").values()).isEmpty();
      }
    }
  }

  private static void findUser(NodeProcess host, String address) throws IOException {
    try (ShellRecipe recipe = ShellRecipe.read(GUIDE, "Finding a user")) {
      assertThat(next(recipe, host).path("user").asText()).isEqualTo("bob");
      assertThat(next(recipe, host).path("addresses").get(0).asText()).isEqualTo(address);
    }
    assertThat(client(host, "database", "address").output()).contains("\"user\":\"bob\"");
  }

  private static void changeQuota(NodeProcess host) throws IOException {
    try (ShellRecipe recipe = ShellRecipe.read(GUIDE, "Changing a quota")) {
      assertThat(next(recipe, host).path("ownLimits").toString())
          .isEqualTo("{\"bytesMax\":10000000000,\"databasesMax\":500}");
      assertThat(next(recipe, host).path("bytesMax").asLong()).isEqualTo(5_000_000);
    }
  }

  private static void rejectBadInput(NodeProcess host, NodeProcess device) {
    assertThat(client(host, "user", "show", "bbo").messages()).contains("no database");
    assertThat(client(host, "user", "unblock", "bbo").messages()).contains("no database");
    assertThat(client(host, "user", "quota", "bob").messages()).contains("--bytes");
    assertThat(client(host, "user", "quota", "bob", "--databases", "0").exitCode()).isEqualTo(2);
    assertThat(client(host, "user", "block", "b".repeat(256)).exitCode()).isEqualTo(2);
    assertThat(client(host, "user", "delete", "bob").messages()).contains("--yes");
    assertThat(client(device, "user", "list").messages()).contains("--host-for");
  }

  private static void blockAndUnblock(NodeProcess host, NodeProcess bob) throws IOException {
    try (ShellRecipe recipe = ShellRecipe.read(GUIDE, "Blocking a user")) {
      recipe.runNext(host);
      assertThat(client(bob, "doc", "insert", "notes", "{}").exitCode()).isZero();
      awaitState(bob, "\"reason\":\"blocked\"");
      awaitState(bob, "\"saved\":false");
      recipe.runNext(host);
      awaitState(bob, "\"saved\":true");
    }
  }
}
