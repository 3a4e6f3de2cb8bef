package dev.pleach.transport.noise;

import dev.pleach.dag.InternalApi;

/**
 * Signals that a peer sent an invalid Noise message. The exception has no stack trace, because an
 * untrusted peer can cause many exceptions.
 *
 * @hidden
 */
@InternalApi
public final class NoiseException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean isMalformed;

  private NoiseException(String message, boolean isMalformed) {
    super(message, null, false, false);
    this.isMalformed = isMalformed;
  }

  public static NoiseException malformed(String message) {
    return new NoiseException(message, true);
  }

  public static NoiseException unauthenticated(String message) {
    return new NoiseException(message, false);
  }

  /** Returns true if the layout was invalid, and false if the authentication failed. */
  public boolean isMalformed() {
    return isMalformed;
  }
}
