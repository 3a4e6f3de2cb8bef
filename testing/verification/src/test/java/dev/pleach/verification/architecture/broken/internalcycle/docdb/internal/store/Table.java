package dev.pleach.verification.architecture.broken.internalcycle.docdb.internal.store;

import dev.pleach.verification.architecture.broken.internalcycle.docdb.internal.query.Planner;

/** Forms a cycle with another internal package. */
public final class Table {
  public Object next() {
    return new Planner();
  }
}
