package dev.pleach.verification.architecture.broken.adapterexports.adapter.file;

/** The second public factory in one adapter, which violates the rules. */
public final class Second {}
