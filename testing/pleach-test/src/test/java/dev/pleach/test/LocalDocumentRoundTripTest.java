package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidArchiveException;
import dev.pleach.docdb.TypedCollection;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateResult;
import dev.pleach.replica.CollectionRules;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the core and a database each read and edit what the other has written. */
@Tag("long")
@Tag("extended")
class LocalDocumentRoundTripTest {
  private static final Filter ID = Filter.eq("_id", "x");
  private static final Path FIELD = Path.of("f");

  private final Team team = new Team(false);
  private final Database database = team.database(team.ann);
  private final Collection notes = database.createCollection("notes");
  private final Random random = new Random(1);

  /** One edit, expressed in both APIs. */
  record Edit(Consumer<DocumentEditor> core, Update update) {}

  /** The edit that creates a field, two further edits, and the value after all three edits. */
  record Scenario(String name, Edit create, Edit first, Edit second, Object expected) {
    @Override
    public String toString() {
      return name;
    }
  }

  public record Tags(String id, List<String> f) {}

  public record Item(String id, int count) {}

  public record Items(String id, Set<Item> f) {}

  @AfterEach
  void close() {
    team.close();
  }

  static Stream<Scenario> scenarios() {
    BigDecimal cent = new BigDecimal("0.01");
    BigDecimal price = new BigDecimal("1.50");
    Instant date = Instant.ofEpochSecond(1);
    return Stream.of(
        scalar("string", "a", "b"),
        scalar("boolean", true, false),
        scalar("null", Value.NULL, "b"),
        scalar("float", 1.5, 2.5),
        scalar("bytes", new byte[] {1}, new byte[] {2}),
        scalar("date", Instant.EPOCH, date),
        scalar("decimal", cent, price),
        new Scenario("number", set("f", 1), inc("f", 0.5), count(2), 3.5),
        new Scenario("counter", count(1), count(2), inc("f", 4), 7),
        new Scenario(
            "counter and decimal", count(1), inc("f", cent), count(2), new BigDecimal("3.01")),
        new Scenario(
            "decimal sum", set("f", price), inc("f", cent), count(2), new BigDecimal("3.51")),
        new Scenario(
            "decimal element",
            set("f", List.of(price)),
            inc("f.0", cent),
            inc("f.0", 2),
            List.of(new BigDecimal("3.51"))),
        new Scenario(
            "map", set("f.a", 1), set("f.b", 2), inc("f.a", 2), Document.of("a", 3, "b", 2)),
        new Scenario(
            "list",
            set("f", List.of("a", "b", "c")),
            new Edit(editor -> editor.move(FIELD, 1, 0), Update.move("f", 1, 0)),
            push("a"),
            List.of("b", "a", "c", "a")),
        new Scenario(
            "list with duplicates",
            set("f", List.of("a", "b", "a")),
            remove("a"),
            add("b"),
            List.of("b")),
        new Scenario("set", add("a"), add("b"), remove("a"), List.of("b")),
        new Scenario("set and push", add("a"), remove("a"), push("b"), List.of("b")),
        new Scenario("equal members", add("a"), add("b"), add("b"), List.of("a", "b")),
        new Scenario("equal dates", add("a"), add(date), add(date), List.of("a", date)),
        new Scenario("text", type(0, "hedge"), type(5, "row"), type(0, "a "), "a hedgerow"),
        new Scenario(
            "string as text", set("f", "hedge"), type(5, "row"), type(0, "a "), "a hedgerow"),
        new Scenario(
            "tree",
            node("a", TreePlace.top()),
            node("b", TreePlace.into("a")),
            set("f.a.n", 1),
            List.of(
                Document.of(
                    "_id",
                    "a",
                    "n",
                    1,
                    "children",
                    List.of(Document.of("_id", "b", "children", List.of()))))));
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void roundTrip_createdByCore_hasAllEdits(Scenario scenario) {
    LocalDocument note = createInCore(scenario.create());
    notes.updateOne(ID, scenario.first().update());
    note.apply(notes.exportDocument("x"));
    note.edit(scenario.second().core());
    assertMerged(note, scenario.expected());
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void roundTrip_createdByDatabase_hasAllEdits(Scenario scenario) {
    LocalDocument note = createInDatabase(scenario.create());
    note.edit(scenario.first().core());
    notes.importDocument(note.save());
    notes.updateOne(ID, scenario.second().update());
    assertMerged(note, scenario.expected());
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void concurrentEdits_createdByCore_merge(Scenario scenario) {
    LocalDocument note = createInCore(scenario.create());
    note.edit(scenario.first().core());
    notes.updateOne(ID, scenario.second().update());
    assertMerged(note, scenario.expected());
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void concurrentEdits_createdByDatabase_merge(Scenario scenario) {
    LocalDocument note = createInDatabase(scenario.create());
    notes.updateOne(ID, scenario.first().update());
    note.edit(scenario.second().core());
    assertMerged(note, scenario.expected());
  }

  @Test
  void register_concurrentWrites_areConflictsOnBothSides() {
    LocalDocument note = createInCore(set("f", "a"));
    note.edit(set("f", "b").core());
    notes.updateOne(ID, Update.set("f", "c"));
    exchange(note);
    assertThat(note.read().conflicts(FIELD))
        .containsExactlyInAnyOrder(value("b"), value("c"))
        .isEqualTo(notes.conflicts("x", "f"));
    note.edit(set("f", "d").core());
    assertMerged(note, "d");
  }

  @Test
  void marks_writtenOnBothSides_mergeAndCanBeRemovedByTheOtherSide() {
    LocalDocument note = createInCore(type(0, "hedge"));
    note.edit(mark("bold", true).core());
    notes.updateOne(ID, mark("italic", true).update());
    assertSpan(
        note,
        Document.of("insert", "hedge", "attributes", Document.of("bold", true, "italic", true)));
    note.edit(mark("italic", Value.NULL).core());
    notes.updateOne(ID, mark("bold", Value.NULL).update());
    assertSpan(note, Document.of("insert", "hedge"));
  }

  @Test
  void pull_lastMemberOfSet_leavesEmptySetAndCanBeReverted() {
    LocalDocument note = createInCore(add("a"));
    UpdateResult pull = notes.updateOne(ID, Update.pull("f", "a"));
    assertMerged(note, List.of());
    database.revert(pull);
    assertMerged(note, List.of("a"));
    assertThat(note.read().type(FIELD)).contains(ContainerType.SET);
  }

  @Test
  void update_setCannotStoreResult_failsWithRemedy() {
    LocalDocument note = createInCore(add("a"));
    notes.updateOne(ID, Update.push("f", "b"));
    Update insert =
        Update.parse(
            Document.of(
                "$push", Document.of("f", Document.of("$each", List.of("c"), "$position", 0))));
    for (Update update :
        List.of(
            insert,
            Update.push("f", "a"),
            Update.move("f", 0, 1),
            Update.set("f.0", "c"),
            Update.unset("f.0"))) {
      assertThatThrownBy(() -> notes.updateOne(ID, update))
          .hasMessageContaining("set the field to the changed list");
    }
    assertMerged(note, List.of("a", "b"));
    notes.updateOne(ID, Update.set("f", List.of("b", "a", "a")));
    assertMerged(note, List.of("b", "a", "a"));
  }

  @Test
  void revert_decimalSetInCore_retainsOtherIncrements() {
    LocalDocument note = createInCore(set("f", new BigDecimal("1.50")));
    UpdateResult first = notes.updateOne(ID, Update.inc("f", 1));
    notes.updateOne(ID, Update.inc("f", 2));
    note.edit(count(4).core());
    assertMerged(note, new BigDecimal("8.50"));
    database.revert(first);
    assertMerged(note, new BigDecimal("7.50"));
  }

  @Test
  void setDecimalInCore_concurrentIncrement_isAdded() {
    LocalDocument note = createInCore(set("f", new BigDecimal("10.00")));
    note.edit(set("f", new BigDecimal("50.00")).core());
    notes.updateOne(ID, Update.inc("f", 2));
    assertMerged(note, new BigDecimal("52.00"));
  }

  @Test
  void revert_onlyIncrementOfDecimalSetInCore_restoresDecimal() {
    LocalDocument note = createInCore(set("f", new BigDecimal("1.50")));
    database.revert(notes.updateOne(ID, Update.inc("f", 1)));
    assertMerged(note, new BigDecimal("1.50"));
  }

  @Test
  void inc_floatOnCounter_failsWithRemedy() {
    LocalDocument note = createInCore(count(1));
    assertThatThrownBy(() -> notes.updateOne(ID, Update.inc("f", 0.5)))
        .hasMessageContaining("set the field to the sum");
    notes.updateOne(ID, Update.set("f", 1.5));
    assertMerged(note, 1.5);
  }

  @Test
  void typedUpdate_listStoredAsSet_mergesMembersAndRefusesOrder() {
    LocalDocument note = createInCore(add("a"));
    TypedCollection<Tags> typed = database.collection("notes", Tags.class);
    typed.updateOne(new Tags("x", List.of("a")), new Tags("x", List.of("b")));
    note.edit(add("c").core());
    assertMerged(note, List.of("b", "c"));
    for (List<String> changed : List.of(List.of("c", "b"), List.of("b", "c", "c"))) {
      assertThatThrownBy(
              () -> typed.updateOne(new Tags("x", List.of("b", "c")), new Tags("x", changed)))
          .hasMessageContaining("set the field to the changed list");
    }
  }

  @Test
  void typedUpdate_memberOfSet_retainsUnknownFields() {
    Document item = Document.of("id", "a", "count", 1, "color", "red");
    LocalDocument note = createInCore(add(item));
    database
        .collection("notes", Items.class)
        .updateOne(
            new Items("x", Set.of(new Item("a", 1))), new Items("x", Set.of(new Item("a", 2))));
    assertMerged(note, List.of(item.with("count", 2)));
  }

  @Test
  void load_deletedDocument_staysDeleted() {
    LocalDocument note = createInDatabase(count(1));
    notes.deleteOne(ID);
    exchange(note);
    assertThat(note.read().exists()).isFalse();
    assertThat(load(notes).read().exists()).isFalse();
    assertThat(notes.importDocument(load(notes).save())).isFalse();
  }

  @Test
  void load_idErasedAndUsedAgain_readsOnlyNewDocument() {
    LocalDocument erased = createInDatabase(count(1));
    notes.eraseById("x");
    LocalDocument note = createInDatabase(count(2));
    note.edit(count(4).core());
    assertMerged(note, 6);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> erased.apply(notes.exportDocument("x")))
        .withMessageContaining("another document");
  }

  @Test
  void load_writtenInTransaction_editsReachPeers() {
    team.transfer(team.ann);
    Collection till = database.collection("till");
    LocalDocument account = load(till);
    account.edit(inc("sum", 1).core());
    assertThat(account.read().get(Path.of("sum"))).contains(value(61));
    till.importDocument(account.save());
    assertThat(team.sum(team.join("bob"), "till")).isEqualTo(61);
  }

  @Test
  void load_historyLongerThanOneArchiveList_readsAllCommits() {
    createInDatabase(count(1));
    for (int i = 0; i < 1_100; i++) {
      notes.updateOne(ID, Update.inc("f", 1));
    }
    assertThat(load(notes).read().get(FIELD)).contains(value(1_101));
  }

  @Test
  void load_truncatedExport_isRefused() {
    createInDatabase(count(1));
    byte[] export = notes.exportDocument("x");
    for (int length = 0; length < export.length; length++) {
      byte[] prefix = Arrays.copyOf(export, length);
      assertThatIllegalArgumentException()
          .as("%d of %d bytes", length, export.length)
          .isThrownBy(() -> LocalDocument.load(prefix, random::nextBytes));
    }
  }

  @Test
  void load_purgedHistory_failsWithRemedy() {
    notes.insertOne(Document.of("_id", "x", "sum", 100, "f", "secret"));
    notes.updateOne(ID, Update.unset("f"));
    assertThat(notes.purgeHistory(ID)).isEqualTo(1);
    assertOnlyCopyWorks(notes, "a purged history");
  }

  @Test
  void load_privateDatabaseWithOrWithoutRules_failsWithRemedy() {
    try (Team members = new Team(true)) {
      Database shop = members.database(members.ann);
      assertOnlyCopyWorks(shop.collection("till"), "a private database");
      shop.collection("bank").updateOne(ID, Update.inc("sum", 100));
      shop.setRules("bank", CollectionRules.NONE.withCreatorOnly());
      assertOnlyCopyWorks(shop.collection("bank"), "a private database");
    }
  }

  @Test
  void importDocument_checkpoint_failsWithRemedy() {
    notes.insertOne(Document.of("_id", "x", "tags", List.of("a")));
    LocalDocument note = LocalDocument.load(notes.exportDocument("x"), random::nextBytes);
    note.edit(editor -> editor.addToSet(Path.of("tags"), Value.of("b")));
    notes.importDocument(note.save());
    assertThat(notes.findById("x").orElseThrow().get("tags")).contains(value(List.of("a", "b")));
    assertThatThrownBy(() -> notes.importDocument(note.saveCheckpoint()))
        .isInstanceOf(InvalidArchiveException.class)
        .hasMessageContaining("pass the result of LocalDocument.save()");
  }

  private void assertOnlyCopyWorks(Collection notes, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> load(notes))
        .withMessageContaining(reason + ": copy the value");
    Value value = notes.findById("x").orElseThrow().toValue();
    LocalDocument copy = LocalDocument.create("x", random::nextBytes);
    copy.edit(editor -> editor.set(Path.ROOT, value));
    copy.edit(editor -> editor.addToCounter(Path.of("sum"), 1));
    Value.MapValue edited = (Value.MapValue) copy.read().toValue();
    notes.replaceOne(Filter.eq("_id", "x"), Document.of(edited.entries()));
    assertThat(notes.findById("x")).contains(Document.of("_id", "x", "sum", 101));
  }

  private LocalDocument createInCore(Edit edit) {
    LocalDocument note = LocalDocument.create(database.id(), "notes", "x", random::nextBytes);
    note.edit(edit.core());
    notes.importDocument(note.save());
    return note;
  }

  private LocalDocument createInDatabase(Edit edit) {
    notes.insertOne(Document.of("_id", "x"));
    notes.updateOne(ID, edit.update());
    return load(notes);
  }

  private LocalDocument load(Collection collection) {
    return LocalDocument.load(collection.exportDocument("x"), random::nextBytes);
  }

  private void exchange(LocalDocument note) {
    notes.importDocument(note.save());
    assertThat(note.apply(notes.exportDocument("x"))).isTrue();
  }

  private void assertMerged(LocalDocument note, Object field) {
    exchange(note);
    Document expected = Document.of("_id", "x", "f", field);
    assertThat(notes.findById("x")).contains(expected);
    assertThat(note.read().toValue()).isEqualTo(expected.toValue());
    assertThat(load(notes).read().toValue()).isEqualTo(expected.toValue());
  }

  private void assertSpan(LocalDocument note, Document span) {
    exchange(note);
    assertThat(notes.spans("x", "f")).containsExactly(span);
    assertThat(note.read().spans(FIELD).orElseThrow()).containsExactly(span.toValue());
  }

  /** Each side replaces one of three scalars, and the third scalar stays unchanged. */
  private static Scenario scalar(String name, Object before, Object after) {
    return new Scenario(
        name,
        set("f", Document.of("a", before, "b", before, "c", before)),
        set("f.a", after),
        set("f.b", after),
        Document.of("a", after, "b", after, "c", before));
  }

  private static Edit set(String field, Object content) {
    return new Edit(editor -> editor.set(path(field), value(content)), Update.set(field, content));
  }

  private static Edit inc(String field, Number delta) {
    return new Edit(
        editor -> editor.increment(path(field), value(delta)), Update.inc(field, delta));
  }

  private static Edit count(long delta) {
    return new Edit(editor -> editor.addToCounter(FIELD, delta), Update.inc("f", delta));
  }

  private static Edit add(Object member) {
    return new Edit(editor -> editor.addToSet(FIELD, value(member)), Update.addToSet("f", member));
  }

  private static Edit remove(Object member) {
    return new Edit(editor -> editor.removeFromSet(FIELD, value(member)), Update.pull("f", member));
  }

  private static Edit push(Object element) {
    return new Edit(
        editor -> editor.push(FIELD, List.of(value(element))), Update.push("f", element));
  }

  private static Edit type(int index, String text) {
    return new Edit(
        editor -> editor.insertText(FIELD, index, text), Update.editText("f", index, 0, text));
  }

  private static Edit mark(String name, Object content) {
    return new Edit(
        editor -> editor.markText(FIELD, 0, 5, name, value(content)),
        Update.editText(
            "f", List.of(Document.of("retain", 5, "attributes", Document.of(name, content)))));
  }

  private static Edit node(String id, TreePlace place) {
    return new Edit(
        editor -> editor.addNode(FIELD, id, Document.EMPTY.toValue(), place),
        Update.addNode("f", Document.of("_id", id), place));
  }

  private static Path path(String field) {
    return new Path(List.of(field.split("\\.", -1)));
  }

  private static Value value(Object content) {
    return Document.of("f", content).get("f").orElseThrow();
  }
}
