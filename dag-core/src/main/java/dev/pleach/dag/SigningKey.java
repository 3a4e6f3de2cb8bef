package dev.pleach.dag;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * An Ed25519 private key (the 32-byte seed of RFC 8032) together with its public key.
 *
 * <p>Thread-safe. The seed never appears in {@link #toString()}.
 */
public final class SigningKey {
  private final byte[] seed;
  private final PublicKey publicKey;
  private final UnaryOperator<byte[]> signer;

  /** Equals {@link #publicKey}, except after {@link #withClaimedPublicKey}. */
  private final PublicKey claimedKey;

  private SigningKey(byte[] seed) {
    this.seed = seed;
    byte[] point = new byte[Ed25519.PUBLIC_KEY_SIZE];
    Ed25519.generatePublicKey(seed, 0, point, 0);
    this.publicKey = PublicKey.of(point);
    this.claimedKey = publicKey;
    this.signer = this::signInJava;
  }

  private SigningKey(SigningKey original, UnaryOperator<byte[]> signer, PublicKey claimedKey) {
    this.seed = original.seed;
    this.publicKey = original.publicKey;
    this.claimedKey = claimedKey;
    this.signer = signer;
  }

  /**
   * Returns the same key, which signs with another implementation of Ed25519. This method compares
   * the signatures of both implementations for one message.
   *
   * @param signer a thread-safe function from a message to its signature with this key
   * @throws IllegalArgumentException if the signer returns a different signature
   * @hidden
   */
  @InternalApi
  public SigningKey withSigner(UnaryOperator<byte[]> signer) {
    byte[] message = "signer self-test".getBytes(StandardCharsets.US_ASCII);
    if (!Arrays.equals(signer.apply(message), signInJava(message))) {
      throw new IllegalArgumentException("its signatures differ from those of RFC 8032");
    }
    return new SigningKey(this, signer, claimedKey);
  }

  /**
   * Returns a key that signs like this key, but reports another public key. The test kit uses the
   * result to test that a transport authenticates its peers.
   *
   * @hidden
   */
  @InternalApi
  public SigningKey withClaimedPublicKey(PublicKey claimed) {
    return new SigningKey(this, signer, claimed);
  }

  /**
   * Creates a key from a copy of a 32-byte seed.
   *
   * @throws IllegalArgumentException if the length is not exactly 32 bytes
   */
  public static SigningKey ofSeed(byte[] seed) {
    if (seed.length != Ed25519.SECRET_KEY_SIZE) {
      throw new IllegalArgumentException("a seed has 32 bytes, got " + seed.length);
    }
    return new SigningKey(seed.clone());
  }

  /** Returns a copy of the seed, so that a key store can save it. */
  public byte[] seed() {
    return seed.clone();
  }

  /** Returns the public key. */
  public PublicKey publicKey() {
    return claimedKey;
  }

  /** Signs a message. The same message always produces the same signature. */
  public Signature sign(byte[] message) {
    Signature signature = Signature.of(signer.apply(message));
    ValidSignatureCache.add(publicKey, message, signature);
    return signature;
  }

  private byte[] signInJava(byte[] message) {
    byte[] bytes = new byte[Ed25519.SIGNATURE_SIZE];
    Ed25519.sign(seed, 0, publicKey.raw(), 0, message, 0, message.length, bytes, 0);
    return bytes;
  }

  @Override
  public String toString() {
    return "SigningKey(of " + publicKey + ")";
  }
}
