package dev.pleach.replica.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.SyncReason;
import java.util.List;
import java.util.Optional;

/**
 * The documents of one scope with writes that have not taken effect everywhere, for one cause.
 *
 * @param obstacle why unsent data cannot be sent now
 * @param count the number of documents; 1 if the finding concerns the whole scope
 * @param listed some or all of the documents; empty if the documents are unknown
 */
public record WriteFinding(
    ScopeId scope, Cause cause, Optional<SyncReason> obstacle, long count, List<Item> listed) {
  /** Copies the list. */
  public WriteFinding {
    listed = List.copyOf(listed);
  }

  /**
   * An affected document.
   *
   * @param block the affected write, if this device stores the write
   * @param missingScope the scope of a missing part of the write's transaction
   */
  public record Item(DocumentId document, Optional<Cid> block, Optional<ScopeId> missingScope) {}

  /** The causes of findings. */
  public enum Cause {
    /** No other holder has confirmed a local write. */
    UNSENT,
    /** No other holder has confirmed an attachment of the document. */
    UNSENT_ATTACHMENT,
    /** The unsent data is in a folder on this device, which no other device has read. */
    IN_FOLDER,
    /** The write is invisible until the rest of its transaction arrives. */
    AWAITS_TRANSACTION,
    /** A received write is buffered until earlier writes arrive. */
    AWAITS_ANCESTORS,
    /** This device cannot decrypt some writes. */
    MISSING_KEY,
    /** The write is visible, although another part of its transaction is missing. */
    SPLIT,
    /** A decision has revoked a write of this device. */
    OWN_REVOKED,
    /** A decision has revoked a write of another device. */
    REVOKED,
    /** The write exists only in a revoked purge. */
    REVOKED_PURGE,
    /** A rule rejects the write. */
    RULE_VIOLATED,
    /** The stored blocks of the document cannot be read. */
    CORRUPT
  }
}
