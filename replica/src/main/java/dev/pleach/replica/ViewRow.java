package dev.pleach.replica;

import dev.pleach.dag.DocumentId;

/**
 * One row of a {@link View}.
 *
 * @param key the key that the view function produced
 * @param document the document from which the row is derived
 * @param value the value that the view function produced
 */
@SuppressWarnings("ArrayRecordComponent") // Only returned to callers, never compared.
public record ViewRow(byte[] key, DocumentId document, byte[] value) {}
