package dev.pleach.replica.internal.feature.partial;

import dev.pleach.dag.Hex;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.port.Batch;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/**
 * Stores a subscriber's cursor for each host of one scope. A cursor states that each document
 * without a later change on the host is stored on this device, or matches no filter. A record
 * therefore begins with hashes of the filters and of the {@link MergeContext}, and is valid only
 * for these hashes. Must be used only on the engine thread.
 */
final class ScanCursors {
  private static final int HASH_BYTES = MergeContext.HASH_BYTES;

  private final Store store;
  private final String prefix;
  private final Map<PeerId, Value.ByteString> valid = new TreeMap<>();

  /** The hosts whose records are invalid, but still stored. */
  private final Set<PeerId> invalid = new TreeSet<>();

  private byte[] header = new byte[0];

  ScanCursors(Store store, ScopeId scope) {
    this.store = store;
    this.prefix = StoreSchema.Records.SCAN_CURSORS + scope.hex() + "/";
  }

  private static byte[] hash(Collection<Value.ByteString> filters) {
    return MergeContext.hash(filters.stream().map(Value.ByteString::bytes)).bytes();
  }

  private void forEachRecord(BiConsumer<PeerId, byte[]> action) {
    store
        .states()
        .forEach(
            prefix,
            (name, value) ->
                action.accept(
                    new PeerId(PublicKey.of(Hex.parse(name.substring(prefix.length())))), value));
  }

  private static boolean startsWith(byte[] value, byte[] start) {
    return value.length > start.length && Arrays.equals(Arrays.copyOf(value, start.length), start);
  }

  /** Selects the cursors that are valid now. Returns true if either argument has changed. */
  boolean validate(Collection<Value.ByteString> filters, Value.ByteString context) {
    byte[] next = RowKeys.concat(hash(filters), context.bytes());
    if (Arrays.equals(next, header)) {
      return false;
    }
    valid.clear();
    forEachRecord(
        (host, value) -> {
          if (startsWith(value, next) && !invalid.contains(host)) {
            valid.put(
                host, ScanMessages.bytes(Arrays.copyOfRange(value, next.length, value.length)));
          } else {
            invalid.add(host);
          }
        });
    header = next;
    return true;
  }

  /** Returns a view of the hosts with a valid cursor. */
  Set<PeerId> hosts() {
    return valid.keySet();
  }

  /** Returns no bytes if a scan of the host must start at the beginning. */
  Value.ByteString get(PeerId host) {
    return valid.getOrDefault(host, ScanMessages.EMPTY);
  }

  void save(PeerId host, Value.ByteString cursor) {
    if (!cursor.equals(get(host))) {
      byte[] value = RowKeys.concat(header, cursor.bytes());
      store.commit(Batch.ofStates(List.of(StateRecord.put(nameOf(host), value))));
      invalid.remove(host);
      valid.put(host, cursor);
    }
  }

  /** Invalidates the cursor of a host in memory. Call {@link #deleteInvalid} next. */
  void invalidate(PeerId host) {
    valid.remove(host);
    invalid.add(host);
  }

  /** Removes the cursors whose records another component has deleted. Returns false if none. */
  boolean removeDeleted() {
    return valid.keySet().removeIf(host -> store.states().get(nameOf(host)).isEmpty());
  }

  void invalidateAll() {
    valid.clear();
    forEachRecord((host, _) -> invalid.add(host));
  }

  void deleteInvalid() {
    if (!invalid.isEmpty()) {
      store.commit(
          Batch.ofStates(invalid.stream().map(host -> StateRecord.delete(nameOf(host))).toList()));
      invalid.clear();
    }
  }

  /**
   * Returns the writes for a change of the filters. The cursors remain only if the new filters
   * match no document that a scan may have discarded.
   *
   * @param implies tests whether the first filter matches only documents of the second filter
   */
  List<StateRecord> recordsForChange(
      Collection<Value.ByteString> before,
      Collection<Value.ByteString> after,
      BiPredicate<Value.ByteString, Value.ByteString> implies) {
    List<StateRecord> records = new ArrayList<>();
    forEachRecord(
        (host, value) -> {
          boolean remains =
              !after.isEmpty()
                  && startsWith(value, hash(before))
                  && after.stream()
                      .allMatch(
                          one ->
                              before.contains(one)
                                  || before.stream().anyMatch(wide -> implies.test(one, wide)));
          records.add(
              remains
                  ? StateRecord.put(
                      nameOf(host),
                      RowKeys.concat(
                          hash(after), Arrays.copyOfRange(value, HASH_BYTES, value.length)))
                  : StateRecord.delete(nameOf(host)));
        });
    return records;
  }

  private String nameOf(PeerId host) {
    return prefix + host.key().hex();
  }
}
