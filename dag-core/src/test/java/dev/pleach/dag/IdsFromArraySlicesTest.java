package dev.pleach.dag;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests that ids created from array slices are correct when the C2 compiler has compiled the code.
 * The test starts a separate JVM, because the other tests run only with C1.
 */
class IdsFromArraySlicesTest {
  private static final int SLICES = 1000;
  private static final int ROUNDS = 600; // C2 starts after tens of rounds

  @Test
  void digestOfSlice_compiledByC2_hasCorrectBytes() throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                IdsFromArraySlicesTest.class.getName())
            .redirectErrorStream(true)
            .start();
    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8).strip())
        .isEqualTo("wrong: 0");
    assertThat(process.waitFor()).isZero();
  }

  /** Counts the slices whose first bytes differ from the value that was read in the first round. */
  public static void main(String[] args) {
    Random random = new Random(1);
    byte[][] messages = new byte[SLICES][36];
    long[] expected = new long[SLICES];
    int wrong = 0;
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < SLICES; i++) {
        if (round == 0) {
          random.nextBytes(messages[i]);
          expected[i] = Bytes.int64(messages[i], 4);
        }
        wrong += prefix(messages[i]) == expected[i] ? 0 : 1;
      }
    }
    System.out.println("wrong: " + wrong);
  }

  private static long prefix(byte[] message) {
    return Digest.of(Arrays.copyOfRange(message, 4, 36)).prefix64();
  }
}
