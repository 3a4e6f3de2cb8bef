package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DatabaseId;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.process.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands that sync once. */
@Tag("integration")
@Tag("long")
class SyncCommandTest {
  @TempDir Path folder;

  @Test
  void sync_exitsWithZeroOnlyIfTheSyncIsComplete() {
    Path data = folder.resolve("alice");
    try (NodeProcess alice = NodeProcess.start(data, folder.resolve("alice.log"), List.of())) {
      CommandRun.of("client", "--http", alice.http(), "database", "create", "--public");
      CommandRun alone = CommandRun.of("client", "--http", alice.http(), "sync", "--timeout", "2");

      assertThat(alone.exitCode()).isOne();
      assertThat(alone.output()).contains("no_peer");
    }
    Path shared = folder.resolve("shared");
    assertThat(shared.toFile().mkdir()).isTrue();
    CommandRun once =
        CommandRun.of(
            "sync",
            "--data",
            data.toString(),
            "--listen",
            "/ip4/127.0.0.1/tcp/0",
            "--via",
            "folder:" + shared);

    assertThat(once.exitCode()).as(once.messages()).isZero();
    assertThat(shared).isNotEmptyDirectory();
    assertThat(CommandRun.of("sync", "--timeout", "0", "--data", data.toString()).messages())
        .contains("got 0");
  }

  @Test
  void databaseSync_anotherDatabaseHasNotArrived_answersForTheNamedDatabase() {
    Path data = folder.resolve("alice");
    Path shared = folder.resolve("shared");
    assertThat(shared.toFile().mkdir()).isTrue();
    String via = "folder:" + shared;
    try (NodeProcess alice =
        NodeProcess.start(data, folder.resolve("alice.log"), List.of("--via", via))) {
      String http = alice.http();
      String absent = DatabaseId.of(new byte[32]).address();
      CommandRun.of("client", "--http", http, "database", "create", "--public", "notes");
      CommandRun.of("client", "--http", http, "database", "join", absent);

      CommandRun notes =
          CommandRun.of("client", "--http", http, "--database", "notes", "database", "sync");
      CommandRun other =
          CommandRun.of("client", "--http", http, "--database", absent, "database", "sync");

      assertThat(notes.exitCode()).as(notes.messages()).isZero();
      assertThat(other.exitCode()).isOne();
      assertThat(other.output()).contains("partial");
      assertThat(CommandRun.of("client", "--http", http, "sync").exitCode()).isOne();
    }
    CommandRun once =
        CommandRun.of(
            "sync",
            "--data",
            data.toString(),
            "--listen",
            "/ip4/127.0.0.1/tcp/0",
            "--via",
            via,
            "--database",
            "notes");

    assertThat(once.exitCode()).as(once.messages()).isZero();
  }
}
