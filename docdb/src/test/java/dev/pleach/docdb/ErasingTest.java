package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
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
class ErasingTest {
  private final Pair pair = new Pair();
  private final Collection hers = pair.hers();
  private final Collection his = pair.his();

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

  private static List<LostEdits> lost(Node node) {
    return node.pleach().replica().erasures().lostEdits().toCompletableFuture().join();
  }

  @Test
  void erased_isGoneOnBothDevices_withItsHistoryAndItsRowsInIndexes() {
    his.createIndex(Index.ascending("name"));
    hers.insertMany(List.of(json("{'_id':'a','name':'Meier'}"), json("{'_id':'b','name':'Lund'}")));
    pair.meet();

    assertThat(hers.erase(Filter.eq("name", "Meier"))).isEqualTo(1);
    assertThat(hers.findById("a")).isEmpty();
    pair.meet();

    assertThat(his.find().toList()).containsExactly(json("{'_id':'b','name':'Lund'}"));
    assertThat(his.find(Filter.eq("name", "Meier")).toList()).isEmpty();
    assertThat(his.history("a")).isEmpty();
    assertThat(lost(pair.bob())).isEmpty();
  }

  @Test
  void person_isErasedAsTheManualSays() {
    Collection people = hers;
    people.insertOne(json("{'_id':'meier'}"));
    people.insertOne(json("{'_id':'guest','invitedBy':'meier'}"));
    people.insertOne(json("{'_id':'lund','friends':['meier','berg']}"));

    people.eraseById("meier");
    people.erase(Filter.eq("invitedBy", "meier"));
    people.updateMany(Filter.eq("friends", "meier"), Update.pull("friends", "meier"));
    people.forgetHistory(Filter.exists("friends", true));

    assertThat(people.find().toList()).containsExactly(json("{'_id':'lund','friends':['berg']}"));
    assertThat(people.history("lund")).hasSize(1);
  }

  @Test
  void editMadeApart_goesWithTheDocument_andItsDeviceIsTold() {
    hers.insertOne(json("{'_id':'a','n':1}"));
    pair.meet();
    DocumentId document = his.documentId("a");
    update(his, "a", "{'$inc':{'n':1}}");
    hers.eraseById("a");
    pair.meet();

    assertThat(his.findById("a")).isEmpty();
    assertThat(lost(pair.alice())).isEmpty();
    assertThat(lost(pair.bob().restart()))
        .singleElement()
        .satisfies(one -> assertThat(one.document()).isEqualTo(document))
        .satisfies(one -> assertThat(one.commits()).isEqualTo(1));
  }

  @Test
  void id_isUsedAgain_andErasedAgain() {
    for (int life = 0; life < 3; life++) {
      hers.insertOne(Document.of("_id", "a").with("life" + life, true));
      pair.meet();
      assertThat(his.findById("a")).contains(Document.of("_id", "a").with("life" + life, true));
      assertThat(his.history("a")).hasSize(1);
      assertThat(hers.eraseById("a")).isTrue();
    }
    pair.meet();
    assertThat(his.countDocuments()).isZero();
  }

  @Test
  void erasingTwice_leavesWhoeverHasComeUnderTheIdElsewhere() {
    hers.insertOne(json("{'_id':'a'}"));
    hers.eraseById("a");
    pair.meet();
    his.insertOne(json("{'_id':'a','new':true}"));

    assertThat(hers.eraseById("a")).isFalse();
    pair.meet();

    assertThat(hers.findById("a")).contains(json("{'_id':'a','new':true}"));
  }

  @Test
  void documentThatHasNotComeYet_isErasedWhereItIs() {
    his.insertOne(json("{'_id':'a'}"));
    assertThat(hers.eraseById("a")).isFalse();
    pair.meet();
    assertThat(his.findById("a")).isEmpty();
  }

  @Test
  void deletedDocuments_areErasedByWhatTheyShowedLast_orAllAtOnce() {
    for (String id : List.of("a", "b", "c", "d")) {
      hers.insertOne(Document.of("_id", id).with("of", id.equals("a") ? "Meier" : "Lund"));
    }
    hers.deleteMany(Filter.ne("_id", "d"));

    assertThat(hers.erase(Filter.eq("of", "Meier"))).isEqualTo(1);
    assertThat(hers.history("a")).isEmpty();
    assertThat(hers.erase(Filter.eq("_id", "b"))).isEqualTo(1);
    assertThat(hers.history("c")).hasSize(2);
    assertThat(hers.eraseByIds(hers.deletedIds(Filter.all()))).isEqualTo(1);
    assertThat(hers.history("c")).isEmpty();
    assertThat(hers.countDocuments()).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void moreDocumentsThanOneCommitTakes_areErasedAndForgotten() {
    hers.insertMany(
        IntStream.range(0, 300).mapToObj(i -> Document.of("_id", i).with("n", i)).toList());
    hers.updateMany(Filter.all(), Update.inc("n", 1));
    pair.meet();

    assertThat(hers.erase(Filter.lt("_id", 140))).isEqualTo(140);
    assertThat(hers.forgetHistory(Filter.all())).isEqualTo(160);
    pair.meet();

    assertThat(his.countDocuments()).isEqualTo(160);
    assertThat(his.history(299)).hasSize(1);
  }

  @Test
  void forgotten_staysAsItIs_andEditsMadeApartAreKept() {
    hers.insertOne(
        json("{'_id':'a','secret':'old','n':1,'list':[1],'at':{'$date':'2026-01-01T00:00:00Z'}}"));
    update(hers, "a", "{'$set':{'secret':'new'}}");
    pair.meet();
    update(his, "a", "{'$inc':{'n':2},'$push':{'list':2},'$set':{'his':true}}");

    assertThat(hers.forgetHistory(Filter.all())).isEqualTo(1);
    assertThat(hers.history("a")).hasSize(1);
    update(hers, "a", "{'$inc':{'n':10}}");
    pair.meet();

    assertThat(hers.findById("a"))
        .contains(
            json(
                "{'_id':'a','secret':'new','n':13,'list':[1,2],'his':true,"
                    + "'at':{'$date':'2026-01-01T00:00:00Z'}}"));
    assertThat(his.history("a")).hasSize(3);
    assertThat(lost(pair.bob())).isEmpty();
  }

  @Test
  void deviceThatWasAwayForSeveralEditions_bringsItsEditsIntoTheLast() {
    hers.insertOne(json("{'_id':'a','n':0}"));
    pair.meet();
    update(his, "a", "{'$inc':{'n':100}}");
    for (int i = 0; i < 3; i++) {
      update(hers, "a", "{'$inc':{'n':1}}");
      hers.forgetHistory(Filter.all());
    }
    pair.meet();
    assertThat(hers.findById("a")).contains(json("{'_id':'a','n':103}"));
  }

  @Test
  void erasedWhileAnotherForgetsItsHistory_isGoneInThatEditionToo() {
    hers.insertOne(json("{'_id':'a','name':'Meier'}"));
    pair.meet();
    his.forgetHistory(Filter.all());
    DocumentId edition = his.documentId("a");
    hers.eraseById("a");
    hers.insertOne(json("{'_id':'a','name':'Lund'}"));
    pair.meet();

    assertThat(his.findById("a")).contains(json("{'_id':'a','name':'Lund'}"));
    assertThat(pair.alice().pleach().replica().history(edition).toCompletableFuture().join())
        .isEmpty();
  }

  @Test
  void documentWhoseIdStandsInItsHistoryAlone_keepsIt() {
    hers.insertOne(json("{'_id':'a'}"));
    DocumentName name = pair.alice().pleach().databases().get(0).scope("c").document("a");
    pair.alice()
        .pleach()
        .replica()
        .edit(name, (editor, now) -> editor.unset(Path.of("_id")).set(Path.of("n"), Value.of(1L)))
        .toCompletableFuture()
        .join();

    hers.forgetHistory(Filter.all());

    assertThat(hers.findById("a")).contains(json("{'_id':'a','n':1}"));
  }

  @Test
  void watcher_isToldOfAnErasure_andOfNothingWhenAHistoryIsForgotten() {
    hers.insertOne(json("{'_id':'a'}"));
    pair.meet();
    Eventually.Heard heard = new Eventually.Heard();
    try (Watch watch = his.watch(heard)) {
      hers.forgetHistory(Filter.all());
      pair.meet();
      hers.eraseById("a");
      pair.meet();

      ChangeEvent event = heard.next();
      assertThat(event.before()).contains(json("{'_id':'a'}"));
      assertThat(event.after()).isEmpty();
    }
  }

  @Test
  void schema_isAskedOfTheNextEditionToo() {
    hers.setSchema(json("{'properties':{'n':{'type':'integer'}}}"));
    hers.insertOne(json("{'_id':'a','n':1}"));
    hers.forgetHistory(Filter.all());

    assertThatThrownBy(() -> update(hers, "a", "{'$set':{'n':'x'}}"))
        .isInstanceOf(InvalidDocumentException.class);
    assertThat(hers.findById("a")).contains(json("{'_id':'a','n':1}"));
  }

  @Test
  void collection_isErasedOnBothDevices_withWhatWasWrittenApart_andBeginsEmptyAgain() {
    Database herDatabase = pair.alice().pleach().databases().get(0);
    Database hisDatabase = pair.bob().pleach().databases().get(0);
    hers.insertOne(json("{'_id':'a'}"));
    pair.meet();
    his.insertOne(json("{'_id':'apart'}"));
    DocumentId apart = his.documentId("apart");

    herDatabase.eraseCollection("c");
    assertThat(herDatabase.collectionNames()).isEmpty();
    assertThatThrownBy(() -> hers.insertOne(json("{}")))
        .isInstanceOf(UnknownCollectionException.class);
    assertThatThrownBy(() -> herDatabase.eraseCollection("c"))
        .isInstanceOf(UnknownCollectionException.class);
    herDatabase.createCollection("c").insertOne(json("{'_id':'new'}"));
    pair.connectForGood();

    await().until(() -> isGone(pair.bob(), apart));
    Collection again = hisDatabase.awaitCollection("c", Duration.ofSeconds(60));
    Eventually.shows(again, json("{'_id':'new'}"));
    assertThat(again.countDocuments()).isEqualTo(1);
    assertThat(pair.bob().restart().database(hisDatabase.id()).collection("c").countDocuments())
        .isEqualTo(1);
  }

  private static boolean isGone(Node node, DocumentId document) {
    return node.pleach().replica().heads(document).toCompletableFuture().join().isEmpty();
  }
}
