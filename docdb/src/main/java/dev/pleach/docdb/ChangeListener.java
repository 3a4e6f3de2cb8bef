package dev.pleach.docdb;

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
}
