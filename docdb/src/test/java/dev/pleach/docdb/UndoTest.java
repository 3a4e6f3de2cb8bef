package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which writes form one undo step, and which changes remain after a step is undone. */
@Timeout(120)
class UndoTest {
  private static final Filter A = Filter.eq("_id", "a");

  private final Pair pair = new Pair();
  private final Database database = pair.alice().pleach().databases().get(0);
  private final Collection hers = pair.hers();
  private final Collection his = pair.his();

  @AfterEach
  void close() {
    pair.close();
  }

  private static Document json(String text) {
    return Document.parse(text.replace('\'', '"'));
  }

  private UndoManager beginWith(String fields) {
    hers.insertOne(json("{'_id':'a'," + fields + "}"));
    pair.meet();
    return database.undoManager();
  }

  private void assertBothShow(String fields) {
    pair.meet();
    assertThat(his.findById("a")).contains(json("{'_id':'a'," + fields + "}"));
  }

  @Test
  void keystrokes_areOneStep() {
    Collection notes = hers;
    notes.insertOne(Document.of("_id", "a", "text", "Dear "));
    Filter note = A;
    try (UndoManager undo = database.undoManager()) {
      undo.beginStep();
      notes.updateOne(note, Update.editText("text", 5, 0, "A"));
      notes.updateOne(note, Update.editText("text", 6, 0, "l"));
      undo.endStep();
      undo.undo(); // "Dear ", and whatever others have typed
      undo.redo(); // "Dear Al"

      assertBothShow("'text':'Dear Al'");
      assertThat(undo.undo()).isTrue();
      assertBothShow("'text':'Dear '");
      assertThat(undo.canUndo()).isFalse();
    }
  }

  @Test
  void fieldsThatOthersWroteSince_stay() {
    UndoManager undo = beginWith("'x':'old','y':'old','n':5,'m':5,'k':5,'gone':'old'");
    hers.updateOne(
        A, json("{'$set':{'x':'me','y':'me','m':7,'gone':'me','o.p':1},'$inc':{'n':1,'k':1}}"));
    pair.meet();
    his.updateOne(
        A, json("{'$set':{'y':'he','k':100,'o.q':2},'$inc':{'n':10,'m':10},'$unset':{'gone':''}}"));
    pair.meet();
    hers.updateOne(A, Update.set("k", 0));
    undo.undo();
    undo.undo();
    assertBothShow("'x':'old','y':'he','n':15,'m':15,'k':100,'o':{'q':2}");
  }

  @Test
  void concurrentWrites_showOnceOnesOwnAreUndone_whicheverHadWon() {
    UndoManager undo = beginWith("'s':'old','n':0,'l':[0]");
    his.updateOne(A, json("{'$set':{'s':'he','n':2,'l':[2],'fresh':'he'}}"));
    hers.updateOne(A, Update.set("other", 1));
    hers.updateOne(A, json("{'$set':{'s':'me','n':1,'l':[1],'fresh':'me'}}"));
    pair.meet();
    undo.undo();
    undo.undo();
    assertBothShow("'s':'he','n':2,'l':[2],'fresh':'he'");
  }

  @Test
  void equalLettersOfOthers_areNotTakenForOwn() {
    UndoManager undo = beginWith("'t':'a '");
    hers.updateOne(A, Update.editText("t", 2, 0, "cat dog"));
    pair.meet();
    his.updateOne(A, Update.editText("t", 2, 3, "cow"));
    pair.meet();
    undo.undo();
    assertBothShow("'t':'a cow'");
  }

  @Test
  void whatOthersWroteInto_staysWhole_andWhatTheyDeletedStaysDeleted() {
    UndoManager undo = beginWith("'l':[{'n':1},'b']");
    hers.insertOne(json("{'_id':'b','by':'me'}"));
    hers.updateOne(A, Update.set("l.0.n", 2));
    hers.updateOne(A, Update.pull("l", "b"));
    hers.updateOne(A, Update.push("l", json("{'by':'me'}")));
    hers.updateOne(A, Update.addNode("tree", json("{'_id':'p'}"), TreePlace.top()));
    hers.updateOne(A, Update.addNode("tree", json("{'_id':'q'}"), TreePlace.top()));
    pair.meet();
    his.updateOne(Filter.eq("_id", "b"), Update.set("and", "he"));
    his.updateOne(A, Update.set("l.1.and", "he"));
    his.updateOne(A, json("{'$pop':{'l':-1}}"));
    his.updateOne(A, Update.addNode("tree", json("{'_id':'r'}"), TreePlace.into("p")));
    pair.meet();
    while (undo.undo()) {
      assertThat(hers.findById("b")).contains(json("{'_id':'b','by':'me','and':'he'}"));
    }
    assertBothShow(
        "'l':['b',{'by':'me','and':'he'}],"
            + "'tree':[{'_id':'p','children':[{'_id':'r','children':[]}]}]");
  }

  @Test
  void transactionsAndBulks_areOneStep_ofTheCollectionsThatAreFollowed() {
    UndoManager all = beginWith("'n':1");
    Collection other = database.createCollection("other");
    assertThat(all.canUndo()).as("a new collection").isFalse();
    UndoManager one = database.undoManager("other");
    database.commit(
        tx -> {
          tx.collection("c").deleteOne(A);
          tx.collection("other").insertOne(json("{'_id':'a'}"));
          assertThatThrownBy(all::undo).isInstanceOf(IllegalStateException.class);
        });
    hers.bulkWrite(
        List.of(
            WriteModel.insertOne(json("{'_id':'x'}")),
            WriteModel.updateMany(Filter.all(), Update.inc("n", 1))));

    all.undo();
    assertThat(hers.countDocuments()).isZero();
    all.undo();
    assertThat(hers.find().toList()).containsExactly(json("{'_id':'a','n':1}"));
    assertThat(other.countDocuments()).isZero();
    all.redo();
    one.undo();
    assertThat(hers.find().toList()).containsExactly(json("{'_id':'a','n':1}"));
    assertThat(other.countDocuments()).isZero();
    assertThat(one.canUndo()).isFalse();
  }

  private void book(String entry) {
    database.commit(
        tx -> {
          tx.collection("c").insertOne(Document.of("_id", entry));
          tx.collection("c").updateOne(A, Update.inc("n", 500));
          tx.collection("c").insertOne(json("{'_id':'draft'}"));
          tx.collection("c").deleteOne(Filter.eq("_id", "draft"));
        });
  }

  @Test
  void transaction_isTakenBackInAllItsDocumentsOrInNone() {
    UndoManager undo = beginWith("'n':0");
    List.of("first", "ticked", "erased").forEach(this::book);
    pair.meet();
    his.updateOne(Filter.eq("_id", "ticked"), Update.set("ok", true));
    pair.meet();
    hers.eraseById("erased");

    assertThat(undo.undo()).isTrue();
    assertThat(hers.find().toList())
        .containsExactlyInAnyOrder(
            json("{'_id':'a','n':1000}"), json("{'_id':'ticked','ok':true}"));
    assertThat(undo.canUndo()).isFalse();

    pair.meet();
    his.insertOne(json("{'_id':'first','by':'he'}"));
    pair.meet();
    assertThat(undo.redo()).isFalse();
    assertBothShow("'n':1000");
  }

  @Test
  void insertAndReplacementOfAListElement_inOneStep_areUndone() {
    UndoManager undo = database.undoManager();
    for (String update :
        List.of("{'$set':{'l.0':{'n':2}}}", "{'$set':{'l.0':[2]}}", "{'$inc':{'l.0':1}}")) {
      database.commit(
          tx -> {
            tx.collection("c").insertOne(json("{'_id':'a','l':[1,0]}"));
            tx.collection("c").updateOne(A, json(update));
          });
      assertThat(undo.undo()).as(update).isTrue();
      assertThat(hers.findById("a")).as(update).isEmpty();
    }
  }

  @Test
  void upsertThatCreated_countsAsAnInsert() {
    UndoManager undo = database.undoManager();
    hers.updateOne(A, Update.inc("n", 5), UpdateOptions.upsert());
    pair.meet();
    his.updateOne(A, Update.inc("n", 7));
    pair.meet();
    assertThat(undo.undo()).isFalse();
    assertBothShow("'n':12");
  }

  /**
   * Creates and returns a document with texts that started empty, at every kind of path, and with
   * every other kind of container that is merged element by element.
   */
  private Document typedEverywhere() {
    hers.insertOne(json("{'_id':'a','blank':'','l':[{},0,0]}"));
    hers.updateOne(A, Update.addNode("tree", json("{'_id':'p'}"), TreePlace.top()));
    for (String path : List.of("t", "blank", "o.t", "l.0.t", "tree.p.t")) {
      hers.updateOne(A, Update.text(path, "beer"));
    }
    hers.updateOne(
        A, Update.editText("t", List.of(json("{'retain':2,'attributes':{'bold':true}}"))));
    hers.updateOne(A, json("{'$addToSet':{'set':1},'$push':{'o.l':1,'l':{'k':1}},'$inc':{'n':5}}"));
    pair.meet();
    return hers.findById("a").orElseThrow();
  }

  @Test
  void undoneDelete_thatAnotherOverrules_doublesNothing() {
    Document whole = typedEverywhere();
    var marks = hers.spans("a", "t");
    UndoManager undo = database.undoManager();
    his.updateOne(A, Update.set("seen", true));
    hers.deleteOne(A);
    undo.undo();
    pair.meet();
    assertThat(his.findById("a")).contains(whole.with("seen", true));
    assertThat(his.spans("a", "t")).isEqualTo(marks);

    hers.updateOne(A, json("{'$push':{'o.l':2,'l':3}}"));
    hers.updateOne(A, Update.editText("t", 4, 0, "s"));
    Document next = hers.findById("a").orElseThrow();
    assertThat(next.text("t")).contains("beers");
    pair.meet();
    his.updateOne(A, Update.set("again", true));
    hers.deleteOne(A);
    undo.undo();
    pair.meet();
    assertThat(his.findById("a")).contains(next.with("again", true));
  }

  @Test
  void undoneDelete_besideTyping_isAConflictOfWholeTexts() {
    typedEverywhere();
    UndoManager undo = database.undoManager();
    his.updateOne(A, Update.text("t", "beer!"));
    hers.deleteOne(A);
    undo.undo();
    pair.meet();
    assertThat(his.conflicts("a", "t"))
        .containsExactlyInAnyOrder(Value.of("beer"), Value.of("beer!"));
  }

  @Test
  void whatBothRemoveAndBothUndo_isThereOnce() {
    List<Consumer<Collection>> removals =
        List.of(
            all -> all.deleteOne(A),
            all -> all.updateOne(A, json("{'$unset':{'t':1,'o':1,'l':1,'set':1,'n':1,'tree':1}}")),
            all -> all.updateOne(A, json("{'$unset':{'tree.p':1},'$set':{'t':0,'o':0}}")));
    UndoManager undo = database.undoManager();
    UndoManager hisUndo = pair.bob().pleach().databases().get(0).undoManager();
    for (Consumer<Collection> removal : removals) {
      for (boolean isApart : List.of(true, false)) {
        hers.deleteOne(A);
        Document whole = typedEverywhere();
        removal.accept(hers);
        removal.accept(his);
        hisUndo.undo();
        if (!isApart) {
          pair.meet();
        }
        undo.setDepth(1).undo();
        pair.meet();
        assertThat(his.findById("a")).contains(whole);
      }
    }
  }

  @Test
  void whatIsErasedOrForgotten_neverComesBack() {
    hers.insertOne(json("{'_id':'b','secret':1}"));
    Collection other = database.createCollection("other");
    other.insertOne(json("{'_id':'c','secret':1}"));
    UndoManager undo = beginWith("'secret':1,'n':1");
    hers.updateOne(A, Update.unset("secret"));
    hers.deleteOne(Filter.eq("_id", "b"));
    other.deleteMany(Filter.all());
    hers.forgetHistory(A);
    hers.eraseById("b");
    database.eraseCollection("other");
    Collection again = database.createCollection("other");

    assertThat(undo.canUndo()).isFalse();
    assertThat(undo.undo()).isFalse();
    assertThat(hers.find().toList()).containsExactly(json("{'_id':'a','n':1}"));
    assertThat(again.countDocuments()).isZero();
  }

  @Test
  void steps_areBounded_andEndWithANewOneOrTheManager() {
    UndoManager undo = beginWith("'n':0").setDepth(2);
    for (int i = 0; i < 3; i++) {
      hers.updateOne(A, Update.inc("n", 1));
    }
    assertThat(List.of(undo.undo(), undo.undo(), undo.undo())).containsExactly(true, true, false);
    hers.updateOne(A, Update.inc("n", 10));
    assertThat(undo.redo()).isFalse();
    undo.close();
    hers.updateOne(A, Update.inc("n", 100));
    assertThat(undo.undo()).isFalse();
    assertBothShow("'n':111");
    assertThatThrownBy(() -> undo.setDepth(0)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void stepThatASchemaRefuses_staysUntilItIsSkipped() {
    UndoManager undo = beginWith("'n':0");
    hers.updateOne(A, Update.inc("n", 1));
    hers.updateOne(A, Update.set("title", "x"));
    hers.setSchema(json("{'required':['title']}"));
    assertThatThrownBy(undo::undo).isInstanceOf(InvalidDocumentException.class);
    assertThatThrownBy(undo::undo).hasMessageContaining("title").hasMessageContaining("skipUndo()");
    assertBothShow("'n':1,'title':'x'");
    assertThat(undo.skipUndo()).isTrue();
    assertThat(undo.undo()).isTrue();
    assertThat(List.of(undo.skipUndo(), undo.skipRedo(), undo.redo()))
        .containsExactly(false, true, false);
    assertBothShow("'n':0,'title':'x'");
  }

  @Test
  void textOfSeveralBlocks_comesBackAndGoesAgain() {
    UndoManager undo = beginWith("'t':'<>'");
    String book = "word 😀 ".repeat(15_000);
    hers.updateOne(A, Update.editText("t", 1, 0, book));
    hers.updateOne(A, Update.editText("t", 1, book.length(), ""));
    undo.undo();
    assertThat(hers.findById("a").orElseThrow().text("t")).contains("<" + book + ">");
    undo.undo();
    assertThat(hers.findById("a")).contains(json("{'_id':'a','t':'<>'}"));
  }
}
