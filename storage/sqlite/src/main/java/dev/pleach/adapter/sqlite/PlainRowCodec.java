package dev.pleach.adapter.sqlite;

import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreException;
import dev.pleach.port.support.internal.StoreTables;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Stores rows unchanged. */
final class PlainRowCodec implements RowCodec {
  private static final String PUT_BLOCK =
      "INSERT INTO blocks (key, signature, value) VALUES (?, ?, ?) ON CONFLICT (key) DO UPDATE"
          + " SET value = excluded.value, signature = coalesce(excluded.signature, signature)";

  @Override
  public String createScript() {
    return Layout.createScript(Layout.PLAIN_FORMAT, "");
  }

  @Override
  public void requireReadable(Session session, Path file) throws SQLException {
    if (Layout.isEncrypted(session)) {
      throw new StoreException(
          "the store "
              + file
              + " is encrypted: open the store with its key, or open its folder with the password"
              + " and the original file keys/store.key");
    }
  }

  @Override
  public StoreTables.Records<Table> reader(SessionPool sessions) {
    return new RowReader(sessions);
  }

  @Override
  public Change encode(Table table, byte[] key, Optional<byte[]> value) {
    return new Change(key, value);
  }

  @Override
  public void putBlock(Session session, byte[] digest, BlockRow block) throws SQLException {
    session.update(PUT_BLOCK, digest, block.signature().orElse(null), block.value());
  }

  @Override
  public BlockRow decodeBlock(byte[] digest, BlockRow stored) {
    return stored;
  }

  @Override
  public void commit(Session session, List<IndexRow> indexRows) throws SQLException {
    session.update("COMMIT");
  }
}
