package dev.pleach.replica.internal.kernel.event;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.IndexRow;
import dev.pleach.port.PeerId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Receives the events about attachments and their chunks. */
public interface AttachmentListener extends ReplicaListener {
  /** Called after chunks were imported that any document may refer to. */
  default void chunksRestored() {}

  /** Called when an offloaded attachment may need a download, or a source has appeared. */
  default void recallRequested() {}

  /** Called when a peer requests a chunk of an attachment. */
  default void chunkRequested(PeerId peer) {}

  /**
   * Called when a document references an attachment of this device that another document has used,
   * or when such a reference has moved into the history of its document.
   */
  default void attachmentReferenceChanged(ScopeId scope) {}

  /**
   * Called when a host keeps unreferenced attachments, because this admin device has other
   * documents.
   */
  default void releaseRefused(DatabaseId database) {}

  /**
   * Called before local blocks of a private document are written. The rows that the listener passes
   * to the consumer are written atomically with the blocks.
   */
  default void beforePrivateWrite(DocumentName name, List<Block> blocks, Consumer<IndexRow> rows) {}

  /** Called when a remote storage has attachments that the other holders may lack. */
  default void attachmentsFound() {}

  /** Called when the deletion of all documents of a scope from this device has begun. */
  default void scopeDiscarded(ScopeId scope) {}

  /** Asks the remote storages for receipts. Each storage passes itself to the consumer. */
  default void receiptsRequested(Consumer<ReceiptSource> sources) {}

  /** A remote storage that can verify its copies of attachments. */
  interface ReceiptSource {
    /**
     * Completes on the engine thread with the attachments that the storage has intact. Never fails.
     *
     * @param isUnsent tests on the engine thread whether no other device has an attachment
     */
    CompletableFuture<Set<Digest>> verify(List<Digest> ids, Predicate<Digest> isUnsent);

    /**
     * Completes on the engine thread with true if the storage has a copy of a scope that would
     * survive the loss of this device. Never fails.
     */
    CompletableFuture<Boolean> isSecondCopy(ScopeId scope);
  }

  /** Called when this device has taken over an attachment that a peer is about to delete. */
  default void attachmentAccepted(PeerId peer, ScopeId scope) {}
}
