package dev.pleach.docdb.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.DocumentId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.FeedEntry;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WatchStart;
import dev.pleach.port.Batch;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.ForwardingStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Problem;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that view rows that are corrupt on disk are rebuilt from the documents. */
@Tag("long")
class CorruptViewRowsTest {
  private static final int DOCUMENT_COUNT = 300;
  private static final byte[] EMPTY_KEY = {};

  private final CorruptibleStore store = new CorruptibleStore(InMemStore.create());
  private final KeyStore keys = InMemKeyStore.create();
  private Pleach pleach = open();
  private Collection people;

  /**
   * A store that simulates permanent disk corruption. A corrupt row can no longer be read or
   * deleted.
   */
  private static final class CorruptibleStore implements ForwardingStore {
    private final Store store;
    private final Set<String> corruptRows = ConcurrentHashMap.newKeySet();
    private volatile boolean isFull;

    CorruptibleStore(Store store) {
      this.store = store;
    }

    /** Corrupts every n-th row that the table currently contains, where n is {@code interval}. */
    void corrupt(String table, int interval) {
      int[] count = {0};
      store
          .indexes()
          .scan(
              table,
              EMPTY_KEY,
              EMPTY_KEY,
              (key, value) -> count[0]++ % interval != 0 || corruptRows.add(rowId(table, key)));
    }

    /** Corrupts the row that contains the blocks of a small document. */
    void corruptBody(DocumentId document) {
      String suffix = HexFormat.of().formatHex(document.bytes(), 0, 8);
      store
          .indexes()
          .scan(
              "b",
              EMPTY_KEY,
              EMPTY_KEY,
              (key, value) ->
                  !rowId("b", key).endsWith(suffix) || corruptRows.add(rowId("b", key)));
      assertThat(corruptRows).hasSize(1);
    }

    private static String rowId(String table, byte[] key) {
      return table + HexFormat.of().formatHex(key);
    }

    private boolean requireIntact(String table, byte[] key) {
      if (corruptRows.contains(rowId(table, key))) {
        throw new CorruptDataException("a row of " + table + " is corrupt (injected by the test)");
      }
      return true;
    }

    @Override
    public IndexStore indexes() {
      IndexStore rows = store.indexes();
      return new IndexStore() {
        @Override
        public Optional<byte[]> get(String index, byte[] key) {
          requireIntact(index, key);
          return rows.get(index, key);
        }

        @Override
        public void scan(
            String index,
            byte[] prefix,
            byte[] from,
            BiPredicate<? super byte[], ? super byte[]> visitor) {
          rows.scan(
              index,
              prefix,
              from,
              (key, value) -> requireIntact(index, key) && visitor.test(key, value));
        }

        @Override
        public void scanDown(
            String index, byte[] before, BiPredicate<? super byte[], ? super byte[]> visitor) {
          rows.scanDown(
              index, before, (key, value) -> requireIntact(index, key) && visitor.test(key, value));
        }
      };
    }

    @Override
    public Store inner() {
      return store;
    }

    @Override
    public CommitResult commit(Batch batch) {
      if (isFull) {
        throw new StoreException("the disk is full (injected by the test)");
      }
      return store.commit(batch);
    }
  }

  private Pleach open() {
    return Pleach.open(PleachOptions.builder(store, keys).build());
  }

  private static Document person(int number) {
    return Document.of("_id", number, "city", "city " + number % 10, "age", number % 100);
  }

  private static List<Document> allPeople() {
    return IntStream.range(0, DOCUMENT_COUNT).mapToObj(CorruptViewRowsTest::person).toList();
  }

  @BeforeEach
  void insertPeople() {
    people = ApiBridge.createDatabase(pleach).createCollection("people");
    people.createIndex(Index.ascending("city").then("age"));
    people.insertMany(allPeople());
  }

  @AfterEach
  void close() {
    pleach.close();
    store.close();
  }

  private void assertComplete(Collection collection) {
    assertThat(collection.find().toList()).isEqualTo(allPeople());
    assertThat(collection.find().sort(Sort.descending("_id")).limit(5).toList())
        .isEqualTo(IntStream.range(0, 5).mapToObj(i -> person(DOCUMENT_COUNT - 1 - i)).toList());
    assertThat(collection.find(Filter.eq("city", "city 3")).toList()).hasSize(DOCUMENT_COUNT / 10);
    assertThat(collection.findById(77)).hasValue(person(77));
  }

  @Test
  void find_corruptRows_waitsForTheRebuildAndReturnsAllDocuments() {
    store.corrupt("view", 50);
    assertComplete(people);
    assertComplete(people);
  }

  @Test
  void find_rebuildFails_throwsInsteadOfReturningPartialResults() {
    store.corrupt("view", 50);
    store.isFull = true;
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> people.find().toList()).isInstanceOf(StoreException.class);
    }
    store.isFull = false;
    pleach.close();
    pleach = open();
    assertComplete(pleach.databases().get(0).collection("people"));
  }

  @Test
  void update_corruptRows_succeeds() {
    store.corrupt("viewed", 3);
    for (int i = 0; i < 30; i++) {
      people.updateOne(Filter.eq("_id", i), Update.set("age", 1_000));
    }
    assertThat(people.find(Filter.eq("age", 1_000)).toList()).hasSize(30);
    people.updateMany(Filter.eq("age", 1_000), Update.set("age", 0));
    assertThat(people.find(Filter.eq("age", 1_000)).toList()).isEmpty();
  }

  /** The previously written rows cannot be read when the views are opened. */
  @Test
  void view_documentsChangedWhileNotOpen_areIndexed() {
    pleach.close();
    store.corrupt("viewed", 2);
    try (Pleach reopened = open()) {
      reopened.databases().get(0).collection("people").insertOne(Document.of("_id", "fresh"));
    }
    pleach = open();
    Collection after = pleach.databases().get(0).collection("people");
    after.updateOne(Filter.eq("_id", 9), Update.set("city", "Wien"));
    assertThat(after.find(Filter.eq("city", "Wien")).toList()).hasSize(1);
    assertThat(after.find().toList()).hasSize(DOCUMENT_COUNT + 1);
  }

  @Test
  void open_allViewRowsCorrupt_succeeds() {
    store.corrupt("view", 1);
    store.corrupt("viewed", 1);
    pleach.close();
    pleach = open();
    Collection after = pleach.databases().get(0).collection("people");
    assertComplete(after);
    after.insertOne(Document.of("_id", "fresh"));
    assertThat(after.countDocuments()).isEqualTo(DOCUMENT_COUNT + 1);
  }

  @Test
  void createIndex_afterDroppingACorruptIndex_rebuildsTheIndex() {
    store.corrupt("view", 20);
    store.corrupt("viewed", 20);
    Index index = Index.ascending("city").then("age");
    people.dropIndex(index);
    people.createIndex(index);
    people.updateOne(Filter.eq("_id", 3), Update.set("city", "Wien"));
    assertThat(people.find(Filter.eq("city", "Wien")).toList()).hasSize(1);
    assertThat(people.find(Filter.eq("city", "city 3")).toList()).hasSize(DOCUMENT_COUNT / 10 - 1);
  }

  @Test
  void erase_corruptChangeFeed_erasesAndFailsTheFeed() {
    String position =
        people.changes(FeedEntry.START, DOCUMENT_COUNT).get(DOCUMENT_COUNT - 1).position();
    store.corrupt("feed", 1);

    assertThat(people.eraseById(7)).isTrue();
    assertThat(people.findById(7)).isEmpty();
    assertThatThrownBy(() -> people.changes(position, 1)).isInstanceOf(CorruptDataException.class);
    Database database = pleach.databases().get(0);
    database.eraseCollection("people");
    assertThat(database.collectionNames()).isEmpty();
  }

  @Test
  void watch_documentWithCorruptBlocksIsErased_reportsTheRemovalFromItsRow()
      throws InterruptedException {
    pleach.close();
    pleach = open();
    Collection reopened = pleach.databases().get(0).collection("people");
    BlockingQueue<ChangeEvent> events = new LinkedBlockingQueue<>();
    reopened.watch(events::add);
    store.corruptBody(reopened.documentId(7));

    reopened.eraseById(7);
    reopened.insertOne(Document.EMPTY);

    ChangeEvent event = events.take();
    assertThat(event.kind()).isEqualTo(ChangeEvent.Kind.REMOVED);
    assertThat(event.before()).contains(person(7));
  }

  /** Returns a collection with one large document, which is not in memory. */
  private Collection reopenWithLargeDocument() {
    // The text is compressed, so the blocks of the document fit into one row.
    Document large = Document.of("_id", "large", "kind", "long", "text", "x".repeat(100_000));
    pleach.privateDatabase("texts").createCollection("texts").insertOne(large);
    pleach.close();
    pleach = open();
    return pleach.privateDatabase("texts").collection("texts");
  }

  @Test
  void liveQuery_largeDocumentWithCorruptBlocksIsErased_removesTheDocument() throws Exception {
    Collection texts = reopenWithLargeDocument();
    BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
    texts.find(Filter.eq("kind", "long")).watch((documents, _) -> sizes.add(documents.size()));
    assertThat(sizes.take()).isOne();
    store.corruptBody(texts.documentId("large"));

    texts.eraseById("large");

    await().until(() -> sizes.contains(0));
  }

  @Test
  void watch_largeDocumentWithCorruptBlocksIsErased_reportsTheLostEvent() {
    Collection texts = reopenWithLargeDocument();
    BlockingQueue<Problem.Kind> problems = new LinkedBlockingQueue<>();
    pleach.watchProblems(problem -> problems.add(problem.kind()));
    texts.watch(Filter.eq("kind", "long"), WatchStart.NOW, _ -> {});
    store.corruptBody(texts.documentId("large"));

    texts.eraseById("large");

    await().until(() -> problems.contains(Problem.Kind.MISSED));
  }
}
