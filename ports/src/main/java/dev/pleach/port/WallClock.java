package dev.pleach.port;

/**
 * Supplies the wall-clock time. The time is displayed to users, and decides which of two
 * concurrently written values wins. A wrong clock causes no data loss.
 */
@FunctionalInterface
public interface WallClock {
  /** Returns the milliseconds since 1970-01-01T00:00Z. The value may jump forward or backward. */
  long millis();

  /** Returns the wall clock of the system. */
  static WallClock system() {
    return System::currentTimeMillis;
  }
}
