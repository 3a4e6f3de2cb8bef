package dev.pleach.mvds;

/** The order in which the messages of a group are delivered. */
public enum Order {
  /**
   * Delivers a message after the messages that its sender had seen. A message that is waiting for
   * one of those is delivered after a day, because the only peer that has the missing message may
   * never return.
   */
  CAUSAL,
  /** Delivers a message as soon as it arrives. */
  ARRIVAL
}
