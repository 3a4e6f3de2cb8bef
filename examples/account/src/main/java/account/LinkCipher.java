package account;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pleach.port.Entropy;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.params.HKDFParameters;

/**
 * Encrypts links for a public key, and decrypts them with the key pair. The cipher is HPKE (RFC
 * 9180) in base mode, with X25519, HKDF-SHA256 and AES-128-GCM. A ciphertext is the Base64 form of
 * the encapsulated key and the encrypted link. Not thread-safe.
 */
final class LinkCipher {
  private static final int KEY_BYTES = 32;
  private static final byte[] INFO = "pleach account link".getBytes(UTF_8);

  private final HPKE hpke =
      new HPKE(HPKE.mode_base, HPKE.kem_X25519_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_AES_GCM128);
  private final AsymmetricCipherKeyPair keys;

  /** Derives the key pair from a random secret, which may also have other uses. */
  LinkCipher(byte[] secret) {
    if (secret.length < KEY_BYTES) {
      throw new IllegalArgumentException("a secret needs at least " + KEY_BYTES + " random bytes");
    }
    // The input of DeriveKeyPair must have no other use, but a link's secret is also a signing key.
    var hkdf = new HKDFBytesGenerator(new SHA256Digest());
    hkdf.init(new HKDFParameters(secret, new byte[0], INFO));
    byte[] input = new byte[KEY_BYTES];
    hkdf.generateBytes(input, 0, KEY_BYTES);
    keys = hpke.deriveKeyPair(input);
  }

  String publicKey() {
    return Base64.getEncoder().encodeToString(hpke.serializePublicKey(keys.getPublic()));
  }

  /** Encrypts a link for any public key, with a new ephemeral key. */
  String encrypt(String publicKey, String link, Entropy entropy) {
    byte[] ephemeral = new byte[KEY_BYTES];
    entropy.fill(ephemeral);
    var recipient = hpke.deserializePublicKey(Base64.getDecoder().decode(publicKey));
    var context = hpke.setupBaseS(recipient, INFO, hpke.deriveKeyPair(ephemeral));
    try {
      byte[] encrypted = context.seal(new byte[0], link.getBytes(UTF_8));
      return Base64.getEncoder()
          .encodeToString(
              org.bouncycastle.util.Arrays.concatenate(context.getEncapsulation(), encrypted));
    } catch (InvalidCipherTextException e) {
      throw new IllegalStateException("the link could not be encrypted", e);
    }
  }

  /** Returns the link, or empty if the ciphertext is damaged or is meant for another key. */
  Optional<String> decrypt(String ciphertext) {
    try {
      byte[] bytes = Base64.getDecoder().decode(ciphertext);
      byte[] encrypted = Arrays.copyOfRange(bytes, KEY_BYTES, bytes.length);
      var context = hpke.setupBaseR(Arrays.copyOf(bytes, KEY_BYTES), keys, INFO);
      return Optional.of(new String(context.open(new byte[0], encrypted), UTF_8));
    } catch (InvalidCipherTextException | IllegalArgumentException | IllegalStateException e) {
      return Optional.empty();
    }
  }
}
