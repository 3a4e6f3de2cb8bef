package dev.pleach.docdb;

/**
 * An update in either form: an {@link Update}, or a {@link Document} in the MongoDB syntax that
 * {@link Update#parse} reads.
 */
public sealed interface UpdateLike permits Update, Document {}
