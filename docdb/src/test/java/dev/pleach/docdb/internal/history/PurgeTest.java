package dev.pleach.docdb.internal.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.pleach.crdt.DocumentState;
import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.FieldChange;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.InvalidDocumentException;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PurgeWarning;
import dev.pleach.docdb.RecordingResultListener;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.UndoResult;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import dev.pleach.replica.PurgeProblem;
import dev.pleach.replica.Replica;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests what an application sees of a purge: the history, warnings, undo, cursors, watches and
 * indexes.
 */
@Tag("long")
class PurgeTest {
  private static final Filter DOCUMENT_A = Filter.eq("_id", "a");
  private static final Value PURGED = DocumentState.PURGED_VALUE;

  private final NodePair pair = new NodePair();
  private final Database database = pair.alice().pleach().databases().get(0);
  private final Collection alice = pair.aliceCollection();
  private final Collection bob = pair.bobCollection();

  @AfterEach
  void close() {
    pair.close();
  }

  private static Document json(String text) {
    return Document.parse(text.replace('\'', '"'));
  }

  private List<Cid> insert(String fields) {
    return alice.insertOne(json("{'_id':'a'," + fields + "}")).commits();
  }

  private List<Cid> update(String update) {
    return alice.updateOne(DOCUMENT_A, json(update)).commits();
  }

  private void purgeOnBothDevices() {
    pair.sync();
    alice.purgeHistory(Filter.all());
    pair.sync();
    await().until(() -> bob.history("a").stream().anyMatch(Revision::isPurged));
  }

  @Test
  void earlierVersions_afterPurge_markPurgedValues() {
    List<Cid> first = insert("'state':'new','pin':4711,'text':'Dear Al','title':'roof'");
    update("{'$set':{'state':'open'},'$unset':{'pin':''}}");
    alice.updateOne(DOCUMENT_A, Update.editText("text", 5, 2, "Bo"));
    List<Cid> last = update("{'$set':{'state':'done'}}");
    purgeOnBothDevices();

    assertThat(bob.history("a"))
        .extracting(Revision::isPurged)
        .containsExactly(true, true, false, false);
    Document version = bob.at("a", first).orElseThrow();
    assertThat(version.toJson())
        .contains("\"state\":{\"$purged\":true}", "\"$purged-", "roof")
        .doesNotContain("pin", "4711");
    assertThat(version.text("text")).contains("Dear \uFFFD\uFFFD");
    assertThat(bob.at("a", last)).isEqualTo(bob.findById("a"));
    assertThat(bob.history("a", "state"))
        .extracting(one -> one.value().orElseThrow())
        .containsExactly(PURGED, PURGED, Value.of("done"));
    assertThat(bob.diff("a", first, last))
        .extracting(FieldChange::path, FieldChange::before, FieldChange::after)
        .contains(tuple("state", Optional.of(PURGED), Optional.of(Value.of("done"))));
    assertThatThrownBy(() -> bob.replaceOne(DOCUMENT_A, version))
        .isInstanceOf(InvalidDocumentException.class);
  }

  @Test
  void restorableAt_versionThatLacksPurgedContent_isRefused() {
    List<Cid> first = insert("'state':'new'");
    List<Cid> second = update("{'$set':{'state':'open'}}");
    alice.purgeHistory(DOCUMENT_A);
    alice.deleteOne(DOCUMENT_A);

    assertThatThrownBy(() -> alice.restorableAt("a", first))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("were purged");
    assertThat(alice.restorableAt("a", second)).contains(json("{'_id':'a','state':'open'}"));
    assertThat(alice.restorableAt("a", alice.heads("a"))).isEmpty();
  }

  @Test
  void purgeHistory_leavesConflictsIncrementsAndDeletedDocuments() {
    insert("'n':100,'state':'new'");
    alice.insertOne(json("{'_id':'deleted','n':1}"));
    alice.deleteOne(Filter.eq("_id", "deleted"));
    pair.sync();
    update("{'$set':{'state':'open'},'$inc':{'n':5}}");
    bob.updateOne(DOCUMENT_A, Update.set("state", "done"));
    purgeOnBothDevices();

    assertThat(bob.conflicts("a", "state"))
        .containsExactlyInAnyOrder(Value.of("open"), Value.of("done"));
    assertThat(bob.history("a", "n"))
        .extracting(one -> one.value().orElseThrow())
        .containsExactly(Value.of(100L), Value.of(105L));
    assertThat(bob.history("deleted")).noneMatch(Revision::isPurged);
  }

  @Test
  void purgeRecords_areNotListedOrCounted() {
    insert("'state':'new'");
    update("{'$set':{'state':'open'}}");
    Replica replica = pair.bob().pleach().replica();
    pair.sync();
    long documents = replica.status().toCompletableFuture().join().documents();
    purgeOnBothDevices();

    assertThat(bob.countDocuments()).isEqualTo(1);
    assertThat(bob.deletedIds(Filter.all())).isEmpty();
    assertThat(replica.documentCount(database.scope("c").scopeId()).toCompletableFuture().join())
        .isEqualTo(1);
    assertThat(replica.status().toCompletableFuture().join().documents()).isEqualTo(documents);
    assertThat(bob.erase(Filter.all())).isEqualTo(1);
    assertThat(replica.documentCount(database.scope("c").scopeId()).toCompletableFuture().join())
        .isZero();
  }

  @Test
  void concurrentEditOfPurgedString_isKeptAndReportedUntilTheFieldIsWritten() {
    insert("'text':'secret'");
    pair.sync();
    bob.updateOne(DOCUMENT_A, Update.editText("text", 6, 0, "!"));
    update("{'$unset':{'text':''}}");
    alice.purgeHistory(DOCUMENT_A);
    pair.connectPermanently();
    Document merged = Document.of("_id", "a", "text", "\uFFFD".repeat(6) + "!");
    Eventually.contains(alice, merged);
    Eventually.contains(bob, merged);

    Pleach pleach = pair.bob().pleach();
    await()
        .untilAsserted(
            () ->
                assertThat(pleach.purgeWarnings())
                    .extracting(
                        one -> one.problem().kind(), PurgeWarning::collection, PurgeWarning::id)
                    .containsExactly(
                        tuple(
                            PurgeProblem.Kind.VALUE_MISSING,
                            Optional.of("c"),
                            Optional.of(Value.of("a")))));
    assertThat(bob.restorableAt("a", bob.heads("a"))).contains(merged);
    bob.updateOne(DOCUMENT_A, Update.set("text", "new"));
    await().until(() -> pleach.purgeWarnings().isEmpty());
  }

  @Test
  void currentVersion_thatLacksAPurgedValue_equalsTheQueryResult() {
    insert("'state':'new','n':1");
    pair.sync();
    bob.updateOne(DOCUMENT_A, Update.set("seen", true));
    alice.deleteOne(DOCUMENT_A);
    insert("'n':2");
    alice.purgeHistory(DOCUMENT_A);
    pair.connectPermanently();
    await().until(() -> alice.countDocuments(Filter.eq("seen", true)) == 1);

    assertThat(alice.at("a", alice.heads("a"))).isEqualTo(alice.findById("a"));
    assertThat(alice.diff("a", List.of(), alice.heads("a")).toString()).doesNotContain("$purged");
  }

  @Test
  void undo_afterPurge_revertsEachStep() {
    insert("'state':'new','text':'Dear Al','n':1,'list':[1,2]");
    Document original = alice.findById("a").orElseThrow();
    try (UndoManager undo = database.undoManager()) {
      update("{'$set':{'state':'open'},'$inc':{'n':2},'$pull':{'list':1}}");
      alice.updateOne(DOCUMENT_A, Update.editText("text", 5, 2, "Bo"));
      update("{'$unset':{'state':''}}");
      Document edited = alice.findById("a").orElseThrow();
      purgeOnBothDevices();

      assertThat(List.of(undo.undoStep(), undo.undoStep(), undo.undoStep()))
          .containsOnly(UndoResult.REVERTED);
      purgeOnBothDevices();
      assertThat(bob.findById("a")).contains(original);
      assertThat(List.of(undo.redoStep(), undo.redoStep(), undo.redoStep()))
          .containsOnly(UndoResult.REVERTED);
      assertThat(alice.findById("a")).contains(edited);
    }
  }

  @Test
  void cursors_afterPurge_keepTheirPositions() {
    insert("'text':'one two'");
    alice.updateOne(DOCUMENT_A, Update.editText("text", 7, 0, " three"));
    String inPurgedWord = alice.cursor("a", "text", 6);
    String inLastWord = alice.cursor("a", "text", 10);
    alice.updateOne(DOCUMENT_A, Update.editText("text", 4, 4, ""));
    purgeOnBothDevices();

    for (Collection device : List.of(alice, bob)) {
      assertThat(device.indexOf("a", "text", inPurgedWord)).hasValue(4);
      assertThat(device.indexOf("a", "text", inLastWord)).hasValue(6);
    }
  }

  @Test
  void watchesLiveListsAndIndexes_ignoreAPurgeAndContinue() {
    bob.createIndex(Index.ascending("state"));
    insert("'state':'new'");
    update("{'$set':{'state':'open'}}");
    pair.sync();
    Eventually.RecordingListener events = new Eventually.RecordingListener();
    RecordingResultListener list = new RecordingResultListener();
    try (Watch watch = bob.watch(events);
        Watch liveList = bob.find().watch(list)) {
      list.nextCall();
      purgeOnBothDevices();
      assertThat(bob.find(Filter.eq("state", "open")).toList()).hasSize(1);
      update("{'$set':{'state':'done'}}");
      pair.sync();

      Document done = json("{'_id':'a','state':'done'}");
      ChangeEvent event = events.next();
      assertThat(event.before()).contains(json("{'_id':'a','state':'open'}"));
      assertThat(event.after()).contains(done);
      assertThat(list.nextCall().documents()).containsExactly(done);
      assertThat(bob.find(Filter.eq("state", "done")).toList()).containsExactly(done);
      assertThat(bob.find(Filter.eq("state", "open")).toList()).isEmpty();
    }
  }

  @Test
  void eraseAndInsert_documentationExample_leavesNoCommitOfTheSecret() {
    Collection cards = alice;
    cards.insertOne(json("{'_id':'visa','owner':'Lund','pin':4711}"));

    Document card = cards.findById("visa").orElseThrow();
    cards.eraseById("visa");
    cards.insertOne(card.without("pin"));

    pair.sync();
    assertThat(bob.findById("visa")).contains(json("{'_id':'visa','owner':'Lund'}"));
    assertThat(bob.history("visa")).hasSize(1);
  }
}
