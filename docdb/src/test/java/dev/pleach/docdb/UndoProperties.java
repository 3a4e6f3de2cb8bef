package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/** Tests the properties of undo and redo with random writes. */
class UndoProperties {
  private static final Filter A = Filter.eq("_id", "a");

  private static List<Object> shown(Collection collection) {
    return List.of(
        collection.find().toList(), collection.spans("a", "t"), collection.spans("a", "s"));
  }

  @Property(tries = 12, shrinking = ShrinkingMode.OFF)
  void alone_undoRestoresWhatWasBefore_andRedoWhatWasAfter(@ForAll long seed) {
    try (Node node = Node.alone()) {
      Database database = node.pleach().createDatabase();
      Collection all = database.createCollection("c");
      UndoManager undo = database.undoManager().setDepth(1_000);
      Random random = new Random(seed);
      Scribbles scribbles = new Scribbles(seed);
      List<List<Object>> states = new ArrayList<>(List.of(shown(all)));
      List<String> story = new ArrayList<>();
      int at = 0;
      for (int round = 0; round < 4; round++) {
        for (int i = random.nextInt(25); i > 0; i--) {
          // Adds writes to the step until the visible state changes, because undo may skip a step
          // that has no visible effect.
          undo.beginStep();
          do {
            story.add(scribbles.write(all));
            if (random.nextInt(6) == 0) {
              database.commit(tx -> story.add("tx " + scribbles.write(tx.collection("c"))));
            }
          } while (shown(all).equals(states.get(at)));
          states.subList(++at, states.size()).clear();
          states.add(shown(all));
          story.add("\n");
          assertThat(all.conflicts(Filter.all())).as("%s", story).isEmpty();
        }
        for (int i = round == 3 ? at : random.nextInt(at + 1); i > 0; i--) {
          story.add("undo");
          assertThat(undo.undo()).as("%s", story).isTrue();
          assertThat(shown(all)).as("%s", story).isEqualTo(states.get(--at));
        }
        assertThat(undo.canUndo()).isEqualTo(at > 0);
        for (int i = random.nextInt(states.size() - at); i > 0; i--) {
          story.add("redo");
          assertThat(undo.redo()).as("%s", story).isTrue();
          assertThat(shown(all)).as("%s", story).isEqualTo(states.get(++at));
        }
        assertThat(undo.canRedo()).isEqualTo(at < states.size() - 1);
        assertThat(all.conflicts(Filter.all())).as("%s", story).isEmpty();
      }
    }
  }

  /**
   * Both users type the same characters, push list elements and increment a number, and Alice also
   * deletes. After Alice has undone everything, all of Bob's edits remain and none of Alice's edits
   * remain.
   */
  @Property(tries = 6, shrinking = ShrinkingMode.OFF)
  void withAnother_allOfTheirsStays_andNothingOfOnesOwn(@ForAll long seed) {
    try (Pair pair = new Pair()) {
      Random random = new Random(seed);
      pair.hers().insertOne(Document.of("_id", "a", "t", "", "l", List.of()).with("n", 0));
      pair.meet();
      UndoManager undo = pair.alice().pleach().databases().get(0).undoManager().setDepth(1_000);
      List<Value> pushed = new ArrayList<>();
      long sum = 0;
      for (int i = 0; i < 60; i++) {
        switch (random.nextInt(12)) {
          case 0 -> pair.meet();
          case 1, 2 -> undo.undo();
          case 3 -> undo.redo();
          case 4, 5, 6 -> {
            pushed.add(Value.of(i));
            sum += i;
            pair.his().updateOne(A, adding(pair.his(), random, i, "x"));
          }
          case 7 -> pair.hers().updateOne(A, deleting(pair.hers(), random));
          default -> pair.hers().updateOne(A, adding(pair.hers(), random, -1, "xx"));
        }
      }
      pair.meet();
      while (undo.undo()) {
        assertThat(undo.canRedo()).isTrue();
      }
      pair.meet();
      Document left = pair.his().findById("a").orElseThrow();
      assertThat(left.text("t")).contains("x".repeat(pushed.size()));
      assertThat(left.fields().get("n")).isEqualTo(Value.of(sum));
      assertThat(((Value.ListValue) left.fields().get("l")).values())
          .containsExactlyInAnyOrderElementsOf(pushed);
    }
  }

  private static int length(Collection collection) {
    return collection.findById("a").orElseThrow().text("t").orElseThrow().length();
  }

  private static Update adding(Collection collection, Random random, int number, String letters) {
    return Update.combine(
        Update.editText("t", random.nextInt(length(collection) + 1), 0, letters),
        Update.push("l", number),
        Update.inc("n", number));
  }

  private static Update deleting(Collection collection, Random random) {
    int length = length(collection);
    int at = random.nextInt(length + 1);
    return Update.combine(
        Update.editText("t", at, Math.min(2, length - at), ""),
        Update.parse(Document.of("$pop", Document.of("l", random.nextBoolean() ? 1 : -1))));
  }

  @Property(tries = 4, shrinking = ShrinkingMode.OFF)
  void twoWhoWriteAndUndoAnything_converge(@ForAll long seed) {
    try (Pair pair = new Pair()) {
      Random random = new Random(seed);
      Scribbles scribbles = new Scribbles(seed);
      List<UndoManager> undos =
          List.of(
              pair.alice().pleach().databases().get(0).undoManager(),
              pair.bob().pleach().databases().get(0).undoManager());
      for (int i = 0; i < 150; i++) {
        int who = random.nextInt(2);
        switch (random.nextInt(16)) {
          case 0 -> pair.meet();
          case 1, 2, 3, 4 -> undos.get(who).undo();
          case 5, 6 -> undos.get(who).redo();
          default -> scribbles.write(who == 0 ? pair.hers() : pair.his());
        }
      }
      pair.meet();
      assertThat(shown(pair.his())).isEqualTo(shown(pair.hers()));
    }
  }
}
