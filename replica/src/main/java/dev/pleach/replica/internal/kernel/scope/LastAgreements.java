package dev.pleach.replica.internal.kernel.scope;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Hex;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Records when this replica and a peer last had the same data in a scope. The time is a {@link
 * CommitSequence} value, so one number identifies the state of every document at that moment.
 *
 * <p>Each state record is named {@code agreed/}, the peer's key and the scope id in hexadecimal,
 * and contains the fields of an {@link Entry} (8 bytes each). Remote storages have the name {@code
 * storage} in place of a key. The records are written together with other batches. Losing a record
 * only causes a longer message.
 *
 * <p>Each periodic comparison renews the agreements of all scopes. A renewal for an unchanged scope
 * says nothing new about the documents, so a batch takes only a few renewals. A message would
 * otherwise write a record for every database. Must be used only on the engine thread.
 */
public final class LastAgreements {
  static final String RECORD = StoreSchema.Records.AGREEMENTS;

  /** The maximum number of remembered pairs of peer and scope. Each needs about 400 bytes. */
  public static final int REMEMBERED_MAX = 65_536;

  private static final String STORAGE = RECORD + "storage/";
  private static final long NEVER = -1;
  private static final int RENEWALS_PER_BATCH = 16;

  /**
   * The last sync with one peer.
   *
   * @param agreed the last commit of which the peer had all data
   * @param synced the last commit after which nothing was left to transfer, within the filters and
   *     the direction
   * @param millis the time of the last sync, or 0 if the time is unknown
   */
  record Entry(long agreed, long synced, long millis) {
    Optional<Instant> time() {
      return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }
  }

  private final Map<String, Entry> times = new LinkedHashMap<>(16, 0.75f, true);
  private final Set<String> unwritten = new HashSet<>();
  private final Set<String> renewed = new LinkedHashSet<>();
  private final Set<String> evicted = new HashSet<>();

  /** For some scopes, a commit sequence number since which the scope has not changed. */
  private final Map<ScopeId, Long> unchangedSince = new HashMap<>();

  private final LongSupplier commitSequence;
  private boolean hasUnwrittenProgress;

  /** The entries of {@link #times}, grouped by scope id in hexadecimal. */
  private final Map<String, Map<String, Entry>> byScope = new HashMap<>();

  public LastAgreements(LongSupplier commitSequence) {
    this.commitSequence = commitSequence;
  }

  /** Loads the stored agreements. */
  void resume(Store store) {
    store
        .states()
        .forEach(
            RECORD,
            (name, value) -> {
              // UnsentDocuments has shorter records with the same prefix.
              if (value.length == 3 * Long.BYTES) {
                ByteBuffer in = ByteBuffer.wrap(value);
                put(name, new Entry(in.getLong(), in.getLong(), in.getLong()));
              }
            });
  }

  /** Records that this replica and a peer have the same data in a scope now. */
  public void recordAgreement(PublicKey peer, ScopeId scope, long now) {
    recordSync(peer, scope, now, true, 0);
  }

  /**
   * Records that nothing was left to transfer after a commit, and whether the peer then had all
   * local data.
   */
  void recordSync(PublicKey peer, ScopeId scope, long sequence, boolean hasAll, long millis) {
    update(name(peer, scope), scope, new Entry(hasAll ? sequence : NEVER, sequence, millis));
  }

  /** Records that a peer may no longer have the data of a scope. */
  void withdraw(PublicKey peer, ScopeId scope) {
    withdraw(name(peer, scope));
  }

  /** Records that the remote storages may not be a second copy of a scope. */
  void withdrawUpload(ScopeId scope) {
    withdraw(STORAGE + scope.hex());
  }

  private void withdraw(String name) {
    Entry entry = byScope.getOrDefault(scopeOf(name), Map.of()).get(name);
    if (entry != null) {
      put(name, new Entry(NEVER, NEVER, entry.millis));
      unwritten.add(name);
    }
  }

  void recordUpload(ScopeId scope, long sequence, long millis) {
    update(STORAGE + scope.hex(), scope, new Entry(NEVER, sequence, millis));
  }

  /** Must be called for each change of a scope, before any agreement about that change. */
  void onScopeChanged(ScopeId scope) {
    unchangedSince.remove(scope);
  }

  private void update(String name, ScopeId scope, Entry next) {
    Entry before = times.getOrDefault(name, new Entry(NEVER, NEVER, 0));
    Entry after =
        new Entry(
            Math.max(before.agreed, next.agreed),
            Math.max(before.synced, next.synced),
            next.millis);
    put(name, after);
    hasUnwrittenProgress |= after.agreed != before.agreed || after.synced != before.synced;
    if (!after.equals(before)) {
      long since = unchangedSince.computeIfAbsent(scope, _ -> commitSequence.getAsLong());
      boolean isRenewal =
          (after.agreed == before.agreed || before.agreed >= since)
              && (after.synced == before.synced || before.synced >= since)
              && before.millis != 0;
      (isRenewal ? renewed : unwritten).add(name);
    }
    while (times.size() > REMEMBERED_MAX) {
      String oldest = times.keySet().iterator().next();
      times.remove(oldest);
      byScope.computeIfPresent(
          scopeOf(oldest), (_, all) -> all.remove(oldest) != null && all.isEmpty() ? null : all);
      unwritten.remove(oldest);
      renewed.remove(oldest);
      evicted.add(oldest);
    }
  }

  private void put(String name, Entry time) {
    times.put(name, time);
    byScope.computeIfAbsent(scopeOf(name), _ -> new HashMap<>(2)).put(name, time);
  }

  private static String scopeOf(String name) {
    return name.substring(name.lastIndexOf('/') + 1);
  }

  /** Returns the peers that had the same data in a scope at the given time or later. */
  List<PublicKey> peersAgreedSince(ScopeId scope, long time) {
    return byScope.getOrDefault(scope.hex(), Map.of()).entrySet().stream()
        .filter(one -> one.getValue().agreed >= time && !one.getKey().startsWith(STORAGE))
        .map(one -> one.getKey().substring(RECORD.length(), one.getKey().lastIndexOf('/')))
        .map(hex -> PublicKey.of(Hex.parse(hex)))
        .toList();
  }

  /** Returns the time of the latest agreement on a scope with any peer. */
  Optional<Long> latest(ScopeId scope) {
    return byScope.getOrDefault(scope.hex(), Map.of()).values().stream()
        .map(Entry::agreed)
        .filter(one -> one != NEVER)
        .max(Long::compare);
  }

  /** Returns the latest agreement on a scope with one of the peers that pass a test. */
  Optional<Long> latest(ScopeId scope, Predicate<PublicKey> filter) {
    return byScope.getOrDefault(scope.hex(), Map.of()).entrySet().stream()
        .filter(one -> one.getValue().agreed != NEVER)
        .sorted(Map.Entry.comparingByValue(Comparator.comparingLong(Entry::agreed).reversed()))
        .filter(one -> filter.test(peerOf(one.getKey())))
        .map(one -> one.getValue().agreed)
        .findFirst();
  }

  private static PublicKey peerOf(String name) {
    return PublicKey.of(
        Digest.parse(name.substring(RECORD.length(), name.lastIndexOf('/'))).bytes());
  }

  Optional<Long> lastUpload(ScopeId scope) {
    return Optional.ofNullable(times.get(STORAGE + scope.hex()))
        .map(Entry::synced)
        .filter(one -> one != NEVER);
  }

  /** Records the time of a sync with a folder that confirms nothing yet. */
  void recordUnconfirmedUpload(ScopeId scope, long millis) {
    recordUpload(scope, NEVER, millis);
  }

  /** Returns true if a peer has synced a scope, or a remote storage has confirmed the scope. */
  boolean hasReachedOtherCopy(ScopeId scope) {
    return byScope.getOrDefault(scope.hex(), Map.of()).entrySet().stream()
        .filter(one -> !one.getKey().startsWith(STORAGE) || one.getValue().synced != NEVER)
        .anyMatch(one -> one.getValue().time().isPresent());
  }

  Optional<Instant> lastSyncTime(ScopeId scope) {
    return byScope.getOrDefault(scope.hex(), Map.of()).values().stream()
        .max(Comparator.comparingLong(Entry::millis))
        .flatMap(Entry::time);
  }

  Optional<Entry> lastSync(PublicKey peer, ScopeId scope) {
    return Optional.ofNullable(byScope.getOrDefault(scope.hex(), Map.of()).get(name(peer, scope)));
  }

  public Optional<Long> find(PublicKey peer, ScopeId scope) {
    return Optional.ofNullable(times.get(name(peer, scope)))
        .map(Entry::agreed)
        .filter(one -> one != NEVER);
  }

  boolean hasUnwrittenProgress() {
    return hasUnwrittenProgress;
  }

  /** Lets the next batch take all renewals, so that the times of the last syncs are durable. */
  void includeRenewals() {
    unwritten.addAll(renewed);
    renewed.clear();
  }

  /** Returns and clears the records that have not been written yet, except for most renewals. */
  List<StateRecord> drainUnwritten() {
    hasUnwrittenProgress = false;
    unwritten.forEach(renewed::remove);
    Iterator<String> oldest = renewed.iterator();
    for (int i = 0; i < RENEWALS_PER_BATCH && oldest.hasNext(); i++) {
      unwritten.add(oldest.next());
      oldest.remove();
    }
    if (unwritten.isEmpty() && evicted.isEmpty()) {
      return List.of();
    }
    List<StateRecord> records = new ArrayList<>();
    unwritten.stream().sorted().forEach(name -> records.add(record(name)));
    evicted.removeAll(unwritten);
    evicted.stream().sorted().forEach(name -> records.add(StateRecord.delete(name)));
    unwritten.clear();
    evicted.clear();
    return Collections.unmodifiableList(records);
  }

  /** Takes back the records of a commit that has failed. */
  void markUnwritten(List<StateRecord> records) {
    records.forEach(one -> (times.containsKey(one.name()) ? unwritten : evicted).add(one.name()));
  }

  private StateRecord record(String name) {
    Entry entry = Objects.requireNonNull(times.get(name));
    return StateRecord.put(
        name,
        ByteBuffer.allocate(3 * Long.BYTES)
            .putLong(entry.agreed)
            .putLong(entry.synced)
            .putLong(entry.millis)
            .array());
  }

  private static String name(PublicKey peer, ScopeId scope) {
    return RECORD + peer.hex() + "/" + scope.hex();
  }
}
