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
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how two peers sync and merge concurrent edits, deletes and new collections. */
class TwoPeersTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);
  private Collection hers;
  private Collection his;

  /**
   * Syncs the collection until both nodes have the same document, and then disconnects the nodes.
   */
  @BeforeEach
  void meetAndPart() {
    Database database = alice.pleach().createDatabase();
    hers = database.createCollection("todos");
    hers.insertOne(json("{'_id':'x','n':1,'title':'milk','tags':['a']}"));
    Database joined = bob.pleach().joinDatabase(DatabaseId.parse(database.address()));
    alice.follow(bob);
    his = joined.awaitCollection("todos", PATIENCE);
    Eventually.shows(his, hers.findById("x").orElseThrow());
    part();
  }

  @AfterEach
  void close() {
    alice.close();
    bob.close();
    wires.shutdown();
  }

  private void part() {
    network.cut(alice.peerId(), bob.peerId());
  }

  private void meet() {
    network.mend(alice.peerId(), bob.peerId());
    alice
        .pleach()
        .replica()
        .connect(bob.pleach().replica().listenAddresses().get(0))
        .toCompletableFuture()
        .join();
  }

  private void bothShow(String document) {
    Document expected = json(document);
    Eventually.shows(hers, expected);
    Eventually.shows(his, expected);
    // Other documents may still be in transit.
    await().until(() -> roots(alice).equals(roots(bob)));
  }

  private static ReplicaRoots roots(Node node) {
    return node.pleach().replica().roots().toCompletableFuture().join();
  }

  @Test
  void offlineEdits_ofDifferentFields_join() {
    hers.updateOne(json("{'_id':'x'}"), json("{'$set':{'a':1}}"));
    his.updateOne(json("{'_id':'x'}"), json("{'$set':{'b':{'c':2}}}"));
    his.insertOne(json("{'_id':'y'}"));
    meet();
    bothShow("{'_id':'x','n':1,'title':'milk','tags':['a'],'a':1,'b':{'c':2}}");
    bothShow("{'_id':'y'}");
  }

  @Test
  void concurrentInc_addsUp() {
    hers.updateOne(json("{'_id':'x'}"), json("{'$inc':{'n':2}}"));
    his.updateOne(json("{'_id':'x'}"), json("{'$inc':{'n':40}}"));
    meet();
    bothShow("{'_id':'x','n':43,'title':'milk','tags':['a']}");
  }

  @Test
  void concurrentPush_keepsAll() {
    hers.updateOne(json("{'_id':'x'}"), json("{'$push':{'tags':'b'}}"));
    his.updateOne(json("{'_id':'x'}"), json("{'$push':{'tags':'c'}}"));
    meet();
    await().until(() -> hers.countDocuments(json("{'tags':{'$size':3}}")) == 1);
    Document merged = hers.findById("x").orElseThrow();
    assertThat(merged.list("tags").orElseThrow())
        .startsWith(Value.of("a"))
        .contains(Value.of("b"), Value.of("c"));
    bothShow(merged.toJson());
  }

  @Test
  void concurrentSet_showsOneAndKeepsTheOther() {
    hers.updateOne(json("{'_id':'x'}"), json("{'$set':{'title':'tea'}}"));
    his.updateOne(json("{'_id':'x'}"), json("{'$set':{'title':'rum'}}"));
    meet();
    await().until(() -> hers.conflicts("x", "title").size() == 2);
    Document merged = hers.findById("x").orElseThrow();
    bothShow(merged.toJson());
    assertThat(hers.conflicts("x", "title"))
        .isEqualTo(his.conflicts("x", "title"))
        .containsExactlyInAnyOrder(Value.of("tea"), Value.of("rum"))
        .startsWith(merged.get("title").orElseThrow());
    String title = merged.text("title").orElseThrow();
    UpdateResult decided = hers.updateOne(Filter.eq("_id", "x"), Update.set("title", title));
    assertThat(decided.commits()).hasSize(1);
    assertThat(hers.conflicts("x", "title")).hasSize(1);
  }

  @Test
  void conflictsOfAllDocuments_areListedWhereverTheyAre_untilTheyEnd() {
    hers.insertOne(json("{'_id':'quiet','title':'milk'}"));
    hers.updateOne(
        json("{'_id':'x'}"), json("{'$set':{'title':'tea','tags.0':'b','to.city':'Wien','n':2}}"));
    his.updateOne(
        json("{'_id':'x'}"), json("{'$set':{'title':'rum','tags.0':'c','to.city':'Graz','n':2}}"));
    meet();
    await().until(() -> his.conflicts("x", "title").size() == 2);
    List<Conflict> all = his.conflicts(Filter.all()).toList();
    assertThat(all).extracting(Conflict::path).containsExactly("to.city", "tags.0", "title");
    assertThat(all)
        .allMatch(one -> one.id().equals(Value.of("x")))
        .allMatch(one -> one.values().equals(his.conflicts("x", one.path())))
        .allMatch(one -> one.values().size() == 2);

    all.forEach(
        one -> his.updateOne(Filter.eq("_id", "x"), Update.set(one.path(), one.values().get(1))));
    assertThat(his.conflicts(Filter.all())).isEmpty();
  }

  @Test
  void conflictInANodeOfATree_isListedByItsPath() {
    Filter x = Filter.eq("_id", "x");
    meet();
    hers.updateOne(x, Update.addNode("cards", json("{'_id':'k7','title':'a'}"), TreePlace.top()));
    Eventually.shows(his, hers.findById("x").orElseThrow());
    part();
    hers.updateOne(x, Update.set("cards.k7.title", "b"));
    his.updateOne(x, Update.set("cards.k7.title", "c"));
    meet();
    await().until(() -> hers.conflicts("x", "cards.k7.title").size() == 2);
    assertThat(hers.conflicts(x)).extracting(Conflict::path).containsExactly("cards.k7.title");
  }

  @Test
  void sameIdInsertedOnBoth_isOneDocumentWhoseFieldsJoin() {
    hers.insertOne(json("{'_id':'new','a':1,'m':{'x':1}}"));
    his.insertOne(json("{'_id':'new','b':2,'m':{'y':2}}"));
    meet();
    bothShow("{'_id':'new','a':1,'b':2,'m':{'x':1,'y':2}}");
  }

  @Test
  void delete_besideAnUpdate_leavesTheWholeDocument_untilADeleteThatSawIt() {
    hers.deleteOne(json("{'_id':'x'}"));
    his.updateOne(json("{'_id':'x'}"), json("{'$set':{'done':true}}"));
    meet();
    bothShow("{'_id':'x','n':1,'title':'milk','tags':['a'],'done':true}");
    his.deleteOne(json("{'_id':'x'}"));
    Eventually.showsNo(hers, "x");
    assertThat(his.findById("x")).isEmpty();
  }

  @Test
  void delete_besideAnotherDelete_deletes() {
    hers.deleteOne(json("{'_id':'x'}"));
    his.deleteOne(json("{'_id':'x'}"));
    his.insertOne(json("{'_id':'y'}"));
    meet();
    bothShow("{'_id':'y'}");
    assertThat(hers.findById("x")).isEmpty();
    assertThat(his.findById("x")).isEmpty();
  }

  /**
   * Fields that both peers have deleted stay deleted, even if a peer inserts a new document with
   * the same id.
   */
  @Test
  void delete_andInsertAnew_onBoth_leavesTheNewDocumentsAlone() {
    for (Collection each : List.of(hers, his)) {
      each.deleteOne(json("{'_id':'x'}"));
    }
    hers.insertOne(json("{'_id':'x','a':1}"));
    his.insertOne(json("{'_id':'x','b':1}"));
    meet();
    bothShow("{'_id':'x','a':1,'b':1}");
  }

  /**
   * The deleting node restarts before the sync, so the document exists only in the stored history.
   */
  @Test
  void delete_besideAnUpdate_isOverruledAfterARestartToo() {
    hers.deleteOne(json("{'_id':'x'}"));
    his.updateOne(json("{'_id':'x'}"), json("{'$set':{'done':true}}"));
    alice.restart();
    hers = alice.pleach().databases().get(0).collection("todos");
    assertThat(hers.findById("x")).isEmpty();
    meet();
    bothShow("{'_id':'x','n':1,'title':'milk','tags':['a'],'done':true}");
    alice.restart();
    hers = alice.pleach().databases().get(0).collection("todos");
    assertThat(hers.findById("x"))
        .hasValue(json("{'_id':'x','n':1,'title':'milk','tags':['a'],'done':true}"));
  }

  @Test
  void delete_reachesTheOther_andInsertOfTheSameIdToo() {
    hers.deleteOne(json("{'_id':'x'}"));
    meet();
    Eventually.showsNo(his, "x");
    his.insertOne(json("{'_id':'x','again':1}"));
    bothShow("{'_id':'x','again':1}");
  }

  @Test
  void watch_tellsLocalAndRemoteCommitsAlike() {
    Eventually.Heard she = new Eventually.Heard();
    Eventually.Heard he = new Eventually.Heard();
    hers.watch(she);
    his.watch(Filter.parse(json("{'n':{'$gt':1}}")), WatchStart.EXISTING, he);
    meet();
    hers.updateOne(json("{'_id':'x'}"), json("{'$inc':{'n':1}}"));
    ChangeEvent own = she.next();
    assertThat(own.kind()).isEqualTo(ChangeEvent.Kind.CHANGED);
    assertThat(own.isLocal()).isTrue();
    assertThat(own.before().orElseThrow().int64("n")).hasValue(1);
    ChangeEvent added = he.next();
    assertThat(added.kind()).isEqualTo(ChangeEvent.Kind.ADDED);
    assertThat(added.isLocal()).isFalse();
    assertThat(added.before()).isEmpty();
    assertThat(added.after().orElseThrow().int64("n")).hasValue(2);
    his.deleteOne(json("{'_id':'x'}"));
    assertThat(he.next().kind()).isEqualTo(ChangeEvent.Kind.REMOVED);
    ChangeEvent removed = she.next();
    assertThat(removed.kind()).isEqualTo(ChangeEvent.Kind.REMOVED);
    assertThat(removed.isLocal()).isFalse();
    assertThat(removed.id()).isEqualTo(Value.of("x"));
    assertThat(she.all()).isEmpty();
    assertThat(he.all()).isEmpty();
  }

  @Test
  void catalogue_newCollections_areJoinedByThemselves() {
    alice.pleach().databases().get(0).createCollection("notes").insertOne(json("{'_id':1}"));
    bob.pleach().databases().get(0).createCollection("music").insertOne(json("{'_id':2}"));
    meet();
    Collection notes = bob.pleach().databases().get(0).awaitCollection("notes", PATIENCE);
    Eventually.shows(notes, json("{'_id':1}"));
    Collection music = alice.pleach().databases().get(0).awaitCollection("music", PATIENCE);
    Eventually.shows(music, json("{'_id':2}"));
    assertThat(bob.pleach().databases().get(0).collectionNames())
        .isEqualTo(List.of("music", "notes", "todos"));
  }

  @Test
  void collection_createdOnBoth_isOne() {
    Collection one = alice.pleach().databases().get(0).createCollection("notes");
    Collection other = bob.pleach().databases().get(0).createCollection("notes");
    one.insertOne(json("{'_id':1}"));
    other.insertOne(json("{'_id':2}"));
    meet();
    Eventually.shows(one, json("{'_id':2}"));
    Eventually.shows(other, json("{'_id':1}"));
  }

  @Test
  void dropHere_staysHere_andDropEverywhereDoesNot() {
    Database herDatabase = alice.pleach().databases().get(0);
    Database hisDatabase = bob.pleach().databases().get(0);
    herDatabase.createCollection("gone");
    meet();
    hisDatabase.awaitCollection("gone", PATIENCE);
    hisDatabase.dropCollection("todos");
    herDatabase.dropCollectionEverywhere("gone");
    // The catalogue is synced in order, so the collection that is created last becomes visible
    // last.
    herDatabase.createCollection("last");
    hisDatabase.awaitCollection("last", PATIENCE);
    assertThat(herDatabase.collectionNames()).containsExactly("last", "todos");
    hers.insertOne(json("{'_id':'after'}"));
    Collection again = hisDatabase.createCollection("todos");
    Eventually.shows(again, json("{'_id':'after'}"));
    assertThat(hisDatabase.collectionNames()).containsExactly("last", "todos");
  }

  @Test
  void replicator_survivesRestartOfBoth() {
    hers.insertOne(json("{'_id':'late'}"));
    network.mend(alice.peerId(), bob.peerId());
    bob.restart();
    alice.restart();
    alice.follow(bob); // An in-memory address changes with each restart.
    his = bob.pleach().databases().get(0).collection("todos");
    Eventually.shows(his, json("{'_id':'late'}"));
  }
}
