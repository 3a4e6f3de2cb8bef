package dev.pleach.replica.internal.kernel.store;

import dev.pleach.dag.internal.Backports;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.IndexStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Abbreviates the ids that many small documents share: scopes, authors, views and entries of member
 * logs. The alias of an id is its shortest prefix of 1, 2, 4, 8, 16 or 32 bytes that no earlier id
 * has taken. Aliases are never deleted, so the search for an id ends at the first free prefix.
 *
 * <p>Each alias is stored in two tables, because many documents would be unreadable without the
 * alias. Not thread-safe.
 */
final class IdAliases {
  private static final String TABLE = StoreSchema.Tables.ALIASES;
  private static final String COPY = StoreSchema.Tables.ALIAS_COPIES;
  private static final int ID_BYTES = 32;
  private static final int CACHED_MAX = 8_192;

  private final IndexStore index;
  private final Map<ByteBuffer, byte[]> cached = new HashMap<>();
  private final Map<ByteBuffer, byte[]> unwritten = new LinkedHashMap<>();

  IdAliases(IndexStore index) {
    this.index = index;
  }

  /**
   * Returns the 32 bytes that an alias stands for. The caller must not modify them.
   *
   * @throws CorruptDataException if the alias is missing or unreadable in both tables
   */
  byte[] resolve(byte[] alias) {
    return read(alias)
        .orElseThrow(() -> new CorruptDataException("a row of the table 'alias' is missing"));
  }

  /** Returns the alias of an id, or empty if the id has none. */
  Optional<byte[]> find(byte[] id) {
    return search(id, false);
  }

  /** Returns the alias of an id. A new alias must be stored with {@link #drainUnwritten}. */
  byte[] findOrAdd(byte[] id) {
    return search(id, true).orElseThrow();
  }

  private Optional<byte[]> search(byte[] id, boolean adds) {
    for (int length = 1; length <= ID_BYTES; length *= 2) {
      byte[] alias = Arrays.copyOf(id, length);
      Optional<byte[]> owner = read(alias);
      if (owner.isEmpty() && !adds) {
        break;
      }
      if (owner.isEmpty()) {
        unwritten.put(ByteBuffer.wrap(alias), id);
      }
      if (Arrays.equals(owner.orElse(id), id)) {
        return Optional.of(alias);
      }
    }
    return Optional.empty();
  }

  private Optional<byte[]> read(byte[] alias) {
    ByteBuffer key = ByteBuffer.wrap(alias);
    byte[] known = cached.get(key);
    if (known != null || unwritten.containsKey(key)) {
      return Optional.ofNullable(known != null ? known : unwritten.get(key));
    }
    if (cached.size() == CACHED_MAX) {
      cached.clear();
    }
    Optional<byte[]> stored = readEitherRow(alias);
    stored.ifPresent(id -> cached.put(key, id));
    return stored;
  }

  private Optional<byte[]> readEitherRow(byte[] alias) {
    try {
      Optional<byte[]> first = readRow(TABLE, alias);
      return first.isPresent() ? first : readCopyIfIntact(alias);
    } catch (CorruptDataException _) {
      return readRow(COPY, alias);
    }
  }

  private Optional<byte[]> readCopyIfIntact(byte[] alias) {
    try {
      return readRow(COPY, alias);
    } catch (CorruptDataException _) {
      return Optional.empty();
    }
  }

  private Optional<byte[]> readRow(String table, byte[] alias) {
    return index
        .get(table, alias)
        .map(value -> RowReader.checked(table, alias, value).bytes(ID_BYTES));
  }

  /**
   * Returns all ids that have an alias, in ascending order.
   *
   * @throws CorruptDataException if a row of either table is unreadable
   */
  List<byte[]> allIds() {
    Set<byte[]> ids = new TreeSet<>(Backports::compareUnsigned);
    for (String table : List.of(TABLE, COPY)) {
      index.scan(
          table,
          new byte[0],
          new byte[0],
          (alias, value) -> {
            ids.add(RowReader.checked(table, alias, value).bytes(ID_BYTES));
            return true;
          });
    }
    return List.copyOf(ids);
  }

  /** Returns the rows of the new aliases. The aliases exist only if these rows are committed. */
  List<IndexRow> drainUnwritten() {
    List<IndexRow> rows = new ArrayList<>();
    for (String table : List.of(TABLE, COPY)) {
      unwritten.forEach(
          (alias, id) ->
              rows.add(
                  new RowWriter(2 * ID_BYTES)
                      .bytes(id)
                      .toCheckedRow(table, Arrays.copyOf(id, alias.remaining()))));
    }
    unwritten.clear();
    return rows;
  }
}
