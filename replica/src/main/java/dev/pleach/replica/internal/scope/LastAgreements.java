package dev.pleach.replica.internal.scope;

import dev.pleach.dag.Hex;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.store.CommitSequence;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Records when this replica and a peer last had the same data in a scope. The time is a {@link
 * CommitSequence} value, so one number identifies the state of every document at that moment.
 *
 * <p>Each state record is named {@code agreed/}, the peer's key and the scope id in hexadecimal,
 * and contains the number (8 bytes). The records are written together with other batches. Losing a
 * record only causes a longer message. Must be used only on the engine thread.
 */
public final class LastAgreements {
  static final String RECORD = StoreSchema.Records.AGREEMENTS;

  /** The maximum number of remembered pairs of peer and scope. Each needs about 400 bytes. */
  public static final int REMEMBERED_MAX = 65_536;

  private final Map<String, Long> times = new LinkedHashMap<>(16, 0.75f, true);
  private final Set<String> unwritten = new HashSet<>();
  private final Set<String> evicted = new HashSet<>();

  /** The entries of {@link #times}, grouped by scope id in hexadecimal. */
  private final Map<String, Map<String, Long>> byScope = new HashMap<>();

  /** Loads the stored agreements. */
  void resume(Store store) {
    store
        .states()
        .forEach(
            RECORD,
            (name, value) -> {
              if (value.length == Long.BYTES) {
                put(name, ByteBuffer.wrap(value).getLong());
              }
            });
  }

  /** Records that this replica and a peer have the same data in a scope now. */
  public void recordAgreement(PublicKey peer, ScopeId scope, long now) {
    String name = name(peer, scope);
    Long before = times.get(name);
    put(name, now);
    if (before == null || before != now) {
      unwritten.add(name);
    }
    while (times.size() > REMEMBERED_MAX) {
      String oldest = times.keySet().iterator().next();
      times.remove(oldest);
      byScope.computeIfPresent(
          scopeOf(oldest), (any, all) -> all.remove(oldest) != null && all.isEmpty() ? null : all);
      unwritten.remove(oldest);
      evicted.add(oldest);
    }
  }

  /** Forgets all agreements on a scope, and returns the deletions of their stored records. */
  List<StateRecord> forget(Store store, ScopeId scope) {
    for (String name :
        Objects.requireNonNullElse(byScope.remove(scope.hex()), Map.<String, Long>of()).keySet()) {
      times.remove(name);
      unwritten.remove(name);
    }
    List<StateRecord> deletions = new ArrayList<>();
    store
        .states()
        .forEach(
            RECORD,
            (name, value) -> {
              if (name.endsWith(scope.hex())) {
                deletions.add(StateRecord.delete(name));
              }
            });
    return deletions;
  }

  private void put(String name, long time) {
    times.put(name, time);
    byScope.computeIfAbsent(scopeOf(name), any -> new HashMap<>(2)).put(name, time);
  }

  private static String scopeOf(String name) {
    return name.substring(name.lastIndexOf('/') + 1);
  }

  /** Returns the peers that had the same data in a scope at the given time or later. */
  List<PublicKey> peersAgreedSince(ScopeId scope, long time) {
    return byScope.getOrDefault(scope.hex(), Map.of()).entrySet().stream()
        .filter(one -> one.getValue() >= time)
        .map(one -> one.getKey().substring(RECORD.length(), one.getKey().lastIndexOf('/')))
        .map(hex -> PublicKey.of(Hex.parse(hex)))
        .toList();
  }

  /** Returns the time of the latest agreement on a scope with any peer. */
  Optional<Long> latest(ScopeId scope) {
    return byScope.getOrDefault(scope.hex(), Map.of()).values().stream().max(Long::compare);
  }

  public Optional<Long> find(PublicKey peer, ScopeId scope) {
    return Optional.ofNullable(times.get(name(peer, scope)));
  }

  /** Returns and clears the records that have not been written yet. */
  List<StateRecord> drainUnwritten() {
    if (unwritten.isEmpty() && evicted.isEmpty()) {
      return List.of();
    }
    List<StateRecord> records = new ArrayList<>();
    unwritten.stream().sorted().forEach(name -> records.add(record(name)));
    evicted.removeAll(unwritten);
    evicted.stream().sorted().forEach(name -> records.add(StateRecord.delete(name)));
    unwritten.clear();
    evicted.clear();
    return records;
  }

  private StateRecord record(String name) {
    long time = times.getOrDefault(name, 0L);
    return StateRecord.put(name, ByteBuffer.allocate(Long.BYTES).putLong(time).array());
  }

  private static String name(PublicKey peer, ScopeId scope) {
    return RECORD + peer.hex() + "/" + scope.hex();
  }
}
