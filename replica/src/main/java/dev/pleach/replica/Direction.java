package dev.pleach.replica;

/** Which way documents go, as this device sees it. */
public enum Direction {
  /** To the peer and from it. */
  BOTH,
  /** From the peer to this device. */
  PULL,
  /** From this device to the peer. */
  PUSH
}
