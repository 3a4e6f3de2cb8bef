package dev.pleach.replica.internal.state.status;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Accounts;
import dev.pleach.port.Batch;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.List;
import java.util.Optional;

/**
 * Distinguishes the databases that other devices have, or are meant to have, from the local
 * databases. Each method takes the common scope of a database. Must be used only on the engine
 * thread.
 */
public final class SharedDatabases {
  private final Store store;
  private final Scopes scopes;
  private final StoredReplica stored;

  public SharedDatabases(Store store, Scopes scopes, StoredReplica stored) {
    this.store = store;
    this.scopes = scopes;
    this.stored = stored;
  }

  /** Returns true if another device or a remote storage has ever had a database. */
  public boolean wasEverSynced(ScopeId commonScope) {
    return !stored.completeness().isComplete(commonScope)
        || stored.sentUpTo(commonScope).isPresent()
        || stored.lastSyncTime(commonScope).isPresent();
  }

  /** Returns true if a database was synced, has an open invite, or is offered to a host. */
  public boolean isShared(ScopeId commonScope) {
    return wasEverSynced(commonScope)
        || isHostingRequested(commonScope)
        || scopes
            .logOf(commonScope)
            .filter(log -> new Accounts(log.state()).hasOpenInvite())
            .isPresent();
  }

  /**
   * Returns true if no other device has a private database, or can join the database. A host joins
   * only during {@code hostAt}, so the invite of a refused request does not count.
   */
  public boolean hasNoPossiblePeer(ScopeId commonScope) {
    return !wasEverSynced(commonScope)
        && scopes
            .logOf(commonScope)
            .filter(log -> !mayHavePeer(log, isHostingRequested(commonScope)))
            .isPresent();
  }

  private static boolean mayHavePeer(LocalMemberLog log, boolean ignoresRelays) {
    return log.state().hasRecoveryKey()
        || log.state().members().stream()
            .anyMatch(
                member ->
                    member.devices().stream().anyMatch(device -> !device.key().equals(log.self()))
                        || (!member.invites().isEmpty()
                            && !(ignoresRelays && member.role().equals(Optional.of(Role.RELAY)))));
  }

  /** Records durably whether the application has asked a node to host a database. */
  public void setHostingRequested(ScopeId commonScope, boolean isRequested) {
    if (isRequested != isHostingRequested(commonScope)) {
      String name = recordName(commonScope);
      StateRecord record =
          isRequested ? StateRecord.put(name, new byte[] {1}) : StateRecord.delete(name);
      store.commit(Batch.ofStates(List.of(record)));
    }
  }

  private boolean isHostingRequested(ScopeId commonScope) {
    return store.states().get(recordName(commonScope)).isPresent();
  }

  private static String recordName(ScopeId commonScope) {
    return StoreSchema.Records.HOSTING_REQUESTS + commonScope.hex();
  }
}
