package dev.pleach.docdb.internal.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.NodePair;
import dev.pleach.docdb.RandomWriter;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Tests the properties of undo and redo with random writes. */
@Tag("long")
@Tag("extended")
class UndoProperties {
  private static final Filter DOCUMENT_A = Filter.eq("_id", "a");

  private record State(List<Document> documents, List<Object> spans) {
    State withoutZeros() {
      return new State(documents.stream().map(State::withoutZeros).toList(), spans);
    }

    private static Document withoutZeros(Document document) {
      Map<String, Value> fields = new HashMap<>(document.fields());
      fields.remove("n", Value.of(0));
      if (fields.get("o") instanceof Value.MapValue object) {
        fields.put("o", withoutZeros(Document.of(object.entries())).toValue());
        fields.remove("o", Document.EMPTY.toValue());
      }
      return Document.of(fields);
    }
  }

  private static State visibleState(Collection collection) {
    return new State(
        collection.find().toList(),
        List.of(collection.spans("a", "t"), collection.spans("a", "s")));
  }

  /** After a delete, an undone increment may leave a zero (docs/how-to/history-and-undo.md). */
  private static void assertState(Collection collection, State expected, List<String> scenario) {
    boolean mayHaveZeros = scenario.stream().anyMatch(step -> step.contains("delete "));
    State actual = visibleState(collection);
    assertThat(mayHaveZeros ? actual.withoutZeros() : actual)
        .as("%s", scenario)
        .isEqualTo(mayHaveZeros ? expected.withoutZeros() : expected);
  }

  @Property(tries = 12, shrinking = ShrinkingMode.OFF)
  void singleWriter_undoRestoresPreviousState_andRedoRestoresNextState(@ForAll long seed) {
    try (Node node = Node.isolated()) {
      Database database = ApiBridge.createDatabase(node.pleach());
      Collection all = database.createCollection("c");
      UndoManager undo = database.undoManager().setDepth(1_000);
      Random random = new Random(seed);
      RandomWriter writer = new RandomWriter(seed);
      List<State> states = new ArrayList<>(List.of(visibleState(all)));
      List<String> scenario = new ArrayList<>();
      int position = 0;
      for (int round = 0; round < 4; round++) {
        for (int i = random.nextInt(25); i > 0; i--) {
          // Adds writes to the step until the visible state changes, because undo may skip a step
          // that has no visible effect.
          State previous = visibleState(all);
          undo.beginStep();
          do {
            scenario.add(writer.write(all));
            if (random.nextInt(6) == 0) {
              database.runInTransaction(
                  tx -> scenario.add("tx " + writer.write(tx.collection("c"))));
            }
          } while (visibleState(all).equals(previous));
          states.subList(++position, states.size()).clear();
          states.add(visibleState(all));
          scenario.add("\n");
          assertThat(all.conflicts(Filter.all())).as("%s", scenario).isEmpty();
        }
        for (int i = round == 3 ? position : random.nextInt(position + 1); i > 0; i--) {
          boolean deletes =
              states.get(position - 1).documents().size() < states.get(position).documents().size();
          scenario.add(deletes ? "undo and delete a document" : "undo");
          assertThat(undo.undo()).as("%s", scenario).isTrue();
          assertState(all, states.get(--position), scenario);
        }
        assertThat(undo.canUndo()).isEqualTo(position > 0);
        for (int i = random.nextInt(states.size() - position); i > 0; i--) {
          scenario.add("redo");
          assertThat(undo.redo()).as("%s", scenario).isTrue();
          assertState(all, states.get(++position), scenario);
        }
        assertThat(undo.canRedo()).isEqualTo(position < states.size() - 1);
        assertThat(all.conflicts(Filter.all())).as("%s", scenario).isEmpty();
      }
    }
  }

  /**
   * Both users type the same characters, push list elements and increment a number, and Alice also
   * deletes. After Alice has undone everything, all of Bob's edits remain and none of Alice's edits
   * remain.
   */
  @Property(tries = 6, shrinking = ShrinkingMode.OFF)
  void twoWriters_undoAll_keepsAllRemoteEditsAndNoLocalEdits(@ForAll long seed) {
    try (NodePair pair = new NodePair()) {
      Random random = new Random(seed);
      pair.aliceCollection()
          .insertOne(Document.of("_id", "a", "t", "", "l", List.of()).with("n", 0));
      pair.sync();
      UndoManager undo = pair.alice().pleach().databases().get(0).undoManager().setDepth(1_000);
      List<Value> pushed = new ArrayList<>();
      long sum = 0;
      for (int i = 0; i < 60; i++) {
        switch (random.nextInt(12)) {
          case 0 -> pair.sync();
          case 1, 2 -> undo.undo();
          case 3 -> undo.redo();
          case 4, 5, 6 -> {
            pushed.add(Value.of(i));
            sum += i;
            pair.bobCollection()
                .updateOne(DOCUMENT_A, randomAddition(pair.bobCollection(), random, i, "x"));
          }
          case 7 ->
              pair.aliceCollection()
                  .updateOne(DOCUMENT_A, randomDeletion(pair.aliceCollection(), random));
          default ->
              pair.aliceCollection()
                  .updateOne(DOCUMENT_A, randomAddition(pair.aliceCollection(), random, -1, "xx"));
        }
      }
      pair.sync();
      while (undo.undo()) {
        assertThat(undo.canRedo()).isTrue();
      }
      pair.sync();
      Document remaining = pair.bobCollection().findById("a").orElseThrow();
      assertThat(remaining.text("t")).contains("x".repeat(pushed.size()));
      assertThat(remaining.fields().get("n")).isEqualTo(Value.of(sum));
      assertThat(((Value.ListValue) remaining.fields().get("l")).values())
          .containsExactlyInAnyOrderElementsOf(pushed);
    }
  }

  private static int textLength(Collection collection) {
    return collection.findById("a").orElseThrow().text("t").orElseThrow().length();
  }

  private static Update randomAddition(
      Collection collection, Random random, int number, String characters) {
    return Update.combine(
        Update.editText("t", random.nextInt(textLength(collection) + 1), 0, characters),
        Update.push("l", number),
        Update.inc("n", number));
  }

  private static Update randomDeletion(Collection collection, Random random) {
    int length = textLength(collection);
    int position = random.nextInt(length + 1);
    return Update.combine(
        Update.editText("t", position, Math.min(2, length - position), ""),
        Update.parse(Document.of("$pop", Document.of("l", random.nextBoolean() ? 1 : -1))));
  }

  @Property(tries = 4, shrinking = ShrinkingMode.OFF)
  void twoWriters_randomWritesUndoAndRedo_converge(@ForAll long seed) {
    try (NodePair pair = new NodePair()) {
      Random random = new Random(seed);
      RandomWriter writer = new RandomWriter(seed);
      List<UndoManager> undoManagers =
          List.of(
              pair.alice().pleach().databases().get(0).undoManager(),
              pair.bob().pleach().databases().get(0).undoManager());
      for (int i = 0; i < 150; i++) {
        int nodeIndex = random.nextInt(2);
        switch (random.nextInt(16)) {
          case 0 -> pair.sync();
          case 1, 2, 3, 4 -> undoManagers.get(nodeIndex).undo();
          case 5, 6 -> undoManagers.get(nodeIndex).redo();
          default -> writer.write(nodeIndex == 0 ? pair.aliceCollection() : pair.bobCollection());
        }
      }
      pair.sync();
      assertThat(visibleState(pair.bobCollection()))
          .isEqualTo(visibleState(pair.aliceCollection()));
    }
  }
}
