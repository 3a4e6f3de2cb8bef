package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the same seeds give the same trace in another process. Behaviour that differs between
 * runs of a JVM (the iteration order of its immutable sets, identity hashes) must not affect the
 * bytes on the wire.
 */
@Tag("long")
@Tag("extended")
class CrossJvmDeterminismTest {
  private static final int SEEDS = 8;
  private static final int PEERS_MAX = 4;

  /** Prints the trace hashes. This method runs in the child process. */
  public static void main(String[] args) {
    System.out.print(hashes());
  }

  private static String hashes() {
    return LongStream.range(0, SEEDS)
        .mapToObj(seed -> seed + " " + RandomScenarios.run(seed, PEERS_MAX).traceHash().hex())
        .collect(Collectors.joining("\n", "", "\n" + sketchTraces()));
  }

  /**
   * Returns the reports of runs that exchange sketch symbols, both for the documents of a scope and
   * for the tips of a document.
   */
  private static String sketchTraces() {
    CaseConditions warm = new CaseConditions(Duration.ofMillis(100), 0.01, 0.01, true);
    DocumentCase tips =
        new DocumentCase(
            1, 2_000, 200, 400, 100, DocumentCase.Behind.BOTH, 3, CaseConditions.DEFAULT);
    return Stream.of(new CollectionCase(1, 400, 150, warm).measure(), tips.measure())
        .map(CaseReport::toJson)
        .collect(Collectors.joining("\n"));
  }

  private static String hashesOf(Path java) throws IOException {
    Process process =
        new ProcessBuilder(
                java.toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                CrossJvmDeterminismTest.class.getName())
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void otherProcess_hasTheSameTrace() throws IOException {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    assertThat(hashesOf(java)).isEqualTo(hashes());
  }
}
