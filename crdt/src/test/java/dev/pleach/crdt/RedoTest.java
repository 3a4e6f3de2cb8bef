package dev.pleach.crdt;

import static dev.pleach.crdt.TranscriptTest.assertHasState;
import static dev.pleach.crdt.TranscriptTest.copyIdempotently;
import static dev.pleach.crdt.TranscriptTest.copyKeepingTypes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Assume;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests that {@link Transcript#redo} reapplies the edits of an original document to a copy of its
 * state.
 */
class RedoTest {
  private static final Path A = Path.of("a");
  private static final Path LIST = Path.of("list");
  private static final Path TEXT = Path.of("text");
  private static final Path N = Path.of("n");

  private static int redo(DocumentSnapshot without, DocumentSnapshot with, Replica copy) {
    return copy.editInBlocks(editor -> Transcript.redo(without, with, copy.snapshot(), editor));
  }

  /**
   * Returns a copy of a document that other authors have edited, after reapplying the local edits
   * of the original document.
   */
  private static Replica merged(
      Consumer<DocumentEditor> base,
      Consumer<DocumentEditor> local,
      Consumer<DocumentEditor> remote) {
    Replica original = Replica.map(1);
    original.editInBlocks(base);
    Replica copy = copyKeepingTypes(5, original.snapshot());
    copy.editInBlocks(remote);
    Replica device = Replica.map(2).pull(original);
    device.editInBlocks(local);
    redo(device.without(device), device.snapshot(), copy);
    return copy;
  }

  private static Value.MapValue item(String name, boolean isDone) {
    return (Value.MapValue) Value.of(Map.of("name", Value.of(name), "done", Value.of(isDone)));
  }

  private static Value one(String key, Value value) {
    return Value.of(Map.of(key, value));
  }

  @Example
  void incrementOfAListElement_leavesNoConflict() {
    Path first = LIST.index(0);
    Replica copy =
        merged(
            e -> e.push(LIST, List.of(Value.of(5))),
            e -> e.increment(first, Value.of(1)),
            e -> e.set(N, Value.of(1)));
    assertThat(copy.snapshot().conflicts(first)).containsExactly(Value.of(6));
  }

  @Property(tries = 300)
  void redo_intoUneditedCopy_givesTheLocalState(@ForAll long seed, @ForAll ContainerType root) {
    RandomEdits edits = new RandomEdits(new Random(seed));
    Replica original = edits.document(root);
    DocumentSnapshot without = original.snapshot();
    edits.edit(original, 25);
    Replica copy = copyKeepingTypes(5, without);
    redo(without, original.snapshot(), copy);
    assertHasState(copy, original.snapshot());
  }

  @Property(tries = 100)
  void redo_intoCopyWrittenTwice_givesTheLocalState(@ForAll long seed) {
    RandomEdits edits = new RandomEdits(new Random(seed));
    Replica original = edits.document(ContainerType.MAP);
    DocumentSnapshot without = original.snapshot();
    // A counter keeps counting beyond the saturated value that readers see, but the number that it
    // is copied to does not.
    Assume.that(!RandomEdits.shape(without).toString().contains("COUNTER"));
    edits.edit(original, 25);
    Replica copy = copyIdempotently(5, without).pull(copyIdempotently(6, without));
    redo(without, original.snapshot(), copy);
    assertThat(copy.value()).isEqualTo(original.value());
  }

  @Property(tries = 100)
  void redo_withoutLocalEdits_writesNothing(@ForAll long seed, @ForAll ContainerType root) {
    RandomEdits edits = new RandomEdits(new Random(seed));
    Replica original = edits.document(root);
    Replica copy = copyKeepingTypes(5, original.snapshot());
    edits.edit(copy, 20);
    DocumentSnapshot reordered = new Replica(3, root).pull(original).replayed();
    assertThat(redo(reordered, original.snapshot(), copy)).isZero();
  }

  @Property(tries = 250)
  @Tag("long")
  void redo_anyThreeStates_succeeds(@ForAll long seed, @ForAll ContainerType root) {
    RandomEdits edits = new RandomEdits(new Random(seed));
    ContainerType other = edits.pick(List.of(ContainerType.values()));
    Replica original = edits.document(root);
    DocumentSnapshot base = original.snapshot();
    edits.edit(original, 25);
    Replica copy =
        edits.pick(
            List.of(
                copyKeepingTypes(5, base),
                copyIdempotently(5, base).pull(copyIdempotently(6, base)),
                edits.document(root)));
    edits.edit(copy, 25);
    redo(
        edits.pick(List.of(base, base, edits.document(other).snapshot())),
        edits.pick(
            List.of(original.snapshot(), original.snapshot(), edits.document(other).snapshot())),
        copy);
    assertThat(copy.replayed().canonicalBytes()).isEqualTo(copy.snapshot().canonicalBytes());
  }

  @Property(tries = 100)
  void redo_concurrentEdits_matchesARegularMerge(@ForAll long seed, @ForAll boolean isIdempotent) {
    Random random = new Random(seed);
    Replica original = Replica.map(1);
    original.edit(
        e ->
            e.insertText(TEXT, 0, " one two three two")
                .set(N, Value.of(7))
                .push(LIST, List.of(Value.of(1))));
    DocumentSnapshot base = original.snapshot();
    Replica copy = isIdempotent ? copyIdempotently(5, base) : copyKeepingTypes(5, base);
    Replica device = Replica.map(2).pull(original);
    for (int i = random.nextInt(10); i > 0; i--) {
      device.edit(randomEdit(random, "own" + i, device));
      Consumer<DocumentEditor> edit = randomEdit(random, "other" + i, original);
      original.edit(edit);
      copy.edit(edit);
    }
    redo(base, device.snapshot(), copy);
    assertThat(unordered(copy)).isEqualTo(unordered(original.pull(device)));
  }

  private static Consumer<DocumentEditor> randomEdit(Random random, String name, Replica replica) {
    String text = ((Value.Text) replica.get("text")).value() + " ";
    int gap = text.indexOf(' ', random.nextInt(text.length()));
    Value number = Value.of(random.nextInt(3));
    List<Consumer<DocumentEditor>> edits =
        List.of(
            e -> e.set(A.key(name), number),
            e -> e.increment(N, number),
            e -> e.increment(Path.of("sum"), Value.of(1)),
            e -> e.addToCounter(Path.of("counter"), 2),
            e -> e.addToSet(Path.of("set"), number),
            e -> e.push(LIST, List.of(number)),
            e -> e.push(Path.of("new"), List.of(Value.of(name))),
            e -> e.addNode(Path.of("tree"), name, item(name, false), TreePlace.top()),
            e -> e.insertText(TEXT, gap, " " + name),
            e -> e.insertText(TEXT, gap, " " + name));
    return edits.get(random.nextInt(edits.size()));
  }

  /**
   * Returns the sorted parts of each field, because concurrent insertions at one position may
   * appear in either order.
   */
  private static Map<String, List<String>> unordered(Replica replica) {
    return ((Value.MapValue) replica.value())
        .entries().entrySet().stream()
            .collect(Collectors.toMap(Map.Entry::getKey, field -> parts(field.getValue())));
  }

  private static List<String> parts(Value value) {
    if (value instanceof Value.Text text) {
      return Arrays.stream(text.value().split(" ")).sorted().toList();
    }
    return value instanceof Value.ListValue list
        ? list.values().stream().map(Value::toString).sorted().toList()
        : List.of(value.toString());
  }

  @Example
  void redo_numbers_repeatsSetsAsSetsAndIncrementsAsIncrements() {
    Consumer<DocumentEditor> base = e -> e.set(N, Value.of(5)).push(LIST, List.of(Value.of(5)));
    Consumer<DocumentEditor> remote =
        e -> e.set(N, Value.of(100)).increment(LIST.index(0), Value.of(10));
    assertThat(merged(base, e -> e.set(N, Value.of(7)), remote).get("n")).isEqualTo(Value.of(7));
    Replica added =
        merged(
            base, e -> e.increment(N, Value.of(2)).increment(LIST.index(0), Value.of(2)), remote);
    assertThat(added.get("n")).isEqualTo(Value.of(102));
    assertThat(added.get("list.0")).isEqualTo(Value.of(17));
  }

  @Example
  void redo_elementsChangedAndMovedRemotely_areStillMatched() {
    Replica copy =
        merged(
            e -> e.push(LIST, List.of(item("a", false), item("b", false), item("c", false))),
            e ->
                e.set(LIST.index(1).key("name"), Value.of("B"))
                    .removeAt(LIST, 2, 1)
                    .push(LIST, List.of(item("d", false))),
            e -> e.set(LIST.index(1).key("done"), Value.of(true)).move(LIST, 1, 0));
    assertThat(copy.get("list"))
        .isEqualTo(Value.of(List.of(item("B", true), item("a", false), item("d", false))));
  }

  @Example
  void redo_charactersAndMarks_mergeWithRemoteEdits() {
    Value yes = Value.of(true);
    Replica copy =
        merged(
            e -> e.insertText(TEXT, 0, "the red fox runs"),
            e ->
                e.insertText(TEXT, 16, " home")
                    .markText(TEXT, 8, 3, "bold", yes)
                    .deleteText(TEXT, 4, 4),
            e -> e.insertText(TEXT, 12, "never ").insertText(TEXT, 0, "so "));
    assertThat(copy.snapshot().spans(TEXT).orElseThrow())
        .containsExactly(
            one("insert", Value.of("so the ")),
            Value.of(Map.of("insert", Value.of("fox"), "attributes", one("bold", yes))),
            one("insert", Value.of(" never runs home")));
  }

  @Example
  void redo_manyEditsOfALongText_keepTheirPositions() {
    String text =
        IntStream.range(0, 4_000).mapToObj(i -> " w" + (1_000 + i)).collect(Collectors.joining());
    Replica copy =
        merged(
            e -> e.insertText(TEXT, 0, text),
            e -> IntStream.range(0, 1_000).forEach(i -> e.insertText(TEXT, 24 * (999 - i), " own")),
            e ->
                IntStream.range(0, 1_000).forEach(i -> e.deleteText(TEXT, 24 * (999 - i) + 12, 6)));
    assertThat(copy.get("text"))
        .isEqualTo(Value.of(text.replaceAll("(.{12}).{6}(.{6})", " own$1$2")));
  }

  @Example
  void redo_editInRemotelyRemovedContent_restoresOnlyTheEdit() {
    Path tree = Path.of("tree");
    Consumer<DocumentEditor> base =
        e ->
            e.set(A, item("secret", false))
                .insertText(TEXT, 0, "secret")
                .set(Path.of("string"), Value.of("secret"))
                .set(N, Value.of(40))
                .push(LIST, List.of(item("secret", false), item("secret too", false)))
                .addNode(tree, "x", item("secret", false), TreePlace.top())
                .addNode(tree, "secret", item("secret", false), TreePlace.top());
    Value yes = Value.of(true);
    Consumer<DocumentEditor> local =
        e ->
            e.set(A.key("done"), yes)
                .insertText(TEXT, 6, " own")
                .insertText(Path.of("string"), 0, "own ")
                .increment(N, Value.of(2))
                .set(LIST.index(0).key("done"), yes)
                .set(tree.key("x").key("done"), yes);
    Value node =
        Value.of(Map.of("_id", Value.of("x"), "done", yes, "children", Value.of(List.of())));
    assertThat(merged(base, local, DocumentEditor::clear).value())
        .isEqualTo(
            Value.of(
                Map.of(
                    "a", one("done", yes),
                    "text", Value.of(" own"),
                    "string", Value.of("own "),
                    "n", Value.of(2),
                    "list", Value.of(List.of(one("done", yes))),
                    "tree", Value.of(List.of(node)))));
  }

  @Example
  void redo_unsetOrDelete_preservesRemoteWrites() {
    Consumer<DocumentEditor> base = e -> e.set(A, item("a", false)).set(N, Value.of(1));
    Consumer<DocumentEditor> remote = e -> e.set(A.key("more"), Value.of(1));
    assertThat(merged(base, e -> e.unset(A), remote).get("a")).isEqualTo(one("more", Value.of(1)));
    assertThat(merged(base, DocumentEditor::clear, remote).get("a.name")).isEqualTo(Value.of("a"));
    assertThat(merged(base, DocumentEditor::clear, e -> {}).snapshot().exists()).isFalse();
  }

  @Example
  void redo_ofDecimalThatWasRemovedAndIncremented_keepsTheTypeAndTheScale() {
    for (Value amount : List.of(Value.of(2), Decimals.toValue(new BigDecimal("2.5")))) {
      Replica copy =
          merged(
              e -> e.increment(N, Decimals.toValue(new BigDecimal("1.25"))),
              e -> e.unset(N).increment(N, amount),
              e -> {});
      assertThat(copy.snapshot().get(N)).contains(amount);
    }
    redo_intoCopyWrittenTwice_givesTheLocalState(-6950260);
  }
}
