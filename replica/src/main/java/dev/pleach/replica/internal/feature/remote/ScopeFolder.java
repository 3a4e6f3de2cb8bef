package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.ScopeId;
import dev.pleach.port.RemoteStorage;

/**
 * The folder of a scope's logs in a remote storage, with the objects needed to read and write
 * there.
 *
 * @param name the name prefix of the logs' records
 */
record ScopeFolder(
    ScopeId scope,
    String name,
    RemoteStorage storage,
    StorageSyncState syncState,
    LogCipher cipher,
    BlockingEngineCalls engineCalls) {}
