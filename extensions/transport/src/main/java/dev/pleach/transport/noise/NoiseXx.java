package dev.pleach.transport.noise;

import dev.pleach.dag.Digest;
import dev.pleach.dag.InternalApi;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Runs the handshake {@code Noise_XX_25519_ChaChaPoly_SHA256} (Noise specification, revision 34)
 * with payloads that the caller supplies. The two sides alternate between writing and reading. In
 * this diagram, {@code seal} means authenticated encryption:
 *
 * <pre>
 * 1 →  e(32) ‖ payload                              mixHash(e)
 * 2 ←  e(32) ‖ seal(s)=48 ‖ seal(payload)           mixHash(e), mixKey(ee), s, mixKey(es)
 * 3 →  seal(s)=48 ‖ seal(payload)                   s, mixKey(se)
 * </pre>
 *
 * <p>The object must not be used again after a fault. Not thread-safe.
 *
 * @hidden
 */
@InternalApi
public final class NoiseXx {
  private static final String NAME = "Noise_XX_25519_ChaChaPoly_SHA256";
  private static final byte[] EMPTY = {};
  private static final int ENCRYPTED_KEY_BYTES = X25519.BYTES + CipherState.TAG_BYTES;

  private final boolean initiator;
  private final X25519 ownStatic;
  private final X25519 ownEphemeral;
  private byte[] remoteEphemeral = EMPTY;
  private byte[] remoteStatic = EMPTY;
  private int message; // The index of the next message (0, 1 or 2), or 3 when done.

  private byte[] chainingKey;
  private byte[] hash;
  private Optional<CipherState> cipher = Optional.empty();

  public NoiseXx(boolean initiator, byte[] prologue, X25519 ownStatic, X25519 ownEphemeral) {
    this.initiator = initiator;
    this.ownStatic = ownStatic;
    this.ownEphemeral = ownEphemeral;
    // The name has exactly 32 bytes, so it is not hashed.
    this.chainingKey = NAME.getBytes(StandardCharsets.US_ASCII);
    this.hash = sha256(chainingKey, prologue);
  }

  /**
   * Returns an independent copy, with which the caller can read a message that may be invalid. Only
   * one of the copies may write the next message.
   */
  public NoiseXx copy() {
    NoiseXx copy = new NoiseXx(initiator, EMPTY, ownStatic, ownEphemeral);
    copy.remoteEphemeral = remoteEphemeral;
    copy.remoteStatic = remoteStatic;
    copy.message = message;
    copy.chainingKey = chainingKey;
    copy.hash = hash;
    copy.cipher = cipher.map(CipherState::copy);
    return copy;
  }

  /** Returns whether this side writes the next message. */
  public boolean isReadyToWrite() {
    return message < 3 && initiator == (message != 1);
  }

  public boolean isDone() {
    return message == 3;
  }

  /**
   * Returns the peer's static key, which is known after the message that contains the key has been
   * read.
   */
  public byte[] remoteStatic() {
    return remoteStatic.clone();
  }

  /**
   * Returns the hash of the entire handshake, which is equal on both sides when the handshake is
   * complete.
   */
  public byte[] handshakeHash() {
    return hash.clone();
  }

  public byte[] write(byte[] payload) throws NoiseException {
    if (!isReadyToWrite()) {
      throw new IllegalStateException("this side does not write the next message");
    }
    byte[] out = EMPTY;
    if (message < 2) {
      out = ownEphemeral.publicKey();
      mixHash(out);
    }
    if (message == 1) {
      mixKey(ownEphemeral.agree(remoteEphemeral)); // ee
    }
    if (message > 0) {
      out = concat(out, encryptAndHash(ownStatic.publicKey()));
      mixKey(ownStatic.agree(remoteEphemeral)); // es, written by the responder, or se
    }
    message++;
    return concat(out, encryptAndHash(payload));
  }

  public byte[] read(byte[] in) throws NoiseException {
    if (isReadyToWrite() || isDone()) {
      throw new IllegalStateException("the peer does not write the next message");
    }
    int at = 0;
    if (message < 2) {
      remoteEphemeral = slice(in, at, X25519.BYTES);
      at += X25519.BYTES;
      mixHash(remoteEphemeral);
    }
    if (message == 1) {
      mixKey(ownEphemeral.agree(remoteEphemeral)); // ee
    }
    if (message > 0) {
      remoteStatic = decryptAndHash(slice(in, at, ENCRYPTED_KEY_BYTES));
      at += ENCRYPTED_KEY_BYTES;
      mixKey(ownEphemeral.agree(remoteStatic)); // es, read by the initiator, or se
    }
    message++;
    return decryptAndHash(Arrays.copyOfRange(in, at, in.length));
  }

  /** Returns the two transport keys: first the key for sending, then the key for receiving. */
  public CipherState[] split() {
    if (!isDone()) {
      throw new IllegalStateException("the handshake is not done");
    }
    byte[][] keys = hkdf(chainingKey, EMPTY);
    CipherState fromInitiator = new CipherState(keys[0]);
    CipherState fromResponder = new CipherState(keys[1]);
    return initiator
        ? new CipherState[] {fromInitiator, fromResponder}
        : new CipherState[] {fromResponder, fromInitiator};
  }

  private static byte[] slice(byte[] in, int at, int length) throws NoiseException {
    if (in.length - at < length) {
      throw NoiseException.malformed("noise: handshake message is too short");
    }
    return Arrays.copyOfRange(in, at, at + length);
  }

  private byte[] encryptAndHash(byte[] plain) {
    byte[] out = plain;
    if (cipher.isPresent()) {
      out = new byte[plain.length + CipherState.TAG_BYTES];
      cipher.get().encrypt(hash, plain, 0, plain.length, out, 0);
    }
    mixHash(out);
    return out;
  }

  private byte[] decryptAndHash(byte[] ciphertext) throws NoiseException {
    byte[] plain = ciphertext;
    if (cipher.isPresent()) {
      plain = new byte[Math.max(0, ciphertext.length - CipherState.TAG_BYTES)];
      cipher.get().decrypt(hash, ciphertext, 0, ciphertext.length, plain, 0);
    }
    mixHash(ciphertext);
    return plain;
  }

  private void mixHash(byte[] data) {
    hash = sha256(hash, data);
  }

  private void mixKey(byte[] secret) {
    byte[][] keys = hkdf(chainingKey, secret);
    chainingKey = keys[0];
    cipher = Optional.of(new CipherState(keys[1]));
  }

  private static byte[][] hkdf(byte[] chainingKey, byte[] secret) {
    byte[] temporary = hmac(chainingKey, secret);
    byte[] first = hmac(temporary, new byte[] {1});
    byte[] second = hmac(temporary, concat(first, new byte[] {2}));
    return new byte[][] {first, second};
  }

  private static byte[] concat(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  private static byte[] hmac(byte[] key, byte[] data) {
    return Digest.hmacSha256(key, data).bytes();
  }

  private static byte[] sha256(byte[] first, byte[] second) {
    return Digest.sha256(concat(first, second)).bytes();
  }
}
