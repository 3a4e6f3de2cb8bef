package dev.pleach.replica.internal.feature.remote;

import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.replica.ScopeMembership;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decodes the individual files of a remote storage, as anyone who has the scope's secret could. */
public final class StorageFiles {
  /** The first byte of a manifest, which has no blocks. */
  private static final byte MANIFEST_TAG = 0x08;

  private StorageFiles() {}

  /** Returns the documents that have blocks in these records, pages and messages. */
  public static Set<DocumentId> documents(ScopeMembership scope, List<byte[]> files) {
    LogCipher cipher = new LogCipher(scope.secret(), SystemPorts.entropy(), false);
    Set<DocumentId> found = new HashSet<>();
    for (byte[] file : files) {
      byte[] plain = cipher.decrypt(file);
      if (plain[0] == MANIFEST_TAG) {
        continue;
      }
      List<LogEntry> entries = LogPage.read(plain).entries();
      List<byte[]> messages = entries.stream().flatMap(entry -> entry.data().stream()).toList();
      for (byte[] message :
          entries.isEmpty() && !isRecord(plain, scope) ? List.of(plain) : messages) {
        LogMessage.read(scope.scopeId(), message)
            .parts()
            .forEach(part -> found.add(part.name().documentId()));
      }
    }
    return found;
  }

  /**
   * Returns the next record of a log, with an empty page and with all of the log's objects marked
   * as replaced.
   */
  public static byte[] withAllReplaced(ScopeMembership scope, byte[] record, SigningKey key) {
    LogCipher cipher = new LogCipher(scope.secret(), SystemPorts.entropy(), false);
    String folder = scope.secret().storageFolder();
    LogRecord last = LogRecord.read(cipher.decrypt(record), folder);
    Set<Digest> contents = new HashSet<>();
    last.page().entries().forEach(entry -> entry.address().ifPresent(contents::add));
    LogRecord next =
        new LogRecord(
            LogPage.EMPTY,
            key.publicKey(),
            last.log(),
            last.number() + 1,
            Map.of(),
            Set.of(),
            contents,
            ReadRequest.NONE);
    return cipher.encryptRecord(next.toBytes(key, folder));
  }

  private static boolean isRecord(byte[] bytes, ScopeMembership scope) {
    try {
      return LogRecord.read(bytes, scope.secret().storageFolder()).number() > 0;
    } catch (MalformedException e) {
      return false;
    }
  }
}
