package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ChangeCause;
import java.util.List;
import java.util.Optional;

/**
 * A durable change to documents of one scope, as the components of the engine receive it.
 *
 * @param documents the changed documents. A removal lists any number of documents, and none if the
 *     removal only wrote tombstones. Every other cause lists exactly one document.
 * @param added the new blocks in causal order; empty unless the cause is {@link
 *     ChangeCause#COMMITTED}
 * @param readable the same blocks, as decrypted views where the commit has the plaintext. A
 *     listener must not retain the views, because an erasure would not remove them from memory.
 * @param from the sender of the new blocks; empty if this replica wrote them
 */
public record CommitEvent(
    ChangeCause cause,
    ScopeId scope,
    List<DocumentId> documents,
    List<SignedBlock> added,
    List<Block> readable,
    Optional<PeerId> from) {
  /** Returns an event without new blocks. */
  public static CommitEvent of(ChangeCause cause, ScopeId scope, List<DocumentId> documents) {
    return new CommitEvent(cause, scope, documents, List.of(), List.of(), Optional.empty());
  }

  /** Returns the document of an event that is not a removal. */
  public DocumentId document() {
    return documents.get(0);
  }

  /** Returns true if one of the new blocks has a payload type. */
  public boolean addsBlockOfType(long payloadType) {
    for (SignedBlock signed : added) {
      if (signed.block().payloadType() == payloadType) {
        return true;
      }
    }
    return false;
  }

  /** Returns true if the documents were erased or discarded. */
  public boolean isRemoval() {
    return cause == ChangeCause.ERASED || cause == ChangeCause.DISCARDED;
  }
}
