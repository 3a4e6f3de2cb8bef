package dev.pleach.crdt;

import dev.pleach.dag.AuthorId;

/**
 * Adjacent characters of a text that one author has inserted.
 *
 * @param index the start of the range, in the {@link TextUnit} of the document
 * @param length the length of the range, in the same unit
 * @param author the author
 */
public record AuthorRange(int index, int length, AuthorId author) {}
