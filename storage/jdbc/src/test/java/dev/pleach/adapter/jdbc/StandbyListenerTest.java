package dev.pleach.adapter.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the standby notifications of {@link JdbcStoreProvider}. */
@Tag("integration")
class StandbyListenerTest {
  private final String url = PostgresServer.url();
  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final List<Boolean> states = new CopyOnWriteArrayList<>();

  @AfterEach
  void interruptStandby() {
    executor.shutdownNow();
  }

  private Store open(String schema) {
    Settings settings = Settings.NONE.with("url", url).with("schema", schema);
    return new JdbcStoreProvider().open(settings.with("standby", "true"), states::add);
  }

  @Test
  void open_anotherStoreHoldsTheSchema_reportsStandbyUntilTheTakeover() throws Exception {
    Future<Store> standby;
    try (Store active = open("listener_takeover")) {
      assertThat(states).isEmpty();
      standby = executor.submit(() -> open("listener_takeover"));
      await().until(() -> states.equals(List.of(true)));
    }

    standby.get().close();

    assertThat(states).containsExactly(true, false);
  }

  @Test
  void open_connectionIsLost_reportsNoStandbyUntilItReconnects() throws SQLException {
    try (Store active = open("listener_lost");
        Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      var _ = executor.submit(() -> open("listener_lost"));
      await().until(() -> states.equals(List.of(true)));

      statement.execute(
          "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
              + " WHERE application_name = 'pleach standby listener_lost'");

      await().until(() -> states.equals(List.of(true, false, true)));
      executor.shutdownNow();
      await().until(executor::isTerminated);
    }
  }
}
