package dev.pleach.replica.internal.kernel.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Histories;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.kernel.commit.WriteBatch;
import dev.pleach.replica.internal.upgrade.SmallDocumentConverter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the stored rows of small documents, their corruption, and the validity of the cache. */
class LogicalStoreTest {
  private static final byte[] ALL = {};

  private final Store stored = InMemStore.create();
  private LogicalStore store = LogicalStore.of(stored);

  private static DocumentId id(String name) {
    return Histories.name(name).documentId();
  }

  private static Batch batchOf(LogicalStore target, DocumentName name, SignedBlock block) {
    DocumentRows rows = new DocumentRows(target);
    WriteBatch batch = new WriteBatch(target, rows, new StoredSignatureBlocks(rows));
    batch.add(name, block);
    return batch.toBatch();
  }

  private static Batch firstBlock(LogicalStore target, String name, int author) {
    return batchOf(target, Histories.name(name), new Histories(Histories.name(name)).next(author));
  }

  private void insert(String... names) {
    Stream.of(names).forEach(name -> store.commit(firstBlock(store, name, 1)));
  }

  /** Changes the first row of a table, and restarts. Returns the batch that restores the row. */
  private Batch changeFirstRow(String table, Function<byte[], Optional<byte[]>> change) {
    List<IndexRow> old = new ArrayList<>();
    stored
        .indexes()
        .scan(table, ALL, ALL, (key, value) -> !old.add(IndexRow.put(table, key, value)));
    IndexRow row = old.get(0);
    var value = change.apply(row.value().orElseThrow().clone());
    stored.commit(RandomCommits.batchOf(List.of(new IndexRow(table, row.key(), value))));
    store = LogicalStore.of(stored);
    return RandomCommits.batchOf(old);
  }

  private static Optional<byte[]> flipBit(byte[] value) {
    value[value.length / 2] ^= 1;
    return Optional.of(value);
  }

  private List<String> findings() {
    return StoreCheck.run(stored, blocks -> {}).findings();
  }

  @Test
  void commit_moreBlocksThanTheLimit_expandsTheDocument() {
    Histories history = new Histories(Histories.NAME);
    for (int i = 1; i <= SmallDocument.BLOCKS_MAX + 1; i++) {
      store.commit(batchOf(store, Histories.NAME, history.next(1)));
      int small = i <= SmallDocument.BLOCKS_MAX ? 1 : 0;
      assertThat(List.of("h", "b", "l", "c"))
          .allMatch(table -> RandomCommits.countRows(stored, table) == small);
      assertThat(List.of("doc", "scope", "tip", "moved"))
          .allMatch(table -> RandomCommits.countRows(stored, table) == 1 - small);
    }
    assertThat(findings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"h", "b", "l", "alias", "spare-alias"})
  void verify_flippedBit_isReported(String table) {
    insert("a", "b");
    changeFirstRow(table, LogicalStoreTest::flipBit);
    assertThat(findings()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"h", "b", "l", "c"})
  void verify_missingRow_isReported(String table) {
    insert("a", "b");
    changeFirstRow(table, value -> Optional.empty());
    assertThat(findings()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"alias", "spare-alias"})
  void read_oneRowOfAnAliasIsCorruptOrMissing_succeeds(String table) {
    insert("a");
    Cid head = store.heads().heads(id("a")).heads().get(0);
    changeFirstRow(table, LogicalStoreTest::flipBit);
    assertThat(store.block(id("a"), head)).isPresent();
    changeFirstRow(table, value -> Optional.empty());
    assertThat(store.block(id("a"), head)).isPresent();
  }

  @Test
  void listScope_corruptHeader_returnsTheOtherDocuments() {
    insert("a", "b", "c");
    changeFirstRow("h", LogicalStoreTest::flipBit);
    assertThat(new DocumentRows(store).pageOfScope(Histories.NAME.scope(), ALL, 9)).hasSize(2);
  }

  @Test
  void verify_corruptHeader_checksTheOtherDocuments() {
    insert("a", "b", "c");
    changeFirstRow("h", LogicalStoreTest::flipBit);
    StoreCheck.Report report = StoreCheck.run(stored, blocks -> {});
    assertThat(report.documents()).isEqualTo(2);
    assertThat(report.findings()).singleElement().asString().contains("header");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void deleteLeftovers_corruptOrMissingHeader_deletesAllRowsOfTheDocument(boolean isMissing) {
    insert("a");
    changeFirstRow("h", value -> isMissing ? Optional.empty() : flipBit(value));
    store.deleteLeftovers(Histories.NAME.scope());
    assertThat(List.of("h", "b", "l", "c"))
        .allMatch(table -> RandomCommits.countRows(stored, table) == 0);
    insert("a");
    assertThat(findings()).isEmpty();
  }

  @Test
  void commit_bodyIsUnreadable_isRefusedAndKeepsTheBody() {
    insert("a");
    Batch edit = firstBlock(store, "a", 2);
    Batch restoration = changeFirstRow("b", LogicalStoreTest::flipBit);
    assertThatThrownBy(() -> store.commit(edit)).isInstanceOf(CorruptDataException.class);
    stored.commit(restoration);
    store.commit(edit);
    assertThat(store.heads().heads(id("a")).heads()).hasSize(2);
    assertThat(findings()).isEmpty();
  }

  @Test
  void commit_anotherInstanceHasChangedTheDocument_returnsAConflict() {
    Batch creation = firstBlock(store, "a", 1);
    LogicalStore other = LogicalStore.of(stored);
    other.commit(firstBlock(other, "a", 2));
    assertThat(store.commit(creation))
        .isEqualTo(new CommitResult.HeadsMoved(id("a"), other.heads().heads(id("a"))));
  }

  private record InterceptedStore(Store inner, Consumer<Batch> beforeCommit)
      implements ForwardingStore {
    @Override
    public CommitResult commit(Batch batch) {
      beforeCommit.accept(batch);
      return inner.commit(batch);
    }
  }

  @Test
  void commit_whileAnotherInstanceCommits_isRefused() {
    LogicalStore other = LogicalStore.of(new InterceptedStore(stored, batch -> insert("a")));
    assertThatThrownBy(() -> other.commit(firstBlock(other, "a", 2)))
        .hasMessageContaining("another replica is writing");
  }

  @Test
  void read_failedCommitReachesTheStoreLater_seesItAfterTheNextCommit() {
    List<Batch> batches = new ArrayList<>();
    Consumer<Batch> failFirst =
        batch -> {
          if (batches.add(batch) && batches.size() == 1) {
            throw new StoreException("the connection is lost");
          }
        };
    store = LogicalStore.of(new InterceptedStore(stored, failFirst));
    assertThatThrownBy(() -> insert("a")).isInstanceOf(StoreException.class);
    assertThat(store.heads().heads(id("a")).heads()).isEmpty();
    stored.commit(batches.get(0));
    store.commit(Batch.ofStates(List.of()));
    assertThat(store.heads().heads(id("a")).heads()).hasSize(1);
  }

  @Test
  void conversion_failedCommitReachesTheStoreLater_keepsItsChange() {
    LogicalStore old = LogicalStore.expanded(stored);
    old.commit(firstBlock(old, "a", 1));
    List<Batch> batches = new ArrayList<>();
    Consumer<Batch> delayFirst =
        batch -> {
          batches.add(batch);
          if (batches.size() == 1) {
            throw new StoreException("the connection is lost");
          }
          if (batches.size() == 2) {
            stored.commit(batches.get(0));
          }
        };
    store = LogicalStore.of(new InterceptedStore(stored, delayFirst));
    Batch change =
        RandomCommits.batchOf(new ChangeLog(store.indexes()).listAgain(List.of(id("a"))));
    assertThatThrownBy(() -> store.commit(change)).isInstanceOf(StoreException.class);

    new SmallDocumentConverter(store, scope -> List.of()).step();

    assertThat(store.smallDocuments().find(id("a")).orElseThrow().entry().lastChange())
        .isEqualTo(2);
    assertThat(RandomCommits.countRows(store, "moved")).isOne();
  }

  @Test
  void removal_bodyIsUnreadable_deletesAllRowsAndReportsADroppedBlock() {
    insert("a");
    changeFirstRow("b", LogicalStoreTest::flipBit);
    List<Batch> batches = new ArrayList<>();
    store = LogicalStore.of(new InterceptedStore(stored, batches::add));
    Frontier heads = store.heads().heads(id("a"));
    List<IndexRow> rows = ChangeLog.deleteDocumentRows(new DocumentRows(store), id("a"));
    store.commit(
        new Batch(
            List.of(), List.of(new HeadMove(id("a"), heads, Frontier.EMPTY)), rows, List.of()));
    assertThat(List.of("h", "b", "l", "c", "doc", "pack"))
        .allMatch(table -> RandomCommits.countRows(stored, table) == 0);
    assertThat(batches.get(0).dropped()).isEqualTo(heads.heads());
  }

  @Test
  void read_otherIdWithTheSamePrefix_findsNothing() {
    insert("a");
    DocumentId similar = DocumentId.of(Arrays.copyOf(Arrays.copyOf(id("a").bytes(), 8), 32));
    assertThat(store.heads().heads(similar)).isEqualTo(Frontier.EMPTY);
    assertThat(new DocumentRows(store).entry(similar)).isEmpty();
    assertThat(new DocumentRows(store).entry(id("a"))).isPresent();
  }

  @Test
  void idFilter_documentsAreWrittenWhileItIsBuilt_containsAllAndFewOthers() {
    Random random = new Random(1);
    StoredIdFilter filter = new StoredIdFilter(stored.indexes());
    long[] ids = random.longs(4L * StoredIdFilter.IDS_PER_PAGE).toArray();
    for (int i = 0; i < ids.length; i++) {
      IndexRow row =
          IndexRow.put(i % 2 == 0 ? "l" : "doc", SmallDocumentCodec.locatorKey(ids[i]), ALL);
      stored.commit(RandomCommits.batchOf(List.of(row)));
      filter.add(ids[i]);
      if (i > ids.length - 6 * StoredIdFilter.MISSES_PER_PAGE) {
        filter.onMiss();
      }
    }
    assertThat(Arrays.stream(ids)).allMatch(filter::mayContain);
    assertThat(random.longs(1_000).filter(filter::mayContain)).hasSizeLessThan(10);
  }
}
