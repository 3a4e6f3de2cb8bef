package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests text edits of strings that were set as plain values. */
class EditedStringTest {
  private static final Path NOTE = Path.of("note");

  private final Replica alice = Replica.map(1);
  private final Replica bob = Replica.map(2);

  private void sync() {
    alice.pull(bob);
    bob.pull(alice);
    byte[] state = alice.snapshot().canonicalBytes();
    assertThat(bob.snapshot().canonicalBytes()).isEqualTo(state);
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(state);
  }

  private void setInitialString(String note) {
    alice.edit(editor -> editor.set(NOTE, Value.of(note)));
    sync();
  }

  private static List<Value> texts(String... texts) {
    return java.util.Arrays.stream(texts).map(Value::of).toList();
  }

  @Test
  void firstTextEdits_concurrently_editTheSameCharacters() {
    setInitialString("buy milk");
    alice.edit(editor -> editor.insertText(NOTE, 8, " and eggs"));
    bob.edit(editor -> editor.deleteText(NOTE, 0, 3).insertText(NOTE, 0, "get"));
    sync();
    assertThat(alice.get("note")).isEqualTo(Value.of("get milk and eggs"));
    assertThat(alice.snapshot().conflicts(NOTE)).hasSize(1);
  }

  @Test
  void set_concurrentWithTextEdit_keepsBothAsConflicts() {
    setInitialString("milk");
    alice.edit(editor -> editor.insertText(NOTE, 4, " and eggs"));
    bob.edit(editor -> editor.set(NOTE, Value.of("oat milk")));
    sync();
    assertThat(alice.snapshot().conflicts(NOTE))
        .containsExactlyInAnyOrderElementsOf(texts("milk and eggs", "oat milk"));
    bob.edit(editor -> editor.insertText(NOTE, 0, "1 "));
    sync();
    assertThat(alice.snapshot().conflicts(NOTE)).hasSize(1);
  }

  @Test
  void textEdit_concurrentWithUnset_keepsTheEntireString() {
    setInitialString("milk");
    alice.edit(editor -> editor.insertText(NOTE, 4, " and eggs"));
    bob.edit(editor -> editor.unset(NOTE));
    sync();
    assertThat(alice.get("note")).isEqualTo(Value.of("milk and eggs"));
  }

  @Test
  void insertText_intoConcurrentlySetEmptyStrings_mergesBothTexts() {
    alice.edit(editor -> editor.set(NOTE, Value.of("")));
    bob.edit(editor -> editor.set(NOTE, Value.of("")));
    alice.edit(editor -> editor.insertText(NOTE, 0, "milk "));
    bob.edit(editor -> editor.insertText(NOTE, 0, "eggs "));
    sync();
    assertThat(alice.snapshot().conflicts(NOTE)).hasSize(1);
    assertThat(alice.get("note")).isIn(texts("milk eggs ", "eggs milk "));
  }

  @Test
  void insertText_afterDeletingAllCharacters_editsTheSameText() {
    setInitialString("milk");
    alice.edit(editor -> editor.deleteText(NOTE, 0, 4));
    alice.edit(editor -> editor.insertText(NOTE, 0, "tea"));
    bob.edit(editor -> editor.insertText(NOTE, 4, "!"));
    sync();
    assertThat(alice.get("note")).isEqualTo(Value.of("tea!"));
  }

  private static int indexOf(Replica replica, String path, TextCursor cursor) {
    return replica.query(editor -> editor.indexOf(Path.parse(path), cursor)).orElse(-1);
  }

  @Test
  void cursor_concurrentEdits_staysAfterItsCharacterOnAllReplicas() {
    setInitialString("buy milk");
    alice.edit(editor -> editor.insertText(NOTE, 8, " and eggs"));
    for (int i = 0; i <= 17; i++) {
      int at = i;
      TextCursor cursor = alice.query(editor -> editor.cursor(NOTE, at));
      assertThat(indexOf(alice, "note", cursor)).isEqualTo(at);
      assertThat(TextCursor.parse(cursor.toString())).isEqualTo(cursor);
    }
    TextCursor old = alice.query(editor -> editor.cursor(NOTE, 3));
    TextCursor typed = alice.query(editor -> editor.cursor(NOTE, 12));
    bob.edit(editor -> editor.insertText(NOTE, 0, "please "));
    bob.edit(editor -> editor.insertText(NOTE, 10, "!"));
    assertThat(indexOf(bob, "note", typed)).isEqualTo(-1); // Bob does not have the character yet
    sync();
    for (Replica one : List.of(alice, bob)) {
      assertThat(indexOf(one, "note", old)).isEqualTo("please buy".length());
      assertThat(indexOf(one, "note", typed)).isEqualTo("please buy! milk and".length());
    }
    alice.edit(editor -> editor.deleteText(NOTE, 0, 13));
    assertThat(alice.get("note")).isEqualTo(Value.of("ilk and eggs"));
    assertThat(indexOf(alice, "note", old)).isZero();
    alice.edit(editor -> editor.set(NOTE, Value.of("tea")));
    assertThat(indexOf(alice, "note", old)).isEqualTo(-1);
    alice.edit(editor -> editor.set(Path.of("items"), Value.of(texts("a", "bcd"))));
    TextCursor inList = alice.query(editor -> editor.cursor(Path.parse("items.1"), 2));
    alice.edit(editor -> editor.insertText(Path.parse("items.1"), 0, "x"));
    assertThat(indexOf(alice, "items.1", inList)).isEqualTo(3);
    assertThat(indexOf(alice, "items.0", inList)).isEqualTo(-1);
  }

  @Test
  void insertText_intoListElements_editsThemInPlace() {
    List<Value> items = texts("milk", "eggs", "");
    alice.edit(editor -> editor.set(Path.of("items"), Value.of(items)));
    sync();
    alice.edit(editor -> editor.insertText(Path.parse("items.0"), 0, "oat "));
    bob.edit(
        editor -> editor.move(Path.of("items"), 0, 1).insertText(Path.parse("items.1"), 4, "!"));
    alice.edit(editor -> editor.insertText(Path.parse("items.2"), 0, "a"));
    bob.edit(editor -> editor.insertText(Path.parse("items.2"), 0, "a"));
    sync();
    assertThat(alice.get("items")).isEqualTo(Value.of(texts("eggs", "oat milk!", "aa")));
  }

  @Test
  void setAndTextEdits_inOneBlock_areAllApplied() {
    alice.edit(
        editor ->
            editor
                .set(NOTE, Value.of("milk"))
                .insertText(NOTE, 4, "!")
                .deleteText(NOTE, 0, 1)
                .insertText(NOTE, 0, "s"));
    assertThat(alice.get("note")).isEqualTo(Value.of("silk!"));
    alice.edit(editor -> editor.set(NOTE, Value.of("x")).insertText(NOTE, 1, "y"));
    assertThat(alice.get("note")).isEqualTo(Value.of("xy"));
  }

  @Test
  void insertText_intoNonexistentString_hasNoEffect() {
    setInitialString("milk");
    byte[] before = alice.snapshot().canonicalBytes();
    ContainerRef register = ContainerRef.ROOT.child("note", ContainerType.REGISTER);
    int text = ContainerType.TEXT.number();
    for (OpRef written : List.of(OpRef.own(0), OpRef.own(7), OpRef.of(NO_BLOCK, 0))) {
      alice.commit(Op.insertText(register.child(written, text), 0, "x"));
    }
    alice.commit(Op.insertText(register.child(Value.of("k"), text), 0, "x"));
    assertThat(alice.snapshot().canonicalBytes()).isEqualTo(before);
  }

  private static final dev.pleach.dag.Digest NO_BLOCK =
      dev.pleach.dag.Digest.sha256(new byte[] {1});

  /**
   * A random scenario in which three authors type, delete and set a string, and sync occasionally.
   */
  private static final class Scenario {
    private final List<Replica> replicas = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
    private final TreeSet<Integer> typed = new TreeSet<>();
    private final TreeSet<Integer> deleted = new TreeSet<>();
    private final Random random;
    private int nextCodePoint = 'a';

    Scenario(long seed) {
      random = new Random(seed);
      Replica first = replicas.get(0);
      first.edit(editor -> editor.set(NOTE, Value.of(uniqueCharacters(3))));
      replicas.forEach(one -> one.pull(first));
    }

    /** Returns new characters, each of which is typed only once in the scenario. */
    private String uniqueCharacters(int count) {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < count; i++) {
        typed.add(nextCodePoint);
        text.appendCodePoint(nextCodePoint++);
      }
      return text.toString();
    }

    private static int[] visibleCodePoints(Replica replica) {
      return ((Value.Text) replica.get("note")).value().codePoints().toArray();
    }

    void step(boolean maySet) {
      Replica replica = replicas.get(random.nextInt(3));
      int[] text = visibleCodePoints(replica);
      int at = random.nextInt(text.length + 1);
      switch (random.nextInt(maySet ? 5 : 4)) {
        case 0, 1 -> {
          String inserted = uniqueCharacters(1 + random.nextInt(3));
          replica.edit(editor -> editor.insertText(NOTE, at, inserted));
        }
        case 2 -> {
          int count = Math.min(text.length - at, 1 + random.nextInt(2));
          if (count > 0) {
            IntStream.range(at, at + count).forEach(i -> deleted.add(text[i]));
            replica.edit(editor -> editor.deleteText(NOTE, at, count));
          }
        }
        case 3 -> replica.pull(replicas.get(random.nextInt(3)));
        default -> replica.edit(editor -> editor.set(NOTE, Value.of(uniqueCharacters(2))));
      }
    }

    Replica syncAndVerify() {
      Replica first = replicas.get(0).pull(replicas.get(1), replicas.get(2));
      byte[] state = first.snapshot().canonicalBytes();
      assertThat(first.replayed().canonicalBytes()).isEqualTo(state);
      assertThat(shuffled(first).snapshot().canonicalBytes()).isEqualTo(state);
      for (Replica other : replicas) {
        assertThat(other.pull(first).snapshot().canonicalBytes()).isEqualTo(state);
      }
      return first;
    }

    private Replica shuffled(Replica all) {
      Replica newReplica = Replica.map(9);
      List<Block> waiting = new ArrayList<>(all.blocks.values());
      while (!waiting.isEmpty()) {
        Block next = waiting.get(random.nextInt(waiting.size()));
        if (newReplica.blocks.keySet().containsAll(next.links())) {
          newReplica.receive(next);
          newReplica.receive(next);
          waiting.remove(next);
        }
      }
      return newReplica;
    }
  }

  private static void runScenario(
      Scenario scenario, int steps, boolean maySet, Consumer<Replica> end) {
    for (int i = 0; i < steps; i++) {
      scenario.step(maySet);
    }
    end.accept(scenario.syncAndVerify());
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void randomTextEdits_loseAndDuplicateNoCharacter(@ForAll long seed) {
    Scenario scenario = new Scenario(seed);
    runScenario(
        scenario,
        40,
        false,
        end -> {
          TreeSet<Integer> remaining = new TreeSet<>(scenario.typed);
          remaining.removeAll(scenario.deleted);
          assertThat(Scenario.visibleCodePoints(end)).containsExactlyInAnyOrder(ints(remaining));
        });
  }

  private static int[] ints(TreeSet<Integer> set) {
    return set.stream().mapToInt(Integer::intValue).toArray();
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void randomSetsAndTextEdits_converge(@ForAll long seed) {
    runScenario(
        new Scenario(seed),
        40,
        true,
        end ->
            assertThat(
                    end.snapshot().conflicts(NOTE).stream()
                        .flatMapToInt(value -> ((Value.Text) value).value().codePoints())
                        .toArray())
                .doesNotHaveDuplicates());
  }
}
