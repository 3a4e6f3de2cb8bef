package dev.pleach.replica;

/** Receives document changes after they are durable, in commit order, on the engine thread. */
@FunctionalInterface
public interface DocumentListener {
  /**
   * Called after a document has changed. Must return quickly. An exception is logged and has no
   * other effect.
   */
  void changed(DocumentChange change);
}
