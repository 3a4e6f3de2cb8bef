package dev.pleach.node.internal.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.node.CommandRun;
import dev.pleach.node.chaos.Processes;
import dev.pleach.node.internal.cli.console.DropWarning;
import dev.pleach.node.internal.process.NodeProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that sync a subset of a database's collections and that drop collections. */
@Tag("integration")
class CollectionCommandsTest {
  @TempDir private Path folder;

  private static CommandRun runUnchecked(NodeProcess node, String... args) {
    List<String> all = new ArrayList<>(List.of("client", "--http", node.http()));
    all.addAll(List.of(args));
    return CommandRun.of(all.toArray(String[]::new));
  }

  private static CommandRun run(NodeProcess node, String... args) {
    CommandRun run = runUnchecked(node, args);
    assertThat(run.exitCode()).as(run.messages()).isZero();
    return run;
  }

  private static List<String> states(NodeProcess node) {
    return run(node, "collection", "list").values().stream()
        .map(one -> one.path("name").asText() + " " + one.path("state").asText())
        .toList();
  }

  private NodeProcess start(String name, String... options) {
    return NodeProcess.start(folder.resolve(name), folder.resolve(name + ".log"), List.of(options));
  }

  private void assertSilenceIsReported(NodeProcess server, NodeProcess phone) throws Exception {
    Processes.signal("STOP", server.pid());
    try {
      var result = runUnchecked(phone, "doc", "delete", "jobs", "{\"_id\": 44}", "--partial");
      assertThat(result.messages()).contains("document 44", "did not answer");
      assertThat(result.exitCode()).isEqualTo(1);
    } finally {
      Processes.signal("CONT", server.pid());
    }
  }

  @Test
  void subscription_commands_syncOnlyTheChosenDocuments() throws Exception {
    try (NodeProcess server = start("server", "--listen", "/ip4/127.0.0.1/tcp/0")) {
      run(server, "database", "create", "--public");
      run(server, "collection", "create", "jobs");
      run(
          server,
          "doc",
          "insert",
          "jobs",
          "[{\"_id\": 1, \"crew\": 1}, {\"_id\": 2}, {\"_id\": 3}]");
      String link = run(server, "database", "share").values().get(0).path("link").asText();
      try (NodeProcess phone =
          NodeProcess.join(
              folder.resolve("phone"),
              folder.resolve("phone.log"),
              link,
              List.of("--collection", "none"))) {
        assertThat(
                run(phone, "subscription", "add", "jobs", "mine", "{\"crew\": 1}", "--wait", "60")
                    .values()
                    .get(0)
                    .path("complete")
                    .asBoolean())
            .isTrue();
        assertThat(states(phone)).containsExactly("jobs partial");
        assertThat(runUnchecked(phone, "subscription", "add", "jobs", "bad", "crew=1").exitCode())
            .isEqualTo(2);
        assertThat(runUnchecked(phone, "doc", "find", "jobs").messages()).contains("--partial");
        assertThat(run(phone, "doc", "find", "jobs", "--partial").values()).hasSize(1);
        assertThat(run(phone, "subscription", "fetch", "jobs", "2", "--wait", "60").values())
            .hasSize(1);
        assertThat(run(phone, "subscription", "query", "jobs", "{}", "--wait", "60").values())
            .hasSize(3);
        assertThat(run(server, "collection", "status", "jobs").output())
            .doesNotContain(phone.peerId());
        assertThat(
                runUnchecked(phone, "subscription", "query", "typo", "{}", "--wait", "0")
                    .exitCode())
            .isEqualTo(1);
        assertSilenceIsReported(server, phone);
        run(phone, "subscription", "sync-all", "jobs");
        assertThat(run(phone, "doc", "find", "jobs", "--wait", "60").values()).hasSize(3);
      }
    }
  }

  @Test
  void revert_commitOfAnUpdate_keepsTheLaterUpdate() {
    try (NodeProcess node = start("node")) {
      run(node, "database", "create", "--public");
      run(node, "collection", "create", "jobs");
      run(node, "doc", "insert", "jobs", "{\"_id\": 1, \"n\": 0}");
      String commit =
          run(node, "doc", "update", "jobs", "1", "{\"$inc\": {\"n\": 5}}")
              .values()
              .get(0)
              .path("commits")
              .get(0)
              .asText();
      run(node, "doc", "update", "jobs", "1", "{\"$inc\": {\"n\": 20}}");
      assertThat(run(node, "doc", "revert", commit).values().get(0).path("outcome").asText())
          .isEqualTo("reverted");
      assertThat(run(node, "doc", "find", "jobs").values().get(0).path("n").asInt()).isEqualTo(20);
    }
  }

  @Test
  void partialSync_otherCollections_downloadOnDemandOrFailOffline() {
    try (NodeProcess server = start("server", "--listen", "/ip4/127.0.0.1/tcp/0")) {
      run(server, "database", "create", "--public");
      for (String name : List.of("h5/a", "h6/a", "jobs")) {
        run(server, "collection", "create", name);
        run(server, "doc", "insert", name, "{\"_id\": 1}");
      }
      String link = run(server, "database", "share").values().get(0).path("link").asText();
      try (NodeProcess phone =
          NodeProcess.join(
              folder.resolve("phone"),
              folder.resolve("phone.log"),
              link,
              List.of("--collection", "h5/*"))) {
        await("the selected collection arrives")
            .until(() -> states(phone).size() == 3 && states(phone).contains("h5/a here"));
        assertThat(states(phone)).containsExactly("h5/a here", "h6/a elsewhere", "jobs elsewhere");
        assertThat(run(phone, "doc", "find", "jobs", "--wait", "60").values()).hasSize(1);
        await("the server is known to have it")
            .until(
                () ->
                    run(phone, "collection", "status", "jobs").output().contains(server.peerId()));
        assertThat(run(phone, "collection", "evict", "jobs").messages())
            .contains("deleted 1 document");
      }
    }
    try (NodeProcess phone = start("phone")) {
      assertThat(run(phone, "database", "synced-collections").output()).contains("[\"h5/*\"]");
      CommandRun unknown = runUnchecked(phone, "doc", "find", "jobs", "--wait", "0");
      assertThat(unknown.exitCode()).isEqualTo(1);
      assertThat(unknown.messages()).contains("has not arrived", "--partial");
      run(phone, "doc", "insert", "jobs", "{\"_id\": 2}");
      assertThat(run(phone, "doc", "find", "jobs", "--partial").values()).hasSize(1);
      run(phone, "database", "synced-collections", "h*");
      assertThat(states(phone)).containsExactly("h5/a here", "h6/a arriving", "jobs arriving");
      assertThat(run(phone, "collection", "evict", "jobs").messages())
          .contains("nothing is deleted yet", "--discard-unsent");
      assertThat(run(phone, "status").output()).contains("pendingRemovals", "jobs");
      assertThat(run(phone, "collection", "evict", "jobs", "--discard-unsent").messages())
          .contains("deleted 1 document", "no peer or storage");
      assertThat(run(phone, "database", "synced-collections", "--none").output()).contains("[]");
      assertThat(runUnchecked(phone, "doc", "find", "h5/a", "--wait", "-1").exitCode())
          .isEqualTo(2);
      CommandRun unconfirmed = runUnchecked(phone, "collection", "erase", "h5/a");
      assertThat(unconfirmed.exitCode()).isEqualTo(2);
      assertThat(unconfirmed.messages()).contains("h5/a", "--yes");
      assertThat(states(phone)).contains("h5/a here");
      run(phone, "collection", "erase", "h5/a", "--yes");
      assertThat(states(phone)).noneMatch(state -> state.startsWith("h5/a"));
    }
  }

  @Test
  void confirm_answerIsNo_dropsNothing() {
    List<String> questions = new ArrayList<>();
    assertThatThrownBy(() -> DropWarning.confirm("jobs", question -> false))
        .hasMessage("nothing was dropped");
    DropWarning.confirm("jobs", questions::add);
    assertThat(questions).singleElement().asString().contains("'jobs'", "lost permanently");
  }
}
