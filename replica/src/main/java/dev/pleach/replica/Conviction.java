package dev.pleach.replica;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;

/**
 * A record of equivocation: an author has written two blocks with the same sequence number in one
 * document. This happens if the author's device was restored from a backup, or if two devices use
 * the same key. All of the author's blocks still take effect.
 *
 * @param document the document that contains the fork
 * @param author the author who forked its chain
 */
public record Conviction(DocumentId document, AuthorId author) {}
