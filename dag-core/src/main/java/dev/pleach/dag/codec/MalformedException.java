package dev.pleach.dag.codec;

/**
 * Signals that untrusted bytes do not have the expected structure. The exception never escapes a
 * decoder: {@link DagCbor#decode} converts it to {@link Decoded.Bad}. The exception has no stack
 * trace, because untrusted peers can trigger it at will.
 */
public final class MalformedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with a reason that is suitable for a log line. */
  public MalformedException(String reason) {
    super(reason, null, false, false);
  }
}
