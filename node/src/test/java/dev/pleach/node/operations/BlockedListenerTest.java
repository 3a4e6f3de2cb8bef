package dev.pleach.node.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link BlockedListenerProgram} under a heap limit. */
@Tag("integration")
@Tag("long")
@Tag("extended")
class BlockedListenerTest {
  @Test
  void listeners_blockedWhileEventsExceedTheHeap_reachTheCurrentState(@TempDir Path folder)
      throws IOException, InterruptedException {
    Path log = folder.resolve("log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx80m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+ExitOnOutOfMemoryError",
                "-cp",
                System.getProperty("java.class.path"),
                BlockedListenerProgram.class.getName(),
                folder.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      boolean isSuccess = process.waitFor(4, TimeUnit.MINUTES) && process.exitValue() == 0;
      assertThat(isSuccess).as("%s", Files.readString(log)).isTrue();
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
