package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Hex;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.DocumentSelection;
import dev.pleach.replica.internal.PartialSync;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the limits and the fetched documents of all scopes. {@code docs/spec/store-format.md}
 * specifies the records. Must be used only on the engine thread.
 */
final class LimitedScopes {
  private static final Logger LOG = LoggerFactory.getLogger(LimitedScopes.class);
  private static final String PARTIAL = StoreSchema.Records.PARTIAL_SCOPES;
  private static final String BY_PEER = StoreSchema.Records.PEER_LIMITS;
  private static final String FETCHED = StoreSchema.Records.FETCHED_DOCUMENTS;
  private static final String SERVED = StoreSchema.Records.SERVED_SUBSCRIPTIONS;
  private static final int ID_BYTES = 32;

  private final LocalStore local;
  private final Map<ScopeId, LimitedScope> scopes = new TreeMap<>();

  /** For each partial scope, the subscriptions that a peer has once served completely. */
  private final Map<ScopeId, DocumentSelection> served = new HashMap<>();

  private final Set<ScopeId> unserved = new TreeSet<>();
  private long version;
  private long fetchCount;

  LimitedScopes(LocalStore local) {
    this.local = local;
  }

  private static ScopeId scopeOf(String record) {
    int start = record.indexOf('/') + 1;
    return ScopeId.parse(record.substring(start, start + 2 * ID_BYTES));
  }

  private static String lastPartOf(String record) {
    return record.substring(record.lastIndexOf('/') + 1);
  }

  void resume() {
    StateStore states = local.store().states();
    Map<ScopeId, PartialSync.Limits> all = new HashMap<>();
    states.forEach(PARTIAL, (name, value) -> all.put(scopeOf(name), decode(name, value)));
    states.forEach(
        SERVED,
        (name, value) -> served.put(scopeOf(name), decode(name, value).stored().orElseThrow()));
    Map<ScopeId, Map<PeerId, DocumentSelection>> byPeer = new HashMap<>();
    states.forEach(
        BY_PEER,
        (name, value) ->
            byPeer
                .computeIfAbsent(scopeOf(name), _ -> new HashMap<>())
                .put(
                    new PeerId(PublicKey.of(Hex.parse(lastPartOf(name)))),
                    decode(name, value).stored().orElseThrow()));
    byPeer.keySet().forEach(scope -> all.putIfAbsent(scope, PartialSync.Limits.NONE));
    all.forEach(
        (scope, own) ->
            apply(
                scope,
                new PartialSync.Limits(
                    own.stored(), own.cacheSize(), byPeer.getOrDefault(scope, Map.of()))));
    TreeMap<Long, String> fetched = new TreeMap<>();
    states.forEach(FETCHED, (name, value) -> fetched.put(ByteBuffer.wrap(value).getLong(), name));
    fetched
        .values()
        .forEach(
            name ->
                find(scopeOf(name))
                    .ifPresent(scope -> scope.fetched().add(DocumentId.parse(lastPartOf(name)))));
    fetchCount = fetched.isEmpty() ? 0 : fetched.lastKey();
  }

  Optional<LimitedScope> find(ScopeId scope) {
    return Optional.ofNullable(scopes.get(scope));
  }

  Optional<LimitedScope> findPartial(ScopeId scope) {
    return find(scope).filter(LimitedScope::isPartial);
  }

  boolean isHidden(DocumentId document) {
    return local.hidden().contains(document);
  }

  List<ScopeId> ids() {
    return List.copyOf(scopes.keySet());
  }

  PartialSync.Limits limitsOf(ScopeId scope) {
    return find(scope).map(LimitedScope::limits).orElse(PartialSync.Limits.NONE);
  }

  /** Returns a version of an interest that is greater than all earlier versions. */
  long nextVersion() {
    return ++version;
  }

  /**
   * Returns the writes that replace the limits of a scope. Call {@link #apply} after the commit.
   */
  List<StateRecord> records(ScopeId scope, PartialSync.Limits next) {
    PartialSync.Limits old = limitsOf(scope);
    List<StateRecord> records = new ArrayList<>();
    if (next.stored().isPresent()) {
      records.add(
          StateRecord.put(PARTIAL + scope.hex(), encode(next.stored().get(), next.cacheSize())));
    } else if (old.stored().isPresent()) {
      records.add(StateRecord.delete(PARTIAL + scope.hex()));
    }
    if (old.stored().isPresent() || next.stored().isPresent()) {
      records.add(EvictionCheckpoint.deletion(scope));
    }
    if (served.containsKey(scope)) {
      records.add(
          stillServed(scope, next)
              .map(selection -> servedRecord(scope, selection))
              .orElse(StateRecord.delete(SERVED + scope.hex())));
    }
    Function<PeerId, String> nameOf = peer -> BY_PEER + scope.hex() + "/" + peer.key().hex();
    old.byPeer().keySet().stream()
        .filter(peer -> !next.byPeer().containsKey(peer))
        .forEach(peer -> records.add(StateRecord.delete(nameOf.apply(peer))));
    next.byPeer()
        .forEach(
            (peer, limit) -> records.add(StateRecord.put(nameOf.apply(peer), encode(limit, 0))));
    leastRecent(scope, next.cacheSize())
        .forEach(document -> records.add(StateRecord.delete(fetchedName(scope, document))));
    return records;
  }

  void apply(ScopeId id, PartialSync.Limits next) {
    LimitedScope scope = scopes.computeIfAbsent(id, _ -> new LimitedScope(local.tombstones()));
    scope.setLimits(next, nextVersion());
    leastRecent(id, next.cacheSize()).forEach(scope.fetched()::remove);
    if (next.equals(PartialSync.Limits.NONE)) {
      scopes.remove(id);
    }
    Optional<DocumentSelection> remaining = stillServed(id, next);
    remaining.ifPresentOrElse(selection -> served.put(id, selection), () -> served.remove(id));
    if (remaining.equals(next.stored())) {
      unserved.remove(id);
    } else {
      unserved.add(id);
    }
  }

  /** Omits the subscriptions that end, because their documents are evicted. */
  private Optional<DocumentSelection> stillServed(ScopeId scope, PartialSync.Limits next) {
    DocumentSelection before = served.get(scope);
    if (before == null) {
      return Optional.empty();
    }
    Set<DocumentName> names = Set.copyOf(before.names());
    return next.stored()
        .map(
            now ->
                new DocumentSelection(
                    now.filters().stream().filter(before.filters()::contains).toList(),
                    now.names().stream().filter(names::contains).toList()));
  }

  /** Returns the partial scopes with a subscription that no peer has ever served completely. */
  Set<ScopeId> unserved() {
    return unserved;
  }

  /** Records durably that a peer has served all subscriptions of a partial scope. */
  void markServed(ScopeId scope) {
    DocumentSelection selection = limitsOf(scope).stored().orElseThrow();
    try {
      local.store().commit(Batch.ofStates(List.of(servedRecord(scope, selection))));
      served.put(scope, selection);
      unserved.remove(scope);
    } catch (StoreException e) {
      LOG.debug("the served subscriptions are recorded after the next change", e);
    }
  }

  private static StateRecord servedRecord(ScopeId scope, DocumentSelection selection) {
    return StateRecord.put(SERVED + scope.hex(), encode(selection, 0));
  }

  /**
   * Makes a document the most recently fetched one, and returns the documents that no longer fit.
   * Only the first fetch of a document writes to the store.
   */
  List<DocumentId> markFetched(ScopeId id, DocumentId document) {
    LimitedScope scope = scopes.get(id);
    if (scope == null || scope.limits().cacheSize() == 0) {
      return List.of();
    }
    List<DocumentId> removed = List.of();
    if (!scope.fetched().remove(document)) {
      removed = leastRecent(id, scope.limits().cacheSize() - 1);
      List<StateRecord> records = new ArrayList<>();
      removed.forEach(one -> records.add(StateRecord.delete(fetchedName(id, one))));
      if (!removed.isEmpty()) {
        records.add(EvictionCheckpoint.deletion(id));
      }
      records.add(
          StateRecord.put(
              fetchedName(id, document),
              ByteBuffer.allocate(Long.BYTES).putLong(++fetchCount).array()));
      local.store().commit(Batch.ofStates(records));
      removed.forEach(scope.fetched()::remove);
    }
    scope.fetched().add(document);
    return removed;
  }

  private List<DocumentId> leastRecent(ScopeId scope, int retained) {
    Set<DocumentId> fetched = find(scope).map(LimitedScope::fetched).orElse(Set.of());
    return fetched.size() <= retained
        ? List.of()
        : fetched.stream().limit(fetched.size() - retained).toList();
  }

  private static String fetchedName(ScopeId scope, DocumentId document) {
    return FETCHED + scope.hex() + "/" + document.hex();
  }

  private static byte[] encode(DocumentSelection selection, int cacheSize) {
    ByteBuffer names = ByteBuffer.allocate((1 + ID_BYTES) * selection.names().size());
    selection.names().forEach(name -> names.put((byte) name.rootType()).put(name.idHash().bytes()));
    return CborWriter.write(
        64,
        out -> {
          Interest.writeFilters(
              out.startList(3).int64(cacheSize).bytes(names.array()), selection.filters());
          out.endList();
        });
  }

  private static PartialSync.Limits decode(String record, byte[] value) {
    return DagCbor.decodeLenient(
            value, StateRecord.VALUE_BYTES_MAX, in -> read(scopeOf(record), in))
        .value()
        .orElseThrow(() -> new CorruptDataException("state record " + record + " is corrupt"));
  }

  private static PartialSync.Limits read(ScopeId scope, CborReader in) {
    in.startList();
    int cacheSize = (int) in.int64("cache size", 0, Integer.MAX_VALUE);
    byte[] packed = in.bytes("names", StateRecord.VALUE_BYTES_MAX);
    List<DocumentName> names = new ArrayList<>();
    for (int at = 0; at + ID_BYTES < packed.length; at += 1 + ID_BYTES) {
      names.add(
          new DocumentName(
              scope,
              packed[at] & 0xff,
              Digest.of(Arrays.copyOfRange(packed, at + 1, at + 1 + ID_BYTES))));
    }
    var selection = new DocumentSelection(Interest.readFilters(in), names);
    in.endList();
    return new PartialSync.Limits(Optional.of(selection), cacheSize, Map.of());
  }
}
