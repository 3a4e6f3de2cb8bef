package dev.pleach.replica.internal.feature.attachment.hosting;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Hex;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.Hosts;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.kernel.access.LocalMemberLog;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.DeletionPermit;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/**
 * Stores the attachments that this replica hosts without their keys. A database is identified by
 * the scope of its member log. No chunk is shared between attachments, so that nobody can claim or
 * delete the chunks of another database. Must be used only on the engine thread, except for the
 * methods that read for an archive.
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

  /**
   * Identifies a hosted attachment.
   *
   * @param bytes the total length of its chunks, as a member has declared it
   */
  public record Upload(ScopeId log, Digest id, long bytes) {}

  private final Store store;
  private final Function<ScopeId, Optional<LocalMemberLog>> logs;
  private final Predicate<ScopeId> isBlocked;

  /** Caches the charged size of each database that has changed since the start. */
  private final Map<ScopeId, Long> totals = new HashMap<>();

  public HostedChunks(Store store, Scopes scopes) {
    this.store = store;
    this.isBlocked = scopes::isBlocked;
    this.logs =
        log ->
            scopes
                .find(log)
                .filter(ScopeMembership::isMemberLog)
                .flatMap(ScopeMembership::closedDatabase)
                .map(scopes.logs()::log);
  }

  /** Creates the tables of a store without a replica, which serve no peer. */
  public HostedChunks(Store store) {
    this.store = store;
    this.logs = _ -> Optional.empty();
    this.isBlocked = _ -> false;
  }

  /** Returns a peer's current role, or empty unless the scope is a joined member log. */
  Optional<Role> roleOf(PeerId peer, ScopeId log) {
    return logs.apply(log).flatMap(found -> found.state().role(peer.key()));
  }

  /**
   * Returns true if a peer has a right, or is another host of the database. No peer has a right
   * while the user of the database is blocked.
   */
  boolean allows(PeerId peer, ScopeId log, Predicate<Role> right) {
    if (isBlocked.test(log)) {
      return false;
    }
    return roleOf(peer, log).filter(right).isPresent()
        || logs.apply(log)
            .filter(found -> new Hosts(found.state()).mayExchange(found.self(), peer.key()))
            .isPresent();
  }

  /**
   * Returns true if another host has replaced this node. A current host is exempt, because that
   * host may move the database back to this node.
   */
  boolean isReplacedFor(PeerId peer, ScopeId log) {
    return logs.apply(log)
        .filter(
            found -> {
              Hosts hosts = new Hosts(found.state());
              return hosts.isReplaced(found.self()) && !hosts.current().containsKey(peer.key());
            })
        .isPresent();
  }

  /** Returns a chunk, if the peer may read a database that has the chunk. */
  public Optional<byte[]> findFor(PeerId peer, Digest hash) {
    try {
      for (Optional<byte[]> key = firstKey(CHUNKS, hash.bytes(), START);
          key.isPresent();
          key = firstKey(CHUNKS, hash.bytes(), RowKeys.concat(key.get(), new byte[1]))) {
        if (allows(peer, ScopeId.of(idAt(key.get(), 1)), Role::mayRead)) {
          return store.indexes().get(CHUNKS, key.get());
        }
      }
      return Optional.empty();
    } catch (CorruptDataException _) {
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
            (_, value) -> {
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

  /** Returns the total length of the chunks of an attachment, or 0 unless all are stored. */
  public long completeBytes(ScopeId log, Digest id) {
    Entry entry = entry(log, id);
    return entry.isComplete() ? entry.bytes : 0;
  }

  public List<Digest> completeIds(ScopeId log) {
    return list(log, "").entrySet().stream()
        .filter(Map.Entry::getValue)
        .map(one -> Digest.parse(one.getKey()))
        .toList();
  }

  /** Returns a page of the chunks of an attachment, in the order of their hashes. */
  List<Digest> chunksOf(ScopeId log, Digest id, Optional<Digest> after, int max) {
    byte[] prefix = RowKeys.concat(log.bytes(), id.bytes());
    List<Digest> page = new ArrayList<>();
    store
        .indexes()
        .scan(
            INDEX,
            prefix,
            after.map(hash -> RowKeys.concat(prefix, hash.bytes(), new byte[1])).orElse(START),
            (key, _) -> page.add(Digest.of(idAt(key, 2))) && page.size() < max);
    return page;
  }

  boolean contains(ScopeId log, Digest id, Digest hash) {
    return store
        .indexes()
        .get(INDEX, RowKeys.concat(log.bytes(), id.bytes(), hash.bytes()))
        .isPresent();
  }

  /**
   * Durably adds chunks to an attachment. A chunk that is already stored is replaced, which repairs
   * it.
   */
  public void add(Upload upload, List<byte[]> chunks) {
    ScopeId log = upload.log;
    Digest id = upload.id;
    Entry entry = entry(log, id);
    Map<Digest, byte[]> byHash = new LinkedHashMap<>();
    chunks.forEach(chunk -> byHash.put(Digest.sha256(chunk), chunk));
    List<IndexRow> rows = new ArrayList<>();
    for (Map.Entry<Digest, byte[]> chunk : byHash.entrySet()) {
      Digest hash = chunk.getKey();
      int length = chunk.getValue().length;
      rows.add(
          IndexRow.put(
              CHUNKS, RowKeys.concat(hash.bytes(), log.bytes(), id.bytes()), chunk.getValue()));
      if (!contains(log, id, hash)) {
        entry = new Entry(entry.bytes + length, entry.chunks + 1, upload.bytes);
        rows.add(
            IndexRow.put(
                INDEX,
                RowKeys.concat(log.bytes(), id.bytes(), hash.bytes()),
                ByteBuffer.allocate(Integer.BYTES).putInt(length).array()));
      }
    }
    write(log, id, entry, rows);
  }

  /** Returns the member logs of the databases that have hosted attachments, in ascending order. */
  public List<ScopeId> databases() {
    List<ScopeId> found = new ArrayList<>();
    for (Optional<ScopeId> next = firstDatabase(START);
        next.isPresent();
        next = firstDatabase(keyAfter(next.get()))) {
      found.add(next.get());
    }
    return found;
  }

  /** Visits the attachments of some databases for an archive, each with its number of chunks. */
  public void forEachUpload(List<ScopeId> databases, ObjLongConsumer<Upload> visitor) {
    for (ScopeId log : databases) {
      for (String hex : list(log, "").keySet()) {
        Entry entry = entry(log, Digest.parse(hex));
        visitor.accept(new Upload(log, Digest.parse(hex), entry.declaredBytes), entry.chunks);
      }
    }
  }

  /**
   * Visits the chunks of an attachment in groups for an archive, and returns how many are corrupt.
   */
  public long forEachGroup(Upload upload, Consumer<List<byte[]>> visitor) {
    long corrupt = 0;
    List<Digest> page =
        chunksOf(upload.log, upload.id, Optional.empty(), ChunkTable.CHUNKS_PER_BATCH);
    while (!page.isEmpty()) {
      List<byte[]> group = new ArrayList<>();
      for (Digest hash : page) {
        Optional<byte[]> chunk = readIntact(upload, hash);
        chunk.ifPresent(group::add);
        corrupt += chunk.isEmpty() && contains(upload.log, upload.id, hash) ? 1 : 0;
      }
      visitor.accept(group);
      page =
          chunksOf(
              upload.log,
              upload.id,
              Optional.of(page.get(page.size() - 1)),
              ChunkTable.CHUNKS_PER_BATCH);
    }
    return corrupt;
  }

  private Optional<byte[]> readIntact(Upload upload, Digest hash) {
    try {
      return store
          .indexes()
          .get(CHUNKS, RowKeys.concat(hash.bytes(), upload.log.bytes(), upload.id.bytes()))
          .filter(chunk -> Digest.sha256(chunk).equals(hash));
    } catch (CorruptDataException _) {
      return Optional.empty();
    }
  }

  /** Deletes an attachment. A crash may leave an incomplete attachment. */
  void delete(ScopeId log, Digest id, DeletionPermit permit) {
    permit.requireCovers(id.bytes());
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
  boolean deleteAny(ScopeId log, DeletionPermit permit) {
    Optional<byte[]> key = firstKey(SETS, log.bytes(), START);
    key.ifPresent(found -> delete(log, Digest.of(idAt(found, 1)), permit));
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
    store.indexes().scan(table, prefix, from, (key, _) -> !keys.add(key));
    return keys.stream().findFirst();
  }

  private static byte[] idAt(byte[] key, int index) {
    return Arrays.copyOfRange(key, index * ID_BYTES, (index + 1) * ID_BYTES);
  }
}
