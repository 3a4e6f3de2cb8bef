package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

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
      CommandRun.of("client", "--http", alice.http(), "database", "create");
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
}
