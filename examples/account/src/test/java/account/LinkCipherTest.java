package account;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.pleach.port.Entropy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the encryption of links. The inputs are ikmR and ikmE of RFC 9180, appendix A.1.1. */
class LinkCipherTest {
  private static final byte[] SECRET =
      HexFormat.of().parseHex("6db9df30aa07dd42ee5e8181afdb977e538f5e1fec8a06223f33f7013e525037");
  private static final byte[] EPHEMERAL =
      HexFormat.of().parseHex("7268600d403fce431561aef583ee1613527cff655c1343f29812e66706df3234");
  private static final String LINK = "pleach:link";

  /** The result of pyhpke 0.6.5, an independent implementation. */
  private static final String CIPHERTEXT =
      "N/2jVnvb1ijohmjDyNfpfR0SU7bU6m1EwVD3QfG/RDFrApUXpxO5v8h+zoXvnssPh8d2zTmhxQKnxig=";

  private final LinkCipher cipher = new LinkCipher(SECRET);

  @Test
  void encrypt_fixedInputs_matchesTheRfcAndAnotherImplementation() {
    String ciphertext =
        cipher.encrypt(cipher.publicKey(), LINK, bytes -> ByteBuffer.wrap(bytes).put(EPHEMERAL));

    assertEquals(
        "37fda3567bdbd628e88668c3c8d7e97d1d1253b6d4ea6d44c150f741f1bf4431",
        HexFormat.of().formatHex(Base64.getDecoder().decode(ciphertext), 0, 32));
    assertEquals(CIPHERTEXT, ciphertext);
    assertEquals(Optional.of(LINK), cipher.decrypt(CIPHERTEXT));
  }

  @Test
  void encrypt_twice_usesDifferentEphemeralKeys() {
    assertNotEquals(
        cipher.encrypt(cipher.publicKey(), LINK, Entropy.system()),
        cipher.encrypt(cipher.publicKey(), LINK, Entropy.system()));
  }

  @Test
  void decrypt_otherKeyOrDamagedCiphertext_returnsEmpty() {
    assertEquals(Optional.empty(), new LinkCipher(EPHEMERAL).decrypt(CIPHERTEXT));
    byte[] bytes = Base64.getDecoder().decode(CIPHERTEXT);
    for (int i = 0; i < bytes.length; i++) {
      byte[] changed = bytes.clone();
      changed[i] ^= 1;
      // A key of zeros gives a shared secret of zeros, which RFC 9180 requires to be rejected.
      for (byte[] damaged : List.of(changed, Arrays.copyOf(bytes, i), new byte[i])) {
        assertEquals(Optional.empty(), cipher.decrypt(Base64.getEncoder().encodeToString(damaged)));
      }
    }
    assertEquals(Optional.empty(), cipher.decrypt("no Base64"));
  }

  @Test
  void constructor_shortSecret_throws() {
    assertThrows(IllegalArgumentException.class, () -> new LinkCipher(new byte[31]));
  }
}
