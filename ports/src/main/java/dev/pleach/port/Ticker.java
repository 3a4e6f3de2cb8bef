package dev.pleach.port;

/** Measures elapsed time. */
@FunctionalInterface
public interface Ticker {
  /** Returns the nanoseconds since an arbitrary fixed origin. The value never decreases. */
  long nanos();

  /** Returns the monotonic clock of the system. */
  static Ticker system() {
    return System::nanoTime;
  }
}
