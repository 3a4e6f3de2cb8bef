package dev.pleach.adapter.libp2p.internal.bytes;

/**
 * Signals that an untrusted peer sent invalid data or did not send data in time. This is the only
 * exception type that the protocol state machines use to report such errors.
 *
 * <p>Contrary to the convention of this project, the exception is checked. The compiler thus
 * identifies every place where untrusted input can fail, and no such failure can escape to an event
 * loop. The exception has no stack trace, because it describes what the peer did, not where that
 * was detected, and because a peer must not be able to force the cost of filling in stack traces.
 */
public final class WireFault extends Exception {
  private static final long serialVersionUID = 1L;

  /**
   * The category of a fault, which determines how the connection is closed. The message gives the
   * details.
   */
  public enum Kind {
    /** The bytes violate the protocol. */
    MALFORMED,
    /** The size of an item exceeds its limit. */
    TOO_LARGE,
    /** The number or rate of items exceeds its limit. */
    TOO_MANY,
    /** An expected event did not happen in time. */
    TIMEOUT,
    /** The peer authenticated with an unexpected identity, or failed to authenticate. */
    UNAUTHENTICATED,
    /** The configuration of this node does not allow the remote side to connect. */
    REFUSED,
    /** Both sides behave correctly, but have no protocol in common. */
    UNSUPPORTED,
    /** The remote side is this node itself. */
    SELF,
    /** The peer or the network closed the connection. */
    CLOSED
  }

  private final Kind kind;

  public WireFault(Kind kind, String text) {
    super(text, null, false, false);
    this.kind = kind;
  }

  public static WireFault malformed(String text) {
    return new WireFault(Kind.MALFORMED, text);
  }

  public static WireFault tooLarge(String description, long value, long max) {
    return new WireFault(
        Kind.TOO_LARGE, description + " " + value + " is above the limit of " + max);
  }

  public static WireFault tooMany(String description, long max) {
    return new WireFault(Kind.TOO_MANY, "more than " + max + " " + description);
  }

  public static WireFault timeout(String description, long millis) {
    return new WireFault(Kind.TIMEOUT, description + " took longer than " + millis + " ms");
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the message for a log line or a close reason. Never returns null. */
  public String text() {
    return String.valueOf(getMessage());
  }

  @Override
  public String toString() {
    return kind + ": " + text();
  }
}
