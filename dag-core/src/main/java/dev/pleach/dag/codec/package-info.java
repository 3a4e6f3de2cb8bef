/**
 * Encodes and decodes strict, canonical DAG-CBOR, the format of blocks and messages.
 *
 * <p>{@link DagCbor} converts whole values. {@link CborReader} and {@link CborWriter} read and
 * write one item at a time.
 */
package dev.pleach.dag.codec;
