package dev.pleach.replica;

import dev.pleach.dag.Digest;

/**
 * Two hashes for checking whether replicas have converged.
 *
 * @param stateRoot a hash that is equal on two replicas if and only if their histories are equal
 *     ({@code StateRoot})
 * @param contentHash a hash that is equal on two replicas if their merged states are equal. It is
 *     the SHA-256 over the scope id, the document id and the SHA-256 of the canonical state of
 *     every document, in id order
 */
public record ReplicaRoots(Digest stateRoot, Digest contentHash) {}
