package dev.pleach.replica.internal.feature.attachment;

import dev.pleach.dag.Digest;

/**
 * An attachment that this device has added, or has accepted from a peer.
 *
 * @param id the id of the chunk set
 * @param bytes the total length of its chunks
 */
public record LocalAttachment(Digest id, long bytes) {}
