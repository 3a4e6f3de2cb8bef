package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Tests that {@link Transcript} copies the visible state of a document into an empty document. */
class TranscriptTest {
  private static final Path A = Path.of("a");

  static Replica copyKeepingTypes(int name, DocumentSnapshot state) {
    Replica copy = new Replica(name, state.rootType());
    copy.clock = 2;
    copy.editInBlocks(editor -> Transcript.write(state, editor, false));
    return copy;
  }

  static Replica copyIdempotently(int name, DocumentSnapshot state) {
    Replica copy = new Replica(name, state.rootType());
    copy.clock = 2;
    copy.editInBlocks(editor -> Transcript.writeOnce(state, editor));
    return copy;
  }

  static void assertHasState(Replica replica, DocumentSnapshot state) {
    assertThat(replica.value()).isEqualTo(state.toValue());
    assertThat(replica.snapshot().exists()).isEqualTo(state.exists());
    assertThat(RandomEdits.shape(replica.snapshot())).isEqualTo(RandomEdits.shape(state));
  }

  static String bytes(Replica replica) {
    return replica.blocks.values().stream()
        .map(block -> new String(block.payload(), StandardCharsets.ISO_8859_1))
        .collect(Collectors.joining());
  }

  private static Value list(int size, IntFunction<Value> item) {
    return Value.of(IntStream.range(0, size).mapToObj(item).toList());
  }

  @Property(tries = 150)
  void write_randomDocument_givesTheSameState(@ForAll long seed, @ForAll ContainerType root) {
    DocumentSnapshot state = new RandomEdits(new Random(seed)).document(root).snapshot();
    assertHasState(copyKeepingTypes(5, state), state);
    assertHasState(
        copyKeepingTypes(5, DocumentSnapshot.ofCanonical(state.canonicalBytes()).orElseThrow()),
        state);
  }

  @Property(tries = 100)
  void writeOnce_byTwoAuthors_doesNotDuplicateContent(@ForAll long seed) {
    DocumentSnapshot state =
        new RandomEdits(new Random(seed)).document(ContainerType.MAP).snapshot();
    assertThat(copyIdempotently(5, state).pull(copyIdempotently(6, state)).value())
        .isEqualTo(state.toValue());
  }

  @Example
  void writeOnce_differentStates_oneWinsAndTheOtherIsAConflict() {
    Replica original = Replica.map(1);
    original.edit(e -> e.insertText(A, 0, "one").markText(A, 0, 3, "bold", Value.of(true)));
    Replica first = copyIdempotently(5, original.snapshot());
    assertThat(first.snapshot().spans(A)).isEqualTo(original.snapshot().spans(A));
    original.edit(e -> e.insertText(A, 3, " two"));
    assertThat(first.pull(copyIdempotently(6, original.snapshot())).snapshot().conflicts(A))
        .containsExactlyInAnyOrder(Value.of("one"), Value.of("one two"));
  }

  @Example
  void write_keepingTypesByTwoAuthors_doublesTextsAndCounters() {
    Replica original = Replica.map(1);
    original.edit(e -> e.insertText(A, 0, "x").addToCounter(Path.of("n"), 2));
    Replica both =
        copyKeepingTypes(5, original.snapshot()).pull(copyKeepingTypes(6, original.snapshot()));
    assertThat(List.of(both.get("a"), both.get("n"))).containsExactly(Value.of("xx"), Value.of(4));
  }

  @Example
  void write_deletedContent_isNotCopied() {
    Replica original = Replica.map(1);
    Path tree = Path.of("tree");
    Value.MapValue fields = (Value.MapValue) Value.of(Map.of("f", Value.of("secret")));
    original.edit(
        e ->
            e.insertText(A, 0, "secret open")
                .set(Path.of("string"), Value.of("secret open"))
                .set(Path.of("list"), Value.of(List.of(fields, Value.of(1))))
                .set(Path.of("secret"), fields)
                .addNode(tree, "secret", fields, TreePlace.top()));
    original.edit(
        e ->
            e.deleteText(A, 0, 7)
                .deleteText(Path.of("string"), 0, 7)
                .removeAt(Path.of("list"), 0, 1)
                .unset(Path.of("secret"))
                .removeNode(tree, "secret"));
    assertThat(bytes(original)).contains("secret");
    assertThat(bytes(copyKeepingTypes(5, original.snapshot())))
        .contains("open")
        .doesNotContain("secret");
  }

  @Example
  @Tag("long")
  void write_longTextsAndStrings_continuesInFurtherBlocks() {
    Replica original = Replica.map(1);
    Path string = Path.of("list", "0");
    original.edit(e -> e.push(Path.of("list"), List.of(Value.of("x"))));
    original.editInBlocks(
        e ->
            e.insertText(A, 0, "word 😀 ".repeat(40_000))
                .insertText(string, 1, "😀".repeat(80_000)));
    original.edit(
        e -> {
          e.markText(string, 5, 70_000, "link", Value.of("x"));
          IntStream.range(0, 200).forEach(i -> e.markText(A, i * 1_400, 9, "bold", Value.of(true)));
        });
    assertHasState(copyKeepingTypes(5, original.snapshot()), original.snapshot());
    Replica both =
        copyIdempotently(5, original.snapshot()).pull(copyIdempotently(6, original.snapshot()));
    assertThat(both.value()).isEqualTo(original.value());
    assertThat(both.snapshot().spans(A)).isEqualTo(original.snapshot().spans(A));
  }

  @Example
  @Tag("long")
  void write_longList_continuesInFurtherBlocks() {
    Replica original = new Replica(1, ContainerType.LIST);
    Value items = list(35_000, i -> Value.of(i * 1_000L));
    for (int i = 0; i < 2; i++) {
      original.edit(e -> e.push(Path.ROOT, ((Value.ListValue) items).values()));
    }
    assertHasState(copyKeepingTypes(5, original.snapshot()), original.snapshot());
  }

  @Example
  @Tag("long")
  void write_multiBlockListsMapsAndTreesTwice_doesNotDuplicateContent() {
    Replica original = Replica.map(1);
    Value text = Value.of("t".repeat(300));
    Value.MapValue fields = (Value.MapValue) Value.of(Map.of("f", text));
    for (int round = 0; round < 12; round++) {
      Map<String, Value> entries = new HashMap<>();
      IntStream.range(0, 100).forEach(i -> entries.put("k" + i, text));
      String name = "r" + round;
      original.edit(
          e -> {
            e.push(A, ((Value.ListValue) list(200, i -> i % 2 == 0 ? text : fields)).values());
            e.set(Path.of("map", name), Value.of(entries));
            entries
                .keySet()
                .forEach(k -> e.addNode(Path.of("t"), name + k, fields, TreePlace.top()));
          });
    }
    Replica first = copyKeepingTypes(5, original.snapshot());
    assertThat(first.blocks.size()).isGreaterThan(5);
    assertHasState(first, original.snapshot());
    assertHasState(first.pull(copyKeepingTypes(6, original.snapshot())), original.snapshot());
  }

  @Example
  void writeOnce_differentRootType_throws() {
    DocumentSnapshot text = new Replica(1, ContainerType.TEXT).snapshot();
    assertThatThrownBy(() -> Replica.map(2).edit(editor -> Transcript.writeOnce(text, editor)))
        .hasMessageContaining("a TEXT cannot be copied into a MAP");
  }
}
