package dev.pleach.test.year;

import dev.pleach.simulator.CrashPoint;
import dev.pleach.test.TestDevice;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Lets scheduled crashes happen only while users act or time passes. Any read can run a background
 * task that writes, so a crash could otherwise interrupt a check.
 */
final class Crashes {
  private record Crash(long remainingWrites, CrashPoint point) {}

  private final Map<TestDevice, Crash> scheduled = new LinkedHashMap<>();

  void schedule(TestDevice device, int writes, CrashPoint point) {
    scheduled.put(device, new Crash(writes, point));
  }

  void cancel(TestDevice device) {
    scheduled.remove(device);
  }

  /** Runs an action during which any device may crash. */
  <T> T allowDuring(Supplier<T> action) {
    Map<TestDevice, Long> fatalWrites = new LinkedHashMap<>();
    scheduled.forEach(
        (device, crash) -> {
          fatalWrites.put(device, device.writeCount() + crash.remainingWrites());
          device.crashAtWrite(Math.toIntExact(crash.remainingWrites()), crash.point());
        });
    try {
      return action.get();
    } finally {
      fatalWrites.forEach(this::postpone);
    }
  }

  void allowDuring(Runnable action) {
    allowDuring(
        () -> {
          action.run();
          return true;
        });
  }

  private void postpone(TestDevice device, long fatalWrite) {
    long remaining = fatalWrite - device.writeCount();
    CrashPoint point = scheduled.get(device).point();
    // A crash before a commit leaves that commit uncounted.
    if (remaining <= 0 || (remaining == 1 && !device.isRunning())) {
      scheduled.remove(device);
    } else {
      scheduled.put(device, new Crash(remaining, point));
    }
    device.crashAtWrite(Integer.MAX_VALUE, point);
  }
}
