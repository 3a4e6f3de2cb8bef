package dev.pleach.replica.internal.hosting;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Hex;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.scope.Scopes;
import dev.pleach.replica.internal.store.RowKeys;
import dev.pleach.replica.internal.store.StoreSchema;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Stores the attachments that this replica hosts without their keys. A database is identified by
 * the scope of its member log. No chunk is shared between attachments, so that nobody can claim or
 * delete the chunks of another database. Must be used only on the engine thread.
 */
public final class HostedChunks {
  private static final String SETS = StoreSchema.Tables.HOSTED_ATTACHMENTS;
  private static final String INDEX = StoreSchema.Tables.HOSTED_ATTACHMENT_CHUNKS;
  private static final String CHUNKS = StoreSchema.Tables.HOSTED_CHUNKS;
  private static final int ID_BYTES = 32;
  private static final int DELETED_PER_BATCH = 1_024;
  private static final byte[] START = {};

  /** The size that is charged for the rows of a chunk, so that tiny chunks cannot evade a quota. */
  static final int CHUNK_OVERHEAD_BYTES = 256;

  /**
   * The stored part of an attachment, and the total length of its chunks as a member has declared
   * it.
   */
  record Entry(long bytes, long chunks, long declaredBytes) {
    static Entry read(byte[] value) {
      ByteBuffer in = ByteBuffer.wrap(value);
      return new Entry(in.getLong(), in.getLong(), in.getLong());
    }

    byte[] value() {
      return ByteBuffer.allocate(3 * Long.BYTES)
          .putLong(bytes)
          .putLong(chunks)
          .putLong(declaredBytes)
          .array();
    }

    boolean isComplete() {
      return chunks > 0 && bytes >= declaredBytes;
    }

    long chargedBytes() {
      return bytes + chunks * CHUNK_OVERHEAD_BYTES;
    }
  }

  private final Store store;
  private final Scopes scopes;

  /** Caches the charged size of each database that has changed since the start. */
  private final Map<ScopeId, Long> totals = new HashMap<>();

  public HostedChunks(Store store, Scopes scopes) {
    this.store = store;
    this.scopes = scopes;
  }

  /** Returns a peer's current role, or empty unless the scope is a joined member log. */
  Optional<Role> roleOf(PeerId peer, ScopeId log) {
    return scopes
        .find(log)
        .filter(ScopeMembership::isMemberLog)
        .flatMap(ScopeMembership::closedDatabase)
        .flatMap(database -> scopes.logs().log(database).state().role(peer.key()));
  }

  /** Returns a chunk, if the peer may read a database that has the chunk. */
  public Optional<byte[]> findFor(PeerId peer, Digest hash) {
    try {
      for (Optional<byte[]> key = firstKey(CHUNKS, hash.bytes(), START);
          key.isPresent();
          key = firstKey(CHUNKS, hash.bytes(), RowKeys.concat(key.get(), new byte[1]))) {
        if (roleOf(peer, ScopeId.of(idAt(key.get(), 1))).filter(Role::mayRead).isPresent()) {
          return store.indexes().get(CHUNKS, key.get());
        }
      }
      return Optional.empty();
    } catch (CorruptDataException e) {
      return Optional.empty();
    }
  }

  /** Returns the size that the attachments of a database take from its quota. */
  public long chargedBytes(ScopeId log) {
    Long cached = totals.get(log);
    if (cached != null) {
      return cached;
    }
    long[] sum = {0};
    store
        .indexes()
        .scan(
            SETS,
            log.bytes(),
            START,
            (key, value) -> {
              sum[0] += Entry.read(value).chargedBytes();
              return true;
            });
    return sum[0];
  }

  Entry entry(ScopeId log, Digest id) {
    return store
        .indexes()
        .get(SETS, RowKeys.concat(log.bytes(), id.bytes()))
        .map(Entry::read)
        .orElse(new Entry(0, 0, 0));
  }

  /** Returns the ids with a hexadecimal prefix, each with true if the attachment is complete. */
  NavigableMap<String, Boolean> list(ScopeId log, String prefix) {
    NavigableMap<String, Boolean> found = new TreeMap<>();
    byte[] wholeBytes = Hex.parse(prefix.substring(0, prefix.length() / 2 * 2));
    store
        .indexes()
        .scan(
            SETS,
            RowKeys.concat(log.bytes(), wholeBytes),
            START,
            (key, value) -> {
              found.put(Digest.of(idAt(key, 1)).hex(), Entry.read(value).isComplete());
              return true;
            });
    return IdRanges.withPrefix(found, prefix);
  }

  boolean contains(ScopeId log, Digest id, Digest hash) {
    return store
        .indexes()
        .get(INDEX, RowKeys.concat(log.bytes(), id.bytes(), hash.bytes()))
        .isPresent();
  }

  /** Durably adds a chunk that the attachment does not contain yet. */
  void add(ScopeId log, Digest id, long declaredBytes, Digest hash, byte[] chunk) {
    Entry before = entry(log, id);
    write(
        log,
        id,
        new Entry(before.bytes + chunk.length, before.chunks + 1, declaredBytes),
        List.of(
            IndexRow.put(CHUNKS, RowKeys.concat(hash.bytes(), log.bytes(), id.bytes()), chunk),
            IndexRow.put(
                INDEX,
                RowKeys.concat(log.bytes(), id.bytes(), hash.bytes()),
                ByteBuffer.allocate(Integer.BYTES).putInt(chunk.length).array())));
  }

  /** Deletes an attachment. A crash may leave an incomplete attachment. */
  void delete(ScopeId log, Digest id) {
    for (Entry rest = entry(log, id); rest.chunks > 0; rest = entry(log, id)) {
      Map<Digest, Integer> page = new LinkedHashMap<>();
      store
          .indexes()
          .scan(
              INDEX,
              RowKeys.concat(log.bytes(), id.bytes()),
              START,
              (key, value) -> {
                page.put(Digest.of(idAt(key, 2)), ByteBuffer.wrap(value).getInt());
                return page.size() < DELETED_PER_BATCH;
              });
      List<IndexRow> rows = new ArrayList<>();
      for (Digest hash : page.keySet()) {
        rows.add(IndexRow.delete(CHUNKS, RowKeys.concat(hash.bytes(), log.bytes(), id.bytes())));
        rows.add(IndexRow.delete(INDEX, RowKeys.concat(log.bytes(), id.bytes(), hash.bytes())));
      }
      long freed = page.values().stream().mapToLong(Integer::longValue).sum();
      write(
          log,
          id,
          page.size() < DELETED_PER_BATCH
              ? new Entry(0, 0, 0)
              : new Entry(rest.bytes - freed, rest.chunks - page.size(), rest.declaredBytes),
          rows);
    }
  }

  /** Deletes one attachment of a database, and returns false if the database had none. */
  boolean deleteAny(ScopeId log) {
    Optional<byte[]> key = firstKey(SETS, log.bytes(), START);
    key.ifPresent(found -> delete(log, Digest.of(idAt(found, 1))));
    return key.isPresent();
  }

  /** Returns the first database with attachments at or after a key. */
  Optional<ScopeId> firstDatabase(byte[] from) {
    return firstKey(SETS, START, from).map(key -> ScopeId.of(idAt(key, 0)));
  }

  /** Returns a key between a database and the next database. */
  static byte[] keyAfter(ScopeId log) {
    byte[] greatest = new byte[ID_BYTES + 1];
    Arrays.fill(greatest, (byte) 0xff);
    return RowKeys.concat(log.bytes(), greatest);
  }

  private void write(ScopeId log, Digest id, Entry entry, List<IndexRow> chunkRows) {
    long total = chargedBytes(log) - entry(log, id).chargedBytes() + entry.chargedBytes();
    byte[] key = RowKeys.concat(log.bytes(), id.bytes());
    List<IndexRow> rows = new ArrayList<>(chunkRows);
    rows.add(
        entry.chunks == 0 ? IndexRow.delete(SETS, key) : IndexRow.put(SETS, key, entry.value()));
    totals.remove(log); // A failed commit may have been applied.
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));
    if (total > 0) {
      totals.put(log, total);
    }
  }

  private Optional<byte[]> firstKey(String table, byte[] prefix, byte[] from) {
    List<byte[]> keys = new ArrayList<>(1);
    store.indexes().scan(table, prefix, from, (key, value) -> !keys.add(key));
    return keys.stream().findFirst();
  }

  private static byte[] idAt(byte[] key, int index) {
    return Arrays.copyOfRange(key, index * ID_BYTES, (index + 1) * ID_BYTES);
  }
}
