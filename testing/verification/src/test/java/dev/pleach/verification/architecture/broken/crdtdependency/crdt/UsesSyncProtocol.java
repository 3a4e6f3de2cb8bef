package dev.pleach.verification.architecture.broken.crdtdependency.crdt;

import dev.pleach.verification.architecture.broken.crdtdependency.dag.sync.Machine;

/** A data type that violates the rules by depending on the sync protocol. */
public final class UsesSyncProtocol {
  public Machine machine() {
    return new Machine();
  }
}
