package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.internal.catalog.DatabaseNames;
import dev.pleach.docdb.internal.catalog.DatabaseRegistry;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.catalog.PendingRemovals;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.executor.SequentialRunner;
import dev.pleach.docdb.internal.store.MetadataRecords;
import dev.pleach.docdb.internal.store.StoreSchema;
import dev.pleach.docdb.internal.subscription.SubscriptionRecord;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.ScopeMembership;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes databases from this device. A deletion records the scopes of the database, leaves the
 * database, and deletes the recorded scopes once all unsent changes are sent. After a crash, either
 * the database is still joined with all its documents, or the deletion continues. Thread-safe.
 */
public final class DatabaseDeleter {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseDeleter.class);

  private final Replica replica;
  private final EngineInvoker executor;
  private final Store store;
  private final DatabaseRegistry databases;
  private final DatabaseNames names;
  private final DatabaseLeaver leaver;
  private final PendingRemovals removals;

  /** The last operation on each database that is being deleted. These futures never fail. */
  private final Map<DatabaseId, CompletableFuture<Void>> operations = new ConcurrentHashMap<>();

  /** The databases that may have deletion records. */
  private final Set<DatabaseId> recorded = ConcurrentHashMap.newKeySet();

  public DatabaseDeleter(
      Replica replica,
      EngineInvoker executor,
      Store store,
      DatabaseRegistry databases,
      DatabaseNames names,
      DatabaseLeaver leaver) {
    this.replica = replica;
    this.executor = executor;
    this.store = store;
    this.databases = databases;
    this.names = names;
    this.leaver = leaver;
    this.removals = new PendingRemovals(replica);
  }

  /** Continues the recorded deletions. Call this method after the registry has resumed. */
  public void resume() {
    store
        .states()
        .forEach(
            StoreSchema.PENDING_DELETIONS,
            (name, value) ->
                recorded.add(
                    DatabaseId.parse(
                        ((Value.Text) MetadataRecords.decodeList(name, value).get(0)).value())));
    for (DatabaseId id : new TreeSet<>(recorded)) {
      if (databases.contains(id)) {
        logFailure(cancel(id));
      } else {
        finishWhenLeft(id);
      }
    }
  }

  /** Deletes a database. Completes with false if unsent changes defer the deletion. */
  public CompletionStage<Boolean> delete(
      DatabaseId id, UnsentChanges unsent, Optional<DatabaseHost> host) {
    return runSerialized(id, () -> leave(id, unsent, host).thenCompose(left -> finish(id)))
        .thenApply(
            isDeleted -> {
              if (!isDeleted) {
                finishWhenLeft(id);
              }
              return isDeleted;
            });
  }

  /**
   * Cancels a deferred deletion, or waits for a running deletion. Call this method before a join.
   */
  public CompletionStage<Void> cancel(DatabaseId id) {
    return recorded.contains(id) || operations.containsKey(id)
        ? runSerialized(id, () -> deleteRecords(id))
        : CompletableFuture.completedFuture(null);
  }

  private CompletionStage<Void> leave(
      DatabaseId id, UnsentChanges unsent, Optional<DatabaseHost> host) {
    if (unsent == UnsentChanges.KEEP
        && (store.states().get(DatabaseHost.removal(id).name()).isPresent()
            || (id.isPrivate() && replica.syncStates().hostedAttachmentBytes(id) > 0))) {
      throw new IllegalArgumentException(
          "this node hosts the database or its attachments, and may have the only copy;"
              + " to delete the database anyway, use UnsentChanges.DISCARD (--discard-unsent)");
    }
    Set<ScopeId> pending = readRecords(id).keySet();
    if (!pending.isEmpty() && !databases.contains(id)) {
      return unsent == UnsentChanges.KEEP
          ? CompletableFuture.completedFuture(null)
          : writeRecords(id, pending, unsent).thenCompose(written -> removals.discardUnsent(id));
    }
    // A database that was left is joined again, because only its catalogue knows its scopes.
    return databases
        .join(id)
        .thenCompose(
            lease ->
                lease
                    .joined()
                    .thenCompose(joined -> prepare(joined, unsent))
                    .whenComplete((done, failure) -> lease.release().run()))
        .thenCompose(prepared -> leaver.leave(id, unsent, host))
        .thenAccept(hasLeft -> {});
  }

  private CompletionStage<Void> prepare(JoinedDatabase database, UnsentChanges unsent) {
    DatabaseId id = database.id();
    return new StoredScopeFinder(replica)
        .find(database)
        .thenCompose(
            scopes -> {
              Set<ScopeId> ids = new TreeSet<>();
              scopes.forEach(scope -> ids.add(scope.scopeId()));
              // A member keeps the member log, which may be the only record of its rights and keys.
              if (database.collectionsIfReadable().isEmpty()) {
                ids.add(database.commonScope());
              }
              return writeRecords(id, ids, unsent)
                  .thenCompose(written -> replica.scopes())
                  .thenCompose(
                      joined ->
                          SequentialRunner.run(
                              scopes.stream()
                                  .filter(
                                      scope ->
                                          unsent == UnsentChanges.KEEP
                                              && !joined.contains(scope.scopeId()))
                                  .toList(),
                              scope -> sendUnsent(id, scope)));
            });
  }

  /** Makes the deletion wait for the unsent changes of a scope that is not joined. */
  private CompletionStage<Void> sendUnsent(DatabaseId id, ScopeMembership scope) {
    return replica
        .join(scope)
        .thenCompose(joined -> replica.leaves().leaveWhenSent(joined, id.address()))
        .thenCompose(hasLeft -> replica.leaves().leaveIfSent(scope.scopeId()))
        .thenAccept(hasLeft -> {});
  }

  private void finishWhenLeft(DatabaseId id) {
    logFailure(removals.whenEnded(id).thenCompose(ended -> runSerialized(id, () -> finish(id))));
  }

  /** Deletes the recorded scopes. Completes with false if the deletion is deferred or cancelled. */
  private CompletionStage<Boolean> finish(DatabaseId id) {
    return removals
        .hasAny(id)
        .thenCompose(
            isPending -> {
              Map<ScopeId, Boolean> scopes = readRecords(id);
              if (isPending || scopes.isEmpty() || databases.contains(id)) {
                return CompletableFuture.completedFuture(false);
              }
              return names
                  .deleteNames(id)
                  .thenCompose(
                      done ->
                          SequentialRunner.run(
                              scopes.entrySet(),
                              scope -> discard(id, scope.getKey(), scope.getValue())))
                  .thenCompose(
                      done ->
                          SequentialRunner.run(
                              scopes.keySet(),
                              scope ->
                                  replica
                                      .purges()
                                      .setRetention(scope, Optional.empty())
                                      .thenAccept(removed -> {})))
                  .thenCompose(
                      done ->
                          replica.purges().removeRetentions(MetadataRecords.retentionOwners(id)))
                  .thenCompose(done -> removeReplicators(id, scopes.keySet()))
                  .thenCompose(done -> deleteSettings(id))
                  .thenCompose(done -> deleteRecords(id))
                  .thenApply(done -> true);
            });
  }

  private CompletionStage<Void> removeReplicators(DatabaseId id, Set<ScopeId> scopes) {
    Set<ScopeId> all = new HashSet<>(scopes);
    all.add(JoinedDatabase.commonScopeOf(id));
    return replica.syncStates().removeReplicators(all);
  }

  private CompletionStage<Void> deleteSettings(DatabaseId id) {
    List<StateRecord> records = new ArrayList<>();
    records.add(StateRecord.delete(MetadataRecords.hosts(id)));
    records.add(StateRecord.delete(MetadataRecords.archiveSecret(id)));
    SubscriptionRecord.loadAll(store.states(), id)
        .forEach(one -> records.add(SubscriptionRecord.none(one.collection()).toState(id)));
    return write(records);
  }

  private CompletionStage<Void> discard(DatabaseId id, ScopeId scope, boolean keepsAttachments) {
    return keepsAttachments
        ? replica.leaves().discardWhenSent(scope, id.address()).thenAccept(isDeleted -> {})
        : replica.discard(scope);
  }

  private static String prefix(DatabaseId id) {
    return StoreSchema.PENDING_DELETIONS + MetadataRecords.hash(id) + "/";
  }

  /** Returns the recorded scopes, each with true if its locally added attachments are kept. */
  private Map<ScopeId, Boolean> readRecords(DatabaseId id) {
    Map<ScopeId, Boolean> scopes = new TreeMap<>();
    String prefix = prefix(id);
    store
        .states()
        .forEach(
            prefix,
            (name, value) ->
                scopes.put(
                    ScopeId.parse(name.substring(prefix.length())),
                    MetadataRecords.decodeList(name, value).get(1).equals(Value.of(true))));
    return scopes;
  }

  private CompletionStage<Void> writeRecords(
      DatabaseId id, Set<ScopeId> scopes, UnsentChanges unsent) {
    recorded.add(id);
    byte[] value =
        DagCbor.encode(
            Value.of(List.of(Value.of(id.address()), Value.of(unsent == UnsentChanges.KEEP))));
    return write(
        scopes.stream().map(scope -> StateRecord.put(prefix(id) + scope.hex(), value)).toList());
  }

  private CompletionStage<Void> deleteRecords(DatabaseId id) {
    return write(
            readRecords(id).keySet().stream()
                .map(scope -> StateRecord.delete(prefix(id) + scope.hex()))
                .toList())
        .thenRun(() -> recorded.remove(id));
  }

  private CompletionStage<Void> write(List<StateRecord> records) {
    return records.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : executor.call(() -> store.commit(Batch.ofStates(records))).thenAccept(result -> {});
  }

  /** Runs an operation on the engine thread, after the earlier operations on the same database. */
  private <T> CompletionStage<T> runSerialized(DatabaseId id, Supplier<CompletionStage<T>> work) {
    CompletableFuture<Void> finished = new CompletableFuture<>();
    CompletableFuture<Void> previous = operations.put(id, finished);
    return (previous == null ? CompletableFuture.<Void>completedFuture(null) : previous)
        .thenCompose(done -> executor.call(work))
        .thenCompose(stage -> stage)
        .whenComplete(
            (result, failure) -> {
              operations.remove(id, finished);
              finished.complete(null);
            });
  }

  private static void logFailure(CompletionStage<?> work) {
    work.whenComplete(
        (result, failure) -> {
          if (failure != null && !(failure.getCause() instanceof ReplicaClosedException)) {
            LOG.warn("the deletion of a database continues at the next start", failure);
          }
        });
  }
}
