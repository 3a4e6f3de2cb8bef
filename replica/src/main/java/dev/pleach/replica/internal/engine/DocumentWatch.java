package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.internal.commit.Subscriptions;
import dev.pleach.replica.internal.store.Erased;

/**
 * Watches the document with one key, and follows the document to its new name after an erasure or a
 * history purge. Must be used only on the engine thread.
 */
final class DocumentWatch implements DocumentListener {
  private final Subscriptions.Listeners<DocumentId> listeners;
  private final Erased erased;
  private final DocumentName first;
  private final Runnable changed;
  private DocumentId watched;

  /**
   * Starts watching.
   *
   * @param changed runs after each change
   */
  DocumentWatch(Subscriptions subscriptions, Erased erased, DocumentName first, Runnable changed) {
    this.listeners = subscriptions.documentListeners();
    this.erased = erased;
    this.first = first;
    this.changed = changed;
    this.watched = erased.current(first).documentId();
    listeners.add(watched, this);
  }

  @Override
  public void changed(DocumentChange change) {
    DocumentName now = erased.current(first);
    if (!now.documentId().equals(watched)) {
      listeners.remove(watched, this);
      watched = now.documentId();
      listeners.add(watched, this);
    }
    changed.run();
  }

  boolean end() {
    listeners.remove(watched, this);
    return true;
  }
}
