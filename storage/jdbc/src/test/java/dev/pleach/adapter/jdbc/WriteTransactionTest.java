package dev.pleach.adapter.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreReleasedException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that commits are safe after a session has lost its lock or its settings unnoticed. */
@Tag("integration")
class WriteTransactionTest {
  private final String url = PostgresServer.url();

  /** The connections of the store under test. The first connection holds the lock. */
  private final List<Connection> connections = new CopyOnWriteArrayList<>();

  private Connection connect() throws SQLException {
    Connection connection = DriverManager.getConnection(url);
    connections.add(connection);
    return connection;
  }

  private void executeInLockedSession(String sql) throws SQLException {
    try (Statement statement = connections.get(0).createStatement()) {
      boolean _ = statement.execute(sql);
    }
  }

  private static Batch put(int value) {
    return Batch.ofStates(List.of(StateRecord.put("sales", new byte[] {(byte) value})));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commit_lockLostAndOtherStoreWrote_givesUpAndOverwritesNothing(boolean isStandby)
      throws SQLException {
    String schema = "unlocked_" + isStandby;
    try (Store outdated =
        isStandby
            ? JdbcStore.openAsStandby(this::connect, schema, new Standby(Standby.SILENCE_SECONDS))
            : JdbcStore.open(this::connect, schema, 30)) {
      outdated.commit(put(1));
      executeInLockedSession("SELECT pg_advisory_unlock_all()");
      try (Store other = JdbcStore.open(url, schema)) {
        other.commit(put(2));

        assertThatThrownBy(() -> outdated.commit(put(9)))
            .isInstanceOf(StoreReleasedException.class)
            .hasMessageContaining("another process has written to it")
            .hasMessageNotContaining("may have been committed");

        assertThat(outdated.givenUp().toCompletableFuture()).isDone();
        assertThat(other.states().get("sales")).contains(new byte[] {2});
        assertThat(other.commit(put(3))).isEqualTo(new CommitResult.Committed());
      }
    }
  }

  /** The competing transaction sets its id without a condition, as earlier releases do. */
  @Test
  void commit_competingTransactionCommitsMeanwhile_failsAndWritesNothing() throws SQLException {
    try (Store store = JdbcStore.open(url, "competing");
        Connection competitor = DriverManager.getConnection(url);
        Statement statement = competitor.createStatement()) {
      competitor.setAutoCommit(false);
      statement.execute("UPDATE competing.store SET last_commit = '" + new UUID(1, 1) + "'");
      CompletableFuture<CommitResult> commit =
          CompletableFuture.supplyAsync(() -> store.commit(put(1)));
      String blocked = "SELECT 1 FROM pg_locks WHERE locktype = 'transactionid' AND NOT granted";
      await().until(() -> !Sql.query(url, blocked).isEmpty());

      competitor.commit();

      assertThatThrownBy(commit::join).hasMessageContaining("another process has written to it");
      assertThat(Sql.query(url, "SELECT key FROM competing.states")).isEmpty();
    }
  }

  /**
   * A deferred trigger records the setting at the time of the commit. The trigger also raises a
   * warning, which the store must not mistake for a cancelled wait for a replica.
   */
  @ParameterizedTest
  @CsvSource({"off, on", "local, local", "remote_apply, remote_apply"})
  void commit_sessionChangesSynchronousCommit_overridesOnlyOff(String session, String expected)
      throws SQLException {
    String schema = "durable_" + session;
    try (Store store = JdbcStore.open(this::connect, schema, 30)) {
      Sql.execute(
          url,
          """
          CREATE TABLE NAME.seen (setting text);
          CREATE FUNCTION NAME.record_setting() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            INSERT INTO NAME.seen VALUES (current_setting('synchronous_commit'));
            RAISE WARNING 'an unrelated warning';
            RETURN NULL;
          END $$;
          CREATE CONSTRAINT TRIGGER at_commit AFTER UPDATE ON NAME.store INITIALLY DEFERRED
            FOR EACH ROW EXECUTE FUNCTION NAME.record_setting()
          """
              .replace("NAME", schema));
      executeInLockedSession("SET synchronous_commit = " + session);

      store.commit(put(1));

      assertThat(Sql.query(url, "SELECT setting FROM " + schema + ".seen"))
          .containsExactly(expected);
    }
  }
}
