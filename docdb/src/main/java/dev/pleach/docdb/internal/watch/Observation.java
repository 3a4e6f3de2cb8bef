package dev.pleach.docdb.internal.watch;

import dev.pleach.dag.Value;
import dev.pleach.dag.internal.Backports;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.OrderedKey;
import java.util.List;
import java.util.Optional;

/**
 * Reports the existing documents of a collection to an observer page by page, in the order of their
 * {@code _id}, and forwards the changes to documents that were already reported. Commits can
 * therefore continue during the scan, and no document is reported twice or missed. Must be used
 * only on the engine thread.
 */
public final class Observation {
  /** Receives each document that was added, changed or removed. Called on the engine thread. */
  public interface Observer {
    void changed(Value id, Optional<Document> before, Optional<Document> after, boolean isLocal);

    /** Receives a change together with the version of its former state. */
    default void changed(Value id, FormerState before, Optional<Document> after, boolean isLocal) {
      changed(id, before.document(), after, isLocal);
    }

    /**
     * Called when the collection is evicted, dropped or erased. The removal of its documents is not
     * reported individually.
     */
    default void onCollectionRemoved() {}

    /** Announces a change of a document whose former state has only the {@code _id}. */
    default void onFormerStateLost(Value id) {}
  }

  private final Observer observer;

  private Optional<Value> lastReportedId = Optional.empty();
  private boolean isScanComplete;

  Observation(Observer observer) {
    this.observer = observer;
  }

  /**
   * Reports the next page of existing documents. An empty page ends the scan, after which every
   * change is forwarded.
   */
  void reportPage(List<Document> page) {
    for (Document document : page) {
      Value id = document.id().orElseThrow();
      lastReportedId = Optional.of(id);
      observer.changed(id, Optional.empty(), Optional.of(document), false);
    }
    isScanComplete |= page.isEmpty();
  }

  void changed(Value id, FormerState before, Optional<Document> after, boolean isLocal) {
    if (isScanComplete || lastReportedId.filter(last -> isScanned(id, last)).isPresent()) {
      observer.changed(id, before, after, isLocal);
    }
  }

  /** Compares keys, because long ids can share a key, and the scan continues after that key. */
  private static boolean isScanned(Value id, Value last) {
    return Backports.compareUnsigned(OrderedKey.of(id), OrderedKey.of(last)) <= 0;
  }

  void onFormerStateLost(Value id) {
    observer.onFormerStateLost(id);
  }

  void onCollectionRemoved() {
    observer.onCollectionRemoved();
  }
}
