package dev.pleach.docdb;

import dev.pleach.dag.Value;

/**
 * A schema violation: a stored document that does not satisfy the schema of its collection, or that
 * cannot be converted to the class of a {@link TypedCollection}. Such a document was written before
 * the schema was set, or was received from a peer.
 *
 * @param id the {@code _id} of the document
 * @param reason the path, the expected value and the actual value, such as {@code 'age': expected
 *     at least 0, got -3}
 */
public record Misfit(Value id, String reason) {}
