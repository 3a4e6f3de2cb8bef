package dev.pleach.verification.architecture.broken.adapterexports.adapter.file;

/** The first of two public factories in one adapter. */
public final class First {}
