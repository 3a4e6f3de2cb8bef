package dev.pleach.replica.internal.feature.erasure;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.kernel.scheduling.BackgroundJob;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Rebases the local edits of a scope that a reverted erasure has hidden onto the restored scope,
 * one document per step. Both scopes must be joined. Must be used only on the engine thread.
 *
 * <p>The state record {@code rebased-scope/<hidden scope>} contains the erasure count (8 bytes)
 * that the restored scope had when the last complete run began.
 */
public final class ScopeRebase implements BackgroundJob {
  private static final String RECORD = StoreSchema.Records.REBASED_SCOPES;

  private final LocalStore local;
  private final UnseenEditFinder finder;
  private final LocalEditRebaser rebaser;
  private final ScopeId hidden;
  private final byte[] erasureCount;
  private final BiFunction<DocumentId, List<Block>, Optional<DocumentName>> targetOf;
  private byte[] next = new byte[0];
  private boolean wasRefused;

  ScopeRebase(
      LocalStore local,
      UnseenEditFinder finder,
      LocalEditRebaser rebaser,
      ScopeId hidden,
      ScopeId restored,
      BiFunction<DocumentId, List<Block>, Optional<DocumentName>> targetOf) {
    this.local = local;
    this.finder = finder;
    this.rebaser = rebaser;
    this.hidden = hidden;
    this.targetOf = targetOf;
    long count = local.tombstones().removals(restored).erasures();
    this.erasureCount = ByteBuffer.allocate(Long.BYTES).putLong(count).array();
  }

  /** Returns true if the hidden scope has documents, and no run has completed since the revert. */
  public boolean isDue() {
    return !local.rows().pageOfScope(hidden, new byte[0], 1).isEmpty()
        && local
            .store()
            .states()
            .get(RECORD + hidden.hex())
            .filter(done -> Arrays.equals(done, erasureCount))
            .isEmpty();
  }

  @Override
  public boolean step() {
    List<DocumentId> page = local.rows().pageOfScope(hidden, next, 1);
    if (page.isEmpty()) {
      if (!wasRefused) {
        local
            .store()
            .commit(Batch.ofStates(List.of(StateRecord.put(RECORD + hidden.hex(), erasureCount))));
      }
      return false;
    }
    DocumentId document = page.get(0);
    finder.refreshAuthors();
    List<Block> history = finder.historyIfUnseen(document, SeenBlockSet.NONE);
    if (!history.isEmpty()) {
      targetOf
          .apply(document, history)
          .ifPresent(
              target ->
                  wasRefused |=
                      !rebaser.rebaseAfterRevert(local.name(document).orElseThrow(), target));
    }
    next = Arrays.copyOf(document.bytes(), document.bytes().length + 1);
    return true;
  }
}
