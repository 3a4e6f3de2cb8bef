package dev.pleach.verification.architecture.broken.modulecycle.replica;

import dev.pleach.verification.architecture.broken.modulecycle.docdb.Database;

/** The {@code replica} side of a cycle between two modules. */
public final class Engine {
  public Database database() {
    return new Database();
  }
}
