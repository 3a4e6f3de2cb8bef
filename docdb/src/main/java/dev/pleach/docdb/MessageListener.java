package dev.pleach.docdb;

import dev.pleach.port.PeerId;

/** Receives the messages of a {@link MessageTopic}. */
@FunctionalInterface
public interface MessageListener {
  /**
   * Handles a received message. Calls are made one at a time, on the listener thread.
   *
   * @param from the authenticated sender
   * @param message the content of the message; the listener may retain the array
   */
  void message(PeerId from, byte[] message);
}
