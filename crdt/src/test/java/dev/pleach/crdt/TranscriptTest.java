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

  static Replica transcript(int name, DocumentSnapshot state) {
    Replica next = new Replica(name, state.rootType());
    next.clock = 2;
    next.editInBlocks(editor -> Transcript.write(state, editor, false));
    return next;
  }

  static Replica once(int name, DocumentSnapshot state) {
    Replica next = new Replica(name, state.rootType());
    next.clock = 2;
    next.editInBlocks(editor -> Transcript.writeOnce(state, editor));
    return next;
  }

  static void assertShows(Replica replica, DocumentSnapshot state) {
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
  void showsTheSame(@ForAll long seed, @ForAll ContainerType root) {
    DocumentSnapshot state = new RandomEdits(new Random(seed)).document(root).snapshot();
    assertShows(transcript(5, state), state);
    assertShows(
        transcript(5, DocumentSnapshot.ofCanonical(state.canonicalBytes()).orElseThrow()), state);
  }

  @Property(tries = 100)
  void whatTwoWriteOnceShowsOnce(@ForAll long seed) {
    DocumentSnapshot state =
        new RandomEdits(new Random(seed)).document(ContainerType.MAP).snapshot();
    assertThat(once(5, state).pull(once(6, state)).value()).isEqualTo(state.toValue());
  }

  @Example
  void ofTwoThatDifferOneShowsAndTheOtherIsAConflict() {
    Replica old = Replica.map(1);
    old.edit(e -> e.insertText(A, 0, "one").markText(A, 0, 3, "bold", Value.of(true)));
    Replica first = once(5, old.snapshot());
    assertThat(first.snapshot().spans(A)).isEqualTo(old.snapshot().spans(A));
    old.edit(e -> e.insertText(A, 3, " two"));
    assertThat(first.pull(once(6, old.snapshot())).snapshot().conflicts(A))
        .containsExactlyInAnyOrder(Value.of("one"), Value.of("one two"));
  }

  @Example
  void textsAndCountersThatKeepTheirTypesAddUp() {
    Replica old = Replica.map(1);
    old.edit(e -> e.insertText(A, 0, "x").addToCounter(Path.of("n"), 2));
    Replica both = transcript(5, old.snapshot()).pull(transcript(6, old.snapshot()));
    assertThat(List.of(both.get("a"), both.get("n"))).containsExactly(Value.of("xx"), Value.of(4));
  }

  @Example
  void whatIsNotShownStaysBehind() {
    Replica old = Replica.map(1);
    Path tree = Path.of("tree");
    Value.MapValue fields = (Value.MapValue) Value.of(Map.of("f", Value.of("secret")));
    old.edit(
        e ->
            e.insertText(A, 0, "secret open")
                .set(Path.of("string"), Value.of("secret open"))
                .set(Path.of("list"), Value.of(List.of(fields, Value.of(1))))
                .set(Path.of("secret"), fields)
                .addNode(tree, "secret", fields, TreePlace.top()));
    old.edit(
        e ->
            e.deleteText(A, 0, 7)
                .deleteText(Path.of("string"), 0, 7)
                .removeAt(Path.of("list"), 0, 1)
                .unset(Path.of("secret"))
                .removeNode(tree, "secret"));
    assertThat(bytes(old)).contains("secret");
    assertThat(bytes(transcript(5, old.snapshot()))).contains("open").doesNotContain("secret");
  }

  @Example
  @Tag("long")
  void longTextsAndStringsGoOnInFurtherBlocks() {
    Replica old = Replica.map(1);
    Path string = Path.of("list", "0");
    old.edit(e -> e.push(Path.of("list"), List.of(Value.of("x"))));
    old.editInBlocks(
        e ->
            e.insertText(A, 0, "word 😀 ".repeat(40_000))
                .insertText(string, 1, "😀".repeat(80_000)));
    old.edit(
        e -> {
          e.markText(string, 5, 70_000, "link", Value.of("x"));
          IntStream.range(0, 200).forEach(i -> e.markText(A, i * 1_400, 9, "bold", Value.of(true)));
        });
    assertShows(transcript(5, old.snapshot()), old.snapshot());
    Replica both = once(5, old.snapshot()).pull(once(6, old.snapshot()));
    assertThat(both.value()).isEqualTo(old.value());
    assertThat(both.snapshot().spans(A)).isEqualTo(old.snapshot().spans(A));
  }

  @Example
  @Tag("long")
  void longListsGoOnInFurtherBlocks() {
    Replica old = new Replica(1, ContainerType.LIST);
    Value items = list(35_000, i -> Value.of(i * 1_000L));
    for (int i = 0; i < 2; i++) {
      old.edit(e -> e.push(Path.ROOT, ((Value.ListValue) items).values()));
    }
    assertShows(transcript(5, old.snapshot()), old.snapshot());
  }

  @Example
  void largeListsMapsAndTreesShowOnceThoughTheyTakeSeveralBlocks() {
    Replica old = Replica.map(1);
    Value text = Value.of("t".repeat(300));
    Value.MapValue fields = (Value.MapValue) Value.of(Map.of("f", text));
    for (int round = 0; round < 12; round++) {
      Map<String, Value> entries = new HashMap<>();
      IntStream.range(0, 100).forEach(i -> entries.put("k" + i, text));
      String name = "r" + round;
      old.edit(
          e -> {
            e.push(A, ((Value.ListValue) list(200, i -> i % 2 == 0 ? text : fields)).values());
            e.set(Path.of("map", name), Value.of(entries));
            entries
                .keySet()
                .forEach(k -> e.addNode(Path.of("t"), name + k, fields, TreePlace.top()));
          });
    }
    Replica first = transcript(5, old.snapshot());
    assertThat(first.blocks.size()).isGreaterThan(5);
    assertShows(first, old.snapshot());
    assertShows(first.pull(transcript(6, old.snapshot())), old.snapshot());
  }

  @Example
  void anotherRootIsRefused() {
    DocumentSnapshot text = new Replica(1, ContainerType.TEXT).snapshot();
    assertThatThrownBy(() -> Replica.map(2).edit(editor -> Transcript.writeOnce(text, editor)))
        .hasMessageContaining("a TEXT cannot be copied into a MAP");
  }
}
