package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.internal.NewerVersionException;
import dev.pleach.port.NameSystem;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The files that belong to one record of a log in a remote storage.
 *
 * @param digest the digest of the record's bytes
 * @param entries the entries of all pages that could be read
 * @param contents all objects that the record references, as far as they could be determined
 * @param missingPage the newest page that is missing
 */
record LogFiles(
    Digest digest,
    LogRecord record,
    List<LogEntry> entries,
    Set<Digest> contents,
    Optional<Digest> missingPage) {

  /**
   * Decodes a record, and fetches its pages.
   *
   * @throws MalformedException if the record is unreadable
   * @throws NewerVersionException if the record has a higher level
   */
  static LogFiles of(NameSystem.Named stored, ScopeFolder folder, ContentFetcher fetcher) {
    LogRecord record = folder.decodeRecord(stored.bytes());
    Set<Digest> contents = new TreeSet<>(record.replaced());
    List<LogEntry> entries = new ArrayList<>(record.page().entries());
    Optional<Digest> missingPage = Optional.empty();
    Optional<Digest> older = record.page().older();
    while (older.isPresent() && contents.add(older.get())) {
      Optional<byte[]> encrypted = fetcher.get(older.get());
      missingPage = encrypted.isEmpty() ? older : Optional.empty();
      Optional<LogPage> page = encrypted.flatMap(bytes -> decodePage(bytes, folder));
      page.ifPresent(found -> entries.addAll(found.entries()));
      older = page.flatMap(LogPage::older);
    }
    entries.forEach(entry -> entry.address().ifPresent(contents::add));
    return new LogFiles(Digest.sha256(stored.bytes()), record, entries, contents, missingPage);
  }

  private static Optional<LogPage> decodePage(byte[] encrypted, ScopeFolder folder) {
    try {
      return Optional.of(LogPage.read(folder.cipher().decrypt(encrypted)));
    } catch (MalformedException _) {
      return Optional.empty();
    }
  }

  /**
   * Deletes the objects, and then the record. The record therefore still lists the remaining
   * objects if the deletion is interrupted.
   *
   * @param name the name of the record, or empty if the storage no longer has this record
   * @param permit a permit that covers the digest of the record
   */
  void delete(Optional<String> name, ScopeFolder folder, DeletionPermit permit) {
    permit.requireCovers(digest.bytes());
    contents.forEach(folder.storage().contents()::drop);
    name.ifPresent(folder.storage().names()::delete);
  }
}
