package dev.pleach.docdb;

/**
 * An aggregation stage in either form: a {@link Stage}, or a {@link Document} in the MongoDB syntax
 * that {@link Stage#parse} reads.
 */
public sealed interface StageLike permits Stage, Document {}
