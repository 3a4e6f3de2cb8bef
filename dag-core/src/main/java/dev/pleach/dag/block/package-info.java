/**
 * Defines the blocks that form the history of a document, and the rules that make a block valid.
 *
 * <p>Start with {@link Block}, which describes the layout of a block. A {@link SignedBlock} adds
 * the signature of the author, a {@link Frontier} lists the heads of a document, and a {@link
 * Rejection} gives the reason why a block is invalid. See docs/spec/data.md for the format.
 */
package dev.pleach.dag.block;
