package dev.pleach.replica;

/** A registration of a listener, which can be closed to stop the notifications. */
public interface Subscription extends AutoCloseable {
  /**
   * Ends the subscription. Further calls have no effect. After this method has returned on the
   * engine thread, the listener is not called again.
   */
  @Override
  void close();
}
