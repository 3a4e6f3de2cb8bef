package dev.pleach.docdb;

import dev.pleach.replica.internal.ApplicationWarnings;

/**
 * Receives an event for each change to the documents that a {@linkplain Collection#watch watch}
 * matches.
 */
@FunctionalInterface
public interface ChangeListener {
  /**
   * Handles one change. All watches of a {@link Pleach} instance call their listeners on the
   * listener thread, one call at a time and in commit order. This method may call the database,
   * including blocking methods. An exception that this method throws is logged and has no other
   * effect.
   */
  void changed(ChangeEvent event);

  /**
   * Handles a failure. The default implementation logs the failure.
   *
   * <p>An {@link InvalidQueryException} names a document for which the filter's expression fails.
   * The watch continues, and the document does not match until it is repaired.
   *
   * <p>Any other failure ends a watch that has lost events, for example because the listener was so
   * far behind that the events did not fit into memory. To continue, start a new watch and read the
   * documents again. {@link Pleach#watchProblems} also reports the end.
   */
  default void failed(RuntimeException failure) {
    ApplicationWarnings.of(ChangeListener.class).error("a watch has failed", failure);
  }
}
