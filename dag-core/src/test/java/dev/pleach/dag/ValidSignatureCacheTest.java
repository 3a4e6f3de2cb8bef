package dev.pleach.dag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Tests that {@link ValidSignatureCache} never makes an invalid signature pass verification. */
class ValidSignatureCacheTest {
  private static final byte[] MESSAGE = "blk1 and more".getBytes(StandardCharsets.US_ASCII);

  private static byte[] flipped(byte[] bytes, int bit) {
    byte[] other = bytes.clone();
    other[bit / 8] ^= (byte) (1 << (bit % 8));
    return other;
  }

  @Test
  void verifies_changedKeySignatureOrMessage_missesTheCache() {
    assumeTrue(
        Integer.getInteger(ValidSignatureCache.PROPERTY, 0) > 0,
        "skipped: the signature cache is disabled");
    SigningKey signer = SigningKey.ofSeed(new byte[32]);
    PublicKey key = signer.publicKey();
    Signature signature = signer.sign(MESSAGE);
    assertThat(ValidSignatureCache.contains(key, MESSAGE, signature)).isTrue();
    for (int bit = 0; bit < 8 * PublicKey.BYTES; bit++) {
      PublicKey other = PublicKey.of(flipped(key.bytes(), bit));
      assertThat(other.verifies(MESSAGE, signature)).as("bit %d", bit).isFalse();
    }
    for (int bit = 0; bit < 8 * Signature.BYTES; bit++) {
      Signature other = Signature.of(flipped(signature.bytes(), bit));
      assertThat(key.verifies(MESSAGE, other)).as("bit %d", bit).isFalse();
      assertThat(key.verifies(MESSAGE, other)).as("bit %d again", bit).isFalse();
    }
    for (int bit = 0; bit < 8 * MESSAGE.length; bit++) {
      assertThat(key.verifies(flipped(MESSAGE, bit), signature)).as("bit %d", bit).isFalse();
    }
  }
}
