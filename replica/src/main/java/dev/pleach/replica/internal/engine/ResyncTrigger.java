package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.kernel.event.CommitEvent;
import dev.pleach.replica.internal.kernel.event.CommitListener;
import dev.pleach.replica.internal.kernel.event.CorruptionListener;
import dev.pleach.replica.internal.kernel.peers.LinkUpdater;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Starts a comparison of a scope with all peers when a document is found corrupt, is repaired or is
 * removed. Peers then learn promptly which documents this replica lacks. Must be used only on the
 * engine thread.
 */
final class ResyncTrigger implements CommitListener, CorruptionListener {
  /**
   * The delay after an erasure. Erasures are applied in steps, and peers apply them at about the
   * same time.
   */
  private static final Duration ERASURE_DELAY = Duration.ofMillis(500);

  private final Scheduler scheduler;
  private final LinkUpdater updater;
  private Optional<Scheduler.Cancellation> erasureTimer = Optional.empty();
  private boolean isScheduled;
  private final Set<ScopeId> scopes = new HashSet<>();
  private final Set<ScopeId> scopesWithErasures = new HashSet<>();

  ResyncTrigger(Scheduler scheduler, LinkUpdater updater) {
    this.scheduler = scheduler;
    this.updater = updater;
  }

  @Override
  public void documentCorrupted(ScopeId scope, DocumentId document) {
    scopes.add(scope);
    scheduleComparison();
  }

  @Override
  public void changed(CommitEvent change) {
    if (change.cause() == ChangeCause.REPAIRED) {
      scopes.add(change.scope());
      scheduleComparison();
    } else if (change.isRemoval()) {
      scopesWithErasures.add(change.scope());
      erasureTimer.ifPresent(Scheduler.Cancellation::cancel);
      erasureTimer = Optional.of(scheduler.runAfter(ERASURE_DELAY, this::compareAfterErasure));
    }
  }

  private void compareAfterErasure() {
    scopes.addAll(scopesWithErasures);
    scopesWithErasures.clear();
    scheduleComparison();
  }

  private void scheduleComparison() {
    if (!isScheduled) {
      isScheduled = true;
      scheduler.run(this::compare);
    }
  }

  private void compare() {
    isScheduled = false;
    List<ScopeId> due = List.copyOf(scopes);
    scopes.clear();
    updater.compare(due);
  }
}
