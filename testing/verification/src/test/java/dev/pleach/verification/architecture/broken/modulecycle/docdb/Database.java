package dev.pleach.verification.architecture.broken.modulecycle.docdb;

import dev.pleach.verification.architecture.broken.modulecycle.replica.Engine;

/** The {@code docdb} side of a cycle between two modules. */
public final class Database {
  public Engine engine() {
    return new Engine();
  }
}
