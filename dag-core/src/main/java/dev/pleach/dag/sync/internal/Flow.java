package dev.pleach.dag.sync.internal;

/** The directions in which blocks are transferred between this side and a peer. */
public enum Flow {
  /** Blocks are sent to the peer and received from the peer. */
  BOTH,
  /** Blocks are only received from the peer. */
  IN,
  /** Blocks are only sent to the peer. */
  OUT,
  /** Blocks are neither sent nor received. */
  NONE;

  /** Returns the flow with the given directions. */
  public static Flow of(boolean receives, boolean sends) {
    if (receives) {
      return sends ? BOTH : IN;
    }
    return sends ? OUT : NONE;
  }

  /** Returns the directions that both flows allow. */
  public Flow and(Flow other) {
    return of(takes() && other.takes(), sends() && other.sends());
  }

  /** Returns true if this side accepts blocks. */
  public boolean takes() {
    return this == BOTH || this == IN;
  }

  /** Returns true if this side sends blocks. */
  public boolean sends() {
    return this == BOTH || this == OUT;
  }
}
