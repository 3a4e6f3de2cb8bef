package dev.pleach.docdb.internal.executor;

import dev.pleach.port.support.internal.Stages;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Finishes the accepted writes of a node, and then closes the replica. Not thread-safe. */
public final class EngineShutdown {
  /** After this time, writes no longer wait for peers or for expensive evaluations. */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(2);

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final int CHECKS_WITHOUT_PROGRESS_MAX = 4;

  /** A running commit gets one more check for this number of documents. */
  private static final int DOCUMENTS_PER_CHECK = 1_000;

  private final Replica replica;
  private final EngineInvoker engine;
  private boolean isStalled;

  public EngineShutdown(Replica replica, EngineInvoker engine) {
    this.replica = replica;
    this.engine = engine;
  }

  /** Refuses new writes, and waits for the accepted writes as long as they make progress. */
  public void finishWrites() {
    WriteSequencer writes = engine.writes();

    // An action that depends on an accepted write may still start the next write.
    if (await(writes.restrict(WriteSequencer.Admission.ENGINE_ONLY), GRACE_PERIOD)) {
      return;
    }
    CompletableFuture<Boolean> idle = writes.restrict(WriteSequencer.Admission.NONE);
    Stages.ignore(replica.setOnline(false));
    engine.workers().cancelEvaluations();
    WriteProgress progress = engine.progress();
    progress.getAndReset();
    int checks = 0;
    while (!isStalled && !await(idle, CHECK_INTERVAL)) {
      long extraChecks = progress.committingDocuments() / DOCUMENTS_PER_CHECK;
      checks = progress.getAndReset() ? 0 : checks + 1;
      isStalled = checks >= CHECKS_WITHOUT_PROGRESS_MAX + extraChecks;
    }
  }

  /** Closes the replica, and fails the remaining writes. */
  public void closeEngine() {
    if (isStalled) {
      replica.close(CHECK_INTERVAL); // The store has already had its time to respond.
    } else {
      replica.close();
    }
    engine.close();
  }

  /** Returns true if the future is done in time. Preserves the interrupt status. */
  private boolean await(CompletableFuture<?> future, Duration timeout) {
    try {
      return future.isDone() || replica.scheduler().await(future, timeout);
    } catch (InterruptedException _) {
      try {
        return await(future, timeout);
      } finally {
        Thread.currentThread().interrupt();
      }
    }
  }
}
