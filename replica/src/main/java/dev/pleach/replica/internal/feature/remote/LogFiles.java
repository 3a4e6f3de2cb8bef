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
 * @param replaced the objects that the record and its manifests list as replaced
 * @param manifests the names of the manifests up to this record
 */
record LogFiles(
    Digest digest,
    LogRecord record,
    List<LogEntry> entries,
    Set<Digest> contents,
    Optional<Digest> missingPage,
    Set<Digest> replaced,
    List<String> manifests) {

  /**
   * Decodes a record, and fetches its pages.
   *
   * @throws MalformedException if the record is unreadable
   * @throws NewerVersionException if the record has a higher level
   */
  static LogFiles of(NameSystem.Named stored, ScopeFolder folder, ContentFetcher fetcher) {
    LogRecord record = folder.decodeRecord(stored.bytes());
    Set<Digest> contents = new TreeSet<>();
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
    Set<Digest> replaced = new TreeSet<>(record.replaced());
    List<String> manifests = new ArrayList<>();
    for (LogManifest manifest : LogManifest.readAll(folder, record.log())) {
      // The manifest of a later record may list objects that this device has not read.
      if (manifest.number() <= record.number()) {
        replaced.addAll(manifest.replaced());
        manifests.add(manifest.name());
      }
    }
    contents.addAll(replaced);
    Digest digest = Digest.sha256(stored.bytes());
    return new LogFiles(digest, record, entries, contents, missingPage, replaced, manifests);
  }

  private static Optional<LogPage> decodePage(byte[] encrypted, ScopeFolder folder) {
    try {
      return Optional.of(LogPage.read(folder.cipher().decrypt(encrypted)));
    } catch (MalformedException _) {
      return Optional.empty();
    }
  }

  /**
   * Deletes the objects, the manifests, and then the record. The record therefore still lists the
   * remaining objects if the deletion is interrupted.
   *
   * @param name the name of the record, or empty if the storage no longer has this record
   * @param permit a permit that covers the digest of the record
   */
  void delete(Optional<String> name, ScopeFolder folder, DeletionPermit permit) {
    permit.requireCovers(digest.bytes());
    contents.forEach(folder.storage().contents()::drop);
    manifests.forEach(folder.storage().names()::delete);
    name.ifPresent(folder.storage().names()::delete);
  }
}
