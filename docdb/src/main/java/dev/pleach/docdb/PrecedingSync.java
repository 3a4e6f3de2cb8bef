package dev.pleach.docdb;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.internal.Device;
import dev.pleach.dag.member.internal.MemberState;
import dev.pleach.docdb.Revocation.Need;
import dev.pleach.docdb.internal.catalog.JoinedDatabase;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.replica.Replica;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Syncs a database between the preparation and the write of a {@link Revocation}. The write never
 * depends on the outcome of the sync, so that no peer can prevent its own removal. Thread-safe.
 */
final class PrecedingSync {
  private static final Logger LOG = LoggerFactory.getLogger(PrecedingSync.class);

  /** The time after which absent and silent peers are no longer awaited. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  private static final String UNSENT_WRITES =
      "this device was not in sync before the change; keep its data, and sync until"
          + " syncState().isSaved() is true, which delivers the unsent writes and the change";
  private static final String UNRECEIVED_WRITES =
      "this device was not in sync before the change; if the affected devices have writes or"
          + " decisions that this device has not received, problems will name them, and"
          + " acceptWrites restores the writes";

  private final Replica replica;
  private final EngineInvoker executor;
  private final JoinedDatabase database;
  private final BooleanSupplier hasRelay;

  /**
   * Creates the sync for a private database.
   *
   * @param hasRelay tells, on the engine thread, whether the database has a relay
   */
  PrecedingSync(
      Replica replica, EngineInvoker executor, JoinedDatabase database, BooleanSupplier hasRelay) {
    this.replica = replica;
    this.executor = executor;
    this.database = database;
    this.hasRelay = hasRelay;
  }

  /**
   * Prepares a change, syncs, and writes the change. An interrupt ends only the wait for the sync.
   *
   * @param timeout the longest wait; zero skips the sync
   */
  RevocationResult run(Supplier<Revocation> prepare, Duration timeout) {
    requireNotNegative(timeout);
    return executor.runWrite(
        () -> {
          Revocation change = prepare.get();
          boolean wasSynced =
              executor.awaitUnlessInterrupted(() -> sync(change.need(), timeout)).orElse(false);
          return write(change, wasSynced, timeout);
        });
  }

  /**
   * Works like {@link #run}, for a caller that must not wait for peers. The stage completes after
   * the sync with a blocking function that writes the change. The stage never fails.
   */
  CompletionStage<Supplier<RevocationResult>> start(
      Supplier<Revocation> prepare, Duration timeout) {
    requireNotNegative(timeout);
    Revocation change = executor.runWrite(prepare);
    return sync(change.need(), timeout)
        .thenApply(wasSynced -> () -> executor.runWrite(() -> write(change, wasSynced, timeout)));
  }

  private static void requireNotNegative(Duration timeout) {
    if (timeout.isNegative()) {
      throw new IllegalArgumentException(
          "the sync timeout " + timeout + " is negative; pass zero to skip the sync");
    }
  }

  private static RevocationResult write(Revocation change, boolean wasSynced, Duration timeout) {
    RevocationResult result = change.write().apply(wasSynced);
    List<String> warnings = new ArrayList<>(result.warnings());
    if (!wasSynced && !timeout.isZero()) {
      warnings.add(0, change.need() == Need.SEND ? UNSENT_WRITES : UNRECEIVED_WRITES);
    }
    return new RevocationResult(wasSynced, result.isFinal(), warnings);
  }

  /** Completes with true if the need is met. Never fails. */
  private CompletionStage<Boolean> sync(Need need, Duration timeout) {
    if (need == Need.NOTHING || timeout.isZero()) {
      return CompletableFuture.completedFuture(need == Need.NOTHING);
    }
    ScopeId common = database.commonScope();
    return executor
        .compose(() -> replica.internal().syncStates().maySync(common, hasRelay.getAsBoolean()))
        .thenCompose(
            maySync ->
                maySync
                    ? replica
                        .internal()
                        .syncOnce(common, ANSWER_TIMEOUT, timeout)
                        .thenApply(result -> meets(need, result))
                    : CompletableFuture.completedFuture(false))
        .thenCompose(
            isMet ->
                isMet
                    ? CompletableFuture.completedFuture(true)
                    : database.members().orElseThrow().state().thenApply(this::isOnlyDevice))
        .exceptionally(
            failure -> {
              LOG.debug("the sync before a change of rights has failed", failure);
              return false;
            });
  }

  /**
   * A sync with a subscriber, or of a subscriber, is often complete in only one direction, and each
   * change needs only one direction.
   */
  private static boolean meets(Need need, SyncResult result) {
    return result.isComplete() || (need == Need.SEND ? result.isDelivered() : result.isCurrent());
  }

  private boolean isOnlyDevice(MemberState state) {
    PublicKey self = replica.peerId().key();
    return state.members().stream()
        .flatMap(member -> member.devices().stream())
        .map(Device::key)
        .allMatch(key -> key.equals(self) || state.role(key).isEmpty());
  }
}
