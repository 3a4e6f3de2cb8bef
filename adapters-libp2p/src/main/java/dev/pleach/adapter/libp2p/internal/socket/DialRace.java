package dev.pleach.adapter.libp2p.internal.socket;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Connects to the first of several addresses that responds (RFC 8305, "happy eyeballs"). Each
 * attempt has a short head start before the next attempt starts in parallel. If an attempt fails,
 * the next one starts immediately. Thread-safe.
 */
final class DialRace {
  /** The delay before the next attempt starts, as the RFC recommends. */
  static final int HEAD_START_MILLIS = 250;

  /** Opens the connections and schedules the timers of a race. */
  interface Track {
    /**
     * Starts a connection attempt. The implementation must call {@link #claim} or {@link #failed},
     * immediately or later.
     */
    void connect(InetSocketAddress to, DialRace race);

    void later(long millis, Runnable task);
  }

  private final Queue<InetSocketAddress> left;
  private final Track track;
  private final Consumer<String> lost;
  private final List<String> failures = new ArrayList<>();
  private int started;
  private boolean over;

  /**
   * Creates a race, which {@link #next} starts.
   *
   * @param lost receives the reasons if all addresses fail
   */
  DialRace(List<InetSocketAddress> addresses, Track track, Consumer<String> lost) {
    this.left = new ArrayDeque<>(addresses);
    this.track = track;
    this.lost = lost;
  }

  /** Tries the next address, if there is one and no attempt has succeeded yet. */
  synchronized void next() {
    InetSocketAddress to = over ? null : left.poll();
    if (to == null) {
      return;
    }
    int number = ++started;
    track.connect(to, this);
    if (!left.isEmpty()) {
      track.later(HEAD_START_MILLIS, () -> nextAfter(number));
    }
  }

  private synchronized void nextAfter(int number) {
    if (started == number) { // Otherwise a failure has already started the next one.
      next();
    }
  }

  /**
   * Records a successful attempt. Returns false if another attempt succeeded earlier, so that this
   * connection is not needed.
   */
  synchronized boolean claim() {
    boolean first = !over;
    over = true;
    return first;
  }

  /** Records a failed attempt. */
  synchronized void failed(String why) {
    failures.add(why);
    if (over) {
      return;
    }
    if (left.isEmpty() && failures.size() == started) {
      over = true;
      lost.accept(String.join("; ", failures));
    } else {
      next();
    }
  }
}
