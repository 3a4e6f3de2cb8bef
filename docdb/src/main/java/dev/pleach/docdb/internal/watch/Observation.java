package dev.pleach.docdb.internal.watch;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.DocumentOrder;
import java.util.List;
import java.util.Optional;

/**
 * Shows the documents of a collection in the order of their {@code _id}, some at a time, and what
 * happens to those that were shown; so commits go on meanwhile, and nothing is shown twice or
 * missed. For the engine's lane alone.
 */
public final class Observation {
  /** Told of each document that came, changed or went. Called on the lane. */
  public interface Observer {
    void changed(Value id, Optional<Document> before, Optional<Document> after, boolean isLocal);

    /** Called when the collection is dropped or erased; no document is reported then. */
    default void gone() {}
  }

  private final Observer observer;

  private Optional<Value> upTo = Optional.empty();
  private boolean isWhole;

  Observation(Observer observer) {
    this.observer = observer;
  }

  /** Shows what there is next; none at the end, from where on every change is shown. */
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
