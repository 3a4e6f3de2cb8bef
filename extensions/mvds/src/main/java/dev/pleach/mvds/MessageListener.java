package dev.pleach.mvds;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerId;

/**
 * Receives the messages and acknowledgements of a group. Calls are made one at a time and block the
 * messenger, so they should return quickly. A listener may call the messenger. An exception from a
 * listener is logged, and delivery continues with the next message.
 */
@FunctionalInterface
public interface MessageListener {
  /** Receives a log message, in log order, or an ephemeral message. */
  void message(Message message);

  /**
   * Receives the acknowledgement that a member has durably stored a message. The message may be by
   * any author.
   */
  default void acknowledged(Digest message, PeerId by) {}
}
