package dev.pleach.docdb.internal.access;

import dev.pleach.docdb.internal.executor.Tasks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Finds the failed writes of a transaction whose outcome the transaction function has ignored. Such
 * a write must prevent the commit. A function that receives a failure and continues has chosen to
 * commit without the write. Thread-safe.
 */
final class FailedWrites {
  private final List<Write> failed = new ArrayList<>();
  private long startedCount;

  private static final class Write {
    final long number;

    /** The number of the latest write when the function asked for this outcome; 0 until then. */
    long checkedAt;

    /** The failure, until the function asks for the outcome. */
    @Nullable Throwable uncheckedFailure;

    Write(long number) {
      this.number = number;
    }
  }

  /**
   * Returns the stage that the transaction function receives for a write.
   *
   * @param onEnd runs after a failure is recorded, and before the returned stage completes
   */
  <T> CompletionStage<T> track(CompletionStage<T> stage, Runnable onEnd) {
    Write write = newWrite();
    return WriteFuture.of(
        stage.whenComplete(
            (_, failure) -> {
              if (failure != null) {
                onFailed(write, failure);
              }
              onEnd.run();
            }),
        () -> onChecked(write));
  }

  private synchronized Write newWrite() {
    return new Write(++startedCount);
  }

  private synchronized void onFailed(Write write, Throwable failure) {
    write.uncheckedFailure = write.checkedAt == 0 ? failure : null;
    failed.add(write);
  }

  private synchronized void onChecked(Write write) {
    write.checkedAt = startedCount;
    write.uncheckedFailure = null;
  }

  /**
   * Throws the exception of the first failed write that the function has ignored. A function may
   * start several writes, wait for them in a loop, and leave the loop at the first failure. The
   * handler of that failure therefore also covers the writes that the loop has not reached.
   */
  synchronized void throwIgnoredFailure() {
    failed.sort(Comparator.comparingLong(write -> write.number));
    long handledUpTo = 0;
    for (Write write : failed) {
      if (write.uncheckedFailure != null && write.number > handledUpTo) {
        throw Tasks.unwrapped(write.uncheckedFailure);
      }
      handledUpTo = Math.max(handledUpTo, write.checkedAt);
    }
  }
}
