package dev.pleach.adapter.webrtc.internal.signal;

/**
 * Keeps outgoing messages below the per-client rate limits of a signalling server, which
 * disconnects a client that exceeds them. Each time window uses at most half of the limit, so no
 * window of the server exceeds the full limit, wherever that window starts. Not thread-safe.
 */
final class SendRateLimiter {
  private static final int MESSAGES_PER_SECOND = 50;
  private static final int BYTES_PER_MINUTE = 1_048_576;
  private static final int LIMIT_MAX = 1 << 30;

  /** Runs delayed tasks on the thread that uses the rate limiter. */
  interface Timer {
    void after(int millis, Runnable task);
  }

  private final Timer timer;
  private final Window messages = new Window(MESSAGES_PER_SECOND, 1_000);
  private final Window bytes = new Window(BYTES_PER_MINUTE, 60_000);
  private boolean isRetryScheduled;

  SendRateLimiter(Timer timer) {
    this.timer = timer;
  }

  /** Applies the limits that the server announced. The server may omit them. */
  void setLimits(SignalJson limits) {
    messages.setLimit(limits.number("messagesPerSecond"));
    bytes.setLimit(limits.number("bytesPerMinute"));
  }

  /**
   * Returns true if a message may be sent now. Otherwise schedules the retry callback for the time
   * when sending is allowed again.
   */
  boolean tryAcquire(int length, Runnable retry) {
    if (messages.isExhausted() || bytes.isExhausted()) {
      if (!isRetryScheduled) {
        isRetryScheduled = true;
        Window full = messages.isExhausted() ? messages : bytes;
        full.onReset(
            () -> {
              isRetryScheduled = false;
              retry.run();
            });
      }
      return false;
    }
    messages.spend(1);
    bytes.spend(length);
    return true;
  }

  private final class Window {
    private final int millis;
    private int quota;
    private int spent;
    private boolean running;
    private Runnable onReset = () -> {};

    Window(int limit, int millis) {
      this.quota = limit / 2;
      this.millis = millis;
    }

    void setLimit(int limit) {
      if (limit > 0) {
        quota = Math.max(1, Math.min(limit, LIMIT_MAX) / 2);
      }
    }

    boolean isExhausted() {
      return spent >= quota;
    }

    void onReset(Runnable task) {
      onReset = task;
    }

    void spend(int amount) {
      spent += amount;
      if (!running) {
        running = true;
        timer.after(millis, this::reset);
      }
    }

    private void reset() {
      running = false;
      spent = 0;
      Runnable task = onReset;
      onReset = () -> {};
      task.run();
    }
  }
}
