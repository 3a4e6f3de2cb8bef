package dev.pleach.adapter.jdbc;

import dev.pleach.port.StoreException;

/** Signals that the server has been unreachable for longer than the reconnect timeout. */
final class StoreUnavailableException extends StoreException {
  private static final long serialVersionUID = 1;

  StoreUnavailableException(String message) {
    super(message);
  }
}
