package dev.pleach.replica.internal.feature.purge;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.CorruptDataException;
import dev.pleach.replica.internal.kernel.commit.Committer;
import dev.pleach.replica.internal.kernel.commit.PurgeCommit;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.OwnPurges;
import dev.pleach.replica.internal.kernel.store.PurgeIndex;
import dev.pleach.replica.internal.kernel.store.PurgeIndex.Entry;
import dev.pleach.replica.internal.kernel.store.PurgeIndex.State;
import dev.pleach.replica.internal.kernel.store.PurgeIndex.Target;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import dev.pleach.replica.internal.kernel.store.Tombstones;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks the purge records of one scope again after rights have changed. A record that was deleted
 * may be needed again, because the record or the erasure that superseded it may have lost its
 * effect. The job therefore clears the tombstones of deleted records; a record that returns and is
 * not needed is deleted again. Must be used only on the engine thread.
 */
final class RecordAuthorizer implements BackgroundJob {
  private static final int PAGE_SIZE = 256;

  private final LocalStore local;
  private final Scopes scopes;
  private final Committer committer;
  private final PurgeApplier applier;
  private final ScopeId scope;
  private byte[] from;

  RecordAuthorizer(
      LocalStore local, Scopes scopes, Committer committer, PurgeApplier applier, ScopeId scope) {
    this.local = local;
    this.scopes = scopes;
    this.committer = committer;
    this.applier = applier;
    this.scope = scope;
    this.from = scope.bytes();
  }

  @Override
  public boolean step() {
    List<Entry> page =
        scopes.find(scope).isEmpty()
            ? List.of()
            : local.purges().page(scope.bytes(), from, PAGE_SIZE);
    if (page.isEmpty()) {
      return false;
    }
    Set<Target> affected = new LinkedHashSet<>();
    try {
      PurgeCommit commit = committer.newPurgeCommit();
      for (Entry entry : page) {
        if (entry.state() == State.DELETED) {
          allowUnlessErased(entry, commit);
        } else if (entry.state() != State.APPLIED || revoke(entry, commit)) {
          affected.add(new Target(scope, entry.target()));
        }
      }
      commit.commit();
    } finally {
      local.tombstones().clearPending();
    }
    affected.forEach(applier::enqueueReauthorized);
    from = PurgeIndex.keyAfter(page.get(page.size() - 1));
    return page.size() == PAGE_SIZE;
  }

  private void allowUnlessErased(Entry entry, PurgeCommit commit) {
    if (!local.tombstones().isErased(scope, entry.target())) {
      commit.removal().allowPurgeRecord(entry);
    }
  }

  /**
   * Marks an applied record as revoked if its signer has lost the right. Returns true in that case.
   */
  private boolean revoke(Entry entry, PurgeCommit commit) {
    if (!isRevoked(entry)) {
      return false;
    }
    commit.removal().put(entry.withState(State.REVOKED).row());
    commit.removal().put(PurgeIndex.markUnfinished(new Target(scope, entry.target()), true));
    if (!local.ownPurges().heads(new Target(scope, entry.target())).isEmpty()) {
      commit.removal().put(OwnPurges.markDue(new Target(scope, entry.target()), true));
    }
    // Remote storages are read again, because their originals were ignored so far.
    commit.removal().updateRemovals(scope, Tombstones.Removals::withDiscard);
    local.name(entry.target()).ifPresent(commit::reevaluate);
    return true;
  }

  private boolean isRevoked(Entry entry) {
    try {
      return local
          .purges()
          .record(entry)
          .map(PurgeRecord::block)
          .filter(block -> !scopes.access(scope).erasureFilter(() -> List.of(block)).test(block))
          .isPresent();
    } catch (CorruptDataException _) {
      return false; // The record is checked after its repair.
    }
  }
}
