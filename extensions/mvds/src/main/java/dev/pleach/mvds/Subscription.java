package dev.pleach.mvds;

/** A handle that cancels a subscription. */
public interface Subscription extends AutoCloseable {
  /**
   * Cancels the subscription. A listener call that is already running completes normally.
   * Idempotent.
   */
  @Override
  void close();
}
