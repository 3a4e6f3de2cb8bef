package dev.pleach.docdb;

import dev.pleach.dag.InternalApi;

/**
 * A subscription that notifies a listener, for example of changes to the result of a query, until
 * the subscription is closed.
 */
public interface Watch extends AutoCloseable {
  /**
   * Ends the subscription. No new call of the listener starts after this method has returned, but a
   * call that is in progress on another thread may still finish. This method is idempotent.
   */
  @Override
  void close();

  /**
   * Sets the action that runs once when the node is closed, or when the watched collection or
   * database is removed. The action may run on any thread, and must not block. Only the watches
   * that have a Kotlin flow, and those of {@link Pleach#attachWatch}, run the action.
   *
   * @hidden
   */
  @InternalApi
  default void onSourceClosed(Runnable action) {}
}
