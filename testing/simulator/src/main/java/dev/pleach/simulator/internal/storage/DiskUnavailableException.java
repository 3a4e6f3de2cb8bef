package dev.pleach.simulator.internal.storage;

import dev.pleach.port.StoreException;

/** Thrown while a simulated disk is temporarily unavailable. The engine keeps running. */
public final class DiskUnavailableException extends StoreException {
  private static final long serialVersionUID = 1;

  public DiskUnavailableException() {
    super("the simulated disk is unavailable");
  }
}
