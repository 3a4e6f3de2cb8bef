package dev.pleach.replica.internal.engine;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.PeerId;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.feature.purge.PurgeService;
import dev.pleach.replica.internal.kernel.event.AcknowledgementListener;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.PeerListener;
import dev.pleach.replica.internal.kernel.event.ScopeListener;
import dev.pleach.replica.internal.kernel.event.SyncProgressListener;
import dev.pleach.replica.internal.kernel.scheduling.JobRunner;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the cached data that speeds up the next start and the next sync. Phones end applications
 * by a kill, so the data is stored whenever the replica becomes idle. Must be used only on the
 * engine thread.
 */
final class StartupCacheWriter
    implements AcknowledgementListener,
        CommitListener,
        PeerListener,
        ScopeListener,
        SyncProgressListener {
  private static final Logger LOG = LoggerFactory.getLogger(StartupCacheWriter.class);

  /** The replica is idle after a whole period without a change. */
  private static final Duration IDLE_PERIOD = Duration.ofSeconds(4);

  private static final Duration RETRY_DELAY = Duration.ofMinutes(1);

  private final StoredReplica stored;
  private final PurgeService purges;
  private final JobRunner.Handle job;
  private boolean hasChanged;

  StartupCacheWriter(JobRunner jobs, StoredReplica stored, PurgeService purges) {
    this.stored = stored;
    this.purges = purges;
    this.job = jobs.register(JobRunner.Policy.CONTINUOUS, this::saveIfIdle);
  }

  void saveLater() {
    job.startAfter(IDLE_PERIOD);
  }

  @Override
  public void changed(CommitEvent change) {
    hasChanged = true;
    saveLater();
  }

  @Override
  public void scopeJoined(ScopeId scope) {
    saveLater();
  }

  @Override
  public void scopeLeft(ScopeId scope) {
    saveLater();
  }

  @Override
  public void scopeUploaded(ScopeId scope, long sequence) {
    saveProgressLater();
  }

  @Override
  public void scopeInSync(ScopeId scope) {
    saveProgressLater();
  }

  @Override
  public void peerAcknowledged(PeerId peer, ScopeId scope) {
    saveProgressLater();
  }

  @Override
  public void peerDisconnected(PeerId peer) {
    stored.includeRenewedAgreements(); // The rounds have changed the time of the last sync.
    saveLater();
  }

  private void saveProgressLater() {
    if (stored.hasUnwrittenProgress()) {
      saveLater();
    }
  }

  private boolean saveIfIdle() {
    if (hasChanged) {
      hasChanged = false;
      saveLater();
    } else {
      save();
    }
    return false;
  }

  /** Stores all data now, if possible. */
  void saveAll() {
    stored.includeRenewedAgreements();
    save();
  }

  private void save() {
    try {
      stored.saveWith(stored.isInDoubt() ? List.of() : purges.startupRecords());
    } catch (StoreException e) {
      LOG.debug("cannot store the cached data that speeds up the next start", e);
      job.startAfter(RETRY_DELAY);
    }
  }
}
