package dev.pleach.adapter.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Settings;
import dev.pleach.port.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests snapshots of a schema that another store writes to. */
@Tag("integration")
class SnapshotStoreTest {
  private static final byte[] ALL = {};

  private final JdbcStoreProvider provider = new JdbcStoreProvider();
  private final Settings settings =
      Settings.NONE.with("url", PostgresServer.url()).with("schema", "snapshot");

  private static IndexRow put(int key) {
    return IndexRow.put("rows", new byte[] {(byte) key}, new byte[1]);
  }

  private static void commit(Store store, List<IndexRow> rows) {
    store.commit(new Batch(List.of(), List.of(), rows, List.of()));
  }

  private static List<Integer> keys(Store store) {
    List<Integer> keys = new ArrayList<>();
    store.indexes().scan("rows", ALL, ALL, (key, value) -> keys.add((int) key[0]));
    return keys;
  }

  @Test
  void snapshotAndStore_bothCommit_seeOnlyTheirOwnCommits() {
    try (Store store = provider.open(settings)) {
      commit(store, IntStream.range(1, 100).mapToObj(SnapshotStoreTest::put).toList());
      try (Store snapshot = provider.openSnapshot(settings)) {
        commit(store, List.of(put(100)));
        assertThat(keys(snapshot)).hasSize(99);
        commit(
            snapshot, List.of(put(0), IndexRow.delete("rows", new byte[] {98}), put(99), put(101)));

        assertThat(keys(snapshot)).hasSize(100).startsWith(0, 1).endsWith(97, 99, 101);
        assertThat(snapshot.indexes().get("rows", new byte[] {98})).isEmpty();
        List<Integer> last = new ArrayList<>();
        snapshot
            .indexes()
            .scanDown(
                "rows",
                new byte[] {127},
                (key, value) -> last.add((int) key[0]) && last.size() < 3);
        assertThat(last).containsExactly(101, 99, 97);
      }
      assertThat(keys(store)).isEqualTo(IntStream.rangeClosed(1, 100).boxed().toList());
    }
  }
}
