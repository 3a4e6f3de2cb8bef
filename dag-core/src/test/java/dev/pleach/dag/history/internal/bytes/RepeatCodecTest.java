package dev.pleach.dag.history.internal.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.codec.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.Deflater;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests the removal and restoration of long repeats by {@link RepeatCodec}. */
class RepeatCodecTest {
  /** The example from docs/spec/columns.md. */
  private static final byte[] EXAMPLE = HexFormat.of().parseHex("0d02020102050402040c61622d21");

  @Test
  void restoreRepeats_specificationExample_givesExpectedBytes() {
    assertThat(new String(RepeatCodec.restoreRepeats(EXAMPLE, 13), StandardCharsets.US_ASCII))
        .isEqualTo("abababa-abab!");
  }

  /** Returns random bytes mixed with copies of earlier ranges, which may overlap themselves. */
  private static byte[] randomBytesWithRepeats(Random random) {
    byte[] raw = new byte[33_000 + random.nextInt(100_000)];
    random.nextBytes(raw);
    for (int i = random.nextInt(20); i >= 0; i--) {
      int at = 1 + random.nextInt(raw.length - 1_000);
      int distance = 1 + random.nextInt(random.nextBoolean() ? at : Math.min(at, 9));
      for (int end = Math.min(raw.length, at + 500 + random.nextInt(9_000)); at < end; at++) {
        raw[at] = raw[at - distance];
      }
    }
    return raw;
  }

  @SuppressWarnings("ReferenceEquality") // The codec returns its input if nothing is saved.
  @Property(tries = 200)
  void removeAndRestoreRepeats_roundTrips(@ForAll long seed) {
    byte[] raw = randomBytesWithRepeats(new Random(seed));
    byte[] shorter = RepeatCodec.removeRepeats(raw).orElse(raw);
    if (shorter != raw) {
      assertThat(shorter.length).isLessThan(raw.length);
      assertThat(Arrays.equals(RepeatCodec.restoreRepeats(shorter, raw.length), raw)).isTrue();
    }
  }

  @Test
  void removeRepeats_repeatedFile_addsOnlyAFewBytes() {
    byte[] raw = new byte[300_000];
    new Random(1).nextBytes(raw);
    assertThat(RepeatCodec.removeRepeats(raw)).isEmpty();
    System.arraycopy(raw, 7, raw, 200_000, 100_000);
    assertThat(RepeatCodec.removeRepeats(raw).orElseThrow().length).isLessThan(200_020);
  }

  @Test
  void inflateWithRepeats_outputAboveRatioOrLimit_throws() {
    byte[] raw = new byte[1 << 20];
    byte[] shorter = RepeatCodec.removeRepeats(raw).orElseThrow();
    byte[] bomb = RawDeflate.deflate(shorter, Deflater.DEFAULT_COMPRESSION);
    assertThatThrownBy(() -> RawDeflate.inflateWithRepeats(bomb, shorter.length, raw.length))
        .isInstanceOf(MalformedException.class);
    byte[] padded = RawDeflate.deflate(shorter, Deflater.DEFAULT_COMPRESSION, raw.length);
    assertThat(RawDeflate.inflateWithRepeats(padded, shorter.length, raw.length)).isEqualTo(raw);
    assertThatThrownBy(() -> RawDeflate.inflateWithRepeats(padded, shorter.length, raw.length - 1))
        .isInstanceOf(MalformedException.class);
  }

  @Property(tries = 5_000)
  void restoreRepeats_corruptBytes_throwsOrStaysWithinTheLimit(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] bytes = Arrays.copyOf(EXAMPLE, EXAMPLE.length - 2 + random.nextInt(4));
    bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(random.nextBoolean() ? 16 : 256);
    try {
      assertThat(RepeatCodec.restoreRepeats(bytes, 100)).hasSizeLessThanOrEqualTo(100);
    } catch (MalformedException e) {
      assertThat(e).message().isNotBlank().hasLineCount(1);
    }
  }
}
