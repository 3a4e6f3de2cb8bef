package dev.pleach.browser.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreKey;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;

/**
 * Tests a store against a reference map across crashes. Acknowledged commits must survive, and all
 * other commits must be atomic. The store is encrypted if the seed is odd.
 */
@PropertyDefaults(tries = 25)
class PageStoreCrashTest {
  /**
   * Limits that are small enough for a few hundred rows to pass through logs, segments and merges.
   */
  static final Limits SMALL = new Limits(8 << 10, 256, 4 << 10, 512, 4 << 10);

  private static final int ROWS = 400;
  private static final int COMMITS = 150;
  private static final byte[] ANY = {};

  @Property
  void open_afterKillAtAnyByte_containsAcknowledgedCommits(@ForAll long seed) {
    new Scenario(seed).run(false);
  }

  @Property
  void open_afterPowerLossAtAnyByte_containsAcknowledgedCommits(@ForAll long seed) {
    new Scenario(seed).run(true);
  }

  /** Runs a sequence of processes on one disk, and kills each process at a random point. */
  private static final class Scenario {
    private final Random random;
    private final Optional<StoreKey> storeKey;
    private SimulatedDisk disk = new SimulatedDisk();
    private TreeMap<String, String> rows = new TreeMap<>();

    Scenario(long seed) {
      random = new Random(seed);
      storeKey = seed % 2 == 0 ? Optional.empty() : PageStoreEncryptionTest.KEY;
    }

    void run(boolean hasPowerLosses) {
      int processCount = 1 + random.nextInt(6);
      for (int process = 0; process < processCount; process++) {
        disk.killAfter(random.nextInt(1 << (8 + random.nextInt(12))));
        TreeMap<String, String> next = runProcess();
        disk = hasPowerLosses ? disk.afterPowerLoss(random) : disk.afterKill();
        PageStore store = PageStore.open(disk.open(), SMALL, storeKey);
        TreeMap<String, String> found = readAllRows(store);
        assertThat(found).isIn(rows, next);
        rows = found;
      }
    }

    /** Runs one process. Returns the rows that the last attempted commit would have produced. */
    private TreeMap<String, String> runProcess() {
      TreeMap<String, String> next = rows;
      try {
        PageStore store = PageStore.open(disk.open(), SMALL, storeKey);
        for (int i = 0; i < COMMITS; i++) {
          List<IndexRow> changes = randomChanges();
          next = withChanges(changes);
          disk.setCapacity(
              random.nextInt(8) == 0 ? disk.bytes() + random.nextInt(300) : Long.MAX_VALUE);
          if (random.nextInt(20) == 0) {
            disk.failFlushAfter(random.nextInt(4));
          }
          if (tryCommit(store, changes)) {
            rows = next;
          }
          if (random.nextInt(25) == 0) {
            compact(store);
          }
          if (random.nextInt(10) == 0) {
            assertThat(readAllRows(store)).isEqualTo(rows);
          }
        }
      } catch (SimulatedDisk.Killed e) {
        return next;
      }
      return next;
    }

    private static void compact(PageStore store) {
      try {
        store.compact();
      } catch (StoreException e) {
        assertThat(e).hasMessageStartingWith("the disk ");
      }
    }

    private static boolean tryCommit(PageStore store, List<IndexRow> changes) {
      try {
        store.commit(new Batch(List.of(), List.of(), changes, List.of()));
        return true;
      } catch (StoreException e) {
        assertThat(e)
            .hasMessageMatching("this change was not saved \\(the disk .*\\): free up space .*");
        return false;
      }
    }

    private List<IndexRow> randomChanges() {
      List<IndexRow> changes = new ArrayList<>();
      int deletions = random.nextInt(4);
      for (int i = random.nextInt(12); i >= 0; i--) {
        byte[] key = String.valueOf(random.nextInt(ROWS)).repeat(3).getBytes(UTF_8);
        byte[] value = new byte[random.nextInt(10) == 0 ? random.nextInt(1_500) : 20];
        random.nextBytes(value);
        changes.add(
            random.nextInt(4) < deletions
                ? IndexRow.delete("x", key)
                : IndexRow.put("x", key, value));
      }
      return changes;
    }

    private TreeMap<String, String> withChanges(List<IndexRow> changes) {
      TreeMap<String, String> changed = new TreeMap<>(rows);
      for (IndexRow row : changes) {
        String key = HEX.formatHex(row.key());
        row.value()
            .ifPresentOrElse(
                value -> changed.put(key, HEX.formatHex(value)), () -> changed.remove(key));
      }
      return changed;
    }

    /** Returns all rows, and asserts that both scan directions and lookups agree. */
    private static TreeMap<String, String> readAllRows(PageStore store) {
      TreeMap<String, String> up = new TreeMap<>();
      TreeMap<String, String> down = new TreeMap<>();
      store.indexes().scan("x", ANY, ANY, (key, value) -> addUnique(up, key, value));
      store.indexes().scanDown("x", new byte[] {-1}, (key, value) -> addUnique(down, key, value));
      assertThat(down).isEqualTo(up);
      up.forEach(
          (key, value) ->
              assertThat(store.indexes().get("x", HEX.parseHex(key)).map(HEX::formatHex))
                  .contains(value));
      return up;
    }

    private static boolean addUnique(TreeMap<String, String> rows, byte[] key, byte[] value) {
      assertThat(rows.put(HEX.formatHex(key), HEX.formatHex(value))).isNull();
      return true;
    }
  }

  private static final HexFormat HEX = HexFormat.of();
}
