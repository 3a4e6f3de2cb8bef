package dev.pleach.verification.architecture.broken.internalcycle.docdb.internal.query;

import dev.pleach.verification.architecture.broken.internalcycle.docdb.internal.store.Table;

/** Forms a cycle with another internal package. */
public final class Planner {
  public Object next() {
    return new Table();
  }
}
