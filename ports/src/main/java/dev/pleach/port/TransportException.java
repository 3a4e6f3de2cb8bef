package dev.pleach.port;

/**
 * Thrown if a peer is unreachable or an address cannot be used. The message contains the address.
 */
public class TransportException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Creates an exception with a message that describes the failure. */
  public TransportException(String message) {
    super(message);
  }

  /** Creates an exception with a message that describes the failure, and a cause. */
  public TransportException(String message, Throwable cause) {
    super(message, cause);
  }
}
