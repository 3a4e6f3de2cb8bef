package dev.pleach.adapter.webrtc.internal.signal;

/** Signals that a message from an untrusted peer or server was rejected, and gives the reason. */
public final class ProtocolViolationException extends Exception {
  private static final long serialVersionUID = 1;

  public ProtocolViolationException(String reason) {
    super(reason, null, false, false);
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
