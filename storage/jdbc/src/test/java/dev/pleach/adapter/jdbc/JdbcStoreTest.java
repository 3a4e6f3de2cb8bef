package dev.pleach.adapter.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Frontier;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Provider;
import dev.pleach.port.Settings;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import dev.pleach.port.StoreProvider;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the settings, schema locking, scans and error handling of {@link JdbcStore}. */
@Tag("integration")
class JdbcStoreTest {
  private static final int ROWS = 500;

  private final StoreProvider provider = Provider.named(StoreProvider.class, "postgres");

  @BeforeAll
  static void requireServer() {
    PostgresServer.url();
  }

  private static Settings settings(String schema) {
    return Settings.NONE
        .with("directory", "unused")
        .with("url", PostgresServer.url())
        .with("schema", schema);
  }

  @Test
  @Tag("smoke")
  void open_twoSchemasInOneDatabase_storesAreIsolated() {
    try (Store alice = provider.open(settings("alice"));
        Store bob = provider.open(settings("bob"))) {
      alice.commit(Batch.ofStates(List.of(StateRecord.put("name", new byte[] {1}))));
      assertThat(alice.states().get("name")).contains(new byte[] {1});
      assertThat(bob.states().get("name")).isEmpty();
    }
  }

  @Test
  void compact_allRowsDeleted_reclaimsDiskSpace() {
    try (Store store = provider.open(settings("vacuumed"))) {
      List<byte[]> keys = rows(0).indexRows().stream().map(IndexRow::key).toList();
      List<IndexRow> put = keys.stream().map(key -> IndexRow.put("x", key, new byte[999])).toList();
      store.commit(new Batch(List.of(), List.of(), put, List.of()));
      List<IndexRow> deleted = keys.stream().map(key -> IndexRow.delete("x", key)).toList();
      store.commit(new Batch(List.of(), List.of(), deleted, List.of()));
      long before = store.bytes().orElseThrow();
      // VACUUM keeps the rows while an older snapshot exists, such as that of the server's ANALYZE.
      await()
          .untilAsserted(
              () -> {
                store.compact();
                assertThat(store.bytes().orElseThrow()).isPositive().isLessThan(before);
              });
    }
  }

  @Test
  void scan_visitorWritesAndScans_seesOneSnapshot() {
    try (Store store = provider.open(settings("scanned"))) {
      store.commit(rows(0));
      List<byte[]> seen = new ArrayList<>();
      store
          .indexes()
          .scan(
              "x",
              new byte[0],
              new byte[0],
              (key, value) -> {
                if (seen.size() % 100 == 0) {
                  store.commit(rows(seen.size() / 100 + 1));
                  assertThat(values(store)).containsOnly(seen.size() / 100 + 1).hasSize(ROWS);
                }
                assertThat(value).containsExactly(0);
                return seen.add(key);
              });
      assertThat(seen).hasSize(ROWS).isSortedAccordingTo(Arrays::compareUnsigned);
    }
  }

  private static Batch rows(int value) {
    List<IndexRow> rows = new ArrayList<>();
    for (int i = 0; i < ROWS; i++) {
      rows.add(
          IndexRow.put("x", new byte[] {(byte) (i >> 8), (byte) i}, new byte[] {(byte) value}));
    }
    return new Batch(List.of(), List.of(), rows, List.of());
  }

  private static List<Integer> values(Store store) {
    List<Integer> values = new ArrayList<>();
    store.indexes().scan("x", new byte[0], new byte[0], (key, value) -> values.add((int) value[0]));
    return values;
  }

  @Test
  void open_schemaInUse_throwsUntilFirstStoreCloses() {
    try (Store first = provider.open(settings("held"))) {
      assertThatThrownBy(
              () ->
                  JdbcStore.open(
                      new UrlConnectionSource(PostgresServer.url(), Optional.empty()), "held", 1))
          .isInstanceOf(StoreInUseException.class)
          .hasMessageContaining("held");
    }
    provider.open(settings("held")).close();
  }

  /** The check for a pooler asks for a second connection. */
  @Test
  void open_connectionLimitOfOne_isNotMistakenForPooler() throws SQLException {
    Sql.execute(
        PostgresServer.url(),
        "CREATE ROLE limited LOGIN CONNECTION LIMIT 1; CREATE SCHEMA AUTHORIZATION limited");
    String url = PostgresServer.url().replace("user=postgres", "user=limited");
    try (Store store = JdbcStore.open(url, "limited")) {
      assertThat(store.commit(rows(1))).isEqualTo(new CommitResult.Committed());
    }
  }

  @Test
  void open_fsyncOff_throws() throws Exception {
    try (EmbeddedPostgres server = EmbeddedPostgres.start()) {
      assertThatThrownBy(() -> JdbcStore.open(server.getPostgresDatabase(), "pleach"))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("fsync");
    }
  }

  @Test
  void open_newerFormat_throws() throws SQLException {
    provider.open(settings("later")).close();
    try (Connection connection = DriverManager.getConnection(PostgresServer.url());
        Statement statement = connection.createStatement()) {
      statement.executeUpdate("UPDATE later.store SET format = 7");
    }
    assertThatThrownBy(() -> provider.open(settings("later")))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("format 7");
  }

  @Test
  void commit_corruptHeads_failsOnlyForThatDocument() throws SQLException {
    DocumentId document = DocumentId.of(new byte[32]);
    HeadMove move = new HeadMove(document, Frontier.EMPTY, Frontier.EMPTY);
    try (Store store = provider.open(settings("damaged"));
        Connection connection = DriverManager.getConnection(PostgresServer.url());
        PreparedStatement corruptInsert =
            connection.prepareStatement("INSERT INTO damaged.heads VALUES (?, ?)")) {
      corruptInsert.setBytes(1, document.bytes());
      corruptInsert.setBytes(2, new byte[64]); // the same head twice
      corruptInsert.executeUpdate();
      assertThatThrownBy(
              () -> store.commit(new Batch(List.of(), List.of(move), List.of(), List.of())))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining(document.hex());
      assertThat(store.commit(rows(1))).isEqualTo(new CommitResult.Committed());
    }
  }

  @Test
  void commit_interruptedThread_succeedsAndPreservesInterrupt() {
    try (Store store = provider.open(settings("interrupted"))) {
      Thread.currentThread().interrupt();
      store.commit(Batch.ofStates(List.of(StateRecord.put("name", new byte[] {1}))));
      assertThat(store.states().get("name")).contains(new byte[] {1});
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void open_invalidSettings_throwsWithRemedy() {
    Settings good = Settings.NONE.with("url", PostgresServer.url());
    assertThatThrownBy(() -> provider.open(Settings.NONE)).hasMessageContaining("'url'");
    assertThatThrownBy(() -> provider.open(good.with("url", "localhost")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("jdbc:postgresql://");
    assertThatThrownBy(() -> provider.open(good.with("schema", "My Node")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'My Node'");
    assertThatThrownBy(() -> provider.open(good.with("password", "secret")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'password'")
        .hasMessageNotContaining("secret");
    assertThatThrownBy(() -> provider.open(good.with("encryptionKey", "00")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("encrypt the disk of the database server");
  }

  @Test
  void open_serverUnreachable_failsImmediately() throws IOException {
    String unusedAddress;
    try (ServerSocket closedSoon = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      unusedAddress = "127.0.0.1:" + closedSoon.getLocalPort();
    }
    assertThatThrownBy(
            () -> JdbcStore.open("jdbc:postgresql://" + unusedAddress + "/pleach", "pleach"))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining(unusedAddress);
  }
}
