package dev.pleach.simulator.internal.storage;

import dev.pleach.port.StoreException;
import dev.pleach.simulator.CrashPoint;

/**
 * Thrown when a simulated power failure occurs during a commit, to unwind the stack of the crashed
 * engine.
 */
public final class PowerCutException extends StoreException {
  private static final long serialVersionUID = 1;

  public PowerCutException(long commit, CrashPoint point) {
    super("simulated power cut at commit " + commit + ", " + point);
  }
}
