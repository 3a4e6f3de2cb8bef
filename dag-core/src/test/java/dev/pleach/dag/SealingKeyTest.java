package dev.pleach.dag;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Tests encryption and decryption with {@link SealingKey}. */
class SealingKeyTest {
  private static final HexFormat HEX = HexFormat.of();

  /** The test vector of RFC 8439, 2.8.2. */
  private static final SealingKey KEY =
      SealingKey.of(
          HEX.parseHex("808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9f"));

  private static final byte[] NONCE = HEX.parseHex("070000004041424344454647");
  private static final byte[] CONTEXT = HEX.parseHex("50515253c0c1c2c3c4c5c6c7");
  private static final byte[] PLAINTEXT =
      ("Ladies and Gentlemen of the class of '99: If I could offer you only one tip for the future,"
              + " sunscreen would be it.")
          .getBytes(StandardCharsets.US_ASCII);

  @Test
  void seal_matchesRfcTestVector() {
    byte[] ciphertext = KEY.seal(NONCE, PLAINTEXT, CONTEXT);

    assertThat(HEX.formatHex(ciphertext))
        .hasSize(2 * (PLAINTEXT.length + SealingKey.TAG_BYTES))
        .startsWith("d31a8d34648e60db7b86afbc53ef7ec2")
        .endsWith("1ae10b594f09e26a7e902ecbd0600691");
    assertThat(KEY.open(NONCE, ciphertext, CONTEXT)).hasValue(PLAINTEXT);
  }

  @Test
  void open_wrongKeyNonceContextOrCiphertext_returnsEmpty() {
    byte[] ciphertext = KEY.seal(NONCE, PLAINTEXT, CONTEXT);

    assertThat(SealingKey.of(new byte[32]).open(NONCE, ciphertext, CONTEXT)).isEmpty();
    assertThat(KEY.open(new byte[SealingKey.NONCE_BYTES], ciphertext, CONTEXT)).isEmpty();
    assertThat(KEY.open(NONCE, ciphertext)).isEmpty();
    ciphertext[0]++;
    assertThat(KEY.open(NONCE, ciphertext, CONTEXT)).isEmpty();
    assertThat(KEY.open(NONCE, new byte[SealingKey.TAG_BYTES - 1], CONTEXT)).isEmpty();
  }
}
