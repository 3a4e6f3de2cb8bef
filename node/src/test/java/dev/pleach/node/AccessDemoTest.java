package dev.pleach.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code pleach demo --access}, the demo of a private database. */
class AccessDemoTest {
  @Test
  @Tag("long")
  void demo_findsEachStepAsItTellsIt(@TempDir Path folder) {
    Run run = Run.of("demo", "--access", "--data", folder.toString());
    assertThat(run.exitCode()).as(run.messages()).isZero();
    assertThat(run.output()).contains("its role is 'read'", "every step was checked");
  }

  @Test
  void twoDemosAtOnce_areRefused() {
    Run run = Run.of("demo", "--access", "--web");
    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.ownLines()).hasSize(1);
  }
}
