package dev.pleach.verification.architecture.broken.sleeps.simulator;

import dev.pleach.node.internal.process.Pause;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** A class that violates the rules by sleeping through methods other than {@code Thread.sleep}. */
final class SleepsInOtherWays {
  void callsTimeUnit() throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(1);
  }

  void callsLockSupport() {
    LockSupport.parkNanos(1);
  }

  void callsPause() {
    Pause.millis(1);
  }

  LongConsumer refersToPause() {
    return Pause::millis;
  }
}
