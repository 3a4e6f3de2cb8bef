package dev.pleach.replica.internal.kernel.read;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.replica.DocumentChange;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.internal.kernel.commit.DocumentListeners;
import dev.pleach.replica.internal.kernel.store.Tombstones;

/**
 * Watches the document with one key, and follows the document to its new name after an erasure or a
 * history purge. Must be used only on the engine thread.
 */
final class DocumentWatcher implements DocumentListener {
  private final DocumentListeners.Listeners<DocumentId> listeners;
  private final Tombstones tombstones;
  private final DocumentName originalName;
  private final Runnable onChange;
  private DocumentId watched;

  /**
   * Starts watching.
   *
   * @param onChange runs after each change
   */
  DocumentWatcher(
      DocumentListeners documentListeners,
      Tombstones tombstones,
      DocumentName originalName,
      Runnable onChange) {
    this.listeners = documentListeners.documentListeners();
    this.tombstones = tombstones;
    this.originalName = originalName;
    this.onChange = onChange;
    this.watched = tombstones.current(originalName).documentId();
    listeners.add(watched, this);
  }

  @Override
  public void changed(DocumentChange change) {
    DocumentName currentName = tombstones.current(originalName);
    if (!currentName.documentId().equals(watched)) {
      listeners.remove(watched, this);
      watched = currentName.documentId();
      listeners.add(watched, this);
    }
    onChange.run();
  }

  boolean stop() {
    listeners.remove(watched, this);
    return true;
  }
}
