package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.internal.kernel.commit.DocumentRemoval;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import java.util.List;
import java.util.Map;

/**
 * Handles the erasure entries that replace a document by its next history generation. The package
 * {@code legacy} contains the implementation. Must be used only on the engine thread.
 */
public interface GenerationHandler {
  /** Loads the work that was unfinished when the process ended. */
  void resume();

  /** Applies an entry that replaces the document with the given name. */
  void apply(DocumentName name, Erasure.Entry entry, boolean isAuthorized, ErasureBatch batch);

  /**
   * Undoes the effects of an unauthorized entry on the later generations of a document. The caller
   * then clears the tombstone of the document itself.
   */
  void undo(DocumentName name, Erasure.Entry entry, DocumentRemoval removal);

  /**
   * Cancels the replacements of a document that is about to be erased.
   *
   * @return the document and its later generations, each with the blocks whose loss is not reported
   */
  Map<DocumentName, SeenBlockSet> prepareErasure(
      DocumentName first, SeenBlockSet seen, DocumentRemoval removal);

  /** Handles a durable change, which may allow or invalidate a replacement. */
  void onChanged(CommitEvent change);

  /** Requests a validation of the replacements that a scope contains or lists. */
  void requestValidation(ScopeId scope);

  /** Returns true if {@link #step} has nothing to do. */
  boolean isIdle();

  /** Does a small part of the pending work in an empty batch, and commits the batch. */
  void step(ErasureBatch batch);

  /** Returns the history generations that erasure entries wait for, sorted. */
  List<DocumentId> awaitedGenerations();
}
