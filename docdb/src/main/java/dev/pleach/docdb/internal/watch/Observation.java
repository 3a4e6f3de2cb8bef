package dev.pleach.docdb.internal.watch;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.DocumentOrder;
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

    /**
     * Called when the collection is evicted, dropped or erased. The removal of its documents is not
     * reported individually.
     */
    default void gone() {}
  }

  private final Observer observer;

  private Optional<Value> upTo = Optional.empty();
  private boolean isWhole;

  Observation(Observer observer) {
    this.observer = observer;
  }

  /**
   * Reports the next page of existing documents. An empty page ends the scan, after which every
   * change is forwarded.
   */
  void show(List<Document> next) {
    for (Document document : next) {
      Value id = document.id().orElseThrow();
      upTo = Optional.of(id);
      observer.changed(id, Optional.empty(), Optional.of(document), false);
    }
    isWhole |= next.isEmpty();
  }

  void changed(Value id, Optional<Document> before, Optional<Document> after, boolean isLocal) {
    if (isWhole || upTo.filter(last -> DocumentOrder.INSTANCE.compare(id, last) <= 0).isPresent()) {
      observer.changed(id, before, after, isLocal);
    }
  }

  void gone() {
    observer.gone();
  }
}
