/**
 * Ingestion of blocks from untrusted peers. {@code BlockReceiver} receives the blocks, {@code
 * BlockAuthenticator} finds those that a signature covers, and {@code BlockValidator} validates
 * each one. Blocks wait in {@code UnsignedBlockBuffer} for a signature, and in {@code OrphanBuffer}
 * for their parents.
 */
package dev.pleach.replica.internal.kernel.ingest;
