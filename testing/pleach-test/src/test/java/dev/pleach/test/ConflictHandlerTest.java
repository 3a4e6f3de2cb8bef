package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.ConflictHandler;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteResult;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code Database.resolveConflicts}. */
@Tag("long")
class ConflictHandlerTest {
  private static final List<Integer> EXAMPLES = List.of(1, 2, 3);
  private static final ConflictHandler MAX =
      (base, ours, theirs) -> Collections.max(List.of(ours, theirs), Sort.ofValues());

  private final Team team = new Team(false);
  private final TestDevice ann = team.ann;
  private final TestDevice bob = team.join("bob");

  @AfterEach
  void close() {
    team.close();
  }

  private static Set<Value> mergeTags(Optional<Value> base, Value ours, Value theirs) {
    List<Value> left = ((Value.ListValue) ours).values();
    List<Value> right = ((Value.ListValue) theirs).values();
    Set<Value> tags = new TreeSet<>(Sort.ofValues());
    tags.addAll(left);
    tags.addAll(right);
    for (Value tag : base.map(list -> ((Value.ListValue) list).values()).orElse(List.of())) {
      if (!left.contains(tag) || !right.contains(tag)) {
        tags.remove(tag); // One side has removed the tag.
      }
    }
    return tags;
  }

  private static void register(Database database) {
    List<?> examples = List.of(List.of(), List.of("a"), List.of("a", "b"));
    database.resolveConflicts("till", "tags", examples, ConflictHandlerTest::mergeTags);
  }

  private WriteResult set(TestDevice device, Object value) {
    return team.collection(device, "till").updateOne(Filter.all(), Update.set("tags", value));
  }

  private List<Value> values(TestDevice device) {
    return team.collection(device, "till").conflicts("x", "tags").stream().distinct().toList();
  }

  private static Value json(String text) {
    return Document.parse("{\"v\": " + text + "}").get("v").orElseThrow();
  }

  @Test
  void handler_onThreePeers_mergesAgainstTheBaseAndStopsWriting() {
    set(ann, List.of(1, 2));
    TestDevice cat = team.join("cat");
    team.network.devices().forEach(device -> register(team.database(device)));
    WriteResult ofAnn = set(ann, List.of(2));
    set(bob, List.of(1, 2, 3));
    set(cat, List.of(1, 2, 4));

    team.network.heal();
    team.network.assertConverged();

    Collection till = team.collection(cat, "till");
    assertThat(values(cat)).containsExactly(json("[2, 3, 4]"));
    assertThat(till.history("x")).hasSizeBetween(6, 8);
    assertThat(till.at("x", ofAnn.commits()).orElseThrow().get("tags")).contains(json("[2]"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1|2|3", "[1]|[3]|[2]", "{\"a\":1}|{}|{\"b\":2}", "\"a\"|\"b\"|null"})
  void handler_registeredAfterLaterEdits_seesTheBaseOnce(String versions) {
    List<Value> written = Stream.of(versions.split("\\|")).map(ConflictHandlerTest::json).toList();
    set(ann, written.get(0));
    team.network.meet(ann, bob);
    set(ann, 7);
    set(ann, written.get(1));
    set(bob, written.get(2));
    team.network.meet(ann, bob);
    team.transfer(ann);
    List<Value> conflict = values(ann);
    UndoManager undo = team.database(ann).undoManager();
    List<List<?>> calls = new ArrayList<>();
    team.database(ann)
        .resolveConflicts(
            "till",
            "tags",
            EXAMPLES,
            (base, ours, theirs) -> {
              calls.add(List.of(base, ours, theirs));
              return MAX.merge(base, ours, theirs);
            });
    calls.clear();

    team.network.meet(ann, bob);

    assertThat(calls)
        .containsExactly(List.of(Optional.of(written.get(0)), conflict.get(0), conflict.get(1)));
    assertThat(values(bob)).hasSize(1);
    assertThat(undo.canUndo()).isFalse();
  }

  private void update(TestDevice device, Update update) {
    team.collection(device, "till").updateOne(Filter.all(), update);
  }

  /** Gives both disconnected devices a conflict in which the value of Ann is visible. */
  private void createConflict(Object ofAnn, Object ofBob) {
    set(bob, ofBob);
    team.network.pass(Duration.ofSeconds(2));
    set(ann, ofAnn);
    team.network.meet(ann, bob);
  }

  private void resolveOn(TestDevice device, ConflictHandler handler) {
    List<?> examples = List.of(List.of(), List.of(1), List.of(1, 2));
    team.database(device).resolveConflicts("till", "tags", examples, handler);
    team.network.pass(Duration.ofSeconds(2));
  }

  private void assertValuesAfterSync(List<Value> expected) {
    team.connect();
    team.network.assertConverged();
    assertThat(values(ann)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "true  | 10    | 20    | $set   | 5",
        "false | 10    | 20    | $set   | 5",
        "true  | 10    | 20    | $inc   | 25",
        "false | 10    | 20    | $inc   | 25",
        "true  | 10    | 20    | $unset | ",
        "false | 10    | 20    | $unset | ",
        "true  | [5,1] | [5,2] | $pull  | [2]",
        "false | [5,1] | [5,2] | $pull  | [1]",
        "true  | [1]   | [2]   | $push  | [2,5]",
        "false | [1]   | [2]   | $push  | [1,5]"
      })
  void edit_concurrentWithAResolution_stands(
      boolean hasResolved, String ofAnn, String ofBob, String operator, String expected) {
    createConflict(json(ofAnn), json(ofBob));
    if (hasResolved) {
      resolveOn(ann, MAX);
    }
    update(ann, Update.parse(Document.of(operator, Document.of("tags", 5))));
    resolveOn(bob, MAX);

    assertValuesAfterSync(Stream.ofNullable(expected).map(ConflictHandlerTest::json).toList());
  }

  @Test
  void delete_concurrentWithAResolution_stands() {
    createConflict(10, 20);
    team.collection(ann, "till").deleteOne(Filter.all());
    resolveOn(bob, MAX);

    team.connect();

    assertThat(team.collection(bob, "till").findById("x")).isEmpty();
  }

  @Test
  void undo_concurrentWithAResolution_stands() {
    createConflict(10, 20);
    set(ann, 5);
    UndoManager undo = team.database(ann).undoManager();
    set(ann, 6);
    undo.undo();
    resolveOn(bob, MAX);

    assertValuesAfterSync(List.of(json("5")));
  }

  @Test
  void decimalIncrement_concurrentWithAResolution_countsOnce() {
    createConflict(new BigDecimal("20.00"), new BigDecimal("10.00"));
    update(ann, Update.inc("tags", -5));
    resolveOn(ann, MAX);
    resolveOn(bob, MAX);

    assertValuesAfterSync(
        List.of(Document.of("v", new BigDecimal("15.00")).get("v").orElseThrow()));
  }

  @Test
  void pushes_afterSeparateResolutions_bothStand() {
    createConflict(List.of(1), List.of(2));
    for (TestDevice device : List.of(ann, bob)) {
      resolveOn(
          device, (base, ours, theirs) -> Collections.min(List.of(ours, theirs), Sort.ofValues()));
      update(device, Update.push("tags", 5));
    }

    team.connect();

    assertThat(values(ann)).hasSize(1);
    assertThat(((Value.ListValue) values(ann).get(0)).values())
        .containsExactlyInAnyOrder(json("1"), json("5"), json("5"));
  }

  @Test
  void base_afterSeparateResolutions_isTheResolvedValue() {
    createConflict(List.of(1, 3), List.of(2));
    resolveOn(ann, ConflictHandlerTest::mergeTags);
    resolveOn(bob, ConflictHandlerTest::mergeTags);
    update(ann, Update.pull("tags", 1));
    update(bob, Update.pull("tags", 2));

    assertValuesAfterSync(List.of(json("[3]")));
  }

  @Test
  void base_ofThreeWriters_isFoundForEachPair() {
    TestDevice cat = team.join("cat");
    set(ann, List.of(9));
    team.network.meet(ann, bob);
    set(ann, List.of(1));
    set(bob, List.of(2, 9));
    set(cat, List.of(3));
    team.connect();
    register(team.database(ann));

    assertValuesAfterSync(List.of(json("[1, 2, 3]")));
  }

  @Test
  void base_afterAPurgeOfAnotherField_isUnchanged() {
    set(ann, List.of(9));
    team.network.meet(ann, bob);
    update(ann, Update.set("sum", 1));
    team.collection(ann, "till").purgeHistory(Filter.all());
    createConflict(List.of(1), List.of(2, 9));
    register(team.database(ann));

    assertValuesAfterSync(List.of(json("[1, 2]")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[9]|[1]|[2,9]", "9|1|2"})
  void purgedBase_leavesTheConflictUnlessTheHandlerIgnoresTheBase(String versions) {
    List<Value> written = Stream.of(versions.split("\\|")).map(ConflictHandlerTest::json).toList();
    set(ann, written.get(0));
    team.network.meet(ann, bob);
    createConflict(written.get(1), written.get(2));
    team.collection(ann, "till").purgeHistory(Filter.all());

    resolveOn(
        ann,
        (base, ours, theirs) ->
            Stream.of(ours, theirs)
                .filter(value -> !base.equals(Optional.of(value)))
                .max(Sort.ofValues())
                .orElse(ours));
    assertValuesAfterSync(written.subList(1, 3));

    resolveOn(bob, MAX);
    assertValuesAfterSync(List.of(written.get(2)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "false | false | {\"$set\": {\"tags\": [7]}} | [7,9]",
        "false | true | {\"$set\": {\"tags\": [7]}} | [7,9]",
        "true | false | {\"$set\": {\"tags\": [6,7]}} | [7,9]",
        "true | false | {\"$push\": {\"tags\": 9}} | [9,9]",
        "true | false | {\"$set\": {\"sum\": 1}} | [9]",
        "true | true | {\"$set\": {\"sum\": 1}} | [9]"
      })
  void list_writtenAfterAnOverriddenDelete_replacesTheEarlierList(
      boolean hasBobSeenTheList, boolean isInserted, String ofBob, String expected) {
    Collection till = team.collection(ann, "till");
    set(ann, List.of(6));
    if (hasBobSeenTheList) {
      team.network.meet(ann, bob);
    }
    till.deleteOne(Filter.all());
    update(bob, Update.parse(Document.parse(ofBob)));
    if (isInserted) {
      till.insertOne(Document.of("_id", "x", "tags", List.of(9)));
    } else {
      till.insertOne(Document.of("_id", "x"));
      set(ann, List.of(9));
    }

    register(team.database(ann));

    assertValuesAfterSync(List.of(json(expected)));
  }

  @Test
  void purgedBase_withAPurgedFieldName_leavesTheConflict() {
    set(ann, List.of(9));
    team.network.meet(ann, bob);
    update(ann, Update.unset("tags"));
    team.collection(ann, "till").purgeHistory(Filter.all());
    createConflict(List.of(1), List.of(2, 9));

    register(team.database(ann));

    assertValuesAfterSync(List.of(json("[1]"), json("[2, 9]")));
  }

  @Test
  void purgedList_restoredByAnOverriddenDelete_isNotMerged() {
    Collection till = team.collection(ann, "till");
    set(ann, List.of(6));
    till.deleteOne(Filter.all());
    till.insertOne(Document.of("_id", "x"));
    till.purgeHistory(Filter.all());
    createConflict(List.of(9), List.of(7));

    register(team.database(ann));

    assertValuesAfterSync(List.of(json("[7, 9]")));
  }

  @Test
  void purgedList_thatNoWriteHasReplaced_leavesTheConflict() {
    Collection till = team.collection(ann, "till");
    set(ann, List.of(6));
    till.deleteOne(Filter.all());
    till.insertOne(Document.of("_id", "x"));
    till.purgeHistory(Filter.all());
    team.network.pass(Duration.ofSeconds(2));
    set(bob, List.of(7));

    register(team.database(ann));

    assertValuesAfterSync(List.of(json("[7]"), json("[null]")));
  }

  @Test
  void resolution_ofPurgedValues_isMergedWithAThirdValue() {
    TestDevice cat = team.join("cat");
    set(cat, 15);
    createConflict(10, 20);
    resolveOn(ann, MAX);
    team.collection(ann, "till").purgeHistory(Filter.all());

    assertValuesAfterSync(List.of(json("20")));
  }

  @Test
  void handlers_thatDisagree_stopWriting() {
    team.database(ann).resolveConflicts("till", "tags", EXAMPLES, MAX);
    team.database(bob)
        .resolveConflicts(
            "till",
            "tags",
            EXAMPLES,
            (base, ours, theirs) -> Collections.min(List.of(ours, theirs), Sort.ofValues()));
    set(ann, 1);
    set(bob, 2);
    team.network.setFrameDelay(Duration.ofSeconds(1), Duration.ofSeconds(1));

    team.network.meet(ann, bob);

    assertThat(values(ann)).hasSize(1).isEqualTo(values(bob));
  }

  @Test
  void handler_thatThrowsOrIsClosed_keepsAllValues() {
    register(team.database(ann));
    team.database(bob).resolveConflicts("till", "tags", EXAMPLES, MAX).close();
    set(ann, 1);
    set(bob, 2);
    team.network.meet(ann, bob);
    assertThat(values(ann)).hasSize(2);
  }

  @Test
  void resolveConflicts_handlerViolatesALaw_isRefused() {
    Map<String, ConflictHandler> handlers =
        Map.of(
            "commutative",
            (base, ours, theirs) -> ours,
            "idempotent",
            (base, ours, theirs) -> 0,
            "associative",
            (base, ours, theirs) ->
                (((Value.Int) ours).int64() + ((Value.Int) theirs).int64()) / 2);
    Database database = team.database(ann);

    handlers.forEach(
        (law, handler) ->
            assertThatThrownBy(() -> database.resolveConflicts("till", "tags", EXAMPLES, handler))
                .hasMessageContaining("not " + law));
    assertThatThrownBy(() -> database.resolveConflicts("till", "tags", List.of(1), MAX))
        .hasMessageContaining("got 1");
  }
}
