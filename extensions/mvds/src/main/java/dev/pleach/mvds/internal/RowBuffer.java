package dev.pleach.mvds.internal;

import dev.pleach.dag.internal.Backports;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Buffers row changes on top of a store until the next commit. */
final class RowBuffer {
  private final Store store;
  private final Map<RowKey, IndexRow> changed = new LinkedHashMap<>();
  private final List<StateRecord> states = new ArrayList<>();

  private record RowKey(String index, ByteBuffer key) {}

  RowBuffer(Store store) {
    this.store = store;
  }

  /** Concatenates parts into a key. */
  static byte[] key(byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteBuffer key = ByteBuffer.allocate(length);
    for (byte[] part : parts) {
      key.put(part);
    }
    return key.array();
  }

  static byte[] number(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
  }

  /** Returns the value of a row, including uncommitted changes. */
  Optional<byte[]> get(String index, byte[] key) {
    IndexRow row = changed.get(new RowKey(index, ByteBuffer.wrap(key)));
    return row == null ? store.indexes().get(index, key) : row.value();
  }

  void put(String index, byte[] key, byte[] value) {
    changed.put(new RowKey(index, ByteBuffer.wrap(key)), IndexRow.put(index, key, value));
  }

  void delete(String index, byte[] key) {
    changed.put(new RowKey(index, ByteBuffer.wrap(key)), IndexRow.delete(index, key));
  }

  void put(StateRecord state) {
    states.add(state);
  }

  /** Visits the committed rows. Uncommitted changes are not visible. */
  void scan(String index, byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
    store
        .indexes()
        .scan(
            index,
            prefix,
            prefix,
            (key, value) -> {
              visitor.accept(key, value);
              return true;
            });
  }

  /**
   * Returns the greatest committed key that begins with the prefix and whose remainder is less than
   * the bound.
   */
  Optional<byte[]> last(String index, byte[] prefix, byte[] bound) {
    List<byte[]> found = new ArrayList<>();
    store
        .indexes()
        .scanDown(
            index,
            key(prefix, bound),
            (key, _) -> {
              found.add(key);
              return false;
            });
    return found.stream()
        .filter(key -> Backports.mismatch(prefix, key) == prefix.length)
        .findFirst();
  }

  /**
   * Writes the buffered changes, which are durable when this method returns. Returns false if
   * nothing has changed.
   */
  boolean commit() {
    if (changed.isEmpty() && states.isEmpty()) {
      return false;
    }
    store.commit(new Batch(List.of(), List.of(), List.copyOf(changed.values()), states));
    changed.clear();
    states.clear();
    return true;
  }
}
