package dev.pleach.simulator;

import dev.pleach.port.StoreException;

/**
 * Thrown when a simulated power failure occurs during a commit, to unwind the stack of the crashed
 * engine.
 */
final class PowerCutException extends StoreException {
  private static final long serialVersionUID = 1;

  PowerCutException(long commit, CrashPoint point) {
    super("simulated power cut at commit " + commit + ", " + point);
  }
}
