package dev.pleach.node.internal.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.CommandRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code pleach demo --access}, the demo of a private database. */
class AccessDemoTest {
  @Test
  @Tag("long")
  @Tag("extended")
  void accessDemo_allSteps_succeed(@TempDir Path folder) {
    CommandRun run = CommandRun.of("demo", "--access", "--data", folder.toString());
    assertThat(run.exitCode()).as(run.messages()).isZero();
    assertThat(run.output()).contains("its role is 'read'", "every step was checked");
  }

  @Test
  void demo_twoDemosSelected_isRejected() {
    CommandRun run = CommandRun.of("demo", "--access", "--web");
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.commandMessages()).hasSize(1);
  }
}
