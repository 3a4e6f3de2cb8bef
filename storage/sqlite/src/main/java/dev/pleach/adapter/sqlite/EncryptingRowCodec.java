package dev.pleach.adapter.sqlite;

import dev.pleach.dag.Hex;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreKey;
import dev.pleach.port.WrongPasswordException;
import dev.pleach.port.support.internal.RecordCipher;
import dev.pleach.port.support.internal.StoreTables;
import dev.pleach.port.support.internal.ViewKeyCache;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Encrypts rows with {@link RecordCipher} before SQLite receives the rows, so the write-ahead log
 * and temporary files reveal no more than the store. The plaintext of a block is signature
 * length(1) signature bytes. Thread-safe, but only one thread may write at a time.
 */
final class EncryptingRowCodec implements RowCodec {
  private static final String PUT_BLOCK =
      "INSERT INTO blocks (key, value) VALUES (?, ?)"
          + " ON CONFLICT (key) DO UPDATE SET value = excluded.value";

  private final RecordCipher cipher;
  private final ViewKeyCache viewKeys = new ViewKeyCache();

  EncryptingRowCodec(StoreKey key) {
    this.cipher = new RecordCipher(key);
  }

  @Override
  public String createScript() {
    return Layout.createScript(
        Layout.ENCRYPTED_FORMAT,
        "CREATE TABLE encryption (fingerprint BLOB NOT NULL); INSERT INTO encryption VALUES (x'"
            + Hex.format(cipher.fingerprint())
            + "');");
  }

  @Override
  public void requireReadable(Session session, Path file) throws SQLException {
    if (!Layout.isEncrypted(session)) {
      throw new StoreException(
          "the store "
              + file
              + " is not encrypted: open the store without a key, or first call"
              + " FolderEncryption.encrypt(folder, password) or SqliteStore.encrypt(file, key)");
    }
    try (ResultSet row =
        session.query("SELECT 1 FROM encryption WHERE fingerprint = ?", cipher.fingerprint())) {
      if (!row.next()) {
        throw new WrongPasswordException(
            "the store "
                + file
                + " was encrypted with another key: use the original key, or restore the"
                + " original file keys/store.key; no data was changed");
      }
    }
  }

  @Override
  public StoreTables.Records<Table> reader(SessionPool sessions) {
    return new DecryptingRowReader(sessions, cipher, viewKeys);
  }

  @Override
  public Change encode(Table table, byte[] key, Optional<byte[]> value) {
    return new Change(
        cipher.storedKey(table.kind, key),
        value.map(plain -> cipher.storedValue(table.kind, key, plain)));
  }

  @Override
  public void putBlock(Session session, byte[] digest, BlockRow block) throws SQLException {
    Optional<byte[]> known =
        block.signature().isPresent() ? block.signature() : storedSignature(session, digest);
    byte[] signature = known.orElse(new byte[0]);
    ByteBuffer plain = ByteBuffer.allocate(1 + signature.length + block.value().length);
    plain.put((byte) signature.length).put(signature).put(block.value());
    session.update(
        PUT_BLOCK, digest, cipher.storedValue(RecordCipher.Kind.BLOCKS, digest, plain.array()));
  }

  private Optional<byte[]> storedSignature(Session session, byte[] digest) throws SQLException {
    try (ResultSet row = session.query("SELECT value FROM blocks WHERE key = ?", digest)) {
      return row.next()
          ? decryptBlock(digest, Session.bytes(row, 1)).signature()
          : Optional.empty();
    }
  }

  @Override
  public BlockRow decodeBlock(byte[] digest, BlockRow stored) {
    return decryptBlock(digest, stored.value());
  }

  private BlockRow decryptBlock(byte[] digest, byte[] stored) {
    byte[] plain = cipher.read(RecordCipher.Kind.BLOCKS, digest, stored).value();
    if (plain.length == 0) { // Authentication failed, and the hash check will report the block.
      return new BlockRow(plain, Optional.empty());
    }
    int start = 1 + (plain[0] & 0xFF);
    return new BlockRow(
        Arrays.copyOfRange(plain, start, plain.length),
        start == 1 ? Optional.empty() : Optional.of(Arrays.copyOfRange(plain, 1, start)));
  }

  @Override
  public void commit(Session session, List<IndexRow> indexRows) throws SQLException {
    try {
      for (IndexRow row : indexRows) {
        byte[] key = StoreTables.indexKey(row.index(), row.key());
        if (ViewKeyCache.isWithinSingleView(key)) {
          viewKeys.add(key, row.value().isPresent());
        }
      }
      viewKeys.beforeWrite();
      session.update("COMMIT");
      viewKeys.afterWrite();
    } finally {
      viewKeys.discardPending(); // The store stays writable after a commit has found the disk full.
    }
  }
}
