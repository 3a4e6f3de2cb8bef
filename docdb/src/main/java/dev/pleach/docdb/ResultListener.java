package dev.pleach.docdb;

import dev.pleach.replica.internal.ApplicationWarnings;
import java.util.List;

/**
 * Receives the result of a {@linkplain Find#watch watched query} each time the result changes.
 * Calls are made one at a time on the listener thread, where blocking calls are allowed. An
 * exception that the listener throws is logged.
 */
@FunctionalInterface
public interface ResultListener {
  /**
   * Handles the initial result or a changed result. Both lists are immutable.
   *
   * @param documents the complete result
   * @param changes the edits that transform the previous result into this result when they are
   *     applied in order. In the first call, every document is reported as inserted. The list can
   *     be empty only in the first call, and in the first call after a failure
   */
  void changed(List<Document> documents, List<ResultChange> changes);

  /**
   * Handles a failure of the query. An {@link InvalidQueryException} or an {@link
   * InvalidDocumentException} concerns one document, so the watch continues, and delivers the
   * result again after the repair of that document. Any other failure, such as the removal of the
   * collection, ends the watch. The default implementation logs the failure.
   */
  default void failed(RuntimeException failure) {
    ApplicationWarnings.of(ResultListener.class).error("a live query has failed", failure);
  }
}
