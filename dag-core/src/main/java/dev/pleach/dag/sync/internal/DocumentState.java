package dev.pleach.dag.sync.internal;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;

/**
 * The id and state hash of a document, as an entry in the listing of a scope.
 *
 * @param document the id of the document
 * @param state8 the first 8 bytes, big-endian, of the SHA-256 hash of the sorted head digests
 */
public record DocumentState(DocumentId document, long state8) {
  /** Returns the entry of a document with these heads. */
  public static DocumentState of(DocumentId document, Frontier heads) {
    return new DocumentState(document, heads.stateDigest().prefix64());
  }

  /** Returns the first 8 bytes of the document id, big-endian. */
  public long doc8() {
    return document.prefix64();
  }
}
