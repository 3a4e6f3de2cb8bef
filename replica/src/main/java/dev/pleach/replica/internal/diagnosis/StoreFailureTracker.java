package dev.pleach.replica.internal.diagnosis;

import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Ticker;
import dev.pleach.replica.Problem;
import dev.pleach.replica.internal.kernel.ingest.BlockRefusal;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a failure of the store begins and ends. An almost full disk accepts small commits
 * and refuses large commits, so the failure ends only with a commit that is as large as a failed
 * commit, or with a commit long after the last failure. Not thread-safe.
 */
final class StoreFailureTracker {
  private static final Logger LOG = LoggerFactory.getLogger(StoreFailureTracker.class);
  private static final Duration RECOVERY_TIME = Duration.ofHours(1);

  /**
   * A store that alternates between failure and success is reported this often in a period. A
   * failure after a proved recovery and an hour without failures begins a new period.
   */
  private static final int REPORTS_PER_PERIOD_MAX = 2;

  private static final Duration PERIOD = Duration.ofDays(1);

  private final OngoingProblems ongoing;
  private final Ticker ticker;
  private boolean isFailing;

  /** Zero after a commit of at least this size, which proves the recovery. */
  private long smallestFailedBytes;

  private long lastFailureNanos;
  private long periodStartNanos;
  private int reports;

  /** True if the limit has postponed the report of the current failure. */
  private boolean isUnreported;

  StoreFailureTracker(OngoingProblems ongoing, Ticker ticker) {
    this.ongoing = ongoing;
    this.ticker = ticker;
  }

  /** Records a failed commit, and returns true if the problem must be reported. */
  boolean recordFailedCommit(Problem problem, Batch batch) {
    long bytes = sizeOf(batch);
    long smallest = isFailing ? Math.min(smallestFailedBytes, bytes) : bytes;
    boolean isDue = recordFailure(problem);
    smallestFailedBytes = smallest;
    return isDue;
  }

  /** Records any failure, and returns true if the problem must be reported. */
  boolean recordFailure(Problem problem) {
    boolean isNewOutage = !isFailing && smallestFailedBytes == 0 && isLongAfterLastFailure();
    isFailing = true;
    lastFailureNanos = ticker.nanos();
    if (reports == 0 || isNewOutage || lastFailureNanos - periodStartNanos >= PERIOD.toNanos()) {
      periodStartNanos = lastFailureNanos;
      reports = 0;
    }
    isUnreported |= ongoing.record(this, problem, Duration.ZERO);
    if (!isUnreported || reports == REPORTS_PER_PERIOD_MAX) {
      return false;
    }
    isUnreported = false;
    reports++;
    LOG.error("the store fails: {}", problem.message(), problem.cause().orElse(null));
    return true;
  }

  void recordCommit(Batch batch) {
    if (smallestFailedBytes > 0 && sizeOf(batch) >= smallestFailedBytes) {
      smallestFailedBytes = 0;
    }
    if (isFailing && (smallestFailedBytes == 0 || isLongAfterLastFailure())) {
      isFailing = false;
      ongoing.end(this);
      ongoing.endAll(BlockRefusal.STORE::isReasonOf);
    }
  }

  private boolean isLongAfterLastFailure() {
    return ticker.nanos() - lastFailureNanos >= RECOVERY_TIME.toNanos();
  }

  private static long sizeOf(Batch batch) {
    long bytes = 0;
    for (SignedBlock signed : batch.blocks()) {
      bytes += signed.block().length();
    }
    for (IndexRow row : batch.indexRows()) {
      bytes += row.value().map(value -> value.length).orElse(0);
    }
    for (StateRecord state : batch.states()) {
      bytes += state.value().map(value -> value.length).orElse(0);
    }
    return bytes;
  }
}
