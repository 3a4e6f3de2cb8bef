package dev.pleach.docdb;

/**
 * A filter in either form: a {@link Filter}, or a {@link Document} in the MongoDB syntax that
 * {@link Filter#parse} reads.
 */
public sealed interface FilterLike permits Filter, Document {}
