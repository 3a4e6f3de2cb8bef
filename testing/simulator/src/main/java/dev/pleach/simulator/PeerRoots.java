package dev.pleach.simulator;

/**
 * The two hashes that the checkers use to compare peers.
 *
 * @param stateRoot equal on two peers if the peers have the same history
 * @param contentHash equal on two peers if the peers have the same visible data
 */
public record PeerRoots(String stateRoot, String contentHash) {}
