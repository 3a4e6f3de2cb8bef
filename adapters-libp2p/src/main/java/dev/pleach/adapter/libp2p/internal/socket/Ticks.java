package dev.pleach.adapter.libp2p.internal.socket;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Tells the links of one event loop that time passes, by one timer for all. Few are told four times
 * a second; many take turns, down to once in two seconds, which is soon enough for limits of ten
 * seconds and more. For the thread of that loop.
 */
final class Ticks {
  static final int ROUND_MILLIS = 250;

  /** Up to so many links each is told in every round. */
  static final int ALL_TOLD_MAX = 128;

  /** Rounds after which every link has been told, however many there are. */
  static final int ROUNDS_MAX = 8;

  private final Consumer<Runnable> nextRound;
  private final Queue<BooleanSupplier> links = new ArrayDeque<>();
  private boolean isRunning;

  /**
   * Rests until there is a link.
   *
   * @param nextRound runs a task after {@link #ROUND_MILLIS}
   */
  Ticks(Consumer<Runnable> nextRound) {
    this.nextRound = nextRound;
  }

  /** Tells a link again and again, until it answers false. */
  void add(BooleanSupplier link) {
    links.add(link);
    if (!isRunning) {
      isRunning = true;
      nextRound.accept(this::round);
    }
  }

  private void round() {
    int count = links.size();
    int due = Math.max(Math.min(count, ALL_TOLD_MAX), (count + ROUNDS_MAX - 1) / ROUNDS_MAX);
    try {
      for (int i = 0; i < due; i++) {
        BooleanSupplier link = links.remove();
        if (link.getAsBoolean()) {
          links.add(link);
        }
      }
    } finally {
      isRunning = !links.isEmpty();
      if (isRunning) {
        nextRound.accept(this::round);
      }
    }
  }
}
