package dev.pleach.replica.internal.feature.purge;

import dev.pleach.port.StateRecord;
import dev.pleach.port.Ticker;
import dev.pleach.port.WallClock;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;

/**
 * Measures the age of commits on this device, in milliseconds since an arbitrary origin. The clock
 * follows the monotonic clock while the process runs, so setting the time of day has no effect.
 * Only the time between two runs comes from the time of day. Must be used only on the engine
 * thread.
 */
final class RetentionClock {
  private static final String RECORD = StoreSchema.Records.RETENTION_CLOCK;

  private final Ticker ticker;
  private final WallClock wallClock;
  private final LocalStore local;
  private final long startNanos;
  private long startMillis;
  private Reading previousRun = Reading.NONE;

  /** States that all commits up to a commit sequence number were stored by a time. */
  record Reading(long sequence, long millis) {
    static final Reading NONE = new Reading(-1, 0);
  }

  RetentionClock(Ticker ticker, WallClock wallClock, LocalStore local) {
    this.ticker = ticker;
    this.wallClock = wallClock;
    this.local = local;
    this.startNanos = ticker.nanos();
  }

  /** Continues from the stored reading, if there is one. */
  void resume() {
    local
        .store()
        .states()
        .get(RECORD)
        .map(ByteBuffer::wrap)
        .ifPresent(
            in -> {
              previousRun = new Reading(in.getLong(), in.getLong());
              long downtime = Math.max(0, wallClock.millis() - in.getLong());
              startMillis = previousRun.millis() + downtime - runningMillis();
            });
  }

  private long runningMillis() {
    return (ticker.nanos() - startNanos) / 1_000_000;
  }

  long millis() {
    return startMillis + runningMillis();
  }

  Reading read() {
    return new Reading(CommitSequence.read(local.store().indexes()).current(), millis());
  }

  /** Returns the earliest time at which a commit is known to have been stored. */
  long arrivalOf(long sequence, Reading recent) {
    if (sequence <= previousRun.sequence()) {
      return previousRun.millis();
    }
    return sequence <= recent.sequence() ? recent.millis() : millis();
  }

  StateRecord toRecord() {
    Reading now = read();
    return StateRecord.put(
        RECORD,
        ByteBuffer.allocate(3 * Long.BYTES)
            .putLong(now.sequence())
            .putLong(now.millis())
            .putLong(wallClock.millis())
            .array());
  }
}
