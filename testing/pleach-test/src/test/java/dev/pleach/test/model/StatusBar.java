package dev.pleach.test.model;

import dev.pleach.docdb.SyncState;
import java.time.Duration;
import java.util.Optional;

/** Shows the sync state that a listener has last received, as an application does. */
final class StatusBar {
  /** Exceeds the delay with which a listener is notified. */
  private static final Duration DELAY_MAX = Duration.ofMillis(300);

  private final Peer peer;
  private Optional<SyncState> shown = Optional.empty();

  StatusBar(Peer peer) {
    this.peer = peer;
    var _ = peer.database().watchSyncState(state -> shown = Optional.of(state));
  }

  /** Checks that the listener has missed no change, once the network has settled. */
  void check(Run run) {
    Optional<SyncState> due = Optional.empty();
    for (int waits = 0; waits < 2 && isShown() && !isCurrent(); waits++) {
      due = Optional.of(peer.database().syncState());
      run.network.pass(DELAY_MAX);
    }
    // A periodic sync can change the state again during a wait.
    run.check(
        !isShown() || isCurrent() || shown.equals(due),
        Invariant.DELIVERED,
        () -> peer + " shows " + shown + " instead of " + peer.database().syncState());
  }

  /** Returns false if a crash has ended the listener. */
  private boolean isShown() {
    return peer.device.isRunning() && peer.statusBar.equals(Optional.of(this));
  }

  private boolean isCurrent() {
    return shown.equals(Optional.of(peer.database().syncState()));
  }
}
