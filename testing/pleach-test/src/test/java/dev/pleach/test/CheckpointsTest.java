package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Update;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.kernel.store.Compression;
import dev.pleach.simulator.CrashPoint;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that checkpoints are used, and that no stale, damaged or half-written checkpoint changes a
 * result.
 */
@Tag("long")
@Tag("extended")
class CheckpointsTest {
  private static final String TABLE = "checkpoint";
  private static final int EDITS = 270;
  private static final Filter ID = Filter.eq("_id", "x");

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice ann = network.device("ann");

  @AfterEach
  void close() {
    network.close();
  }

  private static Database database(TestDevice device) {
    return device.pleach().databases().get(0);
  }

  private static Collection notes(TestDevice device) {
    return database(device).collection("notes");
  }

  private void create(Database database) {
    database
        .createCollection("notes")
        .insertOne(Document.of("_id", "x", "count", 0, "memo", "top secret"));
  }

  private static void add(TestDevice device, int times) {
    IntStream.range(0, times).forEach(i -> notes(device).updateOne(ID, Update.inc("count", 1)));
  }

  private void assertCount(long expected) {
    assertThat(notes(ann).findOne(ID).orElseThrow().get("count")).contains(Value.of(expected));
  }

  private TestDevice addWriter() {
    TestDevice bob = network.device("bob");
    bob.pleach().join(database(ann).members().invite(InviteTerms.of(Role.WRITE)).link());
    network.settle();
    return bob;
  }

  private List<IndexRow> rows(String table) {
    List<IndexRow> rows = new ArrayList<>();
    ann.disk()
        .copy()
        .open()
        .indexes()
        .scan(
            table,
            new byte[0],
            new byte[0],
            (key, value) -> rows.add(IndexRow.put(table, key, value)));
    return rows;
  }

  private void restartWith(List<IndexRow> rows) {
    ann.stop();
    ann.disk().open().commit(new Batch(List.of(), List.of(), rows, List.of()));
    ann.disk().closeStore();
    ann.start();
  }

  private static List<IndexRow> damaged(List<IndexRow> rows) {
    return rows.stream().map(row -> IndexRow.put(row.index(), row.key(), new byte[9])).toList();
  }

  private List<String> findings() {
    return StoreCheck.run(ann.disk().copy().open(), blocks -> {}).findings();
  }

  private boolean checkpointContains(String text) {
    return rows(TABLE).stream()
        .map(row -> Compression.inflate(row.value().orElseThrow(), 0, 1 << 20).orElseThrow())
        .anyMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(text));
  }

  @Test
  void checkpointFromBeforeARevocation_isIgnored() {
    create(ann.pleach().privateDatabase("shop"));
    TestDevice cat = network.device("cat");
    cat.pleach().join(database(ann).members().invite(InviteTerms.of(Role.ADMIN)).link());
    TestDevice bob = addWriter();
    network.partition(cat);
    add(bob, EDITS);
    network.pass(Duration.ofMinutes(1));
    List<IndexRow> stale = rows(TABLE);
    assertThat(stale).isNotEmpty();
    database(cat).members().removeDevice(bob.peerId());
    network.heal();
    network.settle();

    restartWith(stale);
    add(ann, 1);

    assertCount(1);
  }

  @Test
  void purgeAndErase_removeTheValuesFromTheCheckpoint() {
    create(ApiBridge.createDatabase(ann.pleach()));
    notes(ann).updateOne(ID, Update.editText("memo", 10, 0, "!"));
    notes(ann).updateOne(ID, Update.set("memo", "second value"));
    add(ann, EDITS);
    network.settle();
    assertThat(checkpointContains("top secret")).isTrue();

    notes(ann).purgeHistory(ID);
    assertThat(checkpointContains("top secret")).isFalse();
    network.settle();
    assertThat(checkpointContains("top secret")).isFalse();
    assertThat(checkpointContains("second value")).isTrue();
    assertThat(findings()).isEmpty();

    notes(ann).erase(ID);
    assertThat(rows(TABLE)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void damagedRootOrPages_areReportedAndRebuilt(int firstDamagedRow) {
    create(ApiBridge.createDatabase(ann.pleach()));
    add(ann, 2 * EDITS);
    network.settle();
    restartWith(damaged(rows(TABLE).stream().skip(firstDamagedRow).toList()));
    assertThat(findings()).singleElement().asString().contains("checkpoint", "damaged");

    add(ann, 1);
    network.settle();

    assertCount(2 * EDITS + 1);
    assertThat(findings()).isEmpty();
  }

  @Test
  void verify_checkpointWithAnotherValue_isReported() {
    create(ApiBridge.createDatabase(ann.pleach()));
    add(ann, EDITS);
    network.settle();
    IndexRow root = rows(TABLE).get(0);
    byte[] changed =
        new String(
                Compression.inflate(root.value().orElseThrow(), 0, 1 << 20).orElseThrow(),
                StandardCharsets.ISO_8859_1)
            .replace("top secret", "top SECRET")
            .getBytes(StandardCharsets.ISO_8859_1);
    System.arraycopy(
        Digest.sha256(Arrays.copyOfRange(changed, 32, changed.length)).bytes(), 0, changed, 0, 32);

    restartWith(List.of(IndexRow.put(TABLE, root.key(), Compression.deflate(changed))));

    assertThat(findings()).singleElement().asString().contains("differs from its blocks");
  }

  @ParameterizedTest
  @EnumSource
  void crashAtEachWriteOfTheUpgrade_losesNothing(CrashPoint point) {
    create(ApiBridge.createDatabase(ann.pleach()));
    add(ann, EDITS);
    ann.crash();
    assertThat(rows(TABLE)).isEmpty();
    DeviceSnapshot beforeUpgrade = ann.snapshot();
    ann.start();
    boolean hasCrashed = true;
    for (int write = 1; hasCrashed; write++) {
      ann.restore(beforeUpgrade);
      add(ann, 1);
      ann.crashAtWrite(write, point);
      network.pass(Duration.ofMinutes(1));
      hasCrashed = !ann.isRunning();
      network.recover();
      add(ann, 1);
      network.settle();
      assertCount(EDITS + 2);
      assertThat(rows(TABLE)).isNotEmpty();
      assertThat(findings()).isEmpty();
    }
  }

  @Test
  void lateEdit_thatNeedsADamagedPage_isMerged() {
    create(ann.pleach().privateDatabase("shop"));
    TestDevice bob = addWriter();
    network.partition(bob);
    notes(bob).updateOne(ID, Update.set("count", 1_000));
    add(ann, 2 * EDITS);
    network.pass(Duration.ofMinutes(1));
    restartWith(damaged(rows(TABLE).stream().skip(1).toList()));
    assertCount(2 * EDITS);

    network.heal();
    network.settle();

    assertCount(1_000 + 2 * EDITS);
  }
}
