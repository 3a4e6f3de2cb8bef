package dev.pleach.docdb;

import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Is told the result of a {@linkplain Find#watch watched query}. Calls come one after the other on
 * the thread of all listeners, where blocking calls are allowed; what one throws is logged.
 */
@FunctionalInterface
public interface ResultListener {
  /**
   * The result is there, or has changed. Both lists are immutable.
   *
   * @param documents the whole result
   * @param changes turn the documents of the call before into these, if they are applied in order;
   *     in the first call each document is inserted, and only there they may be none
   */
  void changed(List<Document> documents, List<ResultChange> changes);

  /**
   * The query could not be run, or its collection is gone, and the watch has ended. Unless
   * overridden, this logs it.
   */
  default void failed(RuntimeException failure) {
    LoggerFactory.getLogger(ResultListener.class).error("a watched query has ended", failure);
  }
}
