package dev.pleach.adapter.webrtc.internal.signal;

/**
 * Keeps outgoing messages below the per-client rate limits of a signalling server, which
 * disconnects a client that exceeds them. Each time window uses at most half of the limit, so no
 * window of the server exceeds the full limit, wherever that window starts. Not thread-safe.
 */
final class Pace {
  private static final int MESSAGES_PER_SECOND = 50;
  private static final int BYTES_PER_MINUTE = 1_048_576;
  private static final int MOST = 1 << 30;

  /** Runs delayed tasks on the thread that uses the rate limiter. */
  interface Timer {
    void after(int millis, Runnable task);
  }

  private final Timer timer;
  private final Span messages = new Span(MESSAGES_PER_SECOND, 1_000);
  private final Span bytes = new Span(BYTES_PER_MINUTE, 60_000);
  private boolean asked;

  Pace(Timer timer) {
    this.timer = timer;
  }

  /** Applies the limits that the server announced. The server may omit them. */
  void limits(SignalJson limits) {
    messages.limit(limits.number("messagesPerSecond"));
    bytes.limit(limits.number("bytesPerMinute"));
  }

  /**
   * Returns true if a message may be sent now. Otherwise schedules the retry callback for the time
   * when sending is allowed again.
   */
  boolean allows(int length, Runnable again) {
    if (messages.isSpent() || bytes.isSpent()) {
      if (!asked) {
        asked = true;
        Span full = messages.isSpent() ? messages : bytes;
        full.then(
            () -> {
              asked = false;
              again.run();
            });
      }
      return false;
    }
    messages.spend(1);
    bytes.spend(length);
    return true;
  }

  private final class Span {
    private final int millis;
    private int most;
    private int spent;
    private boolean running;
    private Runnable then = () -> {};

    Span(int limit, int millis) {
      this.most = limit / 2;
      this.millis = millis;
    }

    void limit(int limit) {
      if (limit > 0) {
        most = Math.max(1, Math.min(limit, MOST) / 2);
      }
    }

    boolean isSpent() {
      return spent >= most;
    }

    void then(Runnable task) {
      then = task;
    }

    void spend(int amount) {
      spent += amount;
      if (!running) {
        running = true;
        timer.after(millis, this::over);
      }
    }

    private void over() {
      running = false;
      spent = 0;
      Runnable task = then;
      then = () -> {};
      task.run();
    }
  }
}
