package dev.pleach.benchmark.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests the location and the cleanup of {@link ScratchDirectory}. */
class ScratchDirectoryTest {
  /** Maven starts tests in the module's folder, not in the root folder of the repository. */
  @Test
  void create_outsideTheRootFolder_usesTheBuildDirectory() throws IOException {
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      assertThat(scratch.path()).hasParent(Path.of("target").toRealPath());
    }
  }

  @Test
  void close_deletesTheContents() throws IOException {
    ScratchDirectory scratch = ScratchDirectory.create();
    Files.writeString(Files.createDirectory(scratch.path().resolve("keys")).resolve("a"), "a");

    scratch.close();

    assertThat(scratch.path()).doesNotExist();
  }
}
