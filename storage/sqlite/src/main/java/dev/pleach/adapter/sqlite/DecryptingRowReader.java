package dev.pleach.adapter.sqlite;

import dev.pleach.dag.internal.Backports;
import dev.pleach.port.support.internal.RecordCipher;
import dev.pleach.port.support.internal.StoreTables;
import dev.pleach.port.support.internal.ViewKeyCache;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Reads the heads, index rows and state records of an encrypted store in the order of their
 * original keys. Hashed keys have no order on disk. The rows of one view are therefore read in the
 * order of the {@link ViewKeyCache}, and other rows with hashed keys are sorted for each scan.
 */
final class DecryptingRowReader implements StoreTables.Records<Table> {
  private static final Supplier<String> VIEW_ROW = () -> "a row of a view";

  private final SessionPool sessions;
  private final RowReader stored;
  private final RecordCipher cipher;
  private final ViewKeyCache viewKeys;

  DecryptingRowReader(SessionPool sessions, RecordCipher cipher, ViewKeyCache viewKeys) {
    this.sessions = sessions;
    this.stored = new RowReader(sessions);
    this.cipher = cipher;
    this.viewKeys = viewKeys;
  }

  @Override
  public Optional<byte[]> get(Table table, byte[] key, Supplier<String> description) {
    byte[] storedKey = cipher.storedKey(table.kind, key);
    return stored
        .get(table, storedKey, description)
        .map(value -> cipher.read(table.kind, storedKey, value).value());
  }

  @Override
  public void scan(
      Table table,
      byte[] prefix,
      byte[] from,
      Supplier<String> description,
      BiPredicate<byte[], byte[]> visitor) {
    if (cipher.hashedKeyOffset(table.kind, prefix).isEmpty()) {
      stored.scan(table, prefix, from, description, decrypting(table, visitor));
    } else {
      byte[] first = Backports.compareUnsigned(from, prefix) < 0 ? prefix : from;
      scanHashed(table, prefix, keys -> keys.tailSet(first, true), description, visitor);
    }
  }

  @Override
  public void scanDown(
      Table table,
      byte[] prefix,
      byte[] before,
      Supplier<String> description,
      BiPredicate<byte[], byte[]> visitor) {
    if (cipher.hashedKeyOffset(table.kind, prefix).isEmpty()) {
      stored.scanDown(table, prefix, before, description, decrypting(table, visitor));
    } else {
      byte[] end = RowReader.prefixUpperBound(prefix);
      byte[] limit = Backports.compareUnsigned(before, end) < 0 ? before : end;
      scanHashed(
          table, prefix, keys -> keys.headSet(limit, false).descendingSet(), description, visitor);
    }
  }

  private void scanHashed(
      Table table,
      byte[] prefix,
      UnaryOperator<NavigableSet<byte[]>> range,
      Supplier<String> description,
      BiPredicate<byte[], byte[]> visitor) {
    if (table == Table.INDEXES && ViewKeyCache.isWithinSingleView(prefix)) {
      scanView(prefix, range, visitor);
      return;
    }
    NavigableMap<byte[], byte[]> rows = new TreeMap<>(Backports::compareUnsigned);
    readUnordered(table, prefix, description, rows::put);
    // The range is copied, because the visitor owns the keys and may modify the keys.
    for (byte[] key : new ArrayList<>(range.apply(rows.navigableKeySet()))) {
      if (!visitor.test(key, Objects.requireNonNull(rows.remove(key)))) {
        return;
      }
    }
  }

  /** Reads all rows whose original keys begin with the prefix. */
  private void readUnordered(
      Table table,
      byte[] prefix,
      Supplier<String> description,
      BiConsumer<byte[], byte[]> consumer) {
    int hashedOffset = cipher.hashedKeyOffset(table.kind, prefix).orElseThrow();
    byte[] storedPrefix = Arrays.copyOf(prefix, Math.min(prefix.length, hashedOffset));
    BiPredicate<byte[], byte[]> filter =
        (key, value) -> {
          if (startsWith(key, prefix)) {
            consumer.accept(key, value);
          }
          return true;
        };
    stored.scan(table, storedPrefix, storedPrefix, description, decrypting(table, filter));
  }

  private void scanView(
      byte[] prefix,
      UnaryOperator<NavigableSet<byte[]>> range,
      BiPredicate<byte[], byte[]> visitor) {
    byte[] view = Arrays.copyOf(prefix, ViewKeyCache.VIEW_NAME_BYTES);
    viewKeys.beginScan();
    try {
      NavigableSet<byte[]> keys =
          viewKeys.keysOf(
              view,
              cache -> readUnordered(Table.INDEXES, view, VIEW_ROW, (key, _) -> cache.accept(key)));
      sessions.use(
          () -> VIEW_ROW.get() + " cannot be read",
          session -> {
            // All reads of the session see one snapshot while this result set is open.
            try (ResultSet snapshot = session.query("SELECT 1 FROM store")) {
              visitViewRows(session, prefix, range.apply(keys), visitor);
              return snapshot.next();
            }
          });
    } finally {
      viewKeys.endScan();
    }
  }

  private void visitViewRows(
      Session session,
      byte[] prefix,
      NavigableSet<byte[]> keys,
      BiPredicate<byte[], byte[]> visitor)
      throws SQLException {
    BiPredicate<byte[], byte[]> storedRowVisitor = decrypting(Table.INDEXES, visitor);
    for (byte[] key : keys) {
      if (!startsWith(key, prefix)) {
        return;
      }
      byte[] storedKey = cipher.storedKey(Table.INDEXES.kind, key);
      Optional<byte[]> value = Table.INDEXES.get(session, storedKey);
      if (value.isPresent() && !storedRowVisitor.test(storedKey, value.get())) {
        return;
      }
    }
  }

  private BiPredicate<byte[], byte[]> decrypting(Table table, BiPredicate<byte[], byte[]> visitor) {
    return (key, value) -> {
      RecordCipher.Row row = cipher.read(table.kind, key, value);
      return visitor.test(row.key(), row.value());
    };
  }

  private static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Backports.rangeEquals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
