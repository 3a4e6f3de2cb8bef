package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.CommandRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code pleach demo --offline}, in which two nodes sync through a shared folder. */
class OfflineDemoTest {
  @TempDir Path folder;

  @Tag("long")
  @Test
  @Tag("extended")
  void offlineDemo_nodesNeverOnlineTogether_converge() {
    CommandRun run =
        CommandRun.of("demo", "--offline", "--data", folder.resolve("demo").toString());
    assertThat(run.exitCode()).as(run.messages()).isZero();
  }
}
