package dev.pleach.replica;

/** The direction in which documents are replicated, from this device's point of view. */
public enum Direction {
  /** Documents are sent to the peer and received from the peer. */
  BOTH,
  /** Documents are only received from the peer. */
  PULL,
  /** Documents are only sent to the peer. */
  PUSH
}
