package dev.pleach.adapter.sqlite;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoredBlock;
import dev.pleach.port.support.internal.StoreTables;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads blocks from the {@code blocks} table. A CID that cannot refer to a block is reported as
 * absent.
 */
final class SqliteBlocks implements BlockStore {
  static final String SELECT_ALL = "SELECT value, signature, key FROM blocks";

  private final SessionPool sessions;
  private final RowCodec codec;

  SqliteBlocks(SessionPool sessions, RowCodec codec) {
    this.codec = codec;
    this.sessions = sessions;
  }

  @Override
  public Optional<SignedBlock> get(Cid cid) {
    return find(cid, "SELECT value, signature FROM blocks WHERE key = ?", row -> stored(cid, row))
        .map(stored -> new SignedBlock(StoreTables.block(cid, stored.bytes()), stored.signature()));
  }

  @Override
  public boolean contains(Cid cid) {
    return find(cid, "SELECT 1 FROM blocks WHERE key = ?", _ -> true).isPresent();
  }

  private interface RowMapper<T> {
    T map(ResultSet row) throws SQLException;
  }

  private <T> Optional<T> find(Cid cid, String sql, RowMapper<T> mapper) {
    if (!cid.isBlock()) {
      return Optional.empty();
    }
    return sessions.use(
        () -> "block " + cid + " cannot be read",
        session -> {
          try (ResultSet row = session.query(sql, cid.digest().bytes())) {
            return row.next() ? Optional.of(mapper.map(row)) : Optional.empty();
          }
        });
  }

  @Override
  public void forEach(Consumer<? super StoredBlock> visitor) {
    sessions.use(
        () -> "a block cannot be read",
        session -> {
          try (ResultSet rows = session.query(SELECT_ALL)) {
            while (rows.next()) {
              visitor.accept(stored(toCid(Session.bytes(rows, 3)), rows));
            }
            return true;
          }
        });
  }

  private static Cid toCid(byte[] key) {
    try {
      return Cid.ofBlock(Digest.of(key));
    } catch (IllegalArgumentException e) {
      throw new CorruptDataException(
          "a block is stored under a key of " + key.length + " bytes", e);
    }
  }

  /** Returns the value and the signature, which must be the first two columns of the row. */
  static RowCodec.BlockRow columns(ResultSet row) throws SQLException {
    return new RowCodec.BlockRow(Session.bytes(row, 1), Optional.ofNullable(row.getBytes(2)));
  }

  private StoredBlock stored(Cid cid, ResultSet row) throws SQLException {
    RowCodec.BlockRow block = codec.decodeBlock(cid.digest().bytes(), columns(row));
    try {
      return new StoredBlock(cid, block.value(), block.signature().map(Signature::of));
    } catch (IllegalArgumentException e) {
      throw new CorruptDataException("the signature of block " + cid + " is corrupt", e);
    }
  }
}
