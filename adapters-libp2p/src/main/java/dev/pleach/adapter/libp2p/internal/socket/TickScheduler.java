package dev.pleach.adapter.libp2p.internal.socket;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Sends periodic ticks to all links of one event loop, using a single timer. With few links, each
 * is ticked four times a second. With many links, they are ticked in rotation, at least once every
 * two seconds, which is sufficient for timeouts of ten seconds and more. Must be used only on the
 * thread of that event loop.
 */
final class TickScheduler {
  static final int ROUND_MILLIS = 250;

  /** Up to this number of links, every link is ticked in every round. */
  static final int FULL_RATE_LINKS_MAX = 128;

  /** The number of rounds within which every link is ticked, however many links there are. */
  static final int ROUNDS_MAX = 8;

  private final Consumer<Runnable> nextRound;
  private final Queue<BooleanSupplier> links = new ArrayDeque<>();
  private boolean isRunning;

  /**
   * Creates a scheduler, which stays idle until a link is added.
   *
   * @param nextRound runs a task after {@link #ROUND_MILLIS}
   */
  TickScheduler(Consumer<Runnable> nextRound) {
    this.nextRound = nextRound;
  }

  /** Ticks a link repeatedly until its callback returns false. */
  void add(BooleanSupplier link) {
    links.add(link);
    if (!isRunning) {
      isRunning = true;
      nextRound.accept(this::runRound);
    }
  }

  private void runRound() {
    int count = links.size();
    int due = Math.max(Math.min(count, FULL_RATE_LINKS_MAX), (count + ROUNDS_MAX - 1) / ROUNDS_MAX);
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
        nextRound.accept(this::runRound);
      }
    }
  }
}
