package dev.pleach.browser.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.browser.store.Receipts.CallId;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a receipt is stored atomically with the commits of its call. */
class ReceiptsTest {
  private static final CallId FIRST = new CallId("tab", 1);
  private static final CallId SECOND = new CallId("tab", 2);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final PageStore store = open(disk);

  private static PageStore open(SimulatedDisk disk) {
    return PageStore.open(disk.open(), PageStoreCrashTest.SMALL);
  }

  private static void put(PageStore store, String key, int bytes) {
    IndexRow row = IndexRow.put("x", key.getBytes(ISO_8859_1), new byte[bytes]);
    store.commit(new Batch(List.of(), List.of(), List.of(row), List.of()));
  }

  private static String commitTwice(PageStore store, CallId call, String result) {
    return store
        .receipts()
        .run(
            call,
            () -> {
              put(store, call.number() + "a", 200);
              put(store, call.number() + "b", 200);
              return result;
            });
  }

  private static int countRows(PageStore store) {
    List<byte[]> keys = new ArrayList<>();
    store.indexes().scan("x", new byte[0], new byte[0], (key, value) -> keys.add(key));
    return keys.size();
  }

  @Test
  void run_crashAtAnyPoint_keepsCommitsAndResultOrNeither() {
    Random random = new Random(1);
    for (int round = 0; round < 60; round++) {
      SimulatedDisk crashing = new SimulatedDisk();
      PageStore before = open(crashing);
      crashing.killAfter(random.nextInt(60_000));
      int acknowledged = 0;
      try {
        while (true) {
          before.receipts().removeBefore("tab", acknowledged);
          commitTwice(before, new CallId("tab", acknowledged), "done");
          acknowledged++;
        }
      } catch (SimulatedDisk.Killed e) {
        PageStore after =
            open(round % 2 == 0 ? crashing.afterKill() : crashing.afterPowerLoss(random));
        Optional<String> result = after.receipts().find(new CallId("tab", acknowledged));
        assertThat(result).isIn(Optional.empty(), Optional.of("done"));
        assertThat(countRows(after)).isEqualTo(2 * acknowledged + (result.isPresent() ? 2 : 0));
      }
    }
  }

  @Test
  void abort_otherTaskHasCommitted_leavesNoReceipt() {
    store
        .receipts()
        .run(
            FIRST,
            () -> {
              put(store, "other", 1);
              store.receipts().abort(FIRST);
              return "";
            });

    assertThat(store.receipts().find(FIRST)).isEmpty();
    PageStore reopened = open(disk.afterKill());
    assertThat(reopened.receipts().find(FIRST)).isEmpty();
    assertThat(countRows(reopened)).isEqualTo(1);
  }

  @Test
  void run_twoCommits_needsOneFlush() {
    PageStore large = PageStore.open(disk.open(), Limits.DEFAULTS);
    disk.failFlushAfter(1);
    commitTwice(large, FIRST, "done");

    assertThatThrownBy(() -> put(large, "next", 1)).hasMessageContaining("the disk fails");
  }

  @Test
  void run_noCommit_isStoredWithNextCall() {
    long written = disk.written();
    store.receipts().run(FIRST, () -> "nothing matched");
    assertThat(disk.written()).isEqualTo(written);

    commitTwice(store, SECOND, "done");
    assertThat(open(disk.afterKill()).receipts().find(FIRST)).contains("nothing matched");
  }

  @Test
  void run_noSpaceForResult_succeedsAndPreventsSecondExecution() {
    put(store, "first", 1);
    disk.setCapacity(disk.bytes() + 10_000);
    String result = "x".repeat(100_000);

    assertThat(commitTwice(store, FIRST, result)).isEqualTo(result);
    PageStore reopened = open(disk.afterKill());
    assertThat(reopened.receipts().find(FIRST)).contains(Receipts.UNKNOWN_RESULT);
    assertThat(countRows(reopened)).isEqualTo(3);
  }

  @Test
  void run_noSpaceForSecondCommit_keepsFirstCommitAndStaysUsable() {
    store
        .receipts()
        .run(
            FIRST,
            () -> {
              put(store, "small", 1);
              disk.setCapacity(disk.bytes());
              assertThatThrownBy(() -> put(store, "large", IndexRow.VALUE_BYTES_MAX))
                  .isInstanceOf(StoreException.class);
              return "failed";
            });
    disk.setCapacity(1 << 30);
    commitTwice(store, SECOND, "done");

    PageStore reopened = open(disk.afterKill());
    assertThat(reopened.receipts().find(FIRST)).contains("failed");
    assertThat(countRows(reopened)).isEqualTo(3);
  }

  private void runCallThatDefers(Runnable task) {
    store.whenDurable(
        () ->
            store
                .receipts()
                .run(
                    FIRST,
                    () -> {
                      put(store, "row", 1);
                      store.whenDurable(task);
                      return "done";
                    }));
  }

  @Test
  void whenDurable_duringCall_runsAfterCommit() {
    List<Integer> storedRows = new ArrayList<>();
    runCallThatDefers(() -> storedRows.add(countRows(open(disk.afterKill()))));

    assertThat(storedRows).containsExactly(1);
  }

  @Test
  void run_flushFails_exposesNoCommit() {
    List<String> sent = new ArrayList<>();
    disk.failFlushAfter(0);

    assertThatThrownBy(() -> runCallThatDefers(() -> sent.add("row")))
        .hasMessageContaining("was not saved");
    store.whenDurable(() -> sent.add("later"));
    assertThat(sent).isEmpty();
    assertThatThrownBy(() -> countRows(store)).isInstanceOf(StoreException.class);
    assertThat(countRows(open(disk.afterKill()))).isZero();
  }

  @Test
  void markStarted_afterRestart_reportsUnknownResult() {
    store.receipts().markStarted(FIRST);

    assertThat(open(disk.afterKill()).receipts().find(FIRST)).contains(Receipts.UNKNOWN_RESULT);
  }

  @Test
  void removeBefore_receiptInSegment_isRemovedWithNextCall() {
    commitTwice(store, FIRST, "done");
    store.tree().flushMemtable();
    store.receipts().removeBefore("tab", 2);
    commitTwice(store, new CallId("other", 1), "done");

    assertThat(open(disk.afterKill()).receipts().clients()).containsExactly("other");
  }

  @Test
  void compact_removesResultsFromFiles_andKeepsReceipts() {
    commitTwice(store, FIRST, "SECRET");
    commitTwice(store, SECOND, "SECRET");
    store.receipts().removeBefore("tab", 2);
    assertThat(disk.files).anyMatch(ReceiptsTest::hasSecret);

    store.compact();
    assertThat(disk.files).noneMatch(ReceiptsTest::hasSecret);
    assertThat(open(disk.afterKill()).receipts().find(SECOND)).contains(Receipts.UNKNOWN_RESULT);
  }

  private static boolean hasSecret(SimulatedDisk.File file) {
    return new String(file.current, ISO_8859_1).contains("SECRET");
  }
}
