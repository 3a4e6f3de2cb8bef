package dev.pleach.mvds;

/** The way in which a message is sent to members that may already have it. */
public enum Mode {
  /**
   * Offers the message first. This uses the fewest bytes if members often receive messages from
   * each other.
   */
  INTERACTIVE,
  /**
   * Sends the message immediately, which has the lowest latency. Offline members that may receive
   * the message from other members get an offer instead when they reconnect.
   */
  BATCH
}
