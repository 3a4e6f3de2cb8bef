package dev.pleach.browser.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests that no file contains deleted data after a compaction. */
class PageStoreCompactionTest {
  private static final String SECRET = "SECRET";
  private static final int ROWS = 600;

  private static PageStore open(SimulatedDisk disk) {
    return PageStore.open(disk.open(), PageStoreCrashTest.SMALL);
  }

  private static String contents(SimulatedDisk disk) {
    return disk.files.stream()
        .map(file -> new String(file.current, ISO_8859_1))
        .collect(Collectors.joining());
  }

  private static Batch batch(IndexRow row) {
    return new Batch(List.of(), List.of(), List.of(row), List.of());
  }

  /** Writes rows to both a store and a reference map. */
  private static final class ModelledStore {
    final TreeMap<String, String> all = new TreeMap<>();
    final PageStore store;

    ModelledStore(PageStore store) {
      this.store = store;
    }

    void put(String key, String value) {
      all.put(key, value);
      store.commit(batch(IndexRow.put("x", key.getBytes(ISO_8859_1), value.getBytes(ISO_8859_1))));
    }

    void delete(String key) {
      all.remove(key);
      store.commit(batch(IndexRow.delete("x", key.getBytes(ISO_8859_1))));
    }

    void assertMatches(PageStore other) {
      TreeMap<String, String> found = new TreeMap<>();
      other
          .indexes()
          .scan(
              "x",
              new byte[0],
              new byte[0],
              (key, value) ->
                  found.put(new String(key, ISO_8859_1), new String(value, ISO_8859_1)) == null);
      assertThat(found).isEqualTo(all);
    }
  }

  @Property(tries = 60)
  void compaction_withWritesBetweenSteps_removesDeletedDataFromFiles(@ForAll long seed) {
    Random random = new Random(seed);
    SimulatedDisk disk = new SimulatedDisk();
    ModelledStore rows = new ModelledStore(open(disk));
    int secretsPerTen = 1 + random.nextInt(10);
    for (int i = random.nextInt(2 * ROWS); i >= 0; i--) {
      boolean hasSecret = i == 0 || random.nextInt(10) < secretsPerTen;
      rows.put(
          random.nextInt(ROWS) + (hasSecret && random.nextBoolean() ? SECRET : ""),
          (hasSecret ? SECRET : "public").repeat(1 + random.nextInt(i % 50 == 1 ? 3_000 : 20)));
    }
    for (String key : List.copyOf(rows.all.keySet())) {
      if (key.contains(SECRET)) {
        rows.delete(key);
      } else if (rows.all.get(key).contains(SECRET)) {
        rows.put(key, "new");
      }
    }
    assertThat(contents(disk).contains(SECRET))
        .as("the files contain the secret before the compaction")
        .isTrue();

    Compaction compaction = rows.store.tree().compaction();
    int writesMax = random.nextBoolean() ? 1 : 20;
    while (compaction.step()) {
      for (int i = random.nextInt(writesMax); i > 0; i--) {
        rows.put(String.valueOf(random.nextInt(ROWS)), "later".repeat(random.nextInt(20)));
      }
    }

    SimulatedDisk later = disk.afterPowerLoss(random);
    assertThat(contents(later).indexOf(SECRET)).as("the position of the secret").isNegative();
    rows.assertMatches(rows.store);
    rows.assertMatches(open(later));
  }

  @Test
  void compact_afterDeletions_shrinksFiles() {
    SimulatedDisk disk = new SimulatedDisk();
    ModelledStore rows = new ModelledStore(open(disk));
    for (int i = 0; i < ROWS; i++) {
      rows.put("k" + i, "v".repeat(1_000));
    }
    for (int i = 10; i < ROWS; i++) {
      rows.delete("k" + i);
    }
    rows.store.compact();
    assertThat(rows.store.bytes()).hasValue(disk.bytes());
    assertThat(disk.bytes()).isLessThan(ROWS * 1_000 / 6);
    rows.assertMatches(rows.store);
  }

  private static Compactor watch(PageStore store, VirtualScheduler scheduler) {
    return new Compactor(store, scheduler, () -> CompletableFuture.completedFuture(null));
  }

  @Test
  void compactor_documentRemovedBeforeRestart_compactsAutomatically() {
    SimulatedDisk disk = new SimulatedDisk();
    PageStore store = open(disk);
    AuthorId author = AuthorId.of(new byte[32]);
    DocumentId document = DocumentId.of(new byte[32]);
    Block block =
        Block.append(author, document, Optional.empty(), List.of(), 1, SECRET.getBytes(ISO_8859_1));
    Frontier heads = Frontier.of(List.of(block.cid()));
    VirtualScheduler scheduler = VirtualScheduler.create();
    Compactor first = watch(store, scheduler);
    store.commit(
        new Batch(
            List.of(new SignedBlock(block, Optional.empty())),
            List.of(new HeadMove(document, Frontier.EMPTY, heads)),
            List.of(),
            List.of()));
    assertThat(scheduler.pendingDelays()).isEmpty();
    store.commit(
        new Batch(
            List.of(),
            List.of(new HeadMove(document, heads, Frontier.EMPTY)),
            List.of(),
            List.of(),
            List.of(block.cid())));
    assertThat(scheduler.pendingDelays()).containsExactly(Compactor.DELAY);
    first.close();
    assertThat(scheduler.pendingDelays()).isEmpty();
    assertThat(contents(disk)).contains(SECRET);

    watch(open(disk), scheduler);
    assertThat(scheduler.runUntil(scheduler::isIdle, Duration.ofDays(1))).isTrue();
    assertThat(contents(disk)).doesNotContain(SECRET);

    watch(open(disk), scheduler);
    assertThat(scheduler.pendingDelays()).as("no compaction is due any more").isEmpty();
  }
}
