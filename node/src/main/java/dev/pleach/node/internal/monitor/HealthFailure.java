package dev.pleach.node.internal.monitor;

import java.util.Locale;

/**
 * The reason why a node is unhealthy. The messages are fixed, because the error message of a store
 * may reveal paths and servers.
 */
enum HealthFailure {
  STARTING("the node is starting"),
  STOPPING("the node is stopping"),
  STORE_AWAY("the server of the store is unreachable; see the log for details"),
  WRITES_REFUSED(
      "the store rejects writes, for example because the disk is full; see 'pleach"
          + " client status' for details"),
  ENGINE_SILENT("the engine does not respond; check the disk, the memory and the log");

  private final String message;

  HealthFailure(String message) {
    this.message = message;
  }

  /** Returns the machine-readable name of the reason. */
  String reason() {
    return name().toLowerCase(Locale.ROOT);
  }

  String line() {
    return reason() + ": " + message + "\n";
  }
}
