package dev.pleach.docdb.internal.update;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.Patch;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.Returned;
import dev.pleach.docdb.TextChange;
import dev.pleach.docdb.TextEvent;
import dev.pleach.docdb.TextWatch;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.Watch;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests collaborative editing of text fields by two nodes. */
@Tag("long")
class TextTest {
  private static final Filter NOTE = Filter.eq("_id", "note");

  private final NodePair pair = new NodePair();
  private final Collection aliceCollection = pair.aliceCollection();
  private final Collection bobCollection = pair.bobCollection();

  @AfterEach
  void close() {
    pair.close();
  }

  private String noteText() {
    return aliceCollection.findById("note").orElseThrow().text("text").orElseThrow();
  }

  private void insertAndSyncNote(String text) {
    aliceCollection.insertOne(Document.of("_id", "note").with("text", text));
    pair.sync();
  }

  @Test
  void editText_concurrentEdits_mergeAndReadAsString() {
    insertAndSyncNote("buy milk");
    aliceCollection.updateOne(NOTE, Update.editText("text", 8, 0, " and eggs"));
    bobCollection.updateOne(NOTE, Update.editText("text", 0, 3, "get"));
    pair.sync();
    assertThat(noteText()).isEqualTo("get milk and eggs");
    assertThat(bobCollection.find(Filter.eq("text", "get milk and eggs")).count()).isEqualTo(1);
    assertThat(bobCollection.findById("note").orElseThrow().toJson())
        .isEqualTo("{\"_id\":\"note\",\"text\":\"get milk and eggs\"}");
    assertThat(aliceCollection.conflicts("note", "text")).hasSize(1);
  }

  @Test
  void watchText_editAtLatestVersion_reportsPatch() throws InterruptedException {
    insertAndSyncNote("milk");
    Collection notes = aliceCollection;
    BlockingQueue<TextEvent> events = new LinkedBlockingQueue<>();
    TextWatch watch = notes.watchText("note", "text", events::add);
    TextEvent first = events.take(); // Display first.text() or first.spans().
    List<Document> edits = List.of(Document.of("retain", 4), Document.of("insert", "!"));
    OptionalLong next = watch.edit(first.version(), edits);
    List<Patch> patches = events.take().patches(); // One SpliceText inserts "!" at position 4.
    watch.close();
    assertThat(next).hasValue(1);
    assertThat(patches).containsExactly(new Patch.SpliceText(Path.of("text"), 4, 0, "!"));
    assertThat(noteText()).isEqualTo("milk!");
  }

  @Test
  void text_concurrentFullTexts_keepWordsOfBoth() {
    insertAndSyncNote("Monday: tea. Tuesday: milk.");
    aliceCollection.updateOne(NOTE, Update.text("text", "Monday: green tea. Tuesday: milk."));
    bobCollection.updateOne(
        NOTE, Update.text("text", "Monday: tea. Tuesday: oat milk. Friday: eggs."));
    pair.sync();
    assertThat(noteText()).isEqualTo("Monday: green tea. Tuesday: oat milk. Friday: eggs.");
  }

  @Test
  void text_remoteEditsSinceBaseText_arePreserved() {
    insertAndSyncNote("milk");
    bobCollection.updateOne(NOTE, Update.text("text", "oat milk"));
    aliceCollection.updateOne(NOTE, Update.text("text", "milk", "milk, eggs"));
    pair.sync();
    aliceCollection.updateOne(NOTE, Update.text("text", "milk, eggs", "milk, 6 eggs"));
    // The same edit is repeated.
    aliceCollection.updateOne(NOTE, Update.text("text", "milk, eggs", "milk, 6 eggs"));
    assertThat(noteText()).isEqualTo("oat milk, 6 eggs");
  }

  @Test
  void text_documentInsertedConcurrently_mergesBothEdits() {
    aliceCollection.insertOne(json("{'_id':'note','text':''}"));
    bobCollection.insertOne(json("{'_id':'note','text':''}"));
    aliceCollection.updateOne(NOTE, Update.text("text", "milk\n"));
    bobCollection.updateOne(NOTE, Update.text("text", "eggs\n"));
    pair.sync();
    assertThat(noteText()).isIn("milk\neggs\n", "eggs\nmilk\n");
    assertThat(aliceCollection.conflicts("note", "text")).hasSize(1);
  }

  /** Simulates a text area that submits its entire content while another user is typing. */
  @Test
  void text_editorSubmitsFullText_preservesRemoteEdits() {
    insertAndSyncNote("milk");
    Collection notes = aliceCollection;
    String seen = "milk"; // The content that was last set in the text area.
    String typed = "milk, eggs"; // The current content of the text area.
    int cursor = typed.length();
    bobCollection.updateOne(NOTE, Update.text("text", "oat milk"));
    pair.sync();

    String now =
        notes
            .findByIdAndUpdate("note", Update.text("text", seen, typed), Returned.AFTER)
            .flatMap(note -> note.text("text"))
            .orElse("");
    cursor = TextChange.follow(cursor, TextChange.between(typed, now));
    seen = now; // Show this text in the text area.

    assertThat(seen).isEqualTo("oat milk, eggs");
    assertThat(cursor).isEqualTo(seen.length());
  }

  @Test
  void rename_textWithMarks_preservesMarks() {
    aliceCollection.insertOne(json("{'_id':'note','a':{'t':['plain','a 😀 word']}}"));
    Document bold = Document.of("retain", 4).with("attributes", Map.of("bold", true));
    aliceCollection.updateOne(
        NOTE, Update.editText("a.t.1", List.of(Document.of("retain", 5), bold)));
    List<Document> marked = aliceCollection.spans("note", "a.t.1");
    assertThat(marked).hasSize(2);
    aliceCollection.updateOne(NOTE, Update.parse(json("{'$rename':{'a':'b'}}")));
    assertThat(aliceCollection.spans("note", "b.t.1")).isEqualTo(marked);
  }

  @Test
  void rename_veryLongText_preservesEntireText() {
    aliceCollection.insertOne(json("{'_id':'note'}"));
    String book = "It was the best of times 😀. ".repeat(20_000);
    aliceCollection.updateOne(NOTE, Update.text("text", book));
    aliceCollection.updateOne(NOTE, Update.parse(json("{'$rename':{'text':'body'}}")));
    assertThat(aliceCollection.findById("note").orElseThrow().text("body")).contains(book);
    assertThat(aliceCollection.findById("note").orElseThrow().get("text")).isEmpty();
  }

  @Test
  void set_concurrentWithTextEdit_keepsBothAsConflict() {
    insertAndSyncNote("milk");
    aliceCollection.updateOne(NOTE, Update.set("text", "tea"));
    bobCollection.updateOne(NOTE, Update.editText("text", 4, 0, " and eggs"));
    pair.sync();
    assertThat(aliceCollection.conflicts("note", "text"))
        .containsExactlyInAnyOrder(Value.of("tea"), Value.of("milk and eggs"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'$at':1,'$insert':'x'}             | ax😀c",
        "{'$at':99,'$insert':'x'}            | a😀cx",
        "{'$at':-1,'$insert':'x'}            | a😀xc",
        "{'$at':1,'$delete':2}               | ac",
        "{'$at':3,'$delete':7,'$insert':'d'} | a😀d",
        "'a😁d'                              | a😁d",
        "{'$seen':'ac','$text':'abc'}        | ab😀c"
      })
  void editText_operatorDocument_appliesEdit(String operand, String expected) {
    insertAndSyncNote("a😀c");
    aliceCollection.updateOne(
        json("{'_id':'note'}"), json("{'$editText':{'text':" + operand + "}}"));
    assertThat(noteText()).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "5",
        "{}",
        "{'$at':'x'}",
        "{'$insert':'x'}",
        "{'$at':0,'$delete':-1}",
        "{'$at':0,'$insert':5}",
        "{'$at':0,'$remove':5}",
        "{'$at':2,'$insert':'x'}",
        "{'$seen':'x'}"
      })
  void editText_invalidOperand_throwsAndDescribesValidForm(String operand) {
    insertAndSyncNote("a😀c");
    Document update = json("{'$editText':{'text':" + operand + "}}");
    assertThatThrownBy(() -> aliceCollection.updateOne(json("{'_id':'note'}"), update))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageFindingMatch("takes|deletes forwards|would split");
  }

  @Test
  void editText_createsMissingText_andReportsValueOfWrongType() {
    insertAndSyncNote("milk");
    aliceCollection.updateOne(NOTE, Update.text("more", ""));
    bobCollection.updateOne(NOTE, Update.editText("more", 0, 0, "x"));
    pair.sync();
    assertThat(aliceCollection.findById("note").orElseThrow().text("more")).hasValue("x");
    aliceCollection.updateOne(NOTE, Update.set("more", List.of("a", 1)));
    aliceCollection.updateOne(NOTE, Update.editText("more.0", 1, 0, "b"));
    assertThat(aliceCollection.findById("note").orElseThrow().text("more.0")).hasValue("ab");
    assertThatThrownBy(() -> aliceCollection.updateOne(NOTE, Update.text("more.1", "b")))
        .hasMessageContaining("at 'more.1': $editText needs a string, found 1");
  }

  @Test
  void editText_noChange_writesNothing() {
    insertAndSyncNote("");
    assertThat(aliceCollection.updateOne(NOTE, Update.editText("text", 0, 3, "")).commits())
        .isEmpty();
    assertThat(aliceCollection.updateOne(NOTE, Update.text("text", "")).commits()).isEmpty();
  }

  @Test
  void cursor_afterRemoteEdits_hasSameIndexOnAllNodes() {
    insertAndSyncNote("milk 😀 eggs");
    String cursor = aliceCollection.cursor("note", "text", 7);
    bobCollection.updateOne(NOTE, Update.editText("text", 0, 0, "oat "));
    bobCollection.updateOne(NOTE, Update.editText("text", 99, 0, "!"));
    pair.sync();
    assertThat(noteText()).isEqualTo("oat milk 😀 eggs!");
    assertThat(aliceCollection.indexOf("note", "text", cursor)).hasValue(11);
    assertThat(bobCollection.indexOf("note", "text", cursor)).hasValue(11);
    assertThat(bobCollection.indexOf("note", "more", cursor)).isEmpty();
    assertThat(aliceCollection.history("note")).hasSize(3); // Cursor calls write nothing.
    assertThatThrownBy(() -> aliceCollection.cursor("note", "text", 99))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("at index 99 of 'text', whose length is 17");
    assertThatThrownBy(() -> aliceCollection.cursor("note", "more", 0))
        .hasMessageContaining("no text");
    assertThatThrownBy(() -> aliceCollection.indexOf("note", "text", "x"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void marks_setConcurrently_overlap() {
    insertAndSyncNote("see the hedge");
    Collection notes = aliceCollection;
    notes.updateOne(
        NOTE,
        Update.editText(
            "text",
            List.of(
                Document.of("retain", 8),
                Document.of("retain", 5).with("attributes", Map.of("bold", true)))));
    bobCollection.updateOne(
        NOTE, Update.editText("text", List.of(json("{'retain':13,'attributes':{'italic':true}}"))));
    pair.sync();
    List<Document> spans = notes.spans("note", "text");
    assertThat(spans)
        .containsExactly(
            json("{'insert':'see the ','attributes':{'italic':true}}"),
            json("{'insert':'hedge','attributes':{'bold':true,'italic':true}}"));
  }

  @Test
  void marks_areWrittenAndReadInEditorDeltaFormat() {
    insertAndSyncNote("the 😀 fox jumped");
    aliceCollection.updateOne(
        json("{'_id':'note'}"),
        json(
            "{'$editText':{'text':[{'retain':4},{'delete':3},"
                + "{'insert':'red ','attributes':{'bold':true}},"
                + "{'retain':3,'attributes':{'bold':true,'link':'https://example.org'}}]}}"));
    bobCollection.updateOne(NOTE, Update.editText("text", 7, 3, "wolf"));
    pair.sync();
    assertThat(noteText()).isEqualTo("the red wolf jumped");
    assertThat(bobCollection.spans("note", "text"))
        .containsExactly(
            json("{'insert':'the '}"),
            json("{'insert':'red wolf','attributes':{'bold':true}}"),
            json("{'insert':' jumped'}"));
    assertThat(bobCollection.findById("note"))
        .hasValue(json("{'_id':'note','text':'the red wolf jumped'}"));
    aliceCollection.updateOne(
        NOTE,
        Update.editText(
            "text",
            List.of(json("{'retain':12,'attributes':{'bold':null}}"), json("{'delete':9}"))));
    assertThat(aliceCollection.spans("note", "text"))
        .containsExactly(json("{'insert':'the red wolf'}"));
    assertThat(aliceCollection.spans("note", "more")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'retain':-1}",
        "{'insert':{'image':'x'}}",
        "{'insert':'x','delete':1}",
        "{'delete':1,'attributes':{}}",
        "{'retain':1,'attributes':5}",
        "{'attributes':{}}",
        "{'keep':1}",
        "5"
      })
  void editText_invalidSpanEdit_throwsAndDescribesValidForm(String edit) {
    assertThatThrownBy(() -> Update.parse(json("{'$editText':{'text':[" + edit + "]}}")))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("{\"retain\": count}");
  }

  @Test
  void watch_textEdited_reportsTextChanges() throws InterruptedException {
    insertAndSyncNote("the fox");
    BlockingQueue<List<TextChange>> reportedChanges = new LinkedBlockingQueue<>();
    try (Watch watch =
        bobCollection.watch(event -> reportedChanges.add(event.textChanges("text")))) {
      aliceCollection.updateOne(NOTE, Update.text("text", "the red fox!"));
      pair.sync();
      List<TextChange> changes = reportedChanges.poll(60, TimeUnit.SECONDS);
      assertThat(changes)
          .containsExactly(new TextChange(7, "", "!"), new TextChange(3, "", " red"));
      assertThat(TextChange.follow("the f".length(), changes)).isEqualTo("the red f".length());
    }
  }

  @Test
  void editText_veryLongText_canBeInsertedAndDeleted() {
    insertAndSyncNote("a z");
    String book = "word ".repeat(60_000);
    aliceCollection.updateOne(NOTE, Update.editText("text", 2, 0, book));
    bobCollection.updateOne(NOTE, Update.text("text", "a to z"));
    pair.sync();
    assertThat(noteText()).hasSize(book.length() + 6).startsWith("a ").endsWith(" z");
    aliceCollection.updateOne(NOTE, Update.text("text", "a"));
    assertThat(noteText()).isEqualTo("a");
  }
}
