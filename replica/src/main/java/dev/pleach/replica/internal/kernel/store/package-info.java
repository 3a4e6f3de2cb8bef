/**
 * Maintains the index rows and state records that the engine stores with the blocks: documents and
 * their history, packs, signature blocks, tombstones and corruption marks.
 */
package dev.pleach.replica.internal.kernel.store;
