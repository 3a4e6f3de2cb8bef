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
 * Rids a storage of the erased documents of one scope. After an erasure all logs are looked
 * through. If one holds such a document, a new log of this device replaces them: they are read, all
 * that is here is written, and they are deleted, whoever has written them. A device whose log has
 * gone begins a new one, as it does when a folder was emptied; so it does not matter whether that
 * device ever comes back.
 *
 * <p>The new log counts on no other, and is younger than all that it replaces. So two devices that
 * sweep at one time leave everything in the storage. A device that was writing while its log was
 * deleted leaves a rest that nobody can read whole; it deletes that itself, as it has all of it.
 * For the storage's own thread.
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
   * A record as it was looked through.
   *
   * @param contents all that it refers to, as far as it could be read
   * @param absent those of them that were not there
   * @param isSoiled whether it holds an erased document
   */
  private record Found(
      String version,
      Digest digest,
      String log,
      Set<Digest> contents,
      Set<Digest> absent,
      boolean isSoiled) {}

  /** The records that the sweep is not through with, copies that tools have made among them. */
  private final Map<String, Found> left = new TreeMap<>();

  /** Logs that are deleted once they are read. */
  private final Set<String> doomed = new HashSet<>();

  /** What the sweep that is under way is for. */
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

  /** True if something has left the scope since the storage was swept. */
  boolean isDue() {
    Erased.Losses losses = erased.losses(scope);
    return !losses.equals(Erased.Losses.NONE) && !Swept.of(losses).equals(lane.call(memory::swept));
  }

  /** True while logs are to be deleted: nothing counts as being there because it is in them. */
  boolean isDeleting() {
    return !doomed.isEmpty();
  }

  /**
   * Looks through the logs, if that is due.
   *
   * @param names the records in the folder
   * @param beginAnew forgets what was known of the storage, and begins a new log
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

  /** What was known of the storage is forgotten: all is looked through anew. */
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
      return Optional.empty(); // whoever reads the logs says so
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
    // A log that was written again may have left to others what its former contents still hold.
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
   * Deletes the doomed logs of which all is here, and so in the log of this device by now.
   *
   * @param read what is known of logs, by the names of their records
   * @return the names of the records that were deleted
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

  /** The records of one log share their contents, so they go together. */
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

  /** The record goes last: if this is cut off, it still says what is left. */
  private void delete(String name, Found found) {
    found.contents().forEach(storage.contents()::drop);
    storage.names().delete(name);
  }

  /** Deletes all logs of a scope that is erased whole. */
  void wipe() {
    for (String name : storage.names().list(folder).keySet()) {
      look(name).ifPresentOrElse(found -> delete(name, found), () -> storage.names().delete(name));
    }
    List<Abandoned> abandoned = lane.call(memory::abandoned);
    abandoned.forEach(log -> look(log).contents().forEach(storage.contents()::drop));
    lane.run(() -> memory.write(abandoned.stream().map(memory::delete).toList()));
    forgetIfDiscarded();
  }

  /** Frees the room of what is known of the storage, if the scope's documents have left. */
  void forgetIfDiscarded() {
    boolean isStale =
        erased.isWhole(scope)
            || erased.losses(scope).discards() != lane.call(memory::swept).discards();
    while (isStale) {
      isStale = lane.call(memory::forgetSome);
    }
  }
}
