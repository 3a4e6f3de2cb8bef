package dev.pleach.verification.architecture.broken.crdtdependency.dag.sync;

/** A state machine of the sync protocol, which data types must not depend on. */
public final class Machine {}
