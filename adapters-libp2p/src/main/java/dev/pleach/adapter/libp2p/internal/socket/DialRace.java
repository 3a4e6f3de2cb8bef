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
  interface Connector {
    /**
     * Starts a connection attempt. The implementation must call {@link #claim} or {@link #failed},
     * immediately or later.
     */
    void connect(InetSocketAddress to, DialRace race);

    void schedule(long millis, Runnable task);
  }

  private final Queue<InetSocketAddress> remaining;
  private final Connector connector;
  private final Consumer<String> onAllFailed;
  private final List<String> failures = new ArrayList<>();
  private int started;
  private boolean isFinished;

  /**
   * Creates a race, which {@link #tryNext} starts.
   *
   * @param onAllFailed receives the reasons if all addresses fail
   */
  DialRace(List<InetSocketAddress> addresses, Connector connector, Consumer<String> onAllFailed) {
    this.remaining = new ArrayDeque<>(addresses);
    this.connector = connector;
    this.onAllFailed = onAllFailed;
  }

  /** Tries the next address, if there is one and no attempt has succeeded yet. */
  synchronized void tryNext() {
    InetSocketAddress to = isFinished ? null : remaining.poll();
    if (to == null) {
      return;
    }
    int number = ++started;
    connector.connect(to, this);
    if (!remaining.isEmpty()) {
      connector.schedule(HEAD_START_MILLIS, () -> nextAfter(number));
    }
  }

  private synchronized void nextAfter(int number) {
    if (started == number) { // Otherwise a failure has already started the next one.
      tryNext();
    }
  }

  /**
   * Records a successful attempt. Returns false if another attempt succeeded earlier, so that this
   * connection is not needed.
   */
  synchronized boolean claim() {
    boolean first = !isFinished;
    isFinished = true;
    return first;
  }

  /** Records a failed attempt. */
  synchronized void failed(String reason) {
    failures.add(reason);
    if (isFinished) {
      return;
    }
    if (remaining.isEmpty() && failures.size() == started) {
      isFinished = true;
      onAllFailed.accept(String.join("; ", failures));
    } else {
      tryNext();
    }
  }
}
