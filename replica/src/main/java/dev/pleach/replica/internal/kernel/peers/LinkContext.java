package dev.pleach.replica.internal.kernel.peers;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkFetcher;
import dev.pleach.replica.internal.feature.partial.PartialSyncService;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import dev.pleach.replica.internal.kernel.scope.StoredReplica;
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
