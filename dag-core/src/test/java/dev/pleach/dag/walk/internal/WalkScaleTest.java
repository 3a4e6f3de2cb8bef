package dev.pleach.dag.walk.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests traversals of long and wide graphs in a JVM with a heap of 512 MiB and a minimal thread
 * stack, so that recursion over the depth of a graph would fail.
 */
@Tag("long")
@Tag("extended")
class WalkScaleTest {
  @Test
  void chainOfFiftyThousandBlocks_isTraversed() throws Exception {
    assertThat(run("chain", 50_000)).isEqualTo("50000 walked, 50000 right, first below last: true");
  }

  @Test
  void documentWithFiveThousandHeads_isMerged() throws Exception {
    assertThat(run("heads", 5_000))
        .isEqualTo("5000 heads, equal frontiers: true, merges equal: true");
  }

  @Test
  @Tag("soak")
  void chainOfAMillionBlocks_isTraversed() throws Exception {
    assertThat(run("chain", 1_000_000))
        .isEqualTo("1000000 walked, 1000000 right, first below last: true");
  }

  @Test
  @Tag("soak")
  void documentWithAHundredThousandHeads_isMerged() throws Exception {
    assertThat(run("heads", 100_000))
        .isEqualTo("100000 heads, equal frontiers: true, merges equal: true");
  }

  private static String run(String scenario, int count) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-Xss512k",
                "-cp",
                System.getProperty("java.class.path"),
                WalkScaleProgram.class.getName(),
                scenario,
                Integer.toString(count))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isZero();
    return out.strip();
  }
}
