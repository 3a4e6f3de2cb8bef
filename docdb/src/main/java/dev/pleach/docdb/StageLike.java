package dev.pleach.docdb;

/** A {@link Stage}, or the {@link Document} that {@link Stage#parse} reads as one. */
public sealed interface StageLike permits Stage, Document {}
