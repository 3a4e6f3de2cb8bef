package dev.pleach.replica.internal.engine;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.internal.peers.PeerLinks;
import dev.pleach.replica.internal.store.ChangeEvent;
import dev.pleach.replica.internal.store.ReplicaEvents;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Starts a comparison of a scope with all peers when a document is found corrupt, is repaired or is
 * erased. Peers then learn promptly which documents this replica lacks. Must be used only on the
 * engine thread.
 */
final class Comparisons implements ReplicaEvents.Listener {
  /**
   * The delay after an erasure. Erasures are applied in steps, and peers apply them at about the
   * same time.
   */
  private static final Duration AFTER_ERASURE = Duration.ofMillis(500);

  private final Scheduler scheduler;
  private final PeerLinks links;
  private Optional<Scheduler.Cancellation> afterErasure = Optional.empty();
  private boolean isDue;
  private final Set<ScopeId> scopes = new HashSet<>();
  private final Set<ScopeId> erasedIn = new HashSet<>();

  Comparisons(Scheduler scheduler, PeerLinks links) {
    this.scheduler = scheduler;
    this.links = links;
  }

  @Override
  public void damaged(ScopeId scope, DocumentId document) {
    scopes.add(scope);
    compareSoon();
  }

  @Override
  public void changed(ChangeEvent change) {
    if (change.cause() == ChangeCause.REPAIRED) {
      scopes.add(change.scope());
      compareSoon();
    } else if (change.cause() == ChangeCause.ERASED) {
      erasedIn.add(change.scope());
      afterErasure.ifPresent(Scheduler.Cancellation::cancel);
      afterErasure = Optional.of(scheduler.runAfter(AFTER_ERASURE, this::erased));
    }
  }

  private void erased() {
    scopes.addAll(erasedIn);
    erasedIn.clear();
    compareSoon();
  }

  private void compareSoon() {
    if (!isDue) {
      isDue = true;
      scheduler.run(this::compare);
    }
  }

  private void compare() {
    isDue = false;
    List<ScopeId> due = List.copyOf(scopes);
    scopes.clear();
    links.compare(due);
  }
}
