package dev.pleach.test;

import dev.pleach.port.StoreException;

/** Reports a write that a simulated store has refused because of a full disk. */
final class DiskFullException extends StoreException {
  private static final long serialVersionUID = 1;

  DiskFullException(String message) {
    super(message);
  }
}
