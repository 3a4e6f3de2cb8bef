package dev.pleach.adapter.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that sorting and grouping the rows of a batch does not change the result. */
@Tag("integration")
class SortedRowsTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final int LONG_VALUE_BYTES = 2_000;

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(ints = {1, Table.GROUP_ROWS, 3 * Table.GROUP_ROWS, 1_000})
  void commit_repeatedKeysDeletionsAndLongValues_equalsWritingInOrder(int rowsPerBatch)
      throws SQLException {
    Random random = new Random(rowsPerBatch);
    Path file = folder.resolve("pleach.db");
    Map<String, String> expected = new HashMap<>();
    try (Store store = SqliteStore.open(file)) {
      for (int batch = 0; batch < 10; batch++) {
        List<IndexRow> rows = new ArrayList<>();
        for (int i = 0; i < rowsPerBatch; i++) {
          IndexRow row = randomRow(random);
          rows.add(row);
          expected.remove(HEX.formatHex(row.key()));
          row.value()
              .ifPresent(value -> expected.put(HEX.formatHex(row.key()), HEX.formatHex(value)));
        }
        var _ = store.commit(new Batch(List.of(), List.of(), rows, List.of()));
        assertThat(readAll(store)).isEqualTo(expected);
      }
    }
    try (Session session = Session.open(file)) {
      assertThat(session.queryLong("SELECT count(*) FROM long_values"))
          .as("A replaced long value is deleted.")
          .isEqualTo(
              expected.values().stream().filter(hex -> hex.length() > LONG_VALUE_BYTES).count());
    }
  }

  private static IndexRow randomRow(Random random) {
    byte[] key = {(byte) random.nextInt(256)};
    int kind = random.nextInt(8);
    byte[] value = new byte[kind == 0 ? LONG_VALUE_BYTES : random.nextInt(20)];
    random.nextBytes(value);
    return kind == 1 ? IndexRow.delete("rows", key) : IndexRow.put("rows", key, value);
  }

  private static Map<String, String> readAll(Store store) {
    Map<String, String> rows = new HashMap<>();
    store
        .indexes()
        .scan(
            "rows",
            new byte[0],
            new byte[0],
            (key, value) -> rows.put(HEX.formatHex(key), HEX.formatHex(value)) == null);
    return rows;
  }
}
