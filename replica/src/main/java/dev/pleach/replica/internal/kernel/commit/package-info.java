/**
 * Writes blocks to the store and merges them into the documents in memory. {@code LocalCommitQueue}
 * creates and signs the blocks of local edits. {@code WriteBatch} collects local or received blocks
 * for one atomic write. {@code Committer} writes the batch, merges the blocks into the {@code
 * DocumentCache} and notifies subscribers.
 */
package dev.pleach.replica.internal.kernel.commit;
