package dev.pleach.replica.internal.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.IndexRow;
import dev.pleach.port.KeyStore;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Histories;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.Position;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.StandaloneReplica;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.StoreLoader;
import dev.pleach.replica.internal.feature.view.ViewRecord;
import dev.pleach.replica.internal.feature.view.ViewRecord.Stage;
import dev.pleach.replica.internal.feature.view.ViewTable;
import dev.pleach.replica.internal.kernel.dial.ReplicatorRecord;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scope.Scopes;
import dev.pleach.replica.internal.kernel.store.CommitSequence;
import dev.pleach.replica.internal.kernel.store.LocalStore;
import dev.pleach.replica.internal.kernel.store.RowKeys;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.testkit.asserting.FaultyStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the upgrade of a store that has rows in the former layouts of docs/spec/store-format.md.
 * {@code OldFormatsTest} and the golden stores test the stores of real earlier builds.
 */
class StoreUpgradeTest {
  private static final int PAST_STATES = 2 * UpgradeStore.ROWS_PER_BATCH + 1;
  private static final byte[] ALL = {};
  private static final DocumentName FORKED = Histories.name("forked");
  private static final DocumentName HIDDEN = Histories.name("hidden");
  private static final DocumentName WITHOUT_HEADS = Histories.name("without heads");
  private static final String SCOPE = StandaloneReplica.ID.hex();
  private static final String AGREEMENT = "agreed/" + "ab".repeat(32) + "/" + SCOPE;
  private static final String CLEARED_VIEW = "view/" + SCOPE + "/cleared";
  private static final String ATTACHMENTS_VIEW = "view/" + SCOPE + "/attachments";
  private static final String FORMAT_7 = "scope/format 7 (this store needs a later release)";

  private final KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());

  /** Returns a store in which {@link #FORKED} has one block, and one block that is excluded. */
  private static Store formerStore() {
    Store store = InMemStore.create();
    StoreLoader loader = new StoreLoader(store);
    Histories forked = new Histories(FORKED);
    loader.add(FORKED, forked.next(1));
    loader.add(HIDDEN, new Histories(HIDDEN).next(1));
    loader.finish();
    SignedBlock excluded = forked.next(1);
    List<IndexRow> rows = formerRows(store);
    byte[] key =
        ByteBuffer.allocate(100)
            .put(FORKED.documentId().bytes())
            .put(Histories.author(1).bytes())
            .putInt(2)
            .put(excluded.block().cid().digest().bytes())
            .array();
    rows.add(IndexRow.put("outseq", key, ALL));
    byte[] digest = excluded.block().cid().digest().bytes();
    byte[] back = excluded.block().back().orElseThrow().digest().bytes();
    rows.add(IndexRow.put("out", digest, FORKED.documentId().bytes()));
    rows.add(IndexRow.put("outback", RowKeys.concat(back, digest), ALL));
    store.commit(new Batch(List.of(excluded), List.of(), rows, formerRecords()));
    return store;
  }

  private static List<IndexRow> formerRows(Store store) {
    List<IndexRow> rows = new ArrayList<>();
    rows(store, "time").forEach(row -> rows.add(shorten(row, 2 * Long.BYTES)));
    rows(store, "doc").forEach(row -> rows.add(shorten(row, Long.BYTES)));
    rows(store, "moved").forEach(row -> rows.add(IndexRow.delete("moved", row.key())));
    byte[] entry =
        ByteBuffer.allocate(89)
            .put(WITHOUT_HEADS.scope().bytes())
            .put((byte) WITHOUT_HEADS.rootType())
            .put(WITHOUT_HEADS.idHash().bytes())
            .array();
    rows.add(IndexRow.put("doc", WITHOUT_HEADS.documentId().bytes(), entry));
    for (int i = 0; i < PAST_STATES; i++) {
      rows.add(IndexRow.put("past", ByteBuffer.allocate(33).putInt(i).array(), new byte[32]));
    }
    rows.add(IndexRow.put("shown", Arrays.copyOf(FORKED.documentId().bytes(), 33), new byte[50]));
    byte[] view = new ViewTable(store.indexes(), CLEARED_VIEW, 0).keyPrefix();
    byte[] viewKey = RowKeys.concat(view, FORKED.documentId().bytes(), new byte[] {7, 0, 0});
    rows.add(IndexRow.put("viewed", viewKey, ALL));
    return rows;
  }

  private static List<StateRecord> formerRecords() {
    return List.of(
        Scopes.record(StandaloneReplica.SCOPE),
        StateRecord.put("scope/format 5 (this store needs a later release)", new byte[] {5}),
        StateRecord.put(FORMAT_7, new byte[] {7}),
        StateRecord.put("proof/" + FORKED.documentId().hex() + "/00", new byte[] {1}),
        StateRecord.put("purges-indexed", new byte[Long.BYTES]),
        StateRecord.put("replicator/elsewhere", new byte[] {1}),
        StateRecord.put("counted/" + SCOPE, new byte[32]),
        StateRecord.put("taken/" + SCOPE, new byte[] {1}),
        StateRecord.put("hidden/" + HIDDEN.documentId().hex(), new byte[Long.BYTES]),
        StateRecord.put("evictions-checked/" + SCOPE, new byte[Long.BYTES + 32]),
        StateRecord.put(AGREEMENT, ByteBuffer.allocate(Long.BYTES).putLong(1).array()),
        new ViewRecord(Stage.CLEARING, 0, 0, 0, Position.START).put(CLEARED_VIEW),
        new ViewRecord(Stage.FOLLOWING, 0, 0, 0, Position.START).put(ATTACHMENTS_VIEW));
  }

  private static IndexRow shorten(IndexRow row, int bytes) {
    byte[] value = row.value().orElseThrow();
    return IndexRow.put(row.index(), row.key(), Arrays.copyOf(value, value.length - bytes));
  }

  private static List<IndexRow> rows(Store store, String table) {
    List<IndexRow> rows = new ArrayList<>();
    store
        .indexes()
        .scan(table, ALL, ALL, (key, value) -> rows.add(IndexRow.put(table, key, value)));
    return rows;
  }

  /** Returns all state records, heads and rows. */
  private static Map<String, String> contents(Store store) throws IllegalAccessException {
    HexFormat hex = HexFormat.of();
    Map<String, String> all = new TreeMap<>();
    store.states().forEach("", (name, value) -> all.put(name, hex.formatHex(value)));
    store.heads().forEach((document, heads) -> all.put(document.hex(), heads.toString()));
    for (Class<?> schema : List.of(StoreSchema.Tables.class, FormerSchema.class)) {
      for (var field : schema.getFields()) {
        for (IndexRow row : rows(store, (String) field.get(null))) {
          all.put(row.index() + hex.formatHex(row.key()), hex.formatHex(row.value().orElseThrow()));
        }
      }
    }
    return all;
  }

  private void upgrade(Store store) {
    ManualScheduler scheduler = new ManualScheduler();
    StoreUpgrade.run(
        new ReplicaPorts(
            store, keys, scheduler, scheduler, () -> 0, SystemPorts.entropy(), List.of()));
  }

  private record RecordingStore(Store inner, List<Batch> batches) implements ForwardingStore {
    @Override
    public CommitResult commit(Batch batch) {
      batches.add(batch);
      return inner.commit(batch);
    }
  }

  private List<Batch> batchesOfUpgrade(Store store) {
    List<Batch> batches = new ArrayList<>();
    upgrade(new RecordingStore(store, batches));
    return batches;
  }

  @Test
  void run_retentionHasPassedDeletedDocuments_startsAgainWithTheSameSetting() {
    Store store = formerStore();
    String name = "retention/" + SCOPE;
    byte[] setting = ByteBuffer.allocate(17).putLong(3_600).put((byte) 1).putLong(9).array();
    byte[] position = ByteBuffer.allocate(Long.BYTES).putLong(2).array();
    store.commit(Batch.ofStates(List.of(StateRecord.put(name, RowKeys.concat(setting, position)))));

    upgrade(store);

    assertThat(store.states().get(name).orElseThrow()).isEqualTo(setting);
  }

  @Test
  void run_formerRows_givesTheCurrentLayouts() {
    Store store = formerStore();

    upgrade(store);

    LocalStore local = new LocalStore(store, new ReplicaEvents());
    assertThat(local.blocks().history(FORKED.documentId())).hasSize(2);
    assertThat(local.name(WITHOUT_HEADS.documentId())).isEmpty();
    assertThat(local.hidden().in(HIDDEN.scope())).containsExactly(HIDDEN.documentId());
    assertThat(local.mayHaveStubs()).isTrue();
    assertThat(CommitSequence.read(store.indexes())).isEqualTo(new CommitSequence(2, 1, 1));
    assertThat(List.of("past", "shown", "outseq", "viewed"))
        .allSatisfy(table -> assertThat(rows(store, table)).isEmpty());
    assertThat(StoreCheck.run(store, _ -> {}).findings()).isEmpty();
  }

  @Test
  void run_formerRecords_givesTheCurrentLayouts() {
    Store store = formerStore();

    upgrade(store);

    Map<String, byte[]> records = new TreeMap<>();
    store.states().forEach("", records::put);
    assertThat(records)
        .doesNotContainKeys(FORMAT_7, "purges-indexed", "evictions-checked/" + SCOPE)
        .containsEntry("scope/format 8 (this store needs a later release)", new byte[] {8})
        .containsEntry("counted/" + SCOPE, new byte[36])
        .containsEntry("taken/" + SCOPE, new byte[32])
        .containsEntry(AGREEMENT, new byte[24]);
    assertThat(records.keySet()).noneMatch(name -> name.startsWith("proof/"));
    assertThat(ReplicatorRecord.read("", store.states().get("replicator/elsewhere").orElseThrow()))
        .isEqualTo(ReplicatorRecord.DEFAULT);
    assertThat(ViewRecord.read("", store.states().get(ATTACHMENTS_VIEW).orElseThrow()).stage())
        .isEqualTo(Stage.DROPPING);
  }

  @Test
  void run_manyRows_writesBoundedBatchesOfWhichTheFirstHasTheFormatRecord() {
    List<Batch> batches = batchesOfUpgrade(formerStore());

    assertThat(batches.get(0).states())
        .anyMatch(record -> record.name().equals(StoreFormat.RECORD) && record.value().isPresent());
    assertThat(batches).allMatch(batch -> batch.indexRows().size() <= UpgradeStore.ROWS_PER_BATCH);
  }

  @ParameterizedTest
  @EnumSource
  void run_killedAtAnyCommit_givesTheSameStoreAfterTheNextStart(FaultyStore.Moment moment)
      throws IllegalAccessException {
    Store uninterrupted = formerStore();
    int commits = batchesOfUpgrade(uninterrupted).size();
    Map<String, String> expected = contents(uninterrupted);
    assertThat(commits).isGreaterThan(10);

    for (int commit = 1; commit <= commits; commit++) {
      Store store = formerStore();
      Store failing = FaultyStore.failingAt(commit, moment, store);
      assertThatThrownBy(() -> upgrade(failing)).isInstanceOf(StoreException.class);

      upgrade(store);

      assertThat(contents(store)).as("killed at commit %d", commit).isEqualTo(expected);
    }
  }

  @Test
  void run_newStore_writesOnlyTheFormatRecordAndOnlyOnce() throws IllegalAccessException {
    Store store = InMemStore.create();

    assertThat(batchesOfUpgrade(store)).hasSize(1);

    assertThat(contents(store)).containsOnlyKeys(StoreFormat.RECORD);
    assertThat(batchesOfUpgrade(store)).isEmpty();
  }

  @Test
  void runAndCheck_laterFormat_refuseTheStoreWithoutChanges() throws IllegalAccessException {
    Store store = formerStore();
    String later = "scope/format 9 (this store needs a later release)";
    store.commit(Batch.ofStates(List.of(StateRecord.put(later, new byte[] {9}))));
    Map<String, String> before = contents(store);

    assertThatThrownBy(() -> upgrade(store)).hasMessageContaining(later);
    assertThatThrownBy(() -> StoreCheck.run(store, _ -> {})).hasMessageContaining(later);

    assertThat(contents(store)).isEqualTo(before);
  }

  @Test
  void check_formerRows_readsTheDocumentsWithoutChanges() throws IllegalAccessException {
    Store store = formerStore();
    Map<String, String> before = contents(store);

    assertThat(StoreCheck.run(store, _ -> {}).documents()).isEqualTo(2);

    assertThat(contents(store)).isEqualTo(before);
  }

  @Test
  void open_killedBeforeTheBackgroundWork_finishesTheWorkAfterTheNextStart() {
    Store store = formerStore();
    StandaloneReplica device = new StandaloneReplica(store);
    assertThat(rows(store, "h")).isEmpty();

    device.crash();
    device.scheduler().advance(Duration.ofMinutes(1));

    assertThat(rows(store, "h")).hasSize(2);
    List<String> unfinished = new ArrayList<>();
    store.states().forEach(StoreSchema.Records.UPGRADE, (name, _) -> unfinished.add(name));
    assertThat(unfinished).isEmpty();
  }

  @Test
  void read_formerLayoutsInAStoreOfTheCurrentFormat_areCorrupt() {
    Store store = formerStore();
    assertThatThrownBy(() -> CommitSequence.read(store.indexes()))
        .isInstanceOf(CorruptDataException.class);
    IndexRow sequence = new CommitSequence(1, 1, 1).row();
    store.commit(new Batch(List.of(), List.of(), List.of(sequence), List.of()));
    LocalStore local = new LocalStore(store, new ReplicaEvents());
    DocumentId document = HIDDEN.documentId();

    assertThatThrownBy(() -> local.name(document)).isInstanceOf(CorruptDataException.class);
    assertThatThrownBy(() -> local.hidden().contains(document))
        .isInstanceOf(CorruptDataException.class);
    assertThatThrownBy(() -> ReplicatorRecord.read("replicator/elsewhere", new byte[] {1}))
        .isInstanceOf(CorruptDataException.class);
  }
}
