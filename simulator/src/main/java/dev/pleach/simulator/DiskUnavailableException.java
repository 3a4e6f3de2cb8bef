package dev.pleach.simulator;

import dev.pleach.port.StoreException;

/** Thrown while a simulated disk is temporarily unavailable. The engine keeps running. */
final class DiskUnavailableException extends StoreException {
  private static final long serialVersionUID = 1;

  DiskUnavailableException() {
    super("the simulated disk is unavailable");
  }
}
