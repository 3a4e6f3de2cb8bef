package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.replica.internal.kernel.store.Compression;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import dev.pleach.replica.internal.kernel.store.StoreSchema.Tables;
import dev.pleach.replica.internal.upgrade.FormerSchema;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedDisk;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the search of a disk finds a value that remains only in compressed rows. */
class DiskContainsTest {
  private static final Filter ID = Filter.eq("_id", "x");

  private final TestNetwork network = TestNetwork.of(1);
  private TestDevice ann;
  private String secret;

  /** The secret is so long that its compressed form needs several rows. */
  @BeforeEach
  void writeLongHistory() {
    byte[] random = new byte[IndexRow.VALUE_BYTES_MAX];
    SeededRandom.of(1).fill(random);
    secret = HexFormat.of().formatHex(random);
    NetworkInspector.useSmallThresholds(network);
    ann = network.device("ann");
    ApiBridge.createDatabase(ann.pleach())
        .createCollection("notes")
        .insertOne(Document.of("_id", "x", "memo", secret));
    for (int i = 0; i < 10; i++) {
      notes().updateOne(ID, Update.inc("count", 1));
    }
    network.pass(Duration.ofMinutes(1));
    ann.restart();
  }

  @AfterEach
  void close() {
    network.close();
  }

  private Collection notes() {
    return ann.pleach().databases().get(0).collection("notes");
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
    assertThat(rows).hasSizeGreaterThan(1);
    return rows;
  }

  /** Returns a snapshot with the secret, in the layout of earlier releases. */
  private List<IndexRow> snapshotRows() {
    byte[] document = Arrays.copyOf(rows(Tables.CHECKPOINTS).get(0).key(), 32);
    byte[] deflated = Compression.deflate(secret.getBytes(StandardCharsets.UTF_8));
    byte[] all = ByteBuffer.allocate(36 + deflated.length).position(36).put(deflated).array();
    List<IndexRow> rows = new ArrayList<>();
    for (int at = 0; at < all.length; at += IndexRow.VALUE_BYTES_MAX) {
      byte[] key = ByteBuffer.allocate(33).put(document).put((byte) rows.size()).array();
      rows.add(
          IndexRow.put(
              FormerSchema.SNAPSHOTS,
              key,
              Arrays.copyOfRange(all, at, Math.min(all.length, at + IndexRow.VALUE_BYTES_MAX))));
    }
    return rows;
  }

  private void eraseAllBut(List<IndexRow> rows) {
    notes().erase(ID);
    assertThat(ann.diskContains(secret.substring(0, 40))).isFalse();
    ann.stop();
    try (var store = ann.disk().open()) {
      store.commit(new Batch(List.of(), List.of(), rows, List.of()));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {Tables.PACKS, Tables.CHECKPOINTS})
  void diskContains_valueOnlyInCompressedRows_isTrue(String table) {
    eraseAllBut(rows(table));

    assertThat(ann.diskContains(secret)).isTrue();
  }

  @Test
  void diskContains_snapshotOfAnEarlierRelease_isTrueUntilTheNextStart() {
    eraseAllBut(snapshotRows());
    assertThat(ann.diskContains(secret)).isTrue();
    try (var store = ann.disk().open()) {
      store.commit(Batch.ofStates(List.of(StateRecord.delete(StoreFormat.RECORD))));
    }

    ann.start();
    network.settle();

    assertThat(ann.diskContains(secret.substring(0, 40))).isFalse();
  }

  @Test
  void diskContains_onlyTheFirstRowRemains_findsTheStart() {
    eraseAllBut(snapshotRows().subList(0, 1));

    assertThat(ann.diskContains(secret.substring(0, 40))).isTrue();
  }

  @Test
  void contains_droppedBlockRemainsInAPack_isTrue() {
    SimulatedDisk disk = SimulatedDisk.empty();
    try (var store = disk.open()) {
      store.commit(new Batch(List.of(), List.of(), rows(Tables.PACKS), List.of()));
      store.commit(
          new Batch(
              List.of(), List.of(), List.of(), List.of(), List.copyOf(disk.blocks().keySet())));
    }

    assertThat(disk.contains(secret.getBytes(StandardCharsets.UTF_8))).isTrue();
  }
}
