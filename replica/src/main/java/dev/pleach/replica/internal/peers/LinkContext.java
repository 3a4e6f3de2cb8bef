package dev.pleach.replica.internal.peers;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.internal.chunk.ChunkFetcher;
import dev.pleach.replica.internal.partial.PartialSyncService;
import dev.pleach.replica.internal.scheduling.EngineExecutor;
import dev.pleach.replica.internal.scope.StoredReplica;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The components that all links of a replica share.
 *
 * @param waitingScopes supplies the scopes in which documents wait for the rest of a transaction
 */
public record LinkContext(
    ReplicaPorts ports,
    EngineExecutor executor,
    StoredReplica replica,
    PartialSyncService partial,
    BlockSink sink,
    ChunkFetcher fetcher,
    SyncStateCache syncStates,
    PeerFaultLog faultLog,
    Supplier<Set<ScopeId>> waitingScopes) {}
