package dev.pleach.adapter.sqlite;

import dev.pleach.port.IndexRow;
import dev.pleach.port.support.internal.StoreTables;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** Converts rows to and from their stored form, which is either plaintext or encrypted. */
interface RowCodec {
  /** A key with its new value, or with an empty value if the row is deleted. */
  @SuppressWarnings("ArrayRecordComponent") // Changes are never compared.
  record Change(byte[] key, Optional<byte[]> value) {}

  /** The columns {@code value} and {@code signature} of a block. */
  @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
  record BlockRow(byte[] value, Optional<byte[]> signature) {}

  /** Returns the script that creates an empty store. */
  String createScript();

  /** Throws a store exception unless this codec can read the store. */
  void requireReadable(Session session, Path file) throws SQLException;

  /** Returns a reader of decoded heads, index rows and state records. */
  StoreTables.Records<Table> reader(SessionPool sessions);

  /** Returns the stored form of a change. */
  Change encode(Table table, byte[] key, Optional<byte[]> value);

  /** Stores a block. A stored signature is never removed, and corrupt bytes are overwritten. */
  void putBlock(Session session, byte[] digest, BlockRow block) throws SQLException;

  /** Decodes a stored block. The caller must verify the hash of the result. */
  BlockRow decodeBlock(byte[] digest, BlockRow stored);

  /** Commits the open transaction, which has written the given index rows. */
  void commit(Session session, List<IndexRow> indexRows) throws SQLException;
}
