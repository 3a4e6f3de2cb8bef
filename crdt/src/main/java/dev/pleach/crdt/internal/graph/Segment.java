package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.internal.codec.StateCodec;

/**
 * Consecutive events of one chain that have the same op count, where every event after the first
 * has its {@code back} as its only parent.
 *
 * @param position the position of the first event in the chain
 * @param lamport the Lamport number of the first event
 * @param parents the parents of the first event other than its {@code back}
 * @param otherChainsVector the version vector of the events for the other chains
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record Segment(
    int chain,
    int position,
    long lamport,
    int opCount,
    int[] parents,
    VersionVector otherChainsVector) {
  static final Segment BLANK = new Segment(0, 0, 0, 0, new int[0], VersionVector.EMPTY);

  public long lamportAt(int at) {
    return lamport + (long) (at - position) * opCount;
  }

  /** Transfers the differences to the previous segment. */
  Segment transfer(StateCodec codec, Segment previous) {
    return new Segment(
        codec.transfer(chain),
        previous.position + codec.transfer(position - previous.position),
        previous.lamport + codec.transfer(lamport - previous.lamport),
        codec.transfer(opCount),
        codec.transfer(parents, 1),
        otherChainsVector.transfer(codec, previous.otherChainsVector));
  }
}
