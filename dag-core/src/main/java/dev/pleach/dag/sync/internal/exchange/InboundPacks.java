package dev.pleach.dag.sync.internal.exchange;

import dev.pleach.dag.Cid;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks which packs of an exchange have been received and stored, and whether more are expected.
 */
final class InboundPacks {
  /** The maximum distance of a pack index from the first pack that is not durable yet. */
  static final int AHEAD_MAX = 1_024;

  /** The maximum number of missing blocks that are recorded for a later request. */
  private static final int MISSING_MAX = 4_096;

  private long durableBelow;
  private final TreeSet<Long> durableAhead = new TreeSet<>();
  private final Set<Long> inFlight = new HashSet<>();

  /** The indexes of packs that end an answer, and the number of expected answers. */
  private final TreeSet<Long> answerEnds = new TreeSet<>();

  private int expectedAnswers;
  private long durableAnswers;
  private final Set<Cid> missing = new LinkedHashSet<>();
  private long acked;
  private int outsideDeliveries;
  private long added;

  /** Records a request, for which one more pack with the {@code last} flag must arrive. */
  void expectAnswer() {
    expectedAnswers++;
  }

  boolean isKnown(long index) {
    return isDurable(index) || inFlight.contains(index);
  }

  boolean isDurable(long index) {
    return index < durableBelow || durableAhead.contains(index);
  }

  boolean isTooFarAhead(long index) {
    return index >= durableBelow + AHEAD_MAX;
  }

  void markArrived(long index, boolean isLast) {
    inFlight.add(index);
    if (isLast) {
      answerEnds.add(index);
    }
  }

  void markDurable(long index, int blocks) {
    inFlight.remove(index);
    added += blocks;
    durableAhead.add(index);
    while (durableAhead.remove(durableBelow)) {
      durableBelow++;
    }
    while (!answerEnds.isEmpty() && answerEnds.first() < durableBelow) {
      answerEnds.pollFirst();
      durableAnswers++;
    }
  }

  /** Records that blocks that arrived outside the packs of the exchange are being stored. */
  void beginOutsideDelivery() {
    outsideDeliveries++;
  }

  void endOutsideDelivery(int blocks) {
    outsideDeliveries = Math.max(0, outsideDeliveries - 1);
    added += blocks;
  }

  void missing(Iterable<Cid> cids) {
    for (Cid cid : cids) {
      if (missing.size() < MISSING_MAX) {
        missing.add(cid);
      }
    }
  }

  /** Clears the missing blocks after they were requested, because the peer may not have them. */
  void clearMissing() {
    missing.clear();
  }

  Set<Cid> missing() {
    return missing;
  }

  boolean isWaitingForStore() {
    return !inFlight.isEmpty() || outsideDeliveries > 0;
  }

  /** Returns true if all requested packs have arrived and are durable. */
  boolean isSatisfied() {
    return !isWaitingForStore() && durableAnswers >= expectedAnswers;
  }

  /** Returns true if the last pack of every answer has arrived. */
  boolean haveAnswersEnded() {
    return durableAnswers + answerEnds.size() >= expectedAnswers;
  }

  /** Returns the number of durable packs that have not been acknowledged. */
  long unacked() {
    return durableBelow - acked;
  }

  /** Returns true if any pack of the exchange is durable. */
  boolean hasDurablePack() {
    return durableBelow > 0 || !durableAhead.isEmpty();
  }

  /** Marks all durable packs as acknowledged and returns their number. */
  long acknowledge() {
    acked = durableBelow;
    return acked;
  }

  long durableBelow() {
    return durableBelow;
  }

  long added() {
    return added;
  }
}
