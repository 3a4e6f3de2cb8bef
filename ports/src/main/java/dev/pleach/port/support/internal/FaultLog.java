package dev.pleach.port.support.internal;

import dev.pleach.port.Ticker;
import java.util.function.Consumer;

/**
 * A rate-limited log for the faults of untrusted peers, which could otherwise flood the log. Each
 * fault produces one line, up to a maximum number of lines per second. The next line that is
 * written reports how many lines were suppressed. Thread-safe.
 */
public final class FaultLog {
  /** The maximum number of lines that are written in one second. */
  public static final int LINES_PER_SECOND_MAX = 20;

  private static final long SECOND_NANOS = 1_000_000_000L;

  private final Ticker ticker;
  private final Consumer<String> sink;
  private long windowNanos;
  private int lines;
  private long suppressed;

  /**
   * Creates a log that writes to the sink on the threads that call {@link #say}. The ticker is read
   * for each line.
   */
  public FaultLog(Ticker ticker, Consumer<String> sink) {
    this.ticker = ticker;
    this.sink = sink;
    this.windowNanos = ticker.nanos();
  }

  /** Writes the line, or counts it as suppressed if the rate limit is reached. */
  public void say(String line) {
    long suppressedBefore;
    synchronized (this) {
      long now = ticker.nanos();
      if (now - windowNanos >= SECOND_NANOS) {
        windowNanos = now;
        lines = 0;
      }
      if (++lines > LINES_PER_SECOND_MAX) {
        suppressed++;
        return;
      }
      suppressedBefore = suppressed;
      suppressed = 0;
    }
    String sanitized = line.replaceAll("\\p{Cntrl}", " "); // the line may contain untrusted input
    sink.accept(
        suppressedBefore == 0
            ? sanitized
            : sanitized + " (" + suppressedBefore + " lines left out before)");
  }
}
