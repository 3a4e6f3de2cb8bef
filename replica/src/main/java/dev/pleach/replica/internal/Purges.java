package dev.pleach.replica.internal;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.replica.Erasures;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.PurgeProblem;
import dev.pleach.replica.Replica;
import dev.pleach.replica.Retention;
import dev.pleach.replica.UnknownScopeException;
import dev.pleach.replica.internal.feature.purge.PurgeService;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.store.PurgeRecord;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Purges former values from the histories of documents, on this device and on every device that
 * receives the purge. A purge keeps every commit, and blanks only the values, characters and keys
 * that are neither visible nor a conflict. Documents therefore merge as they would without the
 * purge, except that a purged value never becomes visible again.
 *
 * <p>A purge leaves the authors, times and CIDs of commits, the kinds and positions of ops, the
 * lengths of strings, the steps of increments, the ids and positions of tree nodes, the names and
 * ranges of marks, and the top-level field {@code _id}. Anybody who can read the document can test
 * a guess of a short value against a CID, so use {@link Erasures} for short secrets. See
 * docs/how-to/purge.md.
 *
 * <p>In a private database only an admin may purge. Documents of custom data types cannot be
 * purged. A purge is stored as further documents of the same scope, which have no state and which
 * {@link Replica#changes} lists.
 *
 * <p>Thread-safe. Results complete on the engine thread, and fail with {@link NotAllowedException},
 * {@link UnknownScopeException} or {@link dev.pleach.port.StoreException}.
 */
public final class Purges {
  private final EngineExecutor executor;
  private final PurgeService service;

  Purges(EngineExecutor executor, PurgeService service) {
    this.executor = executor;
    this.service = service;
  }

  /**
   * Purges all former values of documents. Many documents are purged in several commits, and
   * repeating an interrupted call is harmless. When the result completes, the values have left the
   * store; {@link dev.pleach.port.Store#compact} removes them from its files.
   *
   * @param names the original names of the documents' keys
   */
  public CompletionStage<PurgeResult> purge(List<DocumentName> names) {
    List<DocumentName> distinct = List.copyOf(new LinkedHashSet<>(names));
    return executor.call(() -> service.purge(distinct)).thenCompose(result -> result);
  }

  /**
   * Durably sets or removes the retention of a scope on this device. The device purges in the
   * background while it has the right to purge, and all other devices receive those purges. Any
   * number of devices may have a retention for the same scope; the shortest period then applies.
   */
  public CompletionStage<Void> setRetention(ScopeId scope, Optional<Retention> retention) {
    return executor
        .call(() -> service.setRetention(scope, retention, Optional.empty()))
        .thenAccept(_ -> {});
  }

  /**
   * Sets or removes a retention on behalf of an owner whose scope can change, such as a collection.
   */
  public CompletionStage<Void> setRetention(
      ScopeId scope, Optional<Retention> retention, String owner) {
    return executor
        .call(() -> service.setRetention(scope, retention, Optional.of(owner)))
        .thenAccept(_ -> {});
  }

  /**
   * Durably moves the retention of an owner, if there is one, to the owner's current scope. Must be
   * called on the engine thread.
   */
  public void continueRetentionOnEngineThread(String owner, ScopeId scope) {
    service.continueRetention(owner, scope);
  }

  /** Durably removes the retentions of all owners whose names have a prefix. */
  public CompletionStage<Void> removeRetentions(String ownerPrefix) {
    return executor.call(() -> service.removeRetentions(ownerPrefix)).thenAccept(_ -> {});
  }

  /**
   * Returns the retention of a scope on this device, or empty if the history is kept permanently.
   */
  public CompletionStage<Optional<Retention>> retention(ScopeId scope) {
    return executor.call(() -> service.retention(scope));
  }

  /**
   * Returns the current problems with purged documents in the joined scopes. The list is usually
   * empty.
   */
  public CompletionStage<List<PurgeProblem>> problems() {
    return executor.call(service::problems).thenCompose(result -> result);
  }

  /**
   * Returns the ops that a purge record of a public scope contains, or no bytes for any other
   * block.
   */
  public static byte[] plainContentsOf(Block block) {
    return PurgeRecord.plainContentsOf(block);
  }
}
