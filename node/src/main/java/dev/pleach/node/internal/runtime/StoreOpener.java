package dev.pleach.node.internal.runtime;

import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Provider;
import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreInUseException;
import dev.pleach.port.StoreProvider;
import dev.pleach.replica.internal.StoredMarks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the store that {@code --store} selects for a data directory. */
public record StoreOpener(DataDirectory directory, NodeAdapters.AdapterSpec spec) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreOpener.class);
  private static final String POSTGRES = "postgres";
  private static final List<String> DIRECTORY_STORES =
      List.of(NodeAdapters.ROCKSDB, NodeAdapters.SQLITE);

  /**
   * An open store, and the keys for opening a replica on the store.
   *
   * @param store the store, which the caller must close
   */
  public record Opened(Store store, KeyStore keys) {}

  static StoreOpener ofDefaultStore(DataDirectory directory) {
    return new StoreOpener(
        directory, new NodeAdapters.AdapterSpec(NodeAdapters.STORE, Settings.NONE));
  }

  /**
   * Returns the store for a node that hosts the databases of users. A new host on Linux gets
   * RocksDB, which needs less disk space than SQLite. On Windows, a virus scanner can make RocksDB
   * read-only.
   */
  public NodeAdapters.AdapterSpec specForHost() {
    boolean isNew = spec.name().equals(NodeAdapters.STORE) && existingStores().isEmpty();
    return isNew && System.getProperty("os.name", "").equals("Linux")
        ? new NodeAdapters.AdapterSpec(NodeAdapters.ROCKSDB, spec.settings())
        : spec;
  }

  /** Returns the names of the stores in the directory. The first one is the directory's default. */
  List<String> existingStores() {
    return DIRECTORY_STORES.stream()
        .filter(name -> Files.exists(directory.path().resolve(entryOf(name))))
        .toList();
  }

  /** Returns the entry that a node with the given store creates in its data directory. */
  private static String entryOf(String store) {
    return switch (store) {
      case NodeAdapters.ROCKSDB -> "store";
      case NodeAdapters.SQLITE -> "pleach.db";
      default -> "keys";
    };
  }

  /** Opens or creates the store for a node, which may wait as a standby. */
  Store openForNode(StoreProvider.StandbyListener listener) {
    encryptSqliteStore();
    return provider().open(settings(), listener);
  }

  /**
   * Encrypts an SQLite store that is older than the directory's password, as RocksDB does by
   * itself. This also completes an encryption that a crash has interrupted. An encrypted store
   * stays unchanged.
   */
  private void encryptSqliteStore() {
    Path file = directory.path().resolve(entryOf(NodeAdapters.SQLITE));
    if (name().equals(NodeAdapters.SQLITE) && Files.exists(file)) {
      directory.keyStore().ifPresent(keys -> SqliteStore.encrypt(file, keys.storeKey()));
    }
  }

  /** Opens or creates the store for a command, which never waits as a standby. */
  public Store open() {
    Map<String, String> values = new HashMap<>(settings().values());
    if (name().equals(POSTGRES)) {
      values.remove("standby");
      values.remove("silenceSeconds");
    }
    encryptSqliteStore();
    return provider().open(new Settings(values));
  }

  /** Opens a store that a node has used before, for reading. Also works on a read-only disk. */
  public Store openExisting() {
    requireExisting();
    return needsSnapshot() ? provider().openSnapshot(settings()) : open();
  }

  /**
   * Opens a snapshot with a copy of the device's keys, so that nothing in the directory changes.
   * The snapshot writes as the device's author, so its blocks must not leave the process.
   */
  public Opened openSnapshot() {
    requireExisting();
    KeyStore keys = directory.copyOfKeys();
    return forReplica(provider().openSnapshot(settings()), keys);
  }

  /** The replica logs the upgrade of a snapshot like the upgrade of the data directory. */
  private static Opened forReplica(Store snapshot, KeyStore keys) {
    if (!hasCurrentFormat(snapshot)) {
      LOG.info(
          "only a temporary copy of the store is upgraded; the data directory keeps its format");
    }
    return new Opened(snapshot, keys);
  }

  private static boolean hasCurrentFormat(Store store) {
    return store.states().get(StoredMarks.formatRecord().name()).isPresent();
  }

  private void requireExisting() {
    Path path = directory.path();
    if (!Files.isDirectory(path)) {
      throw new Failures.BadInputException("no data directory '" + path + "'");
    }
    if (!Files.exists(path.resolve(entryOf(name())))) {
      throw new Failures.BadInputException(
          ("'%s' is not the data directory of a node with the store '%s': pass the same --data,"
                  + " and the same --store or --config, as to 'pleach start'")
              .formatted(path, name()));
    }
  }

  /**
   * Opens the store like {@link #openExisting}, or a snapshot if a running node uses the store. A
   * store of an earlier format is also opened as a snapshot, because opening a replica would
   * upgrade the store, and the release that wrote the store could then no longer start.
   */
  public Opened openExistingOrSnapshot() {
    try {
      Store store = openExisting();
      if (needsSnapshot()) {
        return forReplica(store, directory.snapshotKeys());
      }
      if (hasCurrentFormat(store)) {
        return new Opened(store, directory.keys());
      }
      store.close();
    } catch (StoreInUseException _) {
      // The snapshot reads the store of the running node.
    }
    return forReplica(provider().openSnapshot(settings()), directory.snapshotKeys());
  }

  /**
   * Opening a PostgreSQL store would create a missing schema, and keep a standby from taking over.
   */
  private boolean needsSnapshot() {
    return name().equals(POSTGRES) || !Files.isWritable(directory.path());
  }

  /** Refuses a second store in one directory, because the node would seem to have lost its data. */
  private String name() {
    List<String> existing = existingStores();
    if (spec.name().equals(NodeAdapters.STORE)) {
      return existing.isEmpty() ? NodeAdapters.SQLITE : existing.getFirst();
    }
    if (DIRECTORY_STORES.contains(spec.name())
        && !existing.isEmpty()
        && !existing.contains(spec.name())) {
      throw new Failures.BadInputException(
          ("'%s' has the store '%s', not '%s': omit --store and the setting 'store', or export the"
                  + " data and import the archive into a new directory")
              .formatted(directory.path(), existing.getFirst(), spec.name()));
    }
    return spec.name();
  }

  private StoreProvider provider() {
    return Provider.named(StoreProvider.class, name());
  }

  private Settings settings() {
    Settings settings = spec.settings().with(StoreProvider.DIRECTORY, directory.path().toString());
    if (directory.keyStore().isPresent()) {
      settings =
          settings.with(StoreProvider.ENCRYPTION_KEY, directory.keyStore().get().storeKey().hex());
    }
    // Other providers reject a setting that they do not know.
    return name().equals(POSTGRES)
        ? settings.with("peerId", new PeerId(directory.keys().peerKey().publicKey()).toString())
        : settings;
  }
}
