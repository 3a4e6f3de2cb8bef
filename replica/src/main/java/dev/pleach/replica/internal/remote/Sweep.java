package dev.pleach.replica.internal.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.port.NameSystem;
import dev.pleach.port.RemoteStorage;
import dev.pleach.replica.internal.remote.StorageMemory.Abandoned;
import dev.pleach.replica.internal.remote.StorageMemory.ReadLog;
import dev.pleach.replica.internal.remote.StorageMemory.Swept;
import dev.pleach.replica.internal.store.Erased;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Removes the erased documents of one scope from a remote storage. After an erasure, all logs are
 * scanned. If a log contains an erased document, a new log of this device replaces all logs: they
 * are read, all local data is written, and they are deleted, regardless of who wrote them. A device
 * whose log was deleted starts a new log, as it does when a folder was emptied, so it does not
 * matter whether that device ever returns.
 *
 * <p>The new log relies on no other log, and is newer than all logs that it replaces. Two devices
 * that sweep at the same time therefore leave all data in the storage. A device that was writing
 * while its log was deleted leaves a remainder that no other device can read completely. That
 * device deletes the remainder itself, because it has all of its data.
 *
 * <p>Must be used only on the storage's worker thread.
 */
final class Sweep {
  private final ScopeId scope;
  private final String folder;
  private final RemoteStorage storage;
  private final StorageMemory memory;
  private final Seal seal;
  private final LaneCalls lane;
  private final Erased erased;
  private final Fetches fetches;

  /**
   * The result of scanning one log record.
   *
   * @param contents all objects that the record references, as far as they could be determined
   * @param absent the referenced objects that were missing
   * @param isSoiled true if the log contains an erased document
   */
  private record Found(
      String version,
      Digest digest,
      String log,
      Set<Digest> contents,
      Set<Digest> absent,
      boolean isSoiled) {}

  /**
   * The records that the sweep has not finished yet, including copies that sync tools have made.
   */
  private final Map<String, Found> left = new TreeMap<>();

  /** The logs that are deleted once they have been read. */
  private final Set<String> doomed = new HashSet<>();

  /** The erasure and discard counts that the running sweep covers. */
  private Optional<Swept> begun = Optional.empty();

  Sweep(ScopeFolder place, Erased erased, Fetches fetches) {
    this.scope = place.scope();
    this.folder = place.name();
    this.storage = place.storage();
    this.memory = place.memory();
    this.seal = place.seal();
    this.lane = place.lane();
    this.erased = erased;
    this.fetches = fetches;
  }

  /** Returns true if documents were removed from the scope since the last sweep of the storage. */
  boolean isDue() {
    Erased.Losses losses = erased.losses(scope);
    return !losses.equals(Erased.Losses.NONE) && !Swept.of(losses).equals(lane.call(memory::swept));
  }

  /**
   * Returns true while logs are marked for deletion. Blocks in those logs do not count as stored.
   */
  boolean isDeleting() {
    return !doomed.isEmpty();
  }

  /**
   * Scans the logs if a sweep is due.
   *
   * @param names the records in the folder, with their versions
   * @param beginAnew discards the local state about the storage, and starts a new log
   */
  void begin(SortedMap<String, String> names, Runnable beginAnew) {
    Swept now = Swept.of(erased.losses(scope));
    if (!isDue()) {
      return;
    }
    long discards = begun.orElseGet(() -> lane.call(memory::swept)).discards();
    if (begun.equals(Optional.of(now))) {
      left.keySet().retainAll(names.keySet());
      lookAt(left.keySet().stream().filter(name -> hasChanged(name, names)).toList());
    } else {
      forget();
      lookAt(now.erasures() == 0 ? Set.of() : names.keySet());
    }
    boolean isSoiled =
        left.values().stream().anyMatch(one -> one.isSoiled() && !doomed.contains(one.log()));
    if (isSoiled || discards != now.discards()) {
      beginAnew.run();
    }
    if (isSoiled) {
      left.values().forEach(found -> doomed.add(found.log()));
    }
    begun = Optional.of(now);
  }

  private boolean hasChanged(String name, Map<String, String> versions) {
    Found known = Objects.requireNonNull(left.get(name));
    return !known.version().equals(versions.get(name))
        || known.absent().stream().anyMatch(content -> fetches.get(content).isPresent());
  }

  /**
   * Resets the sweep after the local state about the storage was discarded, so that all logs are
   * scanned again.
   */
  void forget() {
    begun = Optional.empty();
    left.clear();
    doomed.clear();
  }

  private void lookAt(Collection<String> names) {
    names.forEach(
        name ->
            look(name).ifPresentOrElse(found -> left.put(name, found), () -> left.remove(name)));
  }

  private Optional<Found> look(String name) {
    try {
      return storage.names().read(name).map(this::look);
    } catch (MalformedException e) {
      return Optional.empty(); // the log reader reports this
    }
  }

  private Found look(NameSystem.Named there) {
    LogRecord record = LogRecord.read(seal.open(there.bytes()), folder);
    Set<Digest> contents = new TreeSet<>(record.replaced());
    List<LogEntry> entries = new ArrayList<>(record.page().entries());
    Optional<Digest> older = record.page().older();
    Set<Digest> absent = new TreeSet<>();
    while (older.isPresent() && contents.add(older.get())) {
      Digest address = older.get();
      Optional<LogPage> page = opened(address, LogPage::read, absent);
      page.ifPresent(found -> entries.addAll(found.entries()));
      older = page.flatMap(LogPage::older);
    }
    boolean isSoiled = erased.isWhole(scope);
    for (LogEntry entry : entries) {
      entry.address().ifPresent(contents::add);
      isSoiled =
          isSoiled
              || entry
                  .data()
                  .map(this::holdsErased)
                  .or(() -> entry.address().flatMap(at -> opened(at, this::holdsErased, absent)))
                  .orElse(false);
    }
    // The replaced objects of a rewritten log may still contain data that the log now leaves to
    // other logs.
    isSoiled =
        isSoiled
            || record.replaced().stream()
                .anyMatch(at -> opened(at, this::holdsErased, new HashSet<>()).orElse(false));
    return new Found(
        there.version(), Digest.sha256(there.bytes()), record.log(), contents, absent, isSoiled);
  }

  private <T> Optional<T> opened(Digest address, Function<byte[], T> reader, Set<Digest> absent) {
    Optional<byte[]> sealed = fetches.get(address);
    if (sealed.isEmpty()) {
      absent.add(address);
    }
    try {
      return sealed.map(seal::open).map(reader);
    } catch (MalformedException e) {
      return Optional.empty();
    }
  }

  private boolean holdsErased(byte[] message) {
    return LogMessage.read(scope, message).parts().stream()
        .anyMatch(part -> erased.isGone(scope, part.name().documentId()));
  }

  /**
   * Deletes the marked logs that have been ingested completely, and whose data is therefore in this
   * device's log by now.
   *
   * @param read the read progress of the logs, by record name
   * @return the names of the deleted records
   */
  Set<String> end(Map<String, ReadLog> read) {
    if (begun.isEmpty()) {
      return Set.of();
    }
    Set<String> deleted = new HashSet<>(left.keySet());
    List<Abandoned> abandoned = lane.call(memory::abandoned);
    if (erased.losses(scope).erasures() > 0 && (isDeleting() || !abandoned.isEmpty())) {
      deleteRead(read, abandoned);
    }
    deleted.removeAll(left.keySet());
    Set<String> open = logs(found -> found.isSoiled() || !found.absent().isEmpty());
    left.values().removeIf(found -> !open.contains(found.log()));
    doomed.retainAll(logs(Found::isSoiled));
    if (left.isEmpty()) {
      Swept done = begun.get();
      lane.run(() -> memory.write(List.of(memory.put(done))));
      begun = Optional.empty();
    }
    return deleted;
  }

  private Set<String> logs(Predicate<Found> some) {
    return left.values().stream().filter(some).map(Found::log).collect(Collectors.toSet());
  }

  /**
   * Deletes the logs that have been read completely. The records of one log share their objects, so
   * they are deleted together.
   */
  private void deleteRead(Map<String, ReadLog> read, List<Abandoned> abandoned) {
    long discards = erased.losses(scope).discards();
    List<Found> own =
        abandoned.stream().filter(one -> one.discards() == discards).map(this::look).toList();
    Set<String> going = new HashSet<>(doomed);
    own.forEach(found -> going.add(found.log()));
    Map<String, String> now = storage.names().list(folder);
    left.forEach(
        (name, found) -> {
          ReadLog known = read.get(name);
          boolean isRead =
              doomed.contains(found.log())
                  && known != null
                  && known.version().equals(found.version());
          boolean isHere =
              isRead || own.stream().anyMatch(one -> one.digest().equals(found.digest()));
          if (now.containsKey(name) && !(isHere && found.version().equals(now.get(name)))) {
            going.remove(found.log());
          }
        });
    left.forEach(
        (name, found) -> {
          if (going.contains(found.log())) {
            delete(name, found);
          }
        });
    own.stream()
        .filter(found -> going.contains(found.log()))
        .forEach(found -> found.contents().forEach(storage.contents()::drop));
    left.values().removeIf(found -> going.contains(found.log()));
    lane.run(() -> memory.write(abandoned.stream().map(memory::delete).toList()));
  }

  private Found look(Abandoned log) {
    return look(new NameSystem.Named(log.record(), ""));
  }

  /**
   * Deletes a log. The record is deleted last, so that it still lists the remaining objects if the
   * deletion is interrupted.
   */
  private void delete(String name, Found found) {
    found.contents().forEach(storage.contents()::drop);
    storage.names().delete(name);
  }

  /** Deletes all logs of a scope that was erased entirely. */
  void wipe() {
    for (String name : storage.names().list(folder).keySet()) {
      look(name).ifPresentOrElse(found -> delete(name, found), () -> storage.names().delete(name));
    }
    List<Abandoned> abandoned = lane.call(memory::abandoned);
    abandoned.forEach(log -> look(log).contents().forEach(storage.contents()::drop));
    lane.run(() -> memory.write(abandoned.stream().map(memory::delete).toList()));
    forgetIfDiscarded();
  }

  /**
   * Deletes the local state about the storage to free disk space, if the scope's documents have
   * been removed.
   */
  void forgetIfDiscarded() {
    boolean isStale =
        erased.isWhole(scope)
            || erased.losses(scope).discards() != lane.call(memory::swept).discards();
    while (isStale) {
      isStale = lane.call(memory::forgetSome);
    }
  }
}
