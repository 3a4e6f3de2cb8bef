package dev.pleach.adapter.sqlite;

import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Waits for what another thread does and tells nobody of. */
final class Eventually {
  private Eventually() {}

  static void holds(Callable<Boolean> condition) {
    long began = System.nanoTime();
    try {
      while (!condition.call()) {
        if (System.nanoTime() - began > TimeUnit.MINUTES.toNanos(1)) {
          throw new AssertionError("it has not come about in a minute");
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
      }
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }
}
