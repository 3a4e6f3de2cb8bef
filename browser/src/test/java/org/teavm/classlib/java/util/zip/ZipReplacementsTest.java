package org.teavm.classlib.java.util.zip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@link TCRC32} and {@link TInflater} behave like the JDK's classes. */
class ZipReplacementsTest {
  private final Random random = new Random(1);

  @Test
  void crc_anyRanges_matchesJdk() {
    byte[] bytes = new byte[100];
    CRC32 theirs = new CRC32();
    TCRC32 ours = new TCRC32();
    for (int length = 0; length < 90; length++) {
      random.nextBytes(bytes);
      theirs.update(bytes, length % 10, length);
      ours.update(bytes, length % 10, length);
      assertThat(ours.getValue()).isEqualTo(theirs.getValue());
    }
  }

  /**
   * Returns bytes with some rare values, which get long codes, and with repetitions at short and
   * long distances.
   */
  private byte[] raw() {
    byte[] raw = new byte[1 + random.nextInt(1 << (1 + random.nextInt(17)))];
    for (int at = 0; at < raw.length; at++) {
      raw[at] = (byte) Integer.numberOfTrailingZeros(random.nextInt());
      if (random.nextInt(200) == 0) {
        int count = Math.min(random.nextInt(40), raw.length - at);
        System.arraycopy(raw, random.nextInt(at + 1), raw, at, count);
        at += count;
      }
    }
    return raw;
  }

  private byte[] deflated(byte[] raw) {
    Deflater deflater = new Deflater(random.nextInt(10), true);
    deflater.setInput(raw);
    deflater.finish();
    byte[] out = new byte[2 * raw.length + 64];
    int length = deflater.deflate(out);
    deflater.end();
    return Arrays.copyOf(out, length);
  }

  private static boolean jdkInflates(byte[] deflated, byte[] into) {
    Inflater inflater = new Inflater(true);
    inflater.setInput(deflated);
    try {
      return inflater.inflate(into) == into.length && inflater.finished();
    } catch (DataFormatException e) {
      return false;
    } finally {
      inflater.end();
    }
  }

  private static boolean inflates(byte[] deflated, byte[] into) {
    TInflater inflater = new TInflater(true);
    inflater.setInput(deflated);
    try {
      return inflater.inflate(into) == into.length && inflater.finished();
    } catch (DataFormatException e) {
      return false;
    }
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void inflate_validAndCorruptInput_matchesJdk() {
    for (int i = 0; i < 1_000; i++) {
      byte[] raw = raw();
      byte[] deflated = deflated(raw);
      if (i % 2 == 1) {
        deflated[random.nextInt(Math.min(40, deflated.length))] ^= (byte) (1 << random.nextInt(8));
      }
      byte[] theirs = new byte[raw.length];
      byte[] ours = new byte[raw.length];
      boolean isValid = jdkInflates(deflated, theirs);
      assertThat(inflates(deflated, ours)).as("try %d", i).isEqualTo(isValid);
      assertThat(!isValid || Arrays.equals(ours, theirs)).as("try %d", i).isTrue();
    }
  }
}
