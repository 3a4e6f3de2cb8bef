package dev.pleach.docdb.internal.subscription;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Hex;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.internal.store.DocumentIdMapper;
import dev.pleach.docdb.internal.store.MetadataRecords;
import dev.pleach.docdb.internal.store.StoreSchema;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import dev.pleach.replica.internal.DocumentSelection;
import dev.pleach.replica.internal.PartialSync;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The stored subscriptions of one collection. They belong to the collection's name, so they apply
 * before the collection is listed, and after the collection was erased and created again.
 *
 * @param isPartial true if this device stores only the subscribed and the fetched documents
 * @param filters the filter of each subscription, by name
 * @param byPeer the filter for each peer, by the peer's key in hexadecimal
 */
public record SubscriptionRecord(
    String collection,
    boolean isPartial,
    int cacheSize,
    Map<String, Value.ByteString> filters,
    Map<String, Value.ByteString> byPeer) {
  public static final int DEFAULT_CACHE_SIZE = 1_000;
  private static final String PREFIX = StoreSchema.SUBSCRIPTIONS;

  /** Returns the record of a collection that syncs completely. */
  public static SubscriptionRecord none(String collection) {
    return new SubscriptionRecord(collection, false, DEFAULT_CACHE_SIZE, Map.of(), Map.of());
  }

  /**
   * Returns a copy with another value of {@link #isPartial}. A full collection has no
   * subscriptions.
   */
  public SubscriptionRecord withPartial(boolean value) {
    return new SubscriptionRecord(collection, value, cacheSize, value ? filters : Map.of(), byPeer);
  }

  public SubscriptionRecord withCacheSize(int value) {
    return new SubscriptionRecord(collection, isPartial, value, filters, byPeer);
  }

  /** Sets or removes a subscription, or throws an {@link IllegalArgumentException} at a limit. */
  public SubscriptionRecord withFilter(String name, Optional<Value.ByteString> filter) {
    Map<String, Value.ByteString> next = with(filters, name, filter);
    EncodedFilter.requireWithinLimits(next.values());
    return new SubscriptionRecord(
        collection, isPartial || filter.isPresent(), cacheSize, next, byPeer);
  }

  /**
   * Sets or removes the filter for a peer, or throws an {@link IllegalArgumentException} at a
   * limit.
   */
  public SubscriptionRecord withPeerFilter(PeerId peer, Optional<Value.ByteString> filter) {
    EncodedFilter.requireWithinLimits(filter.stream().toList());
    return new SubscriptionRecord(
        collection, isPartial, cacheSize, filters, with(byPeer, peer.key().hex(), filter));
  }

  private static Map<String, Value.ByteString> with(
      Map<String, Value.ByteString> all, String key, Optional<Value.ByteString> filter) {
    Map<String, Value.ByteString> next = new TreeMap<>(all);
    filter.ifPresentOrElse(present -> next.put(key, present), () -> next.remove(key));
    return next;
  }

  /** Returns the converted filter of each peer. */
  public <T> Map<PeerId, T> peerFilters(Function<Value.ByteString, T> converter) {
    Map<PeerId, T> all = new TreeMap<>();
    byPeer.forEach(
        (key, filter) ->
            all.put(new PeerId(PublicKey.of(Hex.parse(key))), converter.apply(filter)));
    return all;
  }

  public PartialSync.Limits toLimits(DocumentIdMapper idMapper) {
    return new PartialSync.Limits(
        isPartial ? Optional.of(selection(filters.values(), idMapper)) : Optional.empty(),
        isPartial ? cacheSize : 0,
        peerFilters(filter -> selection(List.of(filter), idMapper)));
  }

  /** Returns the write that stores this record, which is a deletion for {@link #none}. */
  public StateRecord toState(DatabaseId database) {
    String name = MetadataRecords.collectionRecordName(PREFIX, database, collection);
    if (equals(none(collection))) {
      return StateRecord.delete(name);
    }
    byte[] bytes =
        DagCbor.encode(
            Value.of(
                List.of(
                    Value.of(collection),
                    Value.of(isPartial),
                    Value.of(cacheSize),
                    Value.of(filters),
                    Value.of(byPeer))));
    if (bytes.length > StateRecord.VALUE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "the subscriptions of a collection may take "
              + StateRecord.VALUE_BYTES_MAX
              + " bytes, but would take "
              + bytes.length
              + "; select the documents by a common field instead");
    }
    return StateRecord.put(name, bytes);
  }

  public static SubscriptionRecord load(StateStore states, DatabaseId database, String collection) {
    String name = MetadataRecords.collectionRecordName(PREFIX, database, collection);
    return states.get(name).map(bytes -> decode(name, bytes)).orElseGet(() -> none(collection));
  }

  public static List<SubscriptionRecord> loadAll(StateStore states, DatabaseId database) {
    List<SubscriptionRecord> all = new ArrayList<>();
    states.forEach(
        PREFIX + MetadataRecords.hash(database) + "/",
        (name, bytes) -> all.add(decode(name, bytes)));
    return all;
  }

  private static SubscriptionRecord decode(String name, byte[] bytes) {
    return DagCbor.decodeLenient(bytes, StateRecord.VALUE_BYTES_MAX, SubscriptionRecord::read)
        .value()
        .orElseThrow(() -> new CorruptDataException("state record " + name + " is corrupt"));
  }

  private static SubscriptionRecord read(CborReader in) {
    in.startList();
    var record =
        new SubscriptionRecord(
            in.text("collection", StateRecord.VALUE_BYTES_MAX),
            in.bool(),
            (int) in.int64("cache size", 0, Integer.MAX_VALUE),
            readFilters(in),
            readFilters(in));
    in.skipToEndOfList();
    return record;
  }

  private static Map<String, Value.ByteString> readFilters(CborReader in) {
    Map<String, Value.ByteString> filters = new TreeMap<>();
    ((Value.MapValue) in.value(2))
        .entries()
        .forEach((key, filter) -> filters.put(key, (Value.ByteString) filter));
    return filters;
  }

  /** Also selects the schema version, which no filter matches. */
  private static DocumentSelection selection(
      java.util.Collection<Value.ByteString> filters, DocumentIdMapper idMapper) {
    DocumentSelection selected = EncodedFilter.selection(filters, idMapper);
    return selected.names().size() == DocumentSelection.NAMES_MAX
        ? selected
        : selected.union(new DocumentSelection(List.of(), List.of(idMapper.schemaVersionName())));
  }
}
