package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Value;
import dev.pleach.replica.ReplicaRoots;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how two peers sync and merge concurrent edits, deletes and new collections. */
class TwoPeersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);
  private Collection aliceTodos;
  private Collection bobTodos;

  /**
   * Syncs the collection until both nodes have the same document, and then disconnects the nodes.
   */
  @BeforeEach
  void syncAndDisconnect() {
    Database database = alice.pleach().createDatabase();
    aliceTodos = database.createCollection("todos");
    aliceTodos.insertOne(json("{'_id':'x','n':1,'title':'milk','tags':['a']}"));
    Database joined = bob.pleach().joinDatabase(DatabaseId.parse(database.address()));
    alice.replicateWith(bob);
    bobTodos = joined.awaitCollection("todos", TIMEOUT);
    Eventually.contains(bobTodos, aliceTodos.findById("x").orElseThrow());
    disconnect();
  }

  @AfterEach
  void close() {
    alice.close();
    bob.close();
    networkExecutor.shutdown();
  }

  private void disconnect() {
    network.cut(alice.peerId(), bob.peerId());
  }

  private void reconnect() {
    network.mend(alice.peerId(), bob.peerId());
    alice
        .pleach()
        .replica()
        .connect(bob.pleach().replica().listenAddresses().get(0))
        .toCompletableFuture()
        .join();
  }

  private void awaitOnBothNodes(String document) {
    Document expected = json(document);
    Eventually.contains(aliceTodos, expected);
    Eventually.contains(bobTodos, expected);
    // Other documents may still be in transit.
    await().until(() -> roots(alice).equals(roots(bob)));
  }

  private static ReplicaRoots roots(Node node) {
    return node.pleach().replica().roots().toCompletableFuture().join();
  }

  @Test
  void offlineEdits_differentFields_areMerged() {
    aliceTodos.updateOne(json("{'_id':'x'}"), json("{'$set':{'a':1}}"));
    bobTodos.updateOne(json("{'_id':'x'}"), json("{'$set':{'b':{'c':2}}}"));
    bobTodos.insertOne(json("{'_id':'y'}"));
    reconnect();
    awaitOnBothNodes("{'_id':'x','n':1,'title':'milk','tags':['a'],'a':1,'b':{'c':2}}");
    awaitOnBothNodes("{'_id':'y'}");
  }

  @Test
  void concurrentInc_addsUp() {
    aliceTodos.updateOne(json("{'_id':'x'}"), json("{'$inc':{'n':2}}"));
    bobTodos.updateOne(json("{'_id':'x'}"), json("{'$inc':{'n':40}}"));
    reconnect();
    awaitOnBothNodes("{'_id':'x','n':43,'title':'milk','tags':['a']}");
  }

  @Test
  void concurrentPush_keepsAllElements() {
    aliceTodos.updateOne(json("{'_id':'x'}"), json("{'$push':{'tags':'b'}}"));
    bobTodos.updateOne(json("{'_id':'x'}"), json("{'$push':{'tags':'c'}}"));
    reconnect();
    await().until(() -> aliceTodos.countDocuments(json("{'tags':{'$size':3}}")) == 1);
    Document merged = aliceTodos.findById("x").orElseThrow();
    assertThat(merged.list("tags").orElseThrow())
        .startsWith(Value.of("a"))
        .contains(Value.of("b"), Value.of("c"));
    awaitOnBothNodes(merged.toJson());
  }

  @Test
  void concurrentSet_oneValueWinsAndOtherIsConflict() {
    aliceTodos.updateOne(json("{'_id':'x'}"), json("{'$set':{'title':'tea'}}"));
    bobTodos.updateOne(json("{'_id':'x'}"), json("{'$set':{'title':'rum'}}"));
    reconnect();
    await().until(() -> aliceTodos.conflicts("x", "title").size() == 2);
    Document merged = aliceTodos.findById("x").orElseThrow();
    awaitOnBothNodes(merged.toJson());
    assertThat(aliceTodos.conflicts("x", "title"))
        .isEqualTo(bobTodos.conflicts("x", "title"))
        .containsExactlyInAnyOrder(Value.of("tea"), Value.of("rum"))
        .startsWith(merged.get("title").orElseThrow());
    String title = merged.text("title").orElseThrow();
    UpdateResult resolution =
        aliceTodos.updateOne(Filter.eq("_id", "x"), Update.set("title", title));
    assertThat(resolution.commits()).hasSize(1);
    assertThat(aliceTodos.conflicts("x", "title")).hasSize(1);
  }

  @Test
  void conflicts_allDocuments_listsEveryPathUntilResolved() {
    aliceTodos.insertOne(json("{'_id':'quiet','title':'milk'}"));
    aliceTodos.updateOne(
        json("{'_id':'x'}"), json("{'$set':{'title':'tea','tags.0':'b','to.city':'Wien','n':2}}"));
    bobTodos.updateOne(
        json("{'_id':'x'}"), json("{'$set':{'title':'rum','tags.0':'c','to.city':'Graz','n':2}}"));
    reconnect();
    await().until(() -> bobTodos.conflicts("x", "title").size() == 2);
    List<Conflict> all = bobTodos.conflicts(Filter.all()).toList();
    assertThat(all).extracting(Conflict::path).containsExactly("to.city", "tags.0", "title");
    assertThat(all)
        .allMatch(one -> one.id().equals(Value.of("x")))
        .allMatch(one -> one.values().equals(bobTodos.conflicts("x", one.path())))
        .allMatch(one -> one.values().size() == 2);

    all.forEach(
        one ->
            bobTodos.updateOne(Filter.eq("_id", "x"), Update.set(one.path(), one.values().get(1))));
    assertThat(bobTodos.conflicts(Filter.all())).isEmpty();
  }

  @Test
  void conflictInANodeOfATree_isListedByItsPath() {
    Filter x = Filter.eq("_id", "x");
    reconnect();
    aliceTodos.updateOne(
        x, Update.addNode("cards", json("{'_id':'k7','title':'a'}"), TreePlace.top()));
    Eventually.contains(bobTodos, aliceTodos.findById("x").orElseThrow());
    disconnect();
    aliceTodos.updateOne(x, Update.set("cards.k7.title", "b"));
    bobTodos.updateOne(x, Update.set("cards.k7.title", "c"));
    reconnect();
    await().until(() -> aliceTodos.conflicts("x", "cards.k7.title").size() == 2);
    assertThat(aliceTodos.conflicts(x))
        .extracting(Conflict::path)
        .containsExactly("cards.k7.title");
  }

  @Test
  void insert_sameIdOnBothNodes_mergesIntoOneDocument() {
    aliceTodos.insertOne(json("{'_id':'new','a':1,'m':{'x':1}}"));
    bobTodos.insertOne(json("{'_id':'new','b':2,'m':{'y':2}}"));
    reconnect();
    awaitOnBothNodes("{'_id':'new','a':1,'b':2,'m':{'x':1,'y':2}}");
  }

  @Test
  void delete_concurrentUpdate_keepsEntireDocumentUntilDeletedAgain() {
    aliceTodos.deleteOne(json("{'_id':'x'}"));
    bobTodos.updateOne(json("{'_id':'x'}"), json("{'$set':{'done':true}}"));
    reconnect();
    awaitOnBothNodes("{'_id':'x','n':1,'title':'milk','tags':['a'],'done':true}");
    bobTodos.deleteOne(json("{'_id':'x'}"));
    Eventually.doesNotContain(aliceTodos, "x");
    assertThat(bobTodos.findById("x")).isEmpty();
  }

  @Test
  void delete_concurrentDelete_deletesDocument() {
    aliceTodos.deleteOne(json("{'_id':'x'}"));
    bobTodos.deleteOne(json("{'_id':'x'}"));
    bobTodos.insertOne(json("{'_id':'y'}"));
    reconnect();
    awaitOnBothNodes("{'_id':'y'}");
    assertThat(aliceTodos.findById("x")).isEmpty();
    assertThat(bobTodos.findById("x")).isEmpty();
  }

  /**
   * Fields that both peers have deleted stay deleted, even if a peer inserts a new document with
   * the same id.
   */
  @Test
  void deleteAndReinsert_onBothNodes_keepsOnlyNewFields() {
    for (Collection collection : List.of(aliceTodos, bobTodos)) {
      collection.deleteOne(json("{'_id':'x'}"));
    }
    aliceTodos.insertOne(json("{'_id':'x','a':1}"));
    bobTodos.insertOne(json("{'_id':'x','b':1}"));
    reconnect();
    awaitOnBothNodes("{'_id':'x','a':1,'b':1}");
  }

  /**
   * The deleting node restarts before the sync, so the document exists only in the stored history.
   */
  @Test
  void delete_concurrentUpdate_isOverriddenEvenAfterRestart() {
    aliceTodos.deleteOne(json("{'_id':'x'}"));
    bobTodos.updateOne(json("{'_id':'x'}"), json("{'$set':{'done':true}}"));
    alice.restart();
    aliceTodos = alice.pleach().databases().get(0).collection("todos");
    assertThat(aliceTodos.findById("x")).isEmpty();
    reconnect();
    awaitOnBothNodes("{'_id':'x','n':1,'title':'milk','tags':['a'],'done':true}");
    alice.restart();
    aliceTodos = alice.pleach().databases().get(0).collection("todos");
    assertThat(aliceTodos.findById("x"))
        .hasValue(json("{'_id':'x','n':1,'title':'milk','tags':['a'],'done':true}"));
  }

  @Test
  void deleteAndLaterInsertOfSameId_bothReachPeer() {
    aliceTodos.deleteOne(json("{'_id':'x'}"));
    reconnect();
    Eventually.doesNotContain(bobTodos, "x");
    bobTodos.insertOne(json("{'_id':'x','again':1}"));
    awaitOnBothNodes("{'_id':'x','again':1}");
  }

  @Test
  void watch_reportsLocalAndRemoteCommits() {
    Eventually.RecordingListener aliceEvents = new Eventually.RecordingListener();
    Eventually.RecordingListener bobEvents = new Eventually.RecordingListener();
    aliceTodos.watch(aliceEvents);
    bobTodos.watch(Filter.parse(json("{'n':{'$gt':1}}")), WatchStart.EXISTING, bobEvents);
    reconnect();
    aliceTodos.updateOne(json("{'_id':'x'}"), json("{'$inc':{'n':1}}"));
    ChangeEvent localEvent = aliceEvents.next();
    assertThat(localEvent.kind()).isEqualTo(ChangeEvent.Kind.CHANGED);
    assertThat(localEvent.isLocal()).isTrue();
    assertThat(localEvent.before().orElseThrow().int64("n")).hasValue(1);
    ChangeEvent added = bobEvents.next();
    assertThat(added.kind()).isEqualTo(ChangeEvent.Kind.ADDED);
    assertThat(added.isLocal()).isFalse();
    assertThat(added.before()).isEmpty();
    assertThat(added.after().orElseThrow().int64("n")).hasValue(2);
    bobTodos.deleteOne(json("{'_id':'x'}"));
    assertThat(bobEvents.next().kind()).isEqualTo(ChangeEvent.Kind.REMOVED);
    ChangeEvent removed = aliceEvents.next();
    assertThat(removed.kind()).isEqualTo(ChangeEvent.Kind.REMOVED);
    assertThat(removed.isLocal()).isFalse();
    assertThat(removed.id()).isEqualTo(Value.of("x"));
    assertThat(aliceEvents.all()).isEmpty();
    assertThat(bobEvents.all()).isEmpty();
  }

  @Test
  void catalogue_newCollections_areSyncedAutomatically() {
    alice.pleach().databases().get(0).createCollection("notes").insertOne(json("{'_id':1}"));
    bob.pleach().databases().get(0).createCollection("music").insertOne(json("{'_id':2}"));
    reconnect();
    Collection notes = bob.pleach().databases().get(0).awaitCollection("notes", TIMEOUT);
    Eventually.contains(notes, json("{'_id':1}"));
    Collection music = alice.pleach().databases().get(0).awaitCollection("music", TIMEOUT);
    Eventually.contains(music, json("{'_id':2}"));
    assertThat(bob.pleach().databases().get(0).collectionNames())
        .isEqualTo(List.of("music", "notes", "todos"));
  }

  @Test
  void collection_createdOnBothNodes_isOneCollection() {
    Collection one = alice.pleach().databases().get(0).createCollection("notes");
    Collection other = bob.pleach().databases().get(0).createCollection("notes");
    one.insertOne(json("{'_id':1}"));
    other.insertOne(json("{'_id':2}"));
    reconnect();
    Eventually.contains(one, json("{'_id':2}"));
    Eventually.contains(other, json("{'_id':1}"));
  }

  @Test
  void evictingCollection_isLocal_andDroppingEverywhereIsSynced() {
    Database aliceDatabase = alice.pleach().databases().get(0);
    Database bobDatabase = bob.pleach().databases().get(0);
    aliceDatabase.createCollection("gone");
    reconnect();
    bobDatabase.awaitCollection("gone", TIMEOUT);
    bobDatabase.evictCollection("todos");
    aliceDatabase.dropCollectionEverywhere("gone");
    // The catalogue is synced in order, so the collection that is created last becomes visible
    // last.
    aliceDatabase.createCollection("last");
    bobDatabase.awaitCollection("last", TIMEOUT);
    assertThat(aliceDatabase.collectionNames()).containsExactly("last", "todos");
    aliceTodos.insertOne(json("{'_id':'after'}"));
    Collection recreated = bobDatabase.createCollection("todos");
    Eventually.contains(recreated, json("{'_id':'after'}"));
    assertThat(bobDatabase.collectionNames()).containsExactly("last", "todos");
  }

  @Test
  void replicator_survivesRestartOfBoth() {
    aliceTodos.insertOne(json("{'_id':'late'}"));
    network.mend(alice.peerId(), bob.peerId());
    bob.restart();
    alice.restart();
    alice.replicateWith(bob); // An in-memory address changes with each restart.
    bobTodos = bob.pleach().databases().get(0).collection("todos");
    Eventually.contains(bobTodos, json("{'_id':'late'}"));
  }

  @Test
  void watch_oneUpdateOfLargeDocuments_reportsEachEarlierState() {
    List<Integer> list = Collections.nCopies(20_000, 1);
    aliceTodos.insertMany(
        IntStream.range(0, 5)
            .mapToObj(i -> Document.of("_id", i, "large", 1, "list", list))
            .toList());
    Eventually.RecordingListener events = new Eventually.RecordingListener();
    aliceTodos.watch(events);
    aliceTodos.updateMany(json("{'large':1}"), json("{'$inc':{'large':1}}"));
    for (int i = 0; i < 5; i++) {
      ChangeEvent event = events.next();
      assertThat(event.before().orElseThrow().int64("large")).hasValue(1);
      assertThat(event.after().orElseThrow().int64("large")).hasValue(2);
    }
  }
}
