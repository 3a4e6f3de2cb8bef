package dev.pleach.docdb.internal.store;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.dag.codec.CborReader;
import dev.pleach.dag.codec.CborWriter;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.StateRecord;
import dev.pleach.port.StateStore;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Encodes and decodes the state records in which a node stores the metadata of its databases. All
 * values are DAG-CBOR. All hashes are SHA-256 in hex.
 *
 * <ul>
 *   <li>{@code docdb/database/} and the hash of the database id → a list that contains the id (32
 *       bytes) of a public database.
 *   <li>{@code docdb/closed/} and the hash of the database id → the same list for a private
 *       database.
 *   <li>{@code docdb/named/} and the hash of a name → a list of the name and the address of the
 *       database that has this name on this device (both strings).
 *   <li>{@code docdb/archived/} and the hash of the database id → the secret with which devices
 *       join from an archive of the database (32 bytes, not a list).
 *   <li>{@code docdb/hosts/} and the hash of the database id → a list of the addresses (strings) of
 *       the nodes that host the database.
 *   <li>{@code docdb/indexes/} and the id of a collection's scope in hex → a list of the indexes of
 *       the collection, each a list of its paths (strings).
 *   <li>{@code docdb/words/} and the scope id in hex → the same list for the text index. This
 *       record is separate, because releases without text indexes would mistake a text index for an
 *       ordinary index.
 *   <li>{@code docdb/schema/} and the scope id in hex → the schema (a map) that this node enforces
 *       in the collection.
 *   <li>{@code docdb/dropped/}, the hash of the database id, {@code /}, and the hash of a
 *       collection's name → a list that contains the name (string). The collection is evicted from
 *       this device, although the catalogue lists it.
 *   <li>{@code docdb/kept/} and the hash of the database id → a list of the patterns (strings) of
 *       the collections that sync automatically. Without this record, all collections sync.
 *   <li>{@code docdb/asked/}, the hash of the database id, {@code /}, and the hash of a
 *       collection's name → a list of the name (string) and whether the initial sync has finished
 *       (boolean). The collection is local regardless of the patterns.
 * </ul>
 */
public final class Records {
  private static final String DATABASE = StoreSchema.PUBLIC_DATABASES;
  private static final String CLOSED = StoreSchema.PRIVATE_DATABASES;
  private static final String NAMED = StoreSchema.DATABASE_NAMES;
  private static final String ARCHIVED = StoreSchema.ARCHIVE_SECRETS;
  private static final String INDEXES = StoreSchema.INDEXES;
  private static final String WORDS = StoreSchema.TEXT_INDEXES;
  private static final String SCHEMA = StoreSchema.SCHEMAS;
  private static final String DROPPED = StoreSchema.EVICTED_COLLECTIONS;
  private static final String KEPT = StoreSchema.SYNC_PATTERNS;
  private static final String ASKED = StoreSchema.REQUESTED_COLLECTIONS;
  private static final String HOSTS = StoreSchema.HOSTS;
  private static final int VALUE_BYTES_MAX = 2_048;
  private static final int ID_BYTES = 32;

  private Records() {}

  public static StateRecord database(DatabaseId database) {
    byte[] value =
        CborWriter.write(40, writer -> writer.startList(1).bytes(database.bytes()).endList());
    return StateRecord.put(kind(database) + hash(database), value);
  }

  public static StateRecord noDatabase(DatabaseId database) {
    return StateRecord.delete(kind(database) + hash(database));
  }

  private static String kind(DatabaseId database) {
    return database.isClosed() ? CLOSED : DATABASE;
  }

  public static boolean isJoined(StateStore states, DatabaseId database) {
    return states.get(kind(database) + hash(database)).isPresent();
  }

  public static StateRecord named(String name, DatabaseId database) {
    Value value = Value.of(List.of(Value.of(name), Value.of(database.address())));
    return StateRecord.put(NAMED + hash(name), DagCbor.encode(value));
  }

  public static StateRecord notNamed(String name) {
    return StateRecord.delete(NAMED + hash(name));
  }

  public static Optional<DatabaseId> named(StateStore states, String name) {
    String record = NAMED + hash(name);
    return states.get(record).map(value -> DatabaseId.parse(text(record, value, 1)));
  }

  /**
   * Returns the names of the databases by address. Each database has one name, unless the process
   * crashed while the database was being renamed.
   */
  public static Map<String, List<String>> names(StateStore states) {
    Map<String, List<String>> found = new HashMap<>();
    states.forEach(
        NAMED,
        (record, value) ->
            found
                .computeIfAbsent(text(record, value, 1), any -> new ArrayList<>(1))
                .add(text(record, value, 0)));
    return found;
  }

  private static String text(String record, byte[] value, int item) {
    return ((Value.Text) items(record, value).get(item)).value();
  }

  /**
   * Returns the name of the record that stores the secret for the archives of a private database.
   */
  public static String archived(DatabaseId database) {
    return ARCHIVED + hash(database);
  }

  /** Returns the name of the record that lists the nodes that host a database. */
  public static String hosts(DatabaseId database) {
    return HOSTS + hash(database);
  }

  public static StateRecord hosts(String name, Set<PeerAddress> hosts) {
    Value all = Value.of(hosts.stream().map(PeerAddress::text).sorted().map(Value::of).toList());
    return StateRecord.put(name, DagCbor.encode(all));
  }

  public static Set<PeerAddress> hosts(String name, Optional<byte[]> value) {
    return value.stream()
        .flatMap(bytes -> items(name, bytes).stream())
        .map(one -> new PeerAddress(((Value.Text) one).value()))
        .collect(Collectors.toSet());
  }

  public static StateRecord dropped(DatabaseId database, String collection) {
    byte[] value = CborWriter.write(64, writer -> writer.startList(1).text(collection).endList());
    return StateRecord.put(about(DROPPED, database, collection), value);
  }

  public static StateRecord notDropped(DatabaseId database, String collection) {
    return StateRecord.delete(about(DROPPED, database, collection));
  }

  public static StateRecord asked(DatabaseId database, String collection, boolean hasArrived) {
    Value value = Value.of(List.of(Value.of(collection), Value.of(hasArrived)));
    return StateRecord.put(about(ASKED, database, collection), DagCbor.encode(value));
  }

  public static StateRecord notAsked(DatabaseId database, String collection) {
    return StateRecord.delete(about(ASKED, database, collection));
  }

  /**
   * Returns the requested collections, each with a flag that is true if the initial sync has
   * finished.
   */
  public static Map<String, Boolean> asked(StateStore states, DatabaseId database) {
    Map<String, Boolean> found = new HashMap<>();
    states.forEach(
        ASKED + hash(database) + "/",
        (name, value) -> {
          List<Value> items = items(name, value);
          found.put(((Value.Text) items.get(0)).value(), ((Value.Bool) items.get(1)).value());
        });
    return found;
  }

  public static StateRecord kept(DatabaseId database, CollectionPatterns patterns) {
    Value all = Value.of(patterns.texts().stream().map(Value::of).toList());
    return patterns.equals(CollectionPatterns.ALL)
        ? StateRecord.delete(kept(database))
        : StateRecord.put(kept(database), DagCbor.encode(all));
  }

  /**
   * Returns the name of the record that stores the patterns of the collections that sync
   * automatically.
   */
  public static String kept(DatabaseId database) {
    return KEPT + hash(database);
  }

  public static CollectionPatterns kept(String name, Optional<byte[]> value) {
    return value
        .map(bytes -> items(name, bytes).stream().map(one -> ((Value.Text) one).value()).toList())
        .map(CollectionPatterns::new)
        .orElse(CollectionPatterns.ALL);
  }

  public static List<Value> items(String name, byte[] value) {
    return DagCbor.decode(value, value.length)
        .value()
        .filter(Value.ListValue.class::isInstance)
        .map(all -> ((Value.ListValue) all).values())
        .orElseThrow(() -> new CorruptDataException("state record " + name + " is corrupt"));
  }

  /** Returns the name of the record that stores the index definitions of a collection. */
  public static String indexes(ScopeId collection) {
    return INDEXES + collection.hex();
  }

  /** Returns the name of the record that stores the text index definition of a collection. */
  public static String words(ScopeId collection) {
    return WORDS + collection.hex();
  }

  public static StateRecord indexes(String name, List<Index> indexes) {
    Value all =
        Value.of(
            indexes.stream()
                .map(index -> Value.of(index.paths().stream().map(Value::of).toList()))
                .toList());
    return indexes.isEmpty()
        ? StateRecord.delete(name)
        : StateRecord.put(name, DagCbor.encode(all));
  }

  public static List<Index> indexes(String name, byte[] value) {
    return items(name, value).stream().map(paths -> index(paths, name.startsWith(WORDS))).toList();
  }

  private static Index index(Value stored, boolean isText) {
    List<String> paths =
        ((Value.ListValue) stored)
            .values().stream().map(path -> ((Value.Text) path).value()).toList();
    return isText ? Index.text(paths.toArray(String[]::new)) : Index.of(paths);
  }

  /** Returns the name of the record that stores the schema of a collection. */
  public static String schema(ScopeId collection) {
    return SCHEMA + collection.hex();
  }

  public static StateRecord schema(String name, Document schema) {
    byte[] value = DagCbor.encode(schema.toValue());
    if (value.length > StateRecord.VALUE_BYTES_MAX) {
      throw new InvalidQueryException(
          "a schema of "
              + value.length
              + " bytes as DAG-CBOR, at most "
              + StateRecord.VALUE_BYTES_MAX
              + " are allowed");
    }
    return schema.isEmpty() ? StateRecord.delete(name) : StateRecord.put(name, value);
  }

  public static Document schema(String name, byte[] value) {
    return DagCbor.decode(value, value.length)
        .value()
        .filter(Value.MapValue.class::isInstance)
        .map(schema -> ApiBridge.mergedDocument((Value.MapValue) schema))
        .orElseThrow(() -> new CorruptDataException("state record " + name + " is corrupt"));
  }

  public static List<DatabaseId> databases(StateStore states) {
    List<DatabaseId> found = new ArrayList<>();
    states.forEach(DATABASE, (name, value) -> found.add(DatabaseId.of(id(name, value))));
    states.forEach(CLOSED, (name, value) -> found.add(DatabaseId.closed(id(name, value))));
    return found;
  }

  private static byte[] id(String name, byte[] value) {
    return read(name, value, reader -> reader.bytesOf("database id", ID_BYTES));
  }

  public static Set<String> dropped(StateStore states, DatabaseId database) {
    Set<String> found = new HashSet<>();
    states.forEach(
        DROPPED + hash(database) + "/",
        (name, value) -> found.add(read(name, value, r -> r.text("name", VALUE_BYTES_MAX))));
    return found;
  }

  private static <T> T read(String name, byte[] value, Function<CborReader, T> item) {
    return DagCbor.decodeLenient(
            value,
            VALUE_BYTES_MAX,
            reader -> {
              reader.startList();
              T read = item.apply(reader);
              reader.endList();
              return read;
            })
        .value()
        .orElseThrow(() -> new CorruptDataException("state record " + name + " is corrupt"));
  }

  private static String about(String kind, DatabaseId database, String collection) {
    return kind + hash(database) + "/" + hash(collection);
  }

  private static String hash(String name) {
    return Digest.sha256(name.getBytes(StandardCharsets.UTF_8)).hex();
  }

  public static String hash(DatabaseId database) {
    return Digest.sha256(database.bytes()).hex();
  }
}
