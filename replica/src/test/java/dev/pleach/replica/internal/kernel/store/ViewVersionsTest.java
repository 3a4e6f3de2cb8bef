package dev.pleach.replica.internal.kernel.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.Value;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.internal.SnapshotExpiredException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class ViewVersionsTest {
  private static final String TABLE = StoreSchema.Tables.VIEW_ROWS;
  private static final byte[] VIEW = new byte[16];
  private static final int KEYS = 12;

  /** A view whose keys and values are numbers, and a map with the same content. */
  private static final class Fixture {
    final Store store = InMemStore.create();
    final ViewVersions versions = new ViewVersions(store.indexes());
    final TreeMap<Integer, Integer> model = new TreeMap<>();
    final Random random;
    final AtomicLong processBytes = new AtomicLong();

    Fixture(long seed) {
      random = new Random(seed);
      versions.add(ScopeId.of(new byte[32]), VIEW, true, false);
    }

    Batch nextBatch() {
      List<IndexRow> rows = new ArrayList<>();
      for (int i = random.nextInt(4); i >= 0; i--) {
        int key = random.nextInt(KEYS);
        int value = random.nextInt(3);
        if (value == 0 && model.remove(key) != null) {
          rows.add(IndexRow.delete(TABLE, key(key)));
        } else {
          rows.add(IndexRow.put(TABLE, key(key), new byte[] {(byte) value}));
          if (model.put(key, value) == null) {
            rows.add(IndexRow.put(StoreSchema.Tables.VIEW_ROWS_BY_DOCUMENT, key(key), new byte[0]));
          }
        }
      }
      return new Batch(List.of(), List.of(), rows, List.of());
    }

    void write() {
      var _ = versions.commit(nextBatch(), store::commit);
    }

    /** Also commits after each visited row. */
    void assertShows(ViewVersions.Reader reader, TreeMap<Integer, Integer> expected) {
      SnapshotRows rows = reader.rows(Value.of(VIEW));
      int bound = random.nextInt(KEYS);
      List<Map.Entry<Integer, Integer>> found = new ArrayList<>();
      BiPredicate<byte[], byte[]> visitor =
          (key, value) -> {
            write();
            return found.add(Map.entry((int) key[VIEW.length], (int) value[0]));
          };
      rows.scanDown(TABLE, VIEW, key(bound), visitor);
      Collections.reverse(found);
      rows.scan(TABLE, VIEW, key(bound), visitor);

      assertThat(found).isEqualTo(new ArrayList<>(expected.entrySet()));
      assertThat(rows.count(TABLE, key(0), key(bound))).isEqualTo(expected.headMap(bound).size());
      assertThat(rows.get(TABLE, key(bound)).map(value -> (int) value[0]))
          .isEqualTo(Optional.ofNullable(expected.get(bound)));
    }
  }

  private static byte[] key(int number) {
    byte[] key = new byte[VIEW.length + 32];
    key[VIEW.length] = (byte) number;
    return key;
  }

  @Property(tries = 300)
  void open_atAnyMomentOfACommit_showsWhatTheStoreShowedThen(@ForAll long seed) {
    Fixture view = new Fixture(seed);
    Map<ViewVersions.Reader, TreeMap<Integer, Integer>> readers = new LinkedHashMap<>();
    Consumer<TreeMap<Integer, Integer>> mayOpen =
        state -> {
          if (view.random.nextInt(4) == 0) {
            readers.put(
                view.versions.open(Long.MAX_VALUE, view.processBytes), new TreeMap<>(state));
          }
        };
    for (int i = 0; i < 10; i++) {
      TreeMap<Integer, Integer> before = new TreeMap<>(view.model);
      var _ =
          view.versions.commit(
              view.nextBatch(),
              batch -> {
                mayOpen.accept(before);
                CommitResult result = view.store.commit(batch);
                mayOpen.accept(view.model);
                return result;
              });
      mayOpen.accept(view.model);
    }

    List<ViewVersions.Reader> shuffled = new ArrayList<>(readers.keySet());
    Collections.shuffle(shuffled, view.random);
    for (ViewVersions.Reader reader : shuffled) {
      view.assertShows(reader, readers.get(reader));
      reader.close();
    }
    assertThat(view.versions.bytes()).isZero();
    assertThat(view.processBytes).hasValue(0);
  }

  @Property(tries = 100)
  void open_failedCommitReachesTheStoreLater_showsOneState(@ForAll long seed) {
    Fixture view = new Fixture(seed);
    view.write();
    TreeMap<Integer, Integer> before = new TreeMap<>(view.model);
    ViewVersions.Reader first = view.versions.open(Long.MAX_VALUE, view.processBytes);
    Batch late = view.nextBatch();
    TreeMap<Integer, Integer> after = new TreeMap<>(view.model);
    assertThatThrownBy(
            () ->
                view.versions.commit(
                    late,
                    batch -> {
                      throw new StoreException("the connection was lost");
                    }))
        .isInstanceOf(StoreException.class);

    ViewVersions.Reader inDoubt = view.versions.open(Long.MAX_VALUE, view.processBytes);
    var _ = view.store.commit(late);
    ViewVersions.Reader second = view.versions.open(Long.MAX_VALUE, view.processBytes);

    if (!before.equals(after)) {
      assertThatThrownBy(() -> inDoubt.rows(Value.of(VIEW)).get(TABLE, key(0)))
          .isInstanceOf(SnapshotExpiredException.class);
    }
    view.assertShows(first, before);
    view.assertShows(second, after);
  }

  @Test
  void commit_readersAreNeverClosed_keepsTheLogWithinTheirLimit() {
    Fixture view = new Fixture(1);
    ViewVersions.Reader forgotten = view.versions.open(20_000, view.processBytes);
    for (int i = 0; i < 500; i++) {
      var _ = view.versions.open(20_000, view.processBytes);
      view.write();
      assertThat(view.versions.bytes()).isLessThanOrEqualTo(20_000);
    }

    assertThatThrownBy(() -> forgotten.rows(Value.of(VIEW)).get(TABLE, key(0)))
        .isInstanceOf(SnapshotExpiredException.class);
  }

  @Test
  void commit_sameRowsChangeOften_keepsOneEntryPerRow() {
    Fixture view = new Fixture(1);
    view.write();
    TreeMap<Integer, Integer> expected = new TreeMap<>(view.model);
    ViewVersions.Reader reader = view.versions.open(Long.MAX_VALUE, view.processBytes);
    for (int i = 0; i < 500; i++) {
      ViewVersions.Reader brief = view.versions.open(Long.MAX_VALUE, view.processBytes);
      view.write();
      brief.close();
    }

    assertThat(view.versions.bytes()).isLessThan(KEYS * 3L * UndoLog.ENTRY_BYTES);
    view.assertShows(reader, expected);
  }
}
