package dev.pleach.dag.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that the fallback for Android 8 is interchangeable with the cipher of the JDK. */
class ChaChaPolyTest {
  private final Random random = new Random(1);
  private final byte[] key = randomBytes(32);
  private final byte[] nonce = randomBytes(12);
  private final byte[] context = randomBytes(5);

  private byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  @Test
  void fallback_inPlace_matchesPlatformCipher() {
    for (int length = 0; length < 300; length++) {
      byte[] original = randomBytes(length + 18);
      byte[] expected = original.clone();
      byte[] actual = original.clone();
      new ChaChaPoly(key, true).encrypt(nonce, context, expected, 2, length, expected, 2);
      int written =
          new ChaChaPoly(key, false).encrypt(nonce, context, actual, 2, length, actual, 2);
      assertThat(actual).isEqualTo(expected);

      int read = new ChaChaPoly(key, false).decrypt(nonce, context, actual, 2, written, actual, 2);
      assertThat(Arrays.copyOf(actual, 2 + read)).isEqualTo(Arrays.copyOf(original, 2 + length));
    }
  }

  @Test
  void decrypt_invalidCiphertext_returnsMinusOne() {
    for (boolean usesPlatformCipher : List.of(true, false)) {
      for (int length : List.of(0, 15, 16, 200)) {
        ChaChaPoly cipher = new ChaChaPoly(key, usesPlatformCipher);
        assertThat(cipher.decrypt(nonce, context, randomBytes(length), 0, length, new byte[200], 0))
            .isEqualTo(-1);
      }
    }
  }
}
