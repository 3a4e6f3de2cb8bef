package dev.pleach.docdb;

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
}
