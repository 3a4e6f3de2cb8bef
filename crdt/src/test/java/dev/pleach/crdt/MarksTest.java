package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.internal.sequence.Marks;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests text marks with the scenarios of the Peritext paper and with random histories. */
class MarksTest {
  private static final Path NOTE = Path.of("note");
  private static final Value YES = Value.of(true);

  private final Replica alice = Replica.map(1);
  private final Replica bob = Replica.map(2);

  private void setInitialString(String text) {
    alice.edit(editor -> editor.set(NOTE, Value.of(text)));
    bob.pull(alice);
  }

  private void sync() {
    alice.pull(bob);
    bob.pull(alice);
    assertThat(bob.snapshot().canonicalBytes()).isEqualTo(alice.snapshot().canonicalBytes());
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(alice.snapshot().canonicalBytes());
    DocumentTest.assertCanonicalRoundTrip(alice.snapshot());
  }

  private static Map<String, Value> marks(Value span) {
    return ((Value.MapValue) span).entries().get("attributes") instanceof Value.MapValue marks
        ? marks.entries()
        : Map.of();
  }

  private static String text(Value span) {
    return ((Value.Text) ((Value.MapValue) span).entries().get("insert")).value();
  }

  /** Renders the text with the names of its marks, such as {@code the [fox|b,i] jumped}. */
  private static String render(Replica replica) {
    return replica.snapshot().spans(NOTE).orElseThrow().stream()
        .map(
            span ->
                marks(span).isEmpty()
                    ? text(span)
                    : "[" + text(span) + "|" + String.join(",", marks(span).keySet()) + "]")
        .collect(Collectors.joining());
  }

  private static void mark(Replica replica, String words, String name, Value value) {
    int index = ((Value.Text) replica.get("note")).value().indexOf(words);
    replica.edit(editor -> editor.markText(NOTE, index, words.length(), name, value));
  }

  private static void type(Replica replica, String after, String text) {
    int index = ((Value.Text) replica.get("note")).value().indexOf(after) + after.length();
    replica.edit(editor -> editor.insertText(NOTE, index, text));
  }

  @Test
  void insertText_intoConcurrentlyBoldedRange_isBold() {
    setInitialString("The fox jumped.");
    mark(alice, "The fox jumped.", "b", YES);
    type(bob, "The ", "quick ");
    sync();
    assertThat(render(alice)).isEqualTo("[The quick fox jumped.|b]");
  }

  @Test
  void overlappingMarks_sameName_areMerged() {
    setInitialString("The fox jumped.");
    mark(alice, "The fox", "b", YES);
    mark(bob, "fox jumped", "b", YES);
    sync();
    assertThat(render(alice)).isEqualTo("[The fox jumped|b].");
  }

  @Test
  void overlappingMarks_differentNames_bothApply() {
    setInitialString("The fox jumped.");
    mark(alice, "The fox", "b", YES);
    mark(bob, "fox jumped", "i", YES);
    sync();
    assertThat(render(alice)).isEqualTo("[The |b][fox|b,i][ jumped|i].");
  }

  @Test
  void overlappingColours_oneWinsForEachCharacter() {
    setInitialString("The fox jumped.");
    mark(alice, "The fox", "color", Value.of("red"));
    mark(bob, "fox jumped", "color", Value.of("blue"));
    sync();
    List<Value> spans = alice.snapshot().spans(NOTE).orElseThrow();
    assertThat(spans).hasSize(3);
    assertThat(marks(spans.get(0))).containsValue(Value.of("red"));
    assertThat(marks(spans.get(1))).containsValue(Value.of("blue"));
  }

  @Test
  void removeMark_concurrentlyFromDifferentRanges_removesItFromBoth() {
    setInitialString("The fox jumped over the dog.");
    mark(alice, "The fox jumped", "b", YES);
    sync();
    mark(alice, "jumped", "b", Value.NULL);
    mark(bob, "fox jumped", "b", Value.NULL);
    mark(bob, "dog", "b", YES);
    sync();
    assertThat(render(alice)).isEqualTo("[The |b]fox jumped over the [dog|b].");
  }

  @Test
  void overlappingComments_differentNames_bothApply() {
    setInitialString("The fox jumped.");
    mark(alice, "The fox", "comment:1", Value.of("which?"));
    mark(bob, "fox jumped", "comment:2", Value.of("far?"));
    sync();
    assertThat(render(alice))
        .isEqualTo("[The |comment:1][fox|comment:1,comment:2][ jumped|comment:2].");
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      value = {
        "b,         [fox!|b]",
        "link,      [fox|link]!",
        "comment:1, [fox|comment:1]!",
        "header,    [fox|header]!"
      })
  void insertText_atEndOfMark_isMarkedOnlyIfTheMarkExpands(String name, String expected) {
    setInitialString("The fox jumped.");
    mark(alice, "fox", name, YES);
    sync();
    type(alice, "The ", "red ");
    type(bob, "fox", "!");
    sync();
    assertThat(render(alice)).isEqualTo("The red " + expected + " jumped.");
  }

  /**
   * The deleted character is still covered by the link, so text typed before that character would
   * be covered too.
   */
  @Test
  void insertText_afterLinkWithDeletedEnd_isNotALink() {
    setInitialString("See foxes here.");
    mark(alice, "foxes", "link", Value.of("https://example.org"));
    alice.edit(editor -> editor.deleteText(NOTE, 7, 2));
    type(alice, "fox", "!");
    assertThat(render(alice)).isEqualTo("See [fox|link]! here.");
  }

  @Test
  void link_overConcurrentlyReplacedText_coversTheRemainingText() {
    setInitialString("Hello World");
    mark(alice, "Hello", "link", YES);
    bob.edit(editor -> editor.deleteText(NOTE, 2, 3).insertText(NOTE, 2, "y"));
    sync();
    assertThat(render(alice)).isEqualTo("[Hey|link] World");
  }

  @Test
  void markOp_invalidValueOrRange_hasNoEffect() {
    setInitialString("fox");
    alice.edit(editor -> editor.insertText(Path.of("x"), 0, "fox"));
    byte[] before = alice.snapshot().canonicalBytes();
    ContainerRef text = ContainerRef.ROOT.child("x", ContainerType.TEXT);
    Value pair = Value.of(List.of(Value.of("b"), YES));
    for (Value value :
        List.of(YES, Value.of(List.of(YES, YES)), Value.of(List.of(Value.of("b"))), pair)) {
      int at = value.equals(pair) ? 3 : 0;
      alice.commit(new Op(OpKind.MARK, text, at, 2, List.of(), List.of(value), ""));
    }
    assertThat(alice.snapshot().canonicalBytes()).isEqualTo(before);
    alice.commit(new Op(OpKind.MARK, text, 1, 1_000, List.of(), List.of(pair), ""));
    assertThat(alice.snapshot().spans(Path.of("x")).orElseThrow()).hasSize(2);
  }

  @Test
  void tooManyMarksOnOneCharacter_onlyTheFirstAreVisible() {
    setInitialString("fox");
    alice.edit(
        editor -> {
          for (int i = 0; i < 3 * Marks.VISIBLE_MAX; i++) {
            editor.markText(NOTE, 0, 3, "m" + i, YES);
          }
        });
    List<Value> spans = alice.snapshot().spans(NOTE).orElseThrow();
    assertThat(spans).hasSize(1);
    assertThat(marks(spans.get(0))).hasSize(Marks.VISIBLE_MAX).containsKey("m0");
  }

  /**
   * A random scenario in which three authors type, delete and mark. Each edit must immediately have
   * exactly the intended effect for its author.
   */
  private static final class Scenario {
    private static final List<String> NAMES = List.of("b", "i", "link", "c:1");

    private final List<Replica> replicas = List.of(Replica.map(1), Replica.map(2), Replica.map(3));
    private final Random random;

    Scenario(long seed) {
      random = new Random(seed);
      Replica first = replicas.get(0);
      if (random.nextBoolean()) {
        first.edit(editor -> editor.set(NOTE, Value.of("abc")));
      } else {
        first.edit(editor -> editor.insertText(NOTE, 0, "abc"));
      }
      replicas.forEach(one -> one.pull(first));
    }

    /** One character with its marks. */
    private record MarkedCharacter(int character, Map<String, Value> marks) {
      MarkedCharacter with(String name, Value value) {
        Map<String, Value> all = new HashMap<>(marks);
        all.put(name, value);
        all.values().removeIf(Value.NULL::equals);
        return new MarkedCharacter(character, all);
      }
    }

    private static List<MarkedCharacter> characters(Replica replica) {
      List<MarkedCharacter> characters = new ArrayList<>();
      for (Value span : replica.snapshot().spans(NOTE).orElseThrow()) {
        text(span)
            .codePoints()
            .forEach(character -> characters.add(new MarkedCharacter(character, marks(span))));
      }
      return characters;
    }

    private Map<String, Value> randomMarks() {
      Map<String, Value> some = new HashMap<>();
      NAMES.stream().filter(name -> random.nextInt(3) == 0).forEach(name -> some.put(name, YES));
      return some;
    }

    void step() {
      Replica replica = replicas.get(random.nextInt(3));
      List<MarkedCharacter> expected = characters(replica);
      int at = random.nextInt(expected.size() + 1);
      int count = Math.min(expected.size() - at, 1 + random.nextInt(3));
      switch (random.nextInt(6)) {
        case 0 -> replica.pull(replicas.get(random.nextInt(3)));
        case 1 -> {
          Map<String, Value> marks = randomMarks();
          replica.edit(editor -> editor.insertText(NOTE, at, "xy", marks));
          expected.addAll(
              at, List.of(new MarkedCharacter('x', marks), new MarkedCharacter('y', marks)));
          assertThat(characters(replica)).isEqualTo(expected);
        }
        case 2 -> {
          replica.edit(editor -> editor.insertText(NOTE, at, "z"));
          expected.add(at, new MarkedCharacter('z', inheritedMarks(expected, at)));
          assertThat(characters(replica)).isEqualTo(expected);
        }
        case 3 -> {
          replica.edit(editor -> editor.deleteText(NOTE, at, count));
          expected.subList(at, at + count).clear();
          assertThat(characters(replica)).isEqualTo(expected);
        }
        default -> {
          String name = NAMES.get(random.nextInt(NAMES.size()));
          Value value = List.of(YES, Value.of("other"), Value.NULL).get(random.nextInt(3));
          replica.edit(editor -> editor.markText(NOTE, at, count, name, value));
          expected.subList(at, at + count).replaceAll(character -> character.with(name, value));
          assertThat(characters(replica)).isEqualTo(expected);
        }
      }
    }

    private static Map<String, Value> inheritedMarks(List<MarkedCharacter> characters, int at) {
      Map<String, Value> marks = new HashMap<>(at == 0 ? Map.of() : characters.get(at - 1).marks());
      Map<String, Value> next = at == characters.size() ? Map.of() : characters.get(at).marks();
      marks
          .entrySet()
          .removeIf(
              mark ->
                  mark.getKey().length() > 1 && !mark.getValue().equals(next.get(mark.getKey())));
      return marks;
    }

    void syncAndVerify() {
      Replica first = replicas.get(0).pull(replicas.get(1), replicas.get(2));
      byte[] state = first.snapshot().canonicalBytes();
      assertThat(first.replayed().canonicalBytes()).isEqualTo(state);
      DocumentSnapshot read = DocumentSnapshot.ofCanonical(state).orElseThrow();
      assertThat(read.canonicalBytes()).isEqualTo(state);
      assertThat(read.spans(NOTE)).isEqualTo(first.snapshot().spans(NOTE));
      Replica newReplica = Replica.map(9);
      List<Block> waiting = new ArrayList<>(first.blocks.values());
      while (!waiting.isEmpty()) {
        Block next = waiting.get(random.nextInt(waiting.size()));
        if (newReplica.blocks.keySet().containsAll(next.links())) {
          newReplica.receive(next);
          newReplica.receive(next);
          waiting.remove(next);
        }
        if (random.nextInt(9) == 0) {
          newReplica.snapshot();
        }
      }
      assertThat(newReplica.snapshot().canonicalBytes()).isEqualTo(state);
      replicas.forEach(
          one -> assertThat(one.pull(first).snapshot().canonicalBytes()).isEqualTo(state));
      checkCopy(first, state);
    }

    /**
     * Asserts that a copy of an intermediate state can be advanced without changing the original.
     */
    private void checkCopy(Replica all, byte[] end) {
      List<Block> blocks = List.copyOf(all.blocks.values());
      int half = random.nextInt(blocks.size());
      EventGraph<Payload> graph = new EventGraph<>();
      blocks.subList(0, half).forEach(block -> graph.append(block, Payload.of(block)));
      DocumentState original = all.crdt.replay(graph);
      byte[] originalBytes = original.snapshot().canonicalBytes();
      DocumentState copy = original.copy();
      blocks.subList(half, blocks.size()).forEach(block -> graph.append(block, Payload.of(block)));
      assertThat(all.crdt.advance(copy, graph, half).snapshot().canonicalBytes()).isEqualTo(end);
      assertThat(original.snapshot().canonicalBytes()).isEqualTo(originalBytes);
      assertThat(all.crdt.advance(original, graph, half).snapshot().canonicalBytes())
          .isEqualTo(end);
    }
  }

  @Property(tries = 500, edgeCases = EdgeCasesMode.NONE)
  @Tag("long")
  void randomConcurrentMarks_matchTheIntentAndConverge(@ForAll long seed) {
    Scenario scenario = new Scenario(seed);
    for (int i = 0; i < 40; i++) {
      scenario.step();
    }
    scenario.syncAndVerify();
  }
}
