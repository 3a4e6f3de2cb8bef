package dev.pleach.dag.sync;

/** Which way blocks go between this side and a peer. */
public enum Flow {
  /** To the peer and from it. */
  BOTH,
  /** From the peer alone. */
  IN,
  /** To the peer alone. */
  OUT,
  /** Neither way. */
  NONE;

  /** Returns the flow of these ways. */
  public static Flow of(boolean takes, boolean sends) {
    if (takes) {
      return sends ? BOTH : IN;
    }
    return sends ? OUT : NONE;
  }

  /** Returns true if this side takes blocks in. */
  public boolean takes() {
    return this == BOTH || this == IN;
  }

  /** Returns true if this side sends blocks. */
  public boolean sends() {
    return this == BOTH || this == OUT;
  }
}
