package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.internal.NewerVersionException;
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
    BlockingEngineCalls engineCalls) {

  /**
   * Decrypts, decodes and verifies a record of this folder.
   *
   * @throws MalformedException if the record is unreadable
   * @throws NewerVersionException if the record has a higher level
   */
  LogRecord decodeRecord(byte[] stored) {
    return LogRecord.read(cipher.decrypt(stored), name);
  }
}
