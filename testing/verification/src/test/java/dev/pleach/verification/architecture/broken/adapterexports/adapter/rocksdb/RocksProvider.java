package dev.pleach.verification.architecture.broken.adapterexports.adapter.rocksdb;

/** A provider that violates the rules because it has no public constructor. */
public final class RocksProvider {
  RocksProvider() {}
}
