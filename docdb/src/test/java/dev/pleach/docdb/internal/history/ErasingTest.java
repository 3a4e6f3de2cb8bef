package dev.pleach.docdb.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.FieldRevision;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import dev.pleach.replica.LostEdits;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests erasing documents and collections, and purging history, with two devices that share one
 * collection.
 */
@Tag("long")
class ErasingTest {
  private final NodePair pair = new NodePair();
  private final Collection aliceCollection = pair.aliceCollection();
  private final Collection bobCollection = pair.bobCollection();

  @AfterEach
  void close() {
    pair.close();
  }

  private static Document json(String text) {
    return Document.parse(text.replace('\'', '"'));
  }

  private static void update(Collection collection, String id, String update) {
    collection.updateOne(Filter.eq("_id", id), json(update));
  }

  private static String valuesOf(Collection collection, Object id, String path) {
    return collection.history(id, path).stream().map(FieldRevision::value).toList().toString();
  }

  private static List<LostEdits> lostEdits(Node node) {
    return node.pleach().replica().erasures().lostEdits().toCompletableFuture().join();
  }

  @Test
  void erase_removesTheDocumentItsHistoryAndItsIndexRowsOnBothDevices() {
    bobCollection.createIndex(Index.ascending("name"));
    aliceCollection.insertMany(
        List.of(json("{'_id':'a','name':'Meier'}"), json("{'_id':'b','name':'Lund'}")));
    pair.sync();

    assertThat(aliceCollection.erase(Filter.eq("name", "Meier"))).isEqualTo(1);
    assertThat(aliceCollection.findById("a")).isEmpty();
    pair.sync();

    assertThat(bobCollection.find().toList()).containsExactly(json("{'_id':'b','name':'Lund'}"));
    assertThat(bobCollection.find(Filter.eq("name", "Meier")).toList()).isEmpty();
    assertThat(bobCollection.history("a")).isEmpty();
    assertThat(lostEdits(pair.bob())).isEmpty();
  }

  @Test
  void erase_documentationExample_removesAllTracesOfAPerson() {
    Collection people = aliceCollection;
    people.insertOne(json("{'_id':'meier'}"));
    people.insertOne(json("{'_id':'guest','invitedBy':'meier'}"));
    people.insertOne(json("{'_id':'lund','friends':['meier','berg']}"));

    people.eraseById("meier");
    people.erase(Filter.eq("invitedBy", "meier"));
    people.updateMany(Filter.eq("friends", "meier"), Update.pull("friends", "meier"));
    people.purgeHistory(Filter.exists("friends", true));

    assertThat(people.find().toList()).containsExactly(json("{'_id':'lund','friends':['berg']}"));
    assertThat(valuesOf(people, "lund", "friends")).doesNotContain("meier").contains("berg");
  }

  @Test
  void erase_concurrentEdit_isDiscardedAndReportedOnTheEditingDevice() {
    aliceCollection.insertOne(json("{'_id':'a','n':1}"));
    pair.sync();
    DocumentId document = bobCollection.documentId("a");
    update(bobCollection, "a", "{'$inc':{'n':1}}");
    aliceCollection.eraseById("a");
    pair.sync();

    assertThat(bobCollection.findById("a")).isEmpty();
    assertThat(lostEdits(pair.alice())).isEmpty();
    assertThat(lostEdits(pair.bob().restart()))
        .singleElement()
        .satisfies(one -> assertThat(one.document()).isEqualTo(document))
        .satisfies(one -> assertThat(one.commits()).isEqualTo(1));
  }

  @Test
  void erasedId_canBeReusedAndErasedAgain() {
    for (int incarnation = 0; incarnation < 3; incarnation++) {
      aliceCollection.insertOne(Document.of("_id", "a").with("life" + incarnation, true));
      pair.sync();
      assertThat(bobCollection.findById("a"))
          .contains(Document.of("_id", "a").with("life" + incarnation, true));
      assertThat(bobCollection.history("a")).hasSize(1);
      assertThat(aliceCollection.eraseById("a")).isTrue();
    }
    pair.sync();
    assertThat(bobCollection.countDocuments()).isZero();
  }

  @Test
  void eraseById_calledAgain_erasesANewDocumentThatOnlyAPeerHas() {
    aliceCollection.insertOne(json("{'_id':'a'}"));
    aliceCollection.eraseById("a");
    pair.sync();
    bobCollection.insertOne(json("{'_id':'a','new':true}"));

    assertThat(aliceCollection.eraseById("a")).isFalse();
    pair.sync();

    assertThat(aliceCollection.findById("a")).isEmpty();
    assertThat(bobCollection.findById("a")).isEmpty();
  }

  @Test
  void eraseById_documentNotYetReceived_isErasedOnThePeer() {
    bobCollection.insertOne(json("{'_id':'a'}"));
    assertThat(aliceCollection.eraseById("a")).isFalse();
    pair.sync();
    assertThat(bobCollection.findById("a")).isEmpty();
  }

  @Test
  void deletedDocuments_areErasedByTheirLastContentOrAllAtOnce() {
    for (String id : List.of("a", "b", "c", "d")) {
      aliceCollection.insertOne(
          Document.of("_id", id).with("of", id.equals("a") ? "Meier" : "Lund"));
    }
    aliceCollection.deleteMany(Filter.ne("_id", "d"));

    assertThat(aliceCollection.erase(Filter.eq("of", "Meier"))).isEqualTo(1);
    assertThat(aliceCollection.history("a")).isEmpty();
    assertThat(aliceCollection.erase(Filter.eq("_id", "b"))).isEqualTo(1);
    assertThat(aliceCollection.history("c")).hasSize(2);
    assertThat(aliceCollection.eraseByIds(aliceCollection.deletedIds(Filter.all()))).isEqualTo(1);
    assertThat(aliceCollection.history("c")).isEmpty();
    assertThat(aliceCollection.countDocuments()).isEqualTo(1);
  }

  @Test
  void eraseAndPurgeHistory_moreDocumentsThanFitInOneCommit_processAll() {
    aliceCollection.insertMany(
        IntStream.range(0, 300)
            .mapToObj(i -> Document.of("_id", i, "n", i, "old", "secret"))
            .toList());
    aliceCollection.updateMany(
        Filter.all(), Update.combine(Update.inc("n", 1), Update.unset("old")));
    pair.sync();

    assertThat(aliceCollection.erase(Filter.lt("_id", 140))).isEqualTo(140);
    assertThat(aliceCollection.purgeHistory(Filter.all())).isEqualTo(160);
    pair.sync();

    assertThat(bobCollection.countDocuments()).isEqualTo(160);
    assertThat(bobCollection.findById(299)).contains(json("{'_id':299,'n':300}"));
    await().until(() -> !valuesOf(bobCollection, 299, "old").contains("secret"));
  }

  @Test
  void purgeHistory_preservesTheContentAndConcurrentEdits() {
    aliceCollection.insertOne(
        json("{'_id':'a','secret':'old','n':1,'list':[1],'at':{'$date':'2026-01-01T00:00:00Z'}}"));
    update(aliceCollection, "a", "{'$set':{'secret':'new'}}");
    pair.sync();
    update(bobCollection, "a", "{'$inc':{'n':2},'$push':{'list':2},'$set':{'his':true}}");

    assertThat(aliceCollection.purgeHistory(Filter.all())).isEqualTo(1);
    assertThat(valuesOf(aliceCollection, "a", "secret")).doesNotContain("old");
    update(aliceCollection, "a", "{'$inc':{'n':10}}");
    pair.sync();

    assertThat(aliceCollection.findById("a"))
        .contains(
            json(
                "{'_id':'a','secret':'new','n':13,'list':[1,2],'his':true,"
                    + "'at':{'$date':'2026-01-01T00:00:00Z'}}"));
    assertThat(bobCollection.history("a")).hasSize(4);
    assertThat(lostEdits(pair.bob())).isEmpty();
  }

  @Test
  void deviceOfflineForSeveralPurges_keepsItsEdits() {
    aliceCollection.insertOne(json("{'_id':'a','n':0}"));
    pair.sync();
    update(bobCollection, "a", "{'$inc':{'n':100}}");
    for (int i = 0; i < 3; i++) {
      update(aliceCollection, "a", "{'$inc':{'n':1}}");
      aliceCollection.purgeHistory(Filter.all());
    }
    pair.sync();
    assertThat(aliceCollection.findById("a")).contains(json("{'_id':'a','n':103}"));
  }

  @Test
  void erase_concurrentWithPurgeHistory_erasesTheDocument() {
    aliceCollection.insertOne(json("{'_id':'a','name':'Meier'}"));
    update(aliceCollection, "a", "{'$set':{'name':'Meyer'}}");
    pair.sync();
    bobCollection.purgeHistory(Filter.all());
    DocumentId purged = bobCollection.documentId("a");
    aliceCollection.eraseById("a");
    aliceCollection.insertOne(json("{'_id':'a','name':'Lund'}"));
    pair.sync();

    assertThat(bobCollection.findById("a")).contains(json("{'_id':'a','name':'Lund'}"));
    assertThat(pair.alice().pleach().replica().history(purged).toCompletableFuture().join())
        .isEmpty();
  }

  @Test
  void purgeHistory_idExistsOnlyInTheHistory_preservesTheId() {
    aliceCollection.insertOne(json("{'_id':'a'}"));
    DocumentName name = pair.alice().pleach().databases().get(0).scope("c").document("a");
    pair.alice()
        .pleach()
        .replica()
        .edit(name, (editor, now) -> editor.unset(Path.of("_id")).set(Path.of("n"), Value.of(1L)))
        .toCompletableFuture()
        .join();

    aliceCollection.purgeHistory(Filter.all());

    assertThat(aliceCollection.findById("a")).contains(json("{'_id':'a','n':1}"));
  }

  @Test
  void watcher_isNotifiedOfAnErasureButNotOfAHistoryPurge() {
    aliceCollection.insertOne(json("{'_id':'a'}"));
    pair.sync();
    Eventually.RecordingListener listener = new Eventually.RecordingListener();
    try (Watch watch = bobCollection.watch(listener)) {
      aliceCollection.purgeHistory(Filter.all());
      pair.sync();
      aliceCollection.eraseById("a");
      pair.sync();

      ChangeEvent event = listener.next();
      assertThat(event.before()).contains(json("{'_id':'a'}"));
      assertThat(event.after()).isEmpty();
    }
  }

  @Test
  void schema_afterPurgeHistory_isStillEnforced() {
    aliceCollection.setSchema(json("{'properties':{'n':{'type':'integer'}}}"));
    aliceCollection.insertOne(json("{'_id':'a','n':1}"));
    aliceCollection.purgeHistory(Filter.all());

    assertThatThrownBy(() -> update(aliceCollection, "a", "{'$set':{'n':'x'}}"))
        .isInstanceOf(InvalidDocumentException.class);
    assertThat(aliceCollection.findById("a")).contains(json("{'_id':'a','n':1}"));
  }

  @Test
  void eraseCollection_erasesConcurrentWritesOnBothDevices_andIsRecreatedEmpty() {
    Database aliceDatabase = pair.alice().pleach().databases().get(0);
    Database bobDatabase = pair.bob().pleach().databases().get(0);
    aliceCollection.insertOne(json("{'_id':'a'}"));
    pair.sync();
    bobCollection.insertOne(json("{'_id':'apart'}"));
    DocumentId concurrentInsert = bobCollection.documentId("apart");

    aliceDatabase.eraseCollection("c");
    assertThat(aliceDatabase.collectionNames()).isEmpty();
    assertThatThrownBy(() -> aliceCollection.insertOne(json("{}")))
        .isInstanceOf(UnknownCollectionException.class);
    assertThatThrownBy(() -> aliceDatabase.eraseCollection("c"))
        .isInstanceOf(UnknownCollectionException.class);
    aliceDatabase.createCollection("c").insertOne(json("{'_id':'new'}"));
    pair.connectPermanently();

    await().until(() -> isErased(pair.bob(), concurrentInsert));
    Collection recreated = bobDatabase.awaitCollection("c", Duration.ofSeconds(60));
    Eventually.contains(recreated, json("{'_id':'new'}"));
    assertThat(recreated.countDocuments()).isEqualTo(1);
    assertThat(pair.bob().restart().database(bobDatabase.id()).collection("c").countDocuments())
        .isEqualTo(1);
  }

  private static boolean isErased(Node node, DocumentId document) {
    return node.pleach().replica().heads(document).toCompletableFuture().join().isEmpty();
  }
}
