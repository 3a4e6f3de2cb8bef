package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.member.Role;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Rebases the edits of a scope that a reverted erasure has hidden onto the restored scope. An admin
 * also takes over the edits that their authors may no longer write. So does any writer that stores
 * the scope, unless the collection has rules. Must be used only on the engine thread.
 *
 * <p>The state record {@code rebased-scope/<hidden scope>} contains the erasure count (8 bytes)
 * that the restored scope had when the last complete run began.
 */
public final class ScopeRebase {
  private static final String RECORD = StoreSchema.Records.REBASED_SCOPES;

  private final LocalStore local;
  private final Scopes scopes;
  private final UnseenEditFinder finder;
  private final HiddenEdits edits;
  private final ScopeId hidden;
  private final ScopeId restored;
  private final byte[] erasureCount;
  private final BiFunction<DocumentId, List<Block>, Optional<DocumentName>> targetOf;
  private final LaterErasures erasures;
  private byte[] next = new byte[0];
  private boolean wasRefused;

  private record Run(boolean isDue, boolean takesOver, boolean isAdmin) {}

  ScopeRebase(
      LocalStore local,
      Scopes scopes,
      UnseenEditFinder finder,
      HiddenEdits edits,
      ScopeId hidden,
      ScopeId restored,
      BiFunction<DocumentId, List<Block>, Optional<DocumentName>> targetOf,
      LaterErasures erasures) {
    this.erasures = erasures;
    this.local = local;
    this.scopes = scopes;
    this.finder = finder;
    this.edits = edits;
    this.hidden = hidden;
    this.restored = restored;
    this.targetOf = targetOf;
    long count = local.tombstones().removals(restored).erasures();
    this.erasureCount = ByteBuffer.allocate(Long.BYTES).putLong(count).array();
  }

  public ScopeId hidden() {
    return hidden;
  }

  public ScopeId restored() {
    return restored;
  }

  /** Returns true if the hidden scope has documents, and the restored scope is joined. */
  public boolean isNeeded() {
    return scopes.find(restored).isPresent()
        && !local.tombstones().isScopeErased(hidden)
        && !local.rows().pageOfScope(hidden, new byte[0], 1).isEmpty();
  }

  /** Returns false if the erasure has taken effect again, so that the later scope is in use. */
  public boolean isHidden() {
    return !local.tombstones().isScopeErased(restored);
  }

  /** Returns true if no run has completed since the revert. */
  public boolean isDue() {
    return local
        .store()
        .states()
        .get(RECORD + hidden.hex())
        .filter(done -> Arrays.equals(done, erasureCount))
        .isEmpty();
  }

  /**
   * Returns a job that rebases one document per step. The hidden scope must be joined, and runs
   * must not overlap.
   *
   * @param isSynced true if the restored scope has the copies of other devices
   */
  public BackgroundJob newRun(boolean isSynced) {
    next = new byte[0];
    wasRefused = false;
    boolean isAdmin =
        scopes.logOf(restored).orElseThrow().role().filter(Role::mayInvite).isPresent();
    boolean takesOver = isSynced && (isAdmin || !scopes.access(restored).hasRules());
    Run run = new Run(isDue(), takesOver, isAdmin);
    return () -> isNeeded() && scopes.find(hidden).isPresent() && step(run);
  }

  private boolean step(Run run) {
    List<DocumentId> page = local.rows().pageOfScope(hidden, next, 1);
    if (page.isEmpty()) {
      if (run.isDue && !wasRefused) {
        local
            .store()
            .commit(Batch.ofStates(List.of(StateRecord.put(RECORD + hidden.hex(), erasureCount))));
      }
      return false;
    }
    DocumentId document = page.get(0);
    finder.refreshAuthors();
    if (run.takesOver || edits.hasLocalEdits(document)) {
      DocumentName name = local.name(document).orElseThrow();
      try {
        targetOf
            .apply(document, finder.history(document))
            .ifPresent(target -> rebase(run, name, target));
      } catch (NotAllowedException _) {
        wasRefused = true;
      }
    }
    next = Arrays.copyOf(document.bytes(), document.bytes().length + 1);
    return true;
  }

  private void rebase(Run run, DocumentName source, DocumentName target) {
    if (!erasures.hasErased(target)) {
      List<Block> _ =
          edits.copy(
              source, target, edits.findPending(source, target, true, run.isDue), run.takesOver);
    } else if (run.isAdmin && local.tombstones().find(source).isEmpty()) {
      erasures.erase(source);
    }
  }
}
