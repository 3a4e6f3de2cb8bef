package dev.pleach.port;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;

/**
 * A compare-and-set update of the heads of a document.
 *
 * @param document the document to update
 * @param expected the heads that the document must currently have, or {@link Frontier#EMPTY} for a
 *     document that is not in the store
 * @param next the new heads
 */
public record HeadMove(DocumentId document, Frontier expected, Frontier next) {}
