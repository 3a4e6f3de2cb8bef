package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.ResultChange;
import dev.pleach.docdb.ResultListener;
import dev.pleach.docdb.UnknownCollectionException;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends the results of a live query as differences, so that a page does not receive a document
 * twice. An event is an array of new documents and of ranges {@code [from, count]} of the previous
 * result. Must be used only on the listener thread.
 */
final class LiveListSender implements ResultListener {
  private static final int NEW = -1;

  private final ObservationRegistry observations;
  private final String name;
  private int previousSize;

  LiveListSender(ObservationRegistry observations, String name) {
    this.observations = observations;
    this.name = name;
  }

  @Override
  public void changed(List<Document> documents, List<ResultChange> changes) {
    int[] origins = origins(documents.size(), changes);
    previousSize = documents.size();
    List<Value> parts = new ArrayList<>();
    int start = 0;
    while (start < documents.size()) {
      int end = start + 1;
      if (origins[start] == NEW) {
        parts.add(documents.get(start).toValue());
      } else {
        while (end < documents.size() && origins[end] == origins[end - 1] + 1) {
          end++;
        }
        parts.add(Value.of(List.of(Value.of(origins[start]), Value.of(end - start))));
      }
      start = end;
    }
    observations.send(name, Value.of(parts));
  }

  /**
   * Returns the previous index of each document, or {@link #NEW} if the page lacks the document.
   */
  private int[] origins(int newSize, List<ResultChange> changes) {
    int[] origins = new int[previousSize + newSize];
    int size = previousSize;
    for (int i = 0; i < size; i++) {
      origins[i] = i;
    }
    for (ResultChange change : changes) {
      int origin = change.kind() == ResultChange.Kind.MOVED ? origins[change.from()] : NEW;
      if (change.kind() != ResultChange.Kind.INSERTED) {
        size--;
        System.arraycopy(origins, change.from() + 1, origins, change.from(), size - change.from());
      }
      if (change.kind() != ResultChange.Kind.REMOVED) {
        System.arraycopy(origins, change.to(), origins, change.to() + 1, size - change.to());
        origins[change.to()] = origin;
        size++;
      }
    }
    return origins;
  }

  /** The list of a dropped collection ends empty, which is not a failure for a page. */
  @Override
  public void failed(RuntimeException failure) {
    if (failure instanceof UnknownCollectionException) {
      observations.end(name);
    } else {
      observations.sendQueryFailure(name, failure);
    }
  }
}
