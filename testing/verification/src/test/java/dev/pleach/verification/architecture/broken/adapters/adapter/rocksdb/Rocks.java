package dev.pleach.verification.architecture.broken.adapters.adapter.rocksdb;

/** The adapter that the file adapter must not depend on. */
public final class Rocks {}
