package dev.pleach.dag.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares the backports with the methods of the JDK. */
class BackportsTest {
  private final Random random = new Random(1);

  private byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) -random.nextInt(2);
    }
    return bytes;
  }

  @Test
  void comparisons_randomArrays_matchJdk() {
    for (int run = 0; run < 2_000; run++) {
      byte[] a = randomBytes(random.nextInt(5));
      byte[] b = randomBytes(random.nextInt(5));
      int i = random.nextInt(a.length + 1);
      int j = random.nextInt(b.length + 1);
      assertThat(Backports.compareUnsigned(a, b)).isEqualTo(Arrays.compareUnsigned(a, b));
      assertThat(Backports.mismatch(a, b)).isEqualTo(Arrays.mismatch(a, b));
      assertThat(Backports.compareUnsigned(a, i, a.length, b, j / 2, j))
          .isEqualTo(Arrays.compareUnsigned(a, i, a.length, b, j / 2, j));
      assertThat(Backports.rangeEquals(a, i, a.length, b, j / 2, j))
          .isEqualTo(Arrays.equals(a, i, a.length, b, j / 2, j));
    }
  }

  @Test
  void readNBytes_anyLimit_readsUpToLimit() throws IOException {
    byte[] bytes = randomBytes(20_000);
    for (int limit : List.of(0, 1, 8192, 8193, 20_000, Integer.MAX_VALUE)) {
      assertThat(Backports.readNBytes(new ByteArrayInputStream(bytes), limit))
          .isEqualTo(new ByteArrayInputStream(bytes).readNBytes(limit));
    }
  }

  @Test
  void longValueExact_outsideRange_throws() {
    BigInteger min = BigInteger.valueOf(Long.MIN_VALUE);
    assertThat(Backports.longValueExact(min)).isEqualTo(Long.MIN_VALUE);
    assertThatThrownBy(() -> Backports.longValueExact(min.negate()))
        .isInstanceOf(ArithmeticException.class);
  }
}
