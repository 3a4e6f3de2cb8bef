package dev.pleach.benchmark.databases;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;

/**
 * Writes the rows of {@link FloorDriver} into SQLite, with the durability of Pleach's store. Like a
 * small document in that store, a document has a header, its blocks, an entry in a list, an entry
 * in a change log, and a view of its current value. Not thread-safe.
 */
final class FloorStore {
  private static final char HEADER = 'h';
  private static final char BLOCKS = 'b';
  private static final char LIST = 'l';
  private static final char CHANGE = 'c';
  private static final char VIEW = 'v';
  private static final byte[] SEQUENCE_KEY = {'t'};
  private static final int KEY_BYTES = 13;
  private static final int VIEW_KEY_BYTES = 68;
  private static final int HEADER_BYTES = 95;

  /**
   * The stored blocks of a document.
   *
   * @param created the number of the commit that has inserted the document
   * @param changed the number of the commit that has last changed the document
   * @param firstLength the length of the first block in bytes
   */
  @SuppressWarnings("ArrayRecordComponent") // read, never compared
  record History(int created, int changed, int firstLength, byte[] blocks) {}

  private final Connection connection;
  private final PreparedStatement put;
  private final PreparedStatement get;
  private final PreparedStatement delete;
  private final PreparedStatement mark;
  private int sequence;

  FloorStore(Path folder) throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("jdbc.get_generated_keys", "false");
    String url = "jdbc:sqlite:".concat(folder.resolve("floor.db").toString());
    connection = DriverManager.getConnection(url, properties);
    try (Statement statement = connection.createStatement()) {
      statement.executeUpdate(
          """
          PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;
          PRAGMA fullfsync = ON; PRAGMA secure_delete = ON; PRAGMA cache_size = -16384;
          PRAGMA wal_autocheckpoint = 4000;
          CREATE TABLE IF NOT EXISTS store AS SELECT randomblob(8) AS mark;
          CREATE TABLE IF NOT EXISTS t (k BLOB PRIMARY KEY, v) WITHOUT ROWID
          """);
    }
    connection.setAutoCommit(false);
    put = connection.prepareStatement("INSERT OR REPLACE INTO t VALUES (?, ?)");
    get = connection.prepareStatement("SELECT v FROM t WHERE k = ?");
    delete = connection.prepareStatement("DELETE FROM t WHERE k = ?");
    mark = connection.prepareStatement("UPDATE store SET mark = randomblob(8)");
  }

  void insert(String id, byte[] hash, byte[] block, byte[] view) throws SQLException {
    put(key(LIST, 0, hash), new byte[1]);
    write(id, hash, new History(sequence, sequence, block.length, block), view);
  }

  void append(String id, byte[] hash, History old, byte[] block, byte[] view) throws SQLException {
    delete.setBytes(1, key(CHANGE, old.changed(), hash));
    delete.executeUpdate();
    byte[] blocks =
        ByteBuffer.allocate(old.blocks().length + block.length)
            .put(old.blocks())
            .put(block)
            .array();
    write(id, hash, new History(old.created(), sequence, old.firstLength(), blocks), view);
  }

  private void write(String id, byte[] hash, History history, byte[] view) throws SQLException {
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    header.putInt(history.created()).putInt(history.changed()).putInt(history.firstLength());
    put(key(HEADER, 0, hash), header.array());
    put(key(BLOCKS, history.created(), hash), history.blocks());
    put(key(CHANGE, history.changed(), hash), new byte[1]);
    put(viewKey(id), view);
  }

  void commit() throws SQLException {
    put(SEQUENCE_KEY, ByteBuffer.allocate(16).putLong(++sequence).array());
    mark.executeUpdate();
    connection.commit();
  }

  History history(byte[] hash) throws SQLException {
    ByteBuffer header = ByteBuffer.wrap(get(key(HEADER, 0, hash)));
    int created = header.getInt();
    return new History(created, header.getInt(), header.getInt(), get(key(BLOCKS, created, hash)));
  }

  byte[] view(String id) throws SQLException {
    return get(viewKey(id));
  }

  List<byte[]> views() throws SQLException {
    return values(VIEW);
  }

  /** Returns the concatenated blocks of each document. */
  List<byte[]> blocks() throws SQLException {
    return values(BLOCKS);
  }

  void close() throws SQLException {
    connection.close();
  }

  private List<byte[]> values(char table) throws SQLException {
    List<byte[]> values = new ArrayList<>();
    try (PreparedStatement query =
        connection.prepareStatement("SELECT v FROM t WHERE k >= ? AND k < ?")) {
      query.setBytes(1, new byte[] {(byte) table});
      query.setBytes(2, new byte[] {(byte) (table + 1)});
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          values.add(rows.getBytes(1));
        }
      }
    }
    return values;
  }

  private void put(byte[] key, byte[] value) throws SQLException {
    put.setBytes(1, key);
    put.setBytes(2, value);
    put.executeUpdate();
  }

  private byte[] get(byte[] key) throws SQLException {
    get.setBytes(1, key);
    try (ResultSet rows = get.executeQuery()) {
      if (!rows.next()) {
        throw new SQLException("no row has the key " + Arrays.toString(key));
      }
      return rows.getBytes(1);
    }
  }

  private static byte[] key(char table, int commit, byte[] hash) {
    ByteBuffer key = ByteBuffer.allocate(KEY_BYTES).put((byte) table).putInt(commit);
    return key.put(hash, 0, key.remaining()).array();
  }

  private static byte[] viewKey(String id) {
    return ByteBuffer.allocate(VIEW_KEY_BYTES).put((byte) VIEW).put(id.getBytes(UTF_8)).array();
  }
}
