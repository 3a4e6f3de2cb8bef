package dev.pleach.verification.architecture.broken.moduledependency.crdt;

/** A data type that the {@code dag} package must not depend on. */
public final class Counter {}
