package dev.pleach.testkit.tck;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Compares received frames with sent frames and describes the difference. Failure messages number
 * the frames from 1.
 */
final class FrameAssertions {
  private FrameAssertions() {}

  /** Asserts that the received frame equals the sent frame at the given index. */
  static void assertNextFrame(List<byte[]> sent, int index, byte[] received) {
    byte[] expected = sent.get(index);
    if (Arrays.equals(expected, received)) {
      return;
    }
    int number = index + 1;
    int other =
        IntStream.range(0, sent.size())
            .filter(i -> Arrays.equals(sent.get(i), received))
            .findFirst()
            .orElse(-1);
    if (other > index) {
      throw new AssertionError("frame " + number + " is missing, " + (other + 1) + " arrived");
    } else if (other >= 0) {
      throw new AssertionError(
          "frame " + (other + 1) + " arrived again instead of frame " + number);
    } else if (received.length != expected.length) {
      throw new AssertionError(
          "frame "
              + number
              + " had "
              + expected.length
              + " bytes but arrived with "
              + received.length);
    }
    throw new AssertionError(
        "frame "
            + number
            + " arrived corrupted, from byte "
            + Arrays.mismatch(expected, received)
            + " on");
  }
}
