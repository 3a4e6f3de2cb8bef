package dev.pleach.docdb;

import static dev.pleach.docdb.FilterTest.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests collaborative editing of text fields by two nodes. */
class TextTest {
  private static final Filter NOTE = Filter.eq("_id", "note");

  private final Pair pair = new Pair();
  private final Collection hers = pair.hers();
  private final Collection his = pair.his();

  @AfterEach
  void close() {
    pair.close();
  }

  private String text() {
    return hers.findById("note").orElseThrow().text("text").orElseThrow();
  }

  private void begin(String text) {
    hers.insertOne(Document.of("_id", "note").with("text", text));
    pair.meet();
  }

  @Test
  void editsApart_join_andReadAsAString() {
    begin("buy milk");
    hers.updateOne(NOTE, Update.editText("text", 8, 0, " and eggs"));
    his.updateOne(NOTE, Update.editText("text", 0, 3, "get"));
    pair.meet();
    assertThat(text()).isEqualTo("get milk and eggs");
    assertThat(his.find(Filter.eq("text", "get milk and eggs")).count()).isEqualTo(1);
    assertThat(his.findById("note").orElseThrow().toJson())
        .isEqualTo("{\"_id\":\"note\",\"text\":\"get milk and eggs\"}");
    assertThat(hers.conflicts("note", "text")).hasSize(1);
  }

  @Test
  void wholeTextsApart_keepTheWordsOfBoth() {
    begin("Monday: tea. Tuesday: milk.");
    hers.updateOne(NOTE, Update.text("text", "Monday: green tea. Tuesday: milk."));
    his.updateOne(NOTE, Update.text("text", "Monday: tea. Tuesday: oat milk. Friday: eggs."));
    pair.meet();
    assertThat(text()).isEqualTo("Monday: green tea. Tuesday: oat milk. Friday: eggs.");
  }

  @Test
  void whatCameInSinceItWasSeen_stays() {
    begin("milk");
    his.updateOne(NOTE, Update.text("text", "oat milk"));
    hers.updateOne(NOTE, Update.text("text", "milk", "milk, eggs"));
    pair.meet();
    hers.updateOne(NOTE, Update.text("text", "milk, eggs", "milk, 6 eggs"));
    // The same edit is repeated.
    hers.updateOne(NOTE, Update.text("text", "milk, eggs", "milk, 6 eggs"));
    assertThat(text()).isEqualTo("oat milk, 6 eggs");
  }

  @Test
  void documentInsertedApart_joinsWhatIsTyped() {
    hers.insertOne(json("{'_id':'note','text':''}"));
    his.insertOne(json("{'_id':'note','text':''}"));
    hers.updateOne(NOTE, Update.text("text", "milk\n"));
    his.updateOne(NOTE, Update.text("text", "eggs\n"));
    pair.meet();
    assertThat(text()).isIn("milk\neggs\n", "eggs\nmilk\n");
    assertThat(hers.conflicts("note", "text")).hasSize(1);
  }

  /** Simulates a text area that submits its entire content while another user is typing. */
  @Test
  void editorWithTheWholeText_keepsWhatOthersType() {
    begin("milk");
    Collection notes = hers;
    String seen = "milk"; // The content that was last set in the text area.
    String typed = "milk, eggs"; // The current content of the text area.
    int cursor = typed.length();
    his.updateOne(NOTE, Update.text("text", "oat milk"));
    pair.meet();

    String now =
        notes
            .findByIdAndUpdate("note", Update.text("text", seen, typed), Returned.AFTER)
            .flatMap(note -> note.text("text"))
            .orElse("");
    cursor = TextChange.follow(cursor, TextChange.between(typed, now));
    seen = now; // and the text area is given it

    assertThat(seen).isEqualTo("oat milk, eggs");
    assertThat(cursor).isEqualTo(seen.length());
  }

  @Test
  void renamedText_keepsItsMarks() {
    hers.insertOne(json("{'_id':'note','a':{'t':['plain','a 😀 word']}}"));
    Document bold = Document.of("retain", 4).with("attributes", Map.of("bold", true));
    hers.updateOne(NOTE, Update.editText("a.t.1", List.of(Document.of("retain", 5), bold)));
    List<Document> marked = hers.spans("note", "a.t.1");
    assertThat(marked).hasSize(2);
    hers.updateOne(NOTE, Update.parse(json("{'$rename':{'a':'b'}}")));
    assertThat(hers.spans("note", "b.t.1")).isEqualTo(marked);
  }

  @Test
  void renamedBook_isWhole() {
    hers.insertOne(json("{'_id':'note'}"));
    String book = "It was the best of times 😀. ".repeat(20_000);
    hers.updateOne(NOTE, Update.text("text", book));
    hers.updateOne(NOTE, Update.parse(json("{'$rename':{'text':'body'}}")));
    assertThat(hers.findById("note").orElseThrow().text("body")).contains(book);
    assertThat(hers.findById("note").orElseThrow().get("text")).isEmpty();
  }

  @Test
  void setBesideAnEdit_showsOneAndKeepsTheOther() {
    begin("milk");
    hers.updateOne(NOTE, Update.set("text", "tea"));
    his.updateOne(NOTE, Update.editText("text", 4, 0, " and eggs"));
    pair.meet();
    assertThat(hers.conflicts("note", "text"))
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
  void theDocumentForm_edits(String operand, String expected) {
    begin("a😀c");
    hers.updateOne(json("{'_id':'note'}"), json("{'$editText':{'text':" + operand + "}}"));
    assertThat(text()).isEqualTo(expected);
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
  void whatIsNoEdit_isRefusedWithWhatWouldBe(String operand) {
    begin("a😀c");
    Document update = json("{'$editText':{'text':" + operand + "}}");
    assertThatThrownBy(() -> hers.updateOne(json("{'_id':'note'}"), update))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageFindingMatch("takes|deletes forwards|would split");
    assertThatThrownBy(() -> hers.updateOne(NOTE, Update.editText("_x.y.0", 0, 0, "\ud83d")))
        .isInstanceOf(InvalidDocumentException.class);
  }

  @Test
  void whereThereIsNone_aTextBegins_andElsewhereTheMessageSaysWhatIsThere() {
    begin("milk");
    hers.updateOne(NOTE, Update.text("more", ""));
    his.updateOne(NOTE, Update.editText("more", 0, 0, "x"));
    pair.meet();
    assertThat(hers.findById("note").orElseThrow().text("more")).hasValue("x");
    hers.updateOne(NOTE, Update.set("more", List.of("a", 1)));
    hers.updateOne(NOTE, Update.editText("more.0", 1, 0, "b"));
    assertThat(hers.findById("note").orElseThrow().text("more.0")).hasValue("ab");
    assertThatThrownBy(() -> hers.updateOne(NOTE, Update.text("more.1", "b")))
        .hasMessageContaining("at 'more.1': $editText needs a string, found 1");
  }

  @Test
  void editThatChangesNothing_writesNothing() {
    begin("");
    assertThat(hers.updateOne(NOTE, Update.editText("text", 0, 3, "")).commits()).isEmpty();
    assertThat(hers.updateOne(NOTE, Update.text("text", "")).commits()).isEmpty();
  }

  @Test
  void cursor_isAtOnePlaceForAll() {
    begin("milk 😀 eggs");
    String cursor = hers.cursor("note", "text", 7);
    his.updateOne(NOTE, Update.editText("text", 0, 0, "oat "));
    his.updateOne(NOTE, Update.editText("text", 99, 0, "!"));
    pair.meet();
    assertThat(text()).isEqualTo("oat milk 😀 eggs!");
    assertThat(hers.indexOf("note", "text", cursor)).hasValue(11);
    assertThat(his.indexOf("note", "text", cursor)).hasValue(11);
    assertThat(his.indexOf("note", "more", cursor)).isEmpty();
    assertThat(hers.history("note")).hasSize(3); // Cursor calls write nothing.
    assertThatThrownBy(() -> hers.cursor("note", "text", 99))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("at index 99 of 'text', whose length is 17");
    assertThatThrownBy(() -> hers.cursor("note", "more", 0)).hasMessageContaining("no text");
    assertThatThrownBy(() -> hers.indexOf("note", "text", "x"))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void marksApart_lieOverEachOther() {
    begin("see the hedge");
    Collection notes = hers;
    notes.updateOne(
        NOTE,
        Update.editText(
            "text",
            List.of(
                Document.of("retain", 8),
                Document.of("retain", 5).with("attributes", Map.of("bold", true)))));
    his.updateOne(
        NOTE, Update.editText("text", List.of(json("{'retain':13,'attributes':{'italic':true}}"))));
    pair.meet();
    List<Document> spans = notes.spans("note", "text");
    assertThat(spans)
        .containsExactly(
            json("{'insert':'see the ','attributes':{'italic':true}}"),
            json("{'insert':'hedge','attributes':{'bold':true,'italic':true}}"));
  }

  @Test
  void marks_areSetInTheFormOfEditors_andReadInIt() {
    begin("the 😀 fox jumped");
    hers.updateOne(
        json("{'_id':'note'}"),
        json(
            "{'$editText':{'text':[{'retain':4},{'delete':3},"
                + "{'insert':'red ','attributes':{'bold':true}},"
                + "{'retain':3,'attributes':{'bold':true,'link':'https://example.org'}}]}}"));
    his.updateOne(NOTE, Update.editText("text", 7, 3, "wolf"));
    pair.meet();
    assertThat(text()).isEqualTo("the red wolf jumped");
    assertThat(his.spans("note", "text"))
        .containsExactly(
            json("{'insert':'the '}"),
            json("{'insert':'red wolf','attributes':{'bold':true}}"),
            json("{'insert':' jumped'}"));
    assertThat(his.findById("note")).hasValue(json("{'_id':'note','text':'the red wolf jumped'}"));
    hers.updateOne(
        NOTE,
        Update.editText(
            "text",
            List.of(json("{'retain':12,'attributes':{'bold':null}}"), json("{'delete':9}"))));
    assertThat(hers.spans("note", "text")).containsExactly(json("{'insert':'the red wolf'}"));
    assertThat(hers.spans("note", "more")).isEmpty();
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
  void whatIsNoEditOfSpans_isRefusedWithWhatWouldBe(String edit) {
    assertThatThrownBy(() -> Update.parse(json("{'$editText':{'text':[" + edit + "]}}")))
        .isInstanceOf(InvalidQueryException.class)
        .hasMessageContaining("{\"retain\": count}");
  }

  @Test
  void watch_tellsWhatChangedInAText() throws InterruptedException {
    begin("the fox");
    BlockingQueue<List<TextChange>> told = new LinkedBlockingQueue<>();
    try (Watch watch = his.watch(event -> told.add(event.textChanges("text")))) {
      hers.updateOne(NOTE, Update.text("text", "the red fox!"));
      pair.meet();
      List<TextChange> changes = told.poll(60, TimeUnit.SECONDS);
      assertThat(changes)
          .containsExactly(new TextChange(7, "", "!"), new TextChange(3, "", " red"));
      assertThat(TextChange.follow("the f".length(), changes)).isEqualTo("the red f".length());
    }
  }

  @Test
  void wholeBook_isPastedAndCutAgain() {
    begin("a z");
    String book = "word ".repeat(60_000);
    hers.updateOne(NOTE, Update.editText("text", 2, 0, book));
    his.updateOne(NOTE, Update.text("text", "a to z"));
    pair.meet();
    assertThat(text()).hasSize(book.length() + 6).startsWith("a ").endsWith(" z");
    hers.updateOne(NOTE, Update.text("text", "a"));
    assertThat(text()).isEqualTo("a");
  }
}
