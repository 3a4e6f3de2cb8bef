package dev.pleach.verification.architecture.broken.adapters.adapter.file;

import dev.pleach.verification.architecture.broken.adapters.adapter.rocksdb.Rocks;

/** An adapter that violates the rules by depending on another adapter. */
public final class DependsOnRocks {
  public Rocks rocks() {
    return new Rocks();
  }
}
