package dev.pleach.replica.internal.event;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.IndexRow;
import dev.pleach.port.PeerId;
import java.util.List;
import java.util.function.Consumer;

/** Receives the events about attachments and their chunks. */
public interface AttachmentListener extends ReplicaListener {
  /** Called after chunks were imported that any document may refer to. */
  default void chunksRestored() {}

  /** Called when a peer requests a chunk of an attachment. */
  default void chunkRequested(PeerId peer) {}

  /** Called when a document references an attachment of this device that another scope has used. */
  default void attachmentCopied(ScopeId scope) {}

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
}
