package dev.pleach.dag;

import dev.pleach.dag.internal.Hmac;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The 32-byte secret that the members of a scope share. The scope id, the tags and the document ids
 * are derived from this secret (HMAC-SHA-256).
 *
 * <p>Immutable. Instances are compared by content, in unsigned byte order.
 */
public final class ScopeSecret extends Id32<ScopeSecret> implements Comparable<ScopeSecret> {
  private static final int NONCE_BYTES = 16;
  private static final byte[] ID = ascii("id1");

  /**
   * The prepared key of {@link #idHash}, or null before its first use. A race only repeats work.
   */
  private volatile @Nullable Hmac idHmac;

  private ScopeSecret(byte[] bytes) {
    super(bytes);
  }

  /**
   * Creates a secret from a copy of 32 bytes.
   *
   * @throws IllegalArgumentException if the length is not exactly 32
   */
  public static ScopeSecret of(byte[] bytes) {
    return new ScopeSecret(bytes);
  }

  /**
   * Returns the id of the scope under a static policy.
   *
   * @param policy the policy as canonical DAG-CBOR. A static policy is part of the id, so that
   *     scopes with different policies are never mixed.
   */
  public ScopeId scopeId(byte[] policy) {
    return ScopeId.of(Hashing.sha256(ascii("sid1"), raw(), Hashing.sha256(policy)));
  }

  /** Returns the keyed hash of a document's {@code _id}, given as canonical DAG-CBOR. */
  public Digest idHash(byte[] canonicalId) {
    Hmac hmac = idHmac;
    if (hmac == null) {
      hmac = new Hmac(raw());
      idHmac = hmac;
    }
    return Digest.of(hmac.compute(ID, canonicalId));
  }

  /**
   * Returns the tag by which a member recognises this scope in a HELLO message: the first 16 bytes
   * of HMAC(secret, "tag" ++ sender ++ receiver ++ nonce). The tag reveals neither the scope nor
   * its name to a peer without the secret.
   *
   * @param nonce the sender's nonce of 16 bytes
   * @throws IllegalArgumentException if the nonce has another length
   */
  public byte[] tag(PublicKey sender, PublicKey receiver, byte[] nonce) {
    if (nonce.length != NONCE_BYTES) {
      throw new IllegalArgumentException(
          "a nonce has " + NONCE_BYTES + " bytes, got " + nonce.length);
    }
    return Arrays.copyOf(
        Hashing.hmacSha256(raw(), ascii("tag"), sender.raw(), receiver.raw(), nonce), 16);
  }

  /**
   * Returns the mask that hides the scope information sent with a tag from peers without the
   * secret. The mask is the first 20 bytes of HMAC(secret, "claim" ++ tag).
   */
  public byte[] claimMask(byte[] tag) {
    return Arrays.copyOf(Hashing.hmacSha256(raw(), ascii("claim"), tag), 20);
  }

  /**
   * Returns the 16-byte key for the collection digest in the given key epoch. The epoch is hashed
   * as a big-endian uint64.
   */
  public byte[] digestKey(long epoch) {
    return epochKey("digest", epoch);
  }

  /**
   * Returns the 16-byte key for the collection sketch in the given key epoch. The epoch is hashed
   * as a big-endian uint64.
   */
  public byte[] sketchKey(long epoch) {
    return epochKey("sketch", epoch);
  }

  /**
   * Returns the name of the scope's folder in remote storage, as 32 hexadecimal digits. The name
   * reveals nothing about the scope to others who can see the storage.
   */
  public String storageFolder() {
    return Hex.format(Hashing.hmacSha256(raw(), ascii("folder"))).substring(0, 32);
  }

  /** Returns the 32-byte key that encrypts the scope's data in remote storage. */
  public byte[] storageKey() {
    return Hashing.hmacSha256(raw(), ascii("storage"));
  }

  private byte[] epochKey(String purpose, long epoch) {
    byte[] number = ByteBuffer.allocate(8).putLong(epoch).array();
    return Arrays.copyOf(Hashing.hmacSha256(raw(), ascii(purpose), number), 16);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Returns a constant string that does not reveal the secret bytes. */
  @Override
  public String toString() {
    return "ScopeSecret(secret)";
  }
}
