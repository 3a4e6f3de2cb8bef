package dev.pleach.adapter.jdbc;

import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import dev.pleach.port.StoreProvider;

/**
 * Stores in PostgreSQL, by the name {@code postgres}. Settings: {@code url} (needed), such as
 * {@code jdbc:postgresql://localhost/pleach}; {@code schema}, one for each node, {@code pleach} by
 * default; {@code user}. The password comes from the environment variable {@code PGPASSWORD} or the
 * file {@code ~/.pgpass}, where other users of the machine do not see it.
 *
 * <p>With {@code standby=true} several stores take turns at one schema: {@link #open} waits until
 * no other holds it and the server answers, or throws once its thread is interrupted. The store
 * keeps the schema until it closes, {@linkplain Store#givenUp gives up}, or the server has not
 * heard of it for {@code silenceSeconds}, 10 by default.
 */
public final class JdbcStoreProvider implements StoreProvider {
  private static final String URL = "url";
  private static final String USER = "user";
  private static final String SCHEMA = "schema";
  private static final String STANDBY = "standby";
  private static final String SILENCE = "silenceSeconds";

  @Override
  public String name() {
    return "postgres";
  }

  @Override
  public Store open(Settings settings) {
    return open(settings, isStandby -> {});
  }

  @Override
  public Store open(Settings settings, StandbyListener listener) {
    if (settings.find(ENCRYPTION_KEY).isPresent()) {
      throw new IllegalArgumentException(
          "the store 'postgres' does not encrypt, so the setting '"
              + ENCRYPTION_KEY
              + "' is refused: encrypt the disk of the database server, and open a data directory"
              + " without a password");
    }
    settings.allowOnly(DIRECTORY, URL, USER, SCHEMA, STANDBY, SILENCE);
    ServerUrl server = new ServerUrl(settings.require(URL), settings.find(USER));
    String schema = settings.find(SCHEMA).orElse("pleach");
    if (settings.isOn(STANDBY, false)) {
      int silenceSeconds = settings.number(SILENCE, Standby.SILENCE_SECONDS);
      return JdbcStore.await(server, schema, new Standby(silenceSeconds, listener));
    }
    if (settings.find(SILENCE).isPresent()) {
      throw new IllegalArgumentException("the setting '" + SILENCE + "' needs standby=true");
    }
    return JdbcStore.open(server, schema, Connections.PATIENCE_SECONDS);
  }
}
