package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Invite;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands and routes that end the initial sync of a database that no peer has. */
@Tag("integration")
class DeclareCompleteTest {
  private NodeProcess node;

  @BeforeEach
  void joinLostDatabase(@TempDir Path folder) {
    node = NodeProcess.start(folder.resolve("data"), folder.resolve("log"), List.of("--no-p2p"));
    String link = new Invite(DatabaseId.of(new byte[32]), List.of()).link();
    assertThat(run("database join " + link).exitCode()).isZero();
    run("collection create orders");
    run("collection create stock");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private CommandRun run(String command) {
    return CommandRun.of(("client --http " + node.http() + " " + command).split(" "));
  }

  private List<String> states() {
    return run("collection list").values().stream().map(one -> one.path("state").asText()).toList();
  }

  @Test
  void declareComplete_collectionAndThenDatabase_endsEachInitialSync() {
    assertThat(run("collection declare-complete orders --yes").output()).contains("\"here\"");
    assertThat(states()).containsExactly("here", "arriving");

    assertThat(run("database declare-complete --yes").output()).contains("\"complete\":true");
    assertThat(states()).containsExactly("here", "here");
  }

  @Test
  void declareComplete_invalidRequest_changesNothing() {
    assertThat(run("database declare-complete").messages()).contains("add --yes");
    assertThat(run("collection declare-complete orders").messages()).contains("add --yes");
    assertThat(run("collection declare-complete absent --yes").exitCode()).isNotZero();
    assertThatThrownBy(
            () ->
                node.client().call("database/declare-complete", Json.node("collection", "orders")))
        .hasMessageContaining("unknown field 'collection'");

    assertThat(states()).containsExactly("arriving", "arriving");
  }
}
