package dev.pleach.crdt.internal.graph;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import java.util.Arrays;

/**
 * Derives the tokens that replace purged map keys and set members in one document. The merge
 * compares a token with the token of a name, so a concurrent edit that uses the name finds the
 * purged entry.
 */
public record NameTokens(DocumentId document) {
  private static final int TOKEN_BYTES = 16;

  /** Returns the first 16 bytes of the HMAC of the name, with the document id as the key. */
  public Value tokenOf(Value name) {
    Digest hash = Digest.hmacSha256(document.bytes(), DagCbor.encode(name));
    return Value.of(Arrays.copyOf(hash.bytes(), TOKEN_BYTES));
  }
}
