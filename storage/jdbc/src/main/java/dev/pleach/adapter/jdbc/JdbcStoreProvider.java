package dev.pleach.adapter.jdbc;

import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreProvider;
import java.util.Optional;

/**
 * Opens PostgreSQL stores under the provider name {@code postgres}. The settings are {@code url}
 * (required), such as {@code jdbc:postgresql://localhost/pleach}; {@code schema}, which must differ
 * for each node and defaults to {@code pleach}; and {@code user}. The password comes from the
 * environment variable {@code PGPASSWORD} or the file {@code ~/.pgpass}, where other users of the
 * machine cannot see it.
 *
 * <p>With {@code standby=true}, several stores share one schema, and one of them is active at a
 * time. {@link #open} then waits until no other store has the schema open and the server responds,
 * or throws if the thread is interrupted. The store retains the schema until the store closes or
 * {@linkplain Store#givenUp relinquishes the schema}, or until the server has received nothing from
 * the store for {@code silenceSeconds}, 10 by default.
 *
 * <p>A node passes its peer id as {@code peerId}. The store records the first such id, and refuses
 * any other id unless the setting {@code adopt} names the recorded id.
 */
public final class JdbcStoreProvider implements StoreProvider {
  private static final String URL = "url";
  private static final String USER = "user";
  private static final String SCHEMA = "schema";
  private static final String STANDBY = "standby";
  private static final String SILENCE = "silenceSeconds";
  private static final String PEER_ID = "peerId";
  private static final String ADOPT = "adopt";

  @Override
  public String name() {
    return "postgres";
  }

  @Override
  public Store open(Settings settings) {
    return open(settings, _ -> {});
  }

  @Override
  public Store open(Settings settings, StandbyListener listener) {
    UrlConnectionSource server = server(settings);
    Optional<SchemaOwner> owner = owner(settings);
    Store store;
    if (settings.isOn(STANDBY, false)) {
      int silenceSeconds = settings.number(SILENCE, Standby.SILENCE_SECONDS);
      store =
          JdbcStore.openAsStandby(
              server, schema(settings), new Standby(silenceSeconds, listener, owner));
    } else if (settings.find(SILENCE).isPresent()) {
      throw new IllegalArgumentException("the setting '" + SILENCE + "' needs standby=true");
    } else {
      store = JdbcStore.open(server, schema(settings), ConnectionPool.RECONNECT_TIMEOUT_SECONDS);
    }
    owner.ifPresent(node -> node.claim(store, schema(settings)));
    return store;
  }

  /** Opens a snapshot in a read-only transaction. Commits to the snapshot stay in memory. */
  @Override
  public Store openSnapshot(Settings settings) {
    return SnapshotStore.open(server(settings), new Layout(schema(settings)), owner(settings));
  }

  private static String schema(Settings settings) {
    return settings.find(SCHEMA).orElse("pleach");
  }

  private static Optional<SchemaOwner> owner(Settings settings) {
    return settings.find(PEER_ID).map(id -> new SchemaOwner(id, settings.find(ADOPT)));
  }

  private static UrlConnectionSource server(Settings settings) {
    if (settings.find(ENCRYPTION_KEY).isPresent()) {
      throw new IllegalArgumentException(
          "the store 'postgres' does not encrypt, so the setting '"
              + ENCRYPTION_KEY
              + "' is refused: encrypt the disk of the database server, and open a data directory"
              + " without a password");
    }
    settings.allowOnly(DIRECTORY, URL, USER, SCHEMA, STANDBY, SILENCE, PEER_ID, ADOPT);
    return new UrlConnectionSource(settings.require(URL), settings.find(USER));
  }
}
