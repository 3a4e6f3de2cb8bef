package dev.pleach.verification.architecture.broken.internal.replica.internal.engine;

/** An internal class that only its own module may use. */
public final class Secret {}
