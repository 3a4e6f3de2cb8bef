package dev.pleach.adapter.sqlite;

import dev.pleach.dag.internal.Backports;
import dev.pleach.port.support.internal.StoreTables;
import java.sql.ResultSet;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * Reads heads, index rows and state records. Each scan is one statement, and therefore sees a
 * consistent snapshot.
 */
final class RowReader implements StoreTables.Records<Table> {
  /**
   * An upper bound that is greater than every key: ids have 32 bytes, and no name begins with FF.
   */
  private static final byte[] END = new byte[33];

  static {
    Arrays.fill(END, (byte) 0xFF);
  }

  private final SessionPool sessions;

  RowReader(SessionPool sessions) {
    this.sessions = sessions;
  }

  @Override
  public Optional<byte[]> get(Table table, byte[] key, Supplier<String> description) {
    return sessions.use(readFailureMessage(description), session -> table.get(session, key));
  }

  @Override
  public void scan(
      Table table,
      byte[] prefix,
      byte[] from,
      Supplier<String> description,
      BiPredicate<byte[], byte[]> visitor) {
    visit(
        table.scan,
        Backports.compareUnsigned(from, prefix) < 0 ? prefix : from,
        prefixUpperBound(prefix),
        description,
        visitor);
  }

  @Override
  public void scanDown(
      Table table,
      byte[] prefix,
      byte[] before,
      Supplier<String> description,
      BiPredicate<byte[], byte[]> visitor) {
    byte[] end = prefixUpperBound(prefix);
    visit(
        table.scanDown,
        prefix,
        Backports.compareUnsigned(before, end) < 0 ? before : end,
        description,
        visitor);
  }

  @Override
  public OptionalLong count(Table table, byte[] from, byte[] below, Supplier<String> description) {
    return sessions.use(
        readFailureMessage(description),
        session -> {
          try (ResultSet row = session.query(table.count, from, below)) {
            return OptionalLong.of(row.next() ? row.getLong(1) : 0);
          }
        });
  }

  private void visit(
      String sql,
      byte[] from,
      byte[] before,
      Supplier<String> description,
      BiPredicate<byte[], byte[]> visitor) {
    sessions.use(
        readFailureMessage(description),
        session -> {
          try (ResultSet rows = session.query(sql, from, before)) {
            boolean shouldContinue = true;
            while (shouldContinue && rows.next()) {
              shouldContinue = visitor.test(Session.bytes(rows, 1), Session.bytes(rows, 2));
            }
            return shouldContinue;
          }
        });
  }

  private static Supplier<String> readFailureMessage(Supplier<String> description) {
    return () -> description.get() + " cannot be read";
  }

  /** Returns the smallest key that is greater than every key with the given prefix. */
  static byte[] prefixUpperBound(byte[] prefix) {
    for (int last = prefix.length - 1; last >= 0; last--) {
      if (prefix[last] != (byte) 0xFF) {
        byte[] end = Arrays.copyOf(prefix, last + 1);
        end[last]++;
        return end;
      }
    }
    return END;
  }
}
