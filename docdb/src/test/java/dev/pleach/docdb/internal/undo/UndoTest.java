package dev.pleach.docdb.internal.undo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UndoResult;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.docdb.WriteModel;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which writes form one undo step, and which changes remain after a step is undone. */
@Timeout(120)
@Tag("long")
class UndoTest {
  private static final Filter DOCUMENT_A = Filter.eq("_id", "a");

  private final NodePair pair = new NodePair();
  private final Database database = pair.alice().pleach().databases().get(0);
  private final Collection aliceCollection = pair.aliceCollection();
  private final Collection bobCollection = pair.bobCollection();

  @AfterEach
  void close() {
    pair.close();
  }

  private static Document json(String text) {
    return Document.parse(text.replace('\'', '"'));
  }

  private UndoManager insertAndCreateUndoManager(String fields) {
    aliceCollection.insertOne(json("{'_id':'a'," + fields + "}"));
    pair.sync();
    return database.undoManager();
  }

  private void syncAndAssertFields(String fields) {
    pair.sync();
    assertThat(bobCollection.findById("a")).contains(json("{'_id':'a'," + fields + "}"));
  }

  @Test
  void keystrokes_areOneStep() {
    Collection notes = aliceCollection;
    notes.insertOne(Document.of("_id", "a", "text", "Dear "));
    Filter note = DOCUMENT_A;
    try (UndoManager undo = database.undoManager()) {
      undo.beginStep();
      notes.updateOne(note, Update.editText("text", 5, 0, "A"));
      notes.updateOne(note, Update.editText("text", 6, 0, "l"));
      undo.endStep();
      undo.undo(); // "Dear ", and whatever others have typed
      undo.redo(); // "Dear Al"

      syncAndAssertFields("'text':'Dear Al'");
      assertThat(undo.undo()).isTrue();
      syncAndAssertFields("'text':'Dear '");
      assertThat(undo.canUndo()).isFalse();
    }
  }

  @Test
  void undo_fieldsWrittenLaterByPeer_arePreserved() {
    UndoManager undo =
        insertAndCreateUndoManager("'x':'old','y':'old','n':5,'m':5,'k':5,'gone':'old'");
    aliceCollection.updateOne(
        DOCUMENT_A,
        json("{'$set':{'x':'me','y':'me','m':7,'gone':'me','o.p':1},'$inc':{'n':1,'k':1}}"));
    pair.sync();
    bobCollection.updateOne(
        DOCUMENT_A,
        json("{'$set':{'y':'he','k':100,'o.q':2},'$inc':{'n':10,'m':10},'$unset':{'gone':''}}"));
    pair.sync();
    aliceCollection.updateOne(DOCUMENT_A, Update.set("k", 0));
    undo.undo();
    undo.undo();
    syncAndAssertFields("'x':'old','y':'he','n':15,'m':15,'k':100,'o':{'q':2}");
  }

  @Test
  void undo_concurrentRemoteWrites_becomeVisibleWhicheverWriteHadWon() {
    UndoManager undo = insertAndCreateUndoManager("'s':'old','n':0,'l':[0]");
    bobCollection.updateOne(DOCUMENT_A, json("{'$set':{'s':'he','n':2,'l':[2],'fresh':'he'}}"));
    aliceCollection.updateOne(DOCUMENT_A, Update.set("other", 1));
    aliceCollection.updateOne(DOCUMENT_A, json("{'$set':{'s':'me','n':1,'l':[1],'fresh':'me'}}"));
    pair.sync();
    undo.undo();
    undo.undo();
    syncAndAssertFields("'s':'he','n':2,'l':[2],'fresh':'he'");
  }

  @Test
  void undo_equalCharactersTypedByPeer_arePreserved() {
    UndoManager undo = insertAndCreateUndoManager("'t':'a '");
    aliceCollection.updateOne(DOCUMENT_A, Update.editText("t", 2, 0, "cat dog"));
    pair.sync();
    bobCollection.updateOne(DOCUMENT_A, Update.editText("t", 2, 3, "cow"));
    pair.sync();
    undo.undo();
    syncAndAssertFields("'t':'a cow'");
  }

  @Test
  void undo_keepsValuesEditedByPeerIntact_andDoesNotRevertPeerDeletes() {
    UndoManager undo = insertAndCreateUndoManager("'l':[{'n':1},'b']");
    aliceCollection.insertOne(json("{'_id':'b','by':'me'}"));
    aliceCollection.updateOne(DOCUMENT_A, Update.set("l.0.n", 2));
    aliceCollection.updateOne(DOCUMENT_A, Update.pull("l", "b"));
    aliceCollection.updateOne(DOCUMENT_A, Update.push("l", json("{'by':'me'}")));
    aliceCollection.updateOne(
        DOCUMENT_A, Update.addNode("tree", json("{'_id':'p'}"), TreePlace.top()));
    aliceCollection.updateOne(
        DOCUMENT_A, Update.addNode("tree", json("{'_id':'q'}"), TreePlace.top()));
    pair.sync();
    bobCollection.updateOne(Filter.eq("_id", "b"), Update.set("and", "he"));
    bobCollection.updateOne(DOCUMENT_A, Update.set("l.1.and", "he"));
    bobCollection.updateOne(DOCUMENT_A, json("{'$pop':{'l':-1}}"));
    bobCollection.updateOne(
        DOCUMENT_A, Update.addNode("tree", json("{'_id':'r'}"), TreePlace.into("p")));
    pair.sync();
    while (undo.undo()) {
      assertThat(aliceCollection.findById("b")).contains(json("{'_id':'b','by':'me','and':'he'}"));
    }
    syncAndAssertFields(
        "'l':['b',{'by':'me','and':'he'}],"
            + "'tree':[{'_id':'p','children':[{'_id':'r','children':[]}]}]");
  }

  @Test
  void transactionsAndBulkWrites_areOneStep_limitedToTrackedCollections() {
    UndoManager all = insertAndCreateUndoManager("'n':1");
    Collection other = database.createCollection("other");
    assertThat(all.canUndo()).as("a new collection").isFalse();
    UndoManager one = database.undoManager("other");
    database.runInTransaction(
        tx -> {
          tx.collection("c").deleteOne(DOCUMENT_A);
          tx.collection("other").insertOne(json("{'_id':'a'}"));
          assertThatThrownBy(all::undo).isInstanceOf(IllegalStateException.class);
        });
    aliceCollection.bulkWrite(
        List.of(
            WriteModel.insertOne(json("{'_id':'x'}")),
            WriteModel.updateMany(Filter.all(), Update.inc("n", 1))));

    all.undo();
    assertThat(aliceCollection.countDocuments()).isZero();
    all.undo();
    assertThat(aliceCollection.find().toList()).containsExactly(json("{'_id':'a','n':1}"));
    assertThat(other.countDocuments()).isZero();
    all.redo();
    one.undo();
    assertThat(aliceCollection.find().toList()).containsExactly(json("{'_id':'a','n':1}"));
    assertThat(other.countDocuments()).isZero();
    assertThat(one.canUndo()).isFalse();
  }

  private void commitEntry(String entry) {
    database.runInTransaction(
        tx -> {
          tx.collection("c").insertOne(Document.of("_id", entry));
          tx.collection("c").updateOne(DOCUMENT_A, Update.inc("n", 500));
          tx.collection("c").insertOne(json("{'_id':'draft'}"));
          tx.collection("c").deleteOne(Filter.eq("_id", "draft"));
        });
  }

  @Test
  void undo_transaction_revertsAllDocumentsOrNone() {
    UndoManager undo = insertAndCreateUndoManager("'n':0");
    List.of("first", "ticked", "erased").forEach(this::commitEntry);
    pair.sync();
    bobCollection.updateOne(Filter.eq("_id", "ticked"), Update.set("ok", true));
    pair.sync();
    aliceCollection.eraseById("erased");

    assertThat(List.of(undo.undoStep(), undo.undoStep(), undo.undoStep()))
        .containsExactly(
            UndoResult.NOTHING_TO_REVERT, UndoResult.NOTHING_TO_REVERT, UndoResult.REVERTED);
    assertThat(aliceCollection.find().toList())
        .containsExactlyInAnyOrder(
            json("{'_id':'a','n':1000}"), json("{'_id':'ticked','ok':true}"));
    assertThat(undo.canUndo()).isFalse();

    pair.sync();
    bobCollection.insertOne(json("{'_id':'first','by':'he'}"));
    pair.sync();
    assertThat(undo.redo()).isFalse();
    syncAndAssertFields("'n':1000");
  }

  @Test
  void insertAndReplacementOfAListElement_inOneStep_areUndone() {
    UndoManager undo = database.undoManager();
    for (String update :
        List.of("{'$set':{'l.0':{'n':2}}}", "{'$set':{'l.0':[2]}}", "{'$inc':{'l.0':1}}")) {
      database.runInTransaction(
          tx -> {
            tx.collection("c").insertOne(json("{'_id':'a','l':[1,0]}"));
            tx.collection("c").updateOne(DOCUMENT_A, json(update));
          });
      assertThat(undo.undo()).as(update).isTrue();
      assertThat(aliceCollection.findById("a")).as(update).isEmpty();
    }
  }

  @Test
  void undo_upsertThatCreatedDocument_cancelsItsIncrement() {
    UndoManager undo = database.undoManager();
    aliceCollection.updateOne(DOCUMENT_A, Update.inc("n", 5), UpdateOptions.upsert());
    pair.sync();
    bobCollection.updateOne(DOCUMENT_A, Update.inc("n", 7));
    pair.sync();
    assertThat(undo.undo()).isTrue();
    syncAndAssertFields("'n':7");
  }

  @Test
  void redo_upsertWhoseDocumentAnotherDeviceHasKept_addsAgain() {
    UndoManager undo = database.undoManager();
    aliceCollection.updateOne(DOCUMENT_A, Update.inc("n", 5), UpdateOptions.upsert());
    pair.sync();
    undo.undo();
    bobCollection.updateOne(DOCUMENT_A, Update.inc("n", 20));
    syncAndAssertFields("'n':20");
    assertThat(undo.redo()).isTrue();
    syncAndAssertFields("'n':25");
  }

  @Test
  void undo_insertBesideAnEqualInsert_keepsTheDocument() {
    UndoManager undo = database.undoManager();
    aliceCollection.updateOne(DOCUMENT_A, Update.set("n", 1), UpdateOptions.upsert());
    bobCollection.updateOne(DOCUMENT_A, Update.set("n", 1), UpdateOptions.upsert());
    pair.sync();
    undo.undo();
    syncAndAssertFields("'n':1");
  }

  /**
   * Creates and returns a document with texts that started empty, at every kind of path, and with
   * every other kind of container that is merged element by element.
   */
  private Document insertDocumentWithAllContainers() {
    aliceCollection.insertOne(json("{'_id':'a','blank':'','l':[{},0,0]}"));
    aliceCollection.updateOne(
        DOCUMENT_A, Update.addNode("tree", json("{'_id':'p'}"), TreePlace.top()));
    for (String path : List.of("t", "blank", "o.t", "l.0.t", "tree.p.t")) {
      aliceCollection.updateOne(DOCUMENT_A, Update.text(path, "beer"));
    }
    aliceCollection.updateOne(
        DOCUMENT_A, Update.editText("t", List.of(json("{'retain':2,'attributes':{'bold':true}}"))));
    aliceCollection.updateOne(
        DOCUMENT_A, json("{'$addToSet':{'set':1},'$push':{'o.l':1,'l':{'k':1}},'$inc':{'n':5}}"));
    pair.sync();
    return aliceCollection.findById("a").orElseThrow();
  }

  @Test
  void undoneDelete_overriddenByConcurrentEdit_createsNoDuplicates() {
    Document original = insertDocumentWithAllContainers();
    var marks = aliceCollection.spans("a", "t");
    UndoManager undo = database.undoManager();
    bobCollection.updateOne(DOCUMENT_A, Update.set("seen", true));
    aliceCollection.deleteOne(DOCUMENT_A);
    undo.undo();
    pair.sync();
    assertThat(bobCollection.findById("a")).contains(original.with("seen", true));
    assertThat(bobCollection.spans("a", "t")).isEqualTo(marks);

    aliceCollection.updateOne(DOCUMENT_A, json("{'$push':{'o.l':2,'l':3}}"));
    aliceCollection.updateOne(DOCUMENT_A, Update.editText("t", 4, 0, "s"));
    Document next = aliceCollection.findById("a").orElseThrow();
    assertThat(next.text("t")).contains("beers");
    pair.sync();
    bobCollection.updateOne(DOCUMENT_A, Update.set("again", true));
    aliceCollection.deleteOne(DOCUMENT_A);
    undo.undo();
    pair.sync();
    assertThat(bobCollection.findById("a")).contains(next.with("again", true));
  }

  @Test
  void undoneDelete_concurrentTextEdit_keepsTheEditWithoutConflict() {
    insertDocumentWithAllContainers();
    UndoManager undo = database.undoManager();
    bobCollection.updateOne(DOCUMENT_A, Update.text("t", "beer!"));
    aliceCollection.deleteOne(DOCUMENT_A);
    undo.undo();
    pair.sync();
    assertThat(bobCollection.conflicts("a", "t")).containsExactly(Value.of("beer!"));
  }

  @Test
  void undo_sameRemovalUndoneOnBothNodes_restoresValueOnce() {
    List<Consumer<Collection>> removals =
        List.of(
            all -> all.deleteOne(DOCUMENT_A),
            all ->
                all.updateOne(
                    DOCUMENT_A, json("{'$unset':{'t':1,'o':1,'l':1,'set':1,'n':1,'tree':1}}")),
            all -> all.updateOne(DOCUMENT_A, json("{'$unset':{'tree.p':1},'$set':{'t':0,'o':0}}")));
    UndoManager undo = database.undoManager();
    UndoManager bobUndo = pair.bob().pleach().databases().get(0).undoManager();
    for (Consumer<Collection> removal : removals) {
      for (boolean isConcurrent : List.of(true, false)) {
        aliceCollection.deleteOne(DOCUMENT_A);
        Document original = insertDocumentWithAllContainers();
        removal.accept(aliceCollection);
        removal.accept(bobCollection);
        bobUndo.undo();
        if (!isConcurrent) {
          pair.sync();
        }
        undo.setDepth(1).undo();
        pair.sync();
        assertThat(bobCollection.findById("a")).contains(original);
      }
    }
  }

  @Test
  void undo_erasedData_isNeverRestored() {
    aliceCollection.insertOne(json("{'_id':'b','secret':1}"));
    Collection other = database.createCollection("other");
    other.insertOne(json("{'_id':'c','secret':1}"));
    UndoManager undo = insertAndCreateUndoManager("'n':1");
    aliceCollection.deleteOne(Filter.eq("_id", "b"));
    other.deleteMany(Filter.all());
    aliceCollection.eraseById("b");
    database.eraseCollection("other");
    Collection recreated = database.createCollection("other");

    assertThat(undo.canUndo()).isFalse();
    assertThat(undo.undo()).isFalse();
    assertThat(aliceCollection.find().toList()).containsExactly(json("{'_id':'a','n':1}"));
    assertThat(recreated.countDocuments()).isZero();
  }

  @Test
  void steps_areLimitedByDepth_andDiscardedByNewWriteOrClose() {
    UndoManager undo = insertAndCreateUndoManager("'n':0").setDepth(2);
    for (int i = 0; i < 3; i++) {
      aliceCollection.updateOne(DOCUMENT_A, Update.inc("n", 1));
    }
    assertThat(List.of(undo.undo(), undo.undo(), undo.undo())).containsExactly(true, true, false);
    aliceCollection.updateOne(DOCUMENT_A, Update.inc("n", 10));
    assertThat(undo.redo()).isFalse();
    undo.close();
    aliceCollection.updateOne(DOCUMENT_A, Update.inc("n", 100));
    assertThat(undo.undo()).isFalse();
    syncAndAssertFields("'n':111");
    assertThatThrownBy(() -> undo.setDepth(0)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void undo_stepViolatesSchema_remainsUntilSkipped() {
    UndoManager undo = insertAndCreateUndoManager("'n':0");
    aliceCollection.updateOne(DOCUMENT_A, Update.inc("n", 1));
    aliceCollection.updateOne(DOCUMENT_A, Update.set("title", "x"));
    aliceCollection.setSchema(json("{'required':['title']}"));
    assertThatThrownBy(undo::undo).isInstanceOf(InvalidDocumentException.class);
    assertThatThrownBy(undo::undo).hasMessageContaining("title").hasMessageContaining("skipUndo()");
    syncAndAssertFields("'n':1,'title':'x'");
    assertThat(undo.skipUndo()).isTrue();
    assertThat(undo.undo()).isTrue();
    assertThat(List.of(undo.skipUndo(), undo.skipRedo(), undo.redo()))
        .containsExactly(false, true, false);
    syncAndAssertFields("'n':0,'title':'x'");
  }

  @Test
  void undo_textSpanningSeveralBlocks_isRestoredAndRemoved() {
    UndoManager undo = insertAndCreateUndoManager("'t':'<>'");
    String book = "word 😀 ".repeat(15_000);
    aliceCollection.updateOne(DOCUMENT_A, Update.editText("t", 1, 0, book));
    aliceCollection.updateOne(DOCUMENT_A, Update.editText("t", 1, book.length(), ""));
    undo.undo();
    assertThat(aliceCollection.findById("a").orElseThrow().text("t")).contains("<" + book + ">");
    undo.undo();
    assertThat(aliceCollection.findById("a")).contains(json("{'_id':'a','t':'<>'}"));
  }

  @Test
  void undoStep_handlesExactlyOneStepAndReportsItsResult() {
    UndoManager undo = insertAndCreateUndoManager("'n':0,'state':'new'");
    aliceCollection.insertMany(List.of(json("{'_id':'b'}"), json("{'_id':'c'}")));
    aliceCollection.updateOne(DOCUMENT_A, Update.inc("n", 1));
    aliceCollection.updateOne(DOCUMENT_A, Update.set("state", "open"));
    aliceCollection.updateOne(Filter.eq("_id", "b"), Update.set("n", 1));
    aliceCollection.eraseById("b");
    pair.sync();
    bobCollection.updateOne(DOCUMENT_A, Update.set("state", "done"));
    pair.sync();

    assertThat(undo.canUndo()).isTrue();
    assertThat(undo.undoStep()).as("erased").isEqualTo(UndoResult.NOTHING_TO_REVERT);
    assertThat(undo.undoStep()).as("overwritten").isEqualTo(UndoResult.NOTHING_TO_REVERT);
    syncAndAssertFields("'n':1,'state':'done'");
    assertThat(undo.undoStep()).isEqualTo(UndoResult.REVERTED);
    assertThat(undo.undoStep()).isEqualTo(UndoResult.PARTLY_REVERTED);
    assertThat(undo.undoStep()).isEqualTo(UndoResult.NO_STEP);
    assertThat(aliceCollection.find().toList())
        .containsExactly(json("{'_id':'a','n':0,'state':'done'}"));
    assertThat(undo.redoStep()).isEqualTo(UndoResult.REVERTED);
  }

  @Test
  void undo_newestStepHasNothingToRevert_leavesTheOlderStepToTheNextCall() {
    UndoManager undo = insertAndCreateUndoManager("'n':0");
    aliceCollection.updateOne(DOCUMENT_A, Update.inc("n", 1));
    aliceCollection.insertOne(json("{'_id':'b'}"));
    aliceCollection.eraseById("b");

    assertThat(undo.undo()).isTrue();
    syncAndAssertFields("'n':1");
    assertThat(List.of(undo.undo(), undo.undo())).containsExactly(true, false);
    syncAndAssertFields("'n':0");
  }
}
