package keyvalue;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.port.Entropy;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.View;
import dev.pleach.replica.ViewFunction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A durable key-value database built on Pleach, with an index that finds the keys for a value. */
public final class KeyValue implements AutoCloseable {
  private static final Path KEY = Path.of("key");
  private static final Path VALUE = Path.of("value");
  private static final String SECRET = "keyvalue/secret"; // The name of our own state record.

  private final Store store;
  private final Replica replica;
  private final ScopeMembership scope;
  private final View byValue;

  /** Opens the database in the given folder. */
  public KeyValue(java.nio.file.Path folder) {
    store = RocksStores.open(RocksStoreOptions.of(folder));
    replica =
        Replica.open(
            ReplicaPorts.of(store, FileKeyStore.in(folder)), // Add a transport to sync with peers.
            ReplicaOptions.defaults());
    scope = ScopeMembership.open(secret());
    await(replica.join(scope));
    byValue = await(replica.openView(scope.scopeId(), "by-value", 1, KeyValue::index));
  }

  /**
   * Loads or creates the scope secret. Anyone with the secret may read and write, so every peer
   * that shares the database needs it.
   */
  private ScopeSecret secret() {
    Optional<byte[]> known = await(replica.state(SECRET));
    byte[] secret = known.orElse(new byte[32]);
    if (known.isEmpty()) {
      Entropy.system().fill(secret);
      await(replica.putState(StateRecord.put(SECRET, secret)));
    }
    return ScopeSecret.of(secret);
  }

  private static void index(DocumentId id, DocumentSnapshot state, ViewFunction.Rows rows) {
    rows.put(bytes(text(state, VALUE)), bytes(text(state, KEY)));
  }

  /** Stores a value, and returns once the value is on disk. */
  public void put(String key, String value) {
    await(
        replica.edit(
            scope.document(key),
            (editor, now) -> editor.set(KEY, Value.of(key)).set(VALUE, Value.of(value))));
  }

  public void remove(String key) {
    await(replica.edit(scope.document(key), (editor, now) -> editor.clear()));
  }

  public Optional<String> get(String key) {
    return await(replica.read(scope.document(key).documentId()))
        .filter(DocumentSnapshot::exists)
        .map(state -> text(state, VALUE));
  }

  /**
   * Returns the keys that have the given value. Values longer than 960 bytes are not found, because
   * they are too long for the key of a view.
   */
  public List<String> keysWith(String value) {
    return byValue.get(bytes(value)).stream()
        .map(row -> new String(row.value(), StandardCharsets.UTF_8))
        .sorted()
        .toList();
  }

  private static String text(DocumentSnapshot state, Path field) {
    return state.get(field).map(value -> ((Value.Text) value).value()).orElse("");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Override
  public void close() {
    replica.close();
    store.close();
  }

  public static void main(String[] args) {
    try (KeyValue colours = new KeyValue(java.nio.file.Path.of("target", "colours"))) {
      colours.put("hedge", "green");
      colours.put("lawn", "green");
      colours.put("rose", "red");
      System.out.println("keys with the value green: " + colours.keysWith("green"));
    }
  }
}
