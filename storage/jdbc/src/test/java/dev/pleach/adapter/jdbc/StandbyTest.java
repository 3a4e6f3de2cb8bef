package dev.pleach.adapter.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.Settings;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests failover between stores that share one schema. */
@Tag("integration")
class StandbyTest {
  private static final Standby STANDBY = new Standby(Standby.SILENCE_SECONDS);

  private final String url = PostgresServer.url();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @AfterEach
  void interruptStandbys() {
    threads.shutdownNow();
  }

  private Settings settings(String schema) {
    return Settings.NONE.with("url", url).with("schema", schema).with("standby", "true");
  }

  private static Store open(Settings settings) {
    return new JdbcStoreProvider().open(settings);
  }

  private static Batch put(String name) {
    return Batch.ofStates(List.of(StateRecord.put(name, new byte[] {1})));
  }

  /**
   * Opens a standby store in the background, and returns when the server lists the store as waiting
   * for the lock.
   */
  private Future<Store> startStandby(String schema) throws SQLException {
    Future<Store> opened = threads.submit(() -> open(settings(schema)));
    try (Connection connection = DriverManager.getConnection(url);
        PreparedStatement waitingQuery =
            connection.prepareStatement(
                "SELECT 1 FROM pg_stat_activity WHERE application_name = ? AND query LIKE '%try%'")) {
      waitingQuery.setString(1, "pleach standby " + schema);
      await("the standby waits").until(() -> opened.isDone() || hasRow(waitingQuery));
    }
    assertThat(opened).isNotDone();
    return opened;
  }

  private static boolean hasRow(PreparedStatement statement) throws SQLException {
    try (ResultSet rows = statement.executeQuery()) {
      return rows.next();
    }
  }

  @Test
  void activeStoreCloses_standbyTakesOverWithAllData() throws Exception {
    Store first = open(settings("turns"));
    Future<Store> waiting = startStandby("turns");
    first.commit(put("first"));
    first.close();
    try (Store second = waiting.get()) {
      assertThat(second.states().get("first")).isPresent();
      assertThat(second.commit(put("second"))).isEqualTo(new CommitResult.Committed());
    }
    assertThat(first.givenUp().toCompletableFuture()).isNotDone();
  }

  @Test
  void activeStoreLosesConnectionWhileIdle_givesUpAndNeverWritesAgain() throws Exception {
    FaultInjectingConnections connections = new FaultInjectingConnections(url);
    try (Store first = JdbcStore.openAsStandby(connections, "ousted", STANDBY)) {
      Future<Store> waiting = startStandby("ousted");
      connections.goOffline();
      connections.goOnline();
      waiting.get().close(); // the lock is free again, and nothing was written in between
      assertThat(first.givenUp().toCompletableFuture().get()).contains("given up", "ousted");
      assertThatThrownBy(() -> first.commit(put("late"))).hasMessageContaining("given up");
      assertThatThrownBy(() -> first.states().get("late")).isInstanceOf(StoreException.class);
    }
    try (Store next = open(settings("ousted"))) {
      assertThat(next.states().get("late")).isEmpty();
    }
  }

  @Test
  void commit_connectionLost_throwsAndReportsInDoubtCommit() {
    FaultInjectingConnections connections = new FaultInjectingConnections(url);
    try (Store first = JdbcStore.openAsStandby(connections, "doubt", STANDBY)) {
      connections.failNextTransaction(FaultInjectingConnections.FailurePoint.AFTER, () -> {});
      assertThatThrownBy(() -> first.commit(put("unheard")))
          .hasMessageContaining("may have been committed");
      assertThat(first.givenUp().toCompletableFuture()).isDone();
    }
    try (Store next = open(settings("doubt"))) {
      assertThat(next.states().get("unheard")).isPresent();
    }
  }

  /**
   * The idle store is opened first, so without heartbeats it would lose its lock before the silent
   * session does.
   */
  @Tag("long")
  @Test
  void silenceTimeout_silentSessionLosesLock_idleStoreKeepsLock() throws Exception {
    Standby brief = new Standby(Standby.SILENCE_SECONDS_MIN);
    UrlConnectionSource server = new UrlConnectionSource(url, Optional.empty());
    try (Store idle = JdbcStore.openAsStandby(server, "idle", brief)) {
      LockedSession silent = brief.awaitLock(new ConnectionPool(server, 1), new Layout("mute"));
      open(settings("mute")).close();
      assertThat(ConnectionPool.isAlive(silent.connection())).isFalse();
      assertThat(idle.commit(put("still"))).isEqualTo(new CommitResult.Committed());
    }
  }

  @Test
  void open_serverStillStarting_waitsForServer() {
    AtomicInteger attempts = new AtomicInteger();
    ConnectionPool.Attempt<Connection> late =
        () -> {
          if (attempts.incrementAndGet() == 1) {
            throw new SQLException("the database system is starting up", "57P03");
          }
          return DriverManager.getConnection(url);
        };
    try (Store store = JdbcStore.openAsStandby(late, "late", STANDBY)) {
      assertThat(store.commit(put("name"))).isEqualTo(new CommitResult.Committed());
    }
  }

  @Test
  void open_interruptedWhileWaiting_throws() throws Exception {
    try (Store first = open(settings("ended"))) {
      Future<Store> waiting = startStandby("ended");
      threads.shutdownNow();
      assertThatThrownBy(waiting::get).hasCauseInstanceOf(StoreException.class);
      assertThat(first.commit(put("name"))).isEqualTo(new CommitResult.Committed());
    }
  }

  @Test
  void open_invalidSettings_throwsImmediately() {
    Settings good = settings("bad");
    assertThatThrownBy(() -> open(good.with("url", url.replace("user=postgres", "user=nobody"))))
        .hasMessageContaining("nobody");
    assertThatThrownBy(() -> open(good.with("silenceSeconds", "3")))
        .hasMessageContaining("between 4 and 3600, got 3");
    assertThatThrownBy(() -> open(good.with("silenceSeconds", "3601")))
        .hasMessageContaining("got 3601");
    assertThatThrownBy(() -> open(good.with("silenceSeconds", "9").with("standby", "false")))
        .hasMessageContaining("needs standby=true");
  }
}
