package dev.pleach.dag.sync.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.internal.Backports;
import java.io.ByteArrayOutputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Hashes the state of a document to 8 bytes. The result is the first 8 bytes of the SHA-256 hash of
 * the sorted head digests, optionally preceded by a fresh key, for which an attacker cannot have
 * prepared collisions. Immutable.
 */
public final class StateKey {
  /** The unkeyed hash, which is the state8 of doc items. */
  public static final StateKey PLAIN = new StateKey(Optional.empty(), -1L);

  /**
   * The first 3 bytes of {@link #PLAIN}, padded with zeros. The {@code behind} field of SCOPE_DIFF
   * identifies states in this form.
   */
  public static final StateKey SHORT = new StateKey(Optional.empty(), -1L << 40);

  private final Optional<Sum128> key;

  /** The bits of the hash that are used. */
  private final long mask;

  private StateKey(Optional<Sum128> key, long mask) {
    this.key = key;
    this.mask = mask;
  }

  /** Returns an instance that hashes under the given key. */
  public static StateKey of(Sum128 key) {
    return new StateKey(Optional.of(key), -1L);
  }

  /** Returns true if there is no key. */
  public boolean isPlain() {
    return key.isEmpty();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StateKey that && key.equals(that.key) && mask == that.mask;
  }

  @Override
  public int hashCode() {
    return key.hashCode();
  }

  /** Returns the 8-byte hash of the heads, big-endian. */
  public long state8(Frontier heads) {
    if (key.isEmpty()) {
      return heads.stateDigest().prefix64() & mask;
    }
    ByteArrayOutputStream hashed = new ByteArrayOutputStream();
    Backports.writeBytes(hashed, key.get().bytes());
    Backports.writeBytes(hashed, heads.digests());
    return Digest.sha256(hashed.toByteArray()).prefix64();
  }

  /** Returns a description that does not reveal the key. */
  @Override
  public String toString() {
    return isPlain() ? "plain" : "keyed";
  }
}
