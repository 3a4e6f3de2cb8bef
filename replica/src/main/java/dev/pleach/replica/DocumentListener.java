package dev.pleach.replica;

import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.InternalApi;

/** Receives document changes after they are durable, in commit order, on the engine thread. */
@FunctionalInterface
public interface DocumentListener {
  /**
   * Called after a document has changed. Must return quickly. An exception is logged and has no
   * other effect.
   */
  void changed(DocumentChange change);

  /**
   * Called before an erasure or its revert is written, for each document that the change removes,
   * hides or reveals. May also be called before new blocks of a private document are written. Views
   * still have their earlier rows. The write may fail.
   *
   * @hidden
   */
  @InternalApi
  default void beforeVisibilityChange(DocumentId document, DocumentSnapshot state) {}

  /**
   * Returns true if this listener would ignore the next commit. The engine then need not compute
   * the states for this listener. The result may become false only between two commits.
   *
   * @hidden
   */
  @InternalApi
  default boolean isIdle() {
    return false;
  }

  /**
   * Called for a listener of a scope when its views are current again after a failure of the store.
   *
   * @hidden
   */
  @InternalApi
  default void viewsRefreshed() {}
}
