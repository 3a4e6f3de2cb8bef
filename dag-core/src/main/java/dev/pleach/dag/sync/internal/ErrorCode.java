package dev.pleach.dag.sync.internal;

import java.util.Optional;

/** The reason for refusing an exchange or a message, as sent in RESET and ERR. */
public enum ErrorCode {
  /** Another exchange of the same data continues instead of this one. */
  SUPERSEDED(1),
  /** The document does not exist or is not shared with the peer. Both cases get the same code. */
  NO_DOC(2),
  /** The tag matches no scope of this side. */
  DENIED(3),
  /** A limit was exceeded. */
  LIMIT(4),
  /** The bytes are malformed. */
  GARBAGE(5),
  /** The request cannot be handled at this time. */
  BUSY(6),
  /** This side does not support the form or the encoding. */
  UNSUPPORTED(7),
  /** Reserved for authorization: the branch is stale. */
  STALE_BRANCH(8),
  /** Reserved for authorization: the epoch is late. */
  LATE_EPOCH(9);

  private final int number;

  ErrorCode(int number) {
    this.number = number;
  }

  /** Returns the number that represents this code on the wire. */
  public int number() {
    return number;
  }

  /**
   * Returns the code with the given number, or empty if the number belongs to a later protocol
   * version.
   */
  public static Optional<ErrorCode> of(long number) {
    return number >= 1 && number <= values().length
        ? Optional.of(values()[(int) number - 1])
        : Optional.empty();
  }
}
