package dev.pleach.verification.architecture.broken.crdtsees.crdt;

import dev.pleach.verification.architecture.broken.crdtsees.dag.sync.Machine;

/** A data type that violates the rules by depending on the sync protocol. */
public final class UsesSyncProtocol {
  public Machine machine() {
    return new Machine();
  }
}
