package dev.pleach.replica.internal.event;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;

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
}
