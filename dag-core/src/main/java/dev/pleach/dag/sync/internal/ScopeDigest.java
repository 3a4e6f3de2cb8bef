package dev.pleach.dag.sync.internal;

import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.sketch.internal.SipHash;

/**
 * Computes the contribution of each document to the digest of a scope. The digest is the sum modulo
 * 2^128, over all documents, of SipHash-2-4-128 of the 16 bytes {@code doc8 ++ state8} (big-endian)
 * under the scope's digest key. The 16 output bytes of the hash are read as one big-endian number.
 *
 * <p>The digest can be updated incrementally: {@code sum.minus(of(old)).plus(of(new))}.
 */
public final class ScopeDigest {
  /** The only key epoch of this release. */
  public static final long EPOCH = 0;

  private final SipHash.Of16Bytes hash;

  /** Creates an instance that uses the digest key of a scope at {@link #EPOCH}. */
  public ScopeDigest(ScopeSecret secret) {
    hash = new SipHash.Of16Bytes(secret.digestKey(EPOCH));
  }

  /** Returns the contribution of one document to the sum. */
  public Sum128 of(DocumentState state) {
    SipHash.Output output =
        hash.hash(Long.reverseBytes(state.doc8()), Long.reverseBytes(state.state8()));
    return new Sum128(Long.reverseBytes(output.first()), Long.reverseBytes(output.second()));
  }
}
