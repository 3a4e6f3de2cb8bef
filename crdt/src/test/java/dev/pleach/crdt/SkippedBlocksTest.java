package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests merging when all blocks of one author, Mallory, are skipped, although blocks of Alice and
 * Bob may depend on them.
 */
class SkippedBlocksTest {
  private static final Value ONE = Value.of(1L);

  private final Replica alice = Replica.map(1);
  private final Replica bob = Replica.map(2);
  private final Replica mallory = Replica.map(3);

  private static Path at(String path) {
    return Path.parse(path);
  }

  private static Value text(String text) {
    return Value.of(text);
  }

  private static Value list(String... texts) {
    return Value.of(List.of(texts).stream().map(Value::of).toList());
  }

  @BeforeEach
  void writeInitialDocument() {
    alice.edit(
        e ->
            e.set(at("title"), text("milk"))
                .insertText(at("note"), 0, "one two")
                .set(at("tags"), list("a", "b", "c")));
    mallory.pull(alice);
  }

  /** Returns the visible value if all blocks of Mallory are skipped. */
  private Value visibleValue() {
    alice.pull(bob, mallory);
    return alice.without(mallory).toValue();
  }

  private Value visibleValue(String path) {
    visibleValue();
    return alice.without(mallory).get(at(path)).orElseThrow();
  }

  @Test
  void insertText_amongSkippedCharacters_keepsItsPosition() {
    mallory.edit(e -> e.insertText(at("note"), 4, "bad ").deleteText(at("note"), 0, 2));
    bob.pull(mallory);
    assertThat(bob.get("note")).isEqualTo(text("e bad two"));
    bob.edit(e -> e.insertText(at("note"), 6, "and ").insertText(at("note"), 2, "big "));
    assertThat(visibleValue("note")).isEqualTo(text("one big and two"));
  }

  @Test
  void skippedDelete_charactersAlsoDeletedByOthers_stayDeleted() {
    bob.pull(alice);
    bob.edit(e -> e.deleteText(at("note"), 0, 4));
    mallory.edit(e -> e.deleteText(at("note"), 0, 7));
    assertThat(visibleValue("note")).isEqualTo(text("two"));
  }

  @Test
  void skippedListEdits_hideInsertedElementsAndRestoreDeletedOnes() {
    mallory.edit(
        e ->
            e.insertAt(at("tags"), 1, List.of(Value.of(Map.of("x", ONE))))
                .removeAt(at("tags"), 0, 1)
                .move(at("tags"), 1, 0));
    bob.pull(mallory);
    assertThat(bob.get("tags.0")).isEqualTo(text("b"));
    bob.edit(
        e ->
            e.set(at("tags.1.y"), ONE)
                .set(at("tags.0"), text("B"))
                .push(at("tags"), List.of(text("d"))));
    assertThat(visibleValue("tags")).isEqualTo(list("a", "B", "c", "d"));
  }

  @Test
  void skippedOverwrite_restoresTheValueUnlessOverwrittenAgain() {
    mallory.edit(e -> e.set(at("title"), text("bad")).unset(at("tags")));
    assertThat(visibleValue("title")).isEqualTo(text("milk"));
    assertThat(visibleValue("tags")).isEqualTo(list("a", "b", "c"));
    bob.pull(mallory);
    bob.edit(e -> e.set(at("title"), text("tea")));
    assertThat(visibleValue("title")).isEqualTo(text("tea"));
    assertThat(alice.without(mallory).conflicts(at("title"))).containsExactly(text("tea"));
  }

  @Test
  void fieldAddedToSkippedObject_isVisible() {
    mallory.edit(e -> e.set(at("plan"), Value.of(Map.of("bad", ONE))));
    bob.pull(mallory);
    bob.edit(e -> e.set(at("plan.good"), ONE));
    assertThat(visibleValue("plan")).isEqualTo(Value.of(Map.of("good", ONE)));
  }

  @Test
  void editOfSkippedString_keepsOnlyTheInsertedCharacters() {
    mallory.edit(e -> e.set(at("title"), text("bad")));
    bob.pull(mallory);
    bob.edit(e -> e.insertText(at("title"), 3, "ge").deleteText(at("title"), 0, 1));
    assertThat(bob.get("title")).isEqualTo(text("adge"));
    assertThat(visibleValue("title")).isEqualTo(text("ge"));
  }

  @Test
  void skippedDocumentDelete_restoresTheDocumentWithLaterEdits() {
    Value before = alice.value();
    mallory.edit(DocumentEditor::clear);
    assertThat(visibleValue()).isEqualTo(before);
    bob.pull(mallory);
    bob.edit(e -> e.insertText(at("note"), 0, "three").set(at("title"), text("tea")));
    assertThat(visibleValue("title")).isEqualTo(text("tea"));
    assertThat(visibleValue("note").toString()).contains("one two").contains("three");
  }

  @Test
  void skippedWrite_concurrentWithDelete_doesNotOverrideTheDelete() {
    bob.pull(alice);
    mallory.edit(e -> e.set(at("title"), text("bad")));
    bob.edit(DocumentEditor::clear);
    alice.pull(bob, mallory);
    assertThat(alice.snapshot().exists()).isTrue();
    assertThat(alice.without(mallory).exists()).isFalse();
  }

  /**
   * Bob could not see the content that Mallory had deleted, but his delete of the document still
   * removes it.
   */
  @Test
  void documentDelete_afterSkippedDeletions_removesAllContent() {
    mallory.edit(e -> e.deleteText(at("note"), 0, 3).removeAt(at("tags"), 0, 2));
    bob.pull(mallory);
    bob.edit(DocumentEditor::clear);
    alice.pull(bob);
    assertThat(alice.without(mallory).exists()).isFalse();
  }

  /**
   * Authors who skip blocks edit the state that they see, while the other authors keep editing the
   * full state.
   */
  @Property(tries = 100)
  @Tag("long")
  void randomEdits_withSkippedBlocks_applyToTheAuthorsVersion(@ForAll long seed) {
    Random random = new Random(seed);
    List<Replica> all = new ArrayList<>();
    for (int name = 1; name <= 4; name++) {
      all.add(Replica.map(name));
    }
    all.get(0)
        .edit(
            e ->
                e.insertText(at("t"), 0, "begin")
                    .set(at("s"), text("begin"))
                    .set(at("l"), list("b", "e", "g", "i", "n")));
    all.forEach(replica -> replica.pull(all.get(0)));
    write(all, random, 12);
    List<Replica> skippingReplicas = new ArrayList<>();
    for (int name = 5; name <= 6; name++) {
      Replica replica = Replica.map(name);
      replica.skipped.put(all.get(3).author, 1 + random.nextInt(4));
      replica.skipped.put(all.get(2).author, random.nextBoolean() ? 1 : Integer.MAX_VALUE);
      skippingReplicas.add(replica);
    }
    all.addAll(skippingReplicas);
    skippingReplicas.forEach(replica -> replica.pull(all.get(random.nextInt(4))));
    write(all, random, 20);
    for (Replica replica : all) {
      all.forEach(replica::pull);
      assertThat(replica.replayed().canonicalBytes())
          .isEqualTo(replica.snapshot().canonicalBytes());
    }
    assertConverges(List.copyOf(all.get(0).blocks.values()), random);
  }

  /**
   * Asserts that the order of arrival does not matter, whichever blocks are skipped now or were
   * skipped by their authors.
   */
  private static void assertConverges(List<Block> blocks, Random random) {
    Set<Cid> skipped = new HashSet<>();
    blocks.stream().filter(block -> random.nextInt(5) == 0).forEach(b -> skipped.add(b.cid()));
    EventGraph<Payload> graph = new EventGraph<>();
    blocks.forEach(b -> graph.append(b, Payload.of(b), !skipped.contains(b.cid())));
    EventGraph<Payload> other = new EventGraph<>();
    DocumentState state = DocumentCrdt.MAP.empty();
    List<Block> waiting = new ArrayList<>(blocks);
    while (!waiting.isEmpty()) {
      Block block = waiting.get(random.nextInt(waiting.size()));
      if (block.links().stream().allMatch(other::contains)) {
        waiting.remove(block);
        other.append(block, Payload.of(block), !skipped.contains(block.cid()));
        if (random.nextInt(3) == 0 || waiting.isEmpty()) {
          state = DocumentCrdt.MAP.advance(state.copy(), other, state.eventCount());
        }
      }
    }
    assertThat(state.snapshot().canonicalBytes())
        .isEqualTo(DocumentCrdt.MAP.replay(graph).snapshot().canonicalBytes());
  }

  private static void write(List<Replica> all, Random random, int steps) {
    for (int step = 0; step < steps; step++) {
      Replica writer = all.get(random.nextInt(all.size()));
      if (random.nextInt(3) == 0) {
        writer.pull(all.get(random.nextInt(all.size())));
      } else if (random.nextInt(15) == 0) {
        writer.edit(DocumentEditor::clear);
      } else {
        writeText(writer, at("t"), random, "" + (char) ('A' + step));
        writeText(writer, at("s"), random, "" + (char) ('A' + step));
        writeList(writer, random, "" + (char) ('A' + step));
      }
    }
  }

  private static void writeText(Replica writer, Path path, Random random, String character) {
    StringBuilder expected = new StringBuilder(visibleText(writer, path));
    int index = random.nextInt(expected.length() + 1);
    boolean exists = writer.snapshot().get(path).isPresent();
    if (path.equals(at("s")) && (!exists || random.nextInt(4) == 0)) {
      expected.replace(0, expected.length(), "new" + character);
      writer.edit(e -> e.set(path, text("new" + character)));
    } else if (random.nextInt(3) == 0 && index < expected.length()) {
      int count = 1 + random.nextInt(Math.min(3, expected.length() - index));
      expected.delete(index, index + count);
      writer.edit(e -> e.deleteText(path, index, count));
    } else {
      expected.insert(index, character);
      writer.edit(e -> e.insertText(path, index, character));
    }
    assertThat(visibleText(writer, path)).isEqualTo(expected.toString());
  }

  private static String visibleText(Replica writer, Path path) {
    return writer.snapshot().get(path).map(value -> ((Value.Text) value).value()).orElse("");
  }

  private static void writeList(Replica writer, Random random, String character) {
    List<Value> expected =
        new ArrayList<>(
            writer
                .snapshot()
                .get(at("l"))
                .map(l -> ((Value.ListValue) l).values())
                .orElse(List.of()));
    int index = random.nextInt(expected.size() + 1);
    if (random.nextInt(3) == 0 && index < expected.size()) {
      expected.remove(index);
      writer.edit(e -> e.removeAt(at("l"), index, 1));
    } else if (random.nextInt(3) == 0 && index < expected.size()) {
      int to = random.nextInt(expected.size());
      expected.add(to, expected.remove(index));
      writer.edit(e -> e.move(at("l"), index, to));
    } else {
      expected.add(index, text(character));
      writer.edit(e -> e.insertAt(at("l"), index, List.of(text(character))));
    }
    assertThat(
            writer
                .snapshot()
                .get(at("l"))
                .map(l -> ((Value.ListValue) l).values())
                .orElse(List.of()))
        .isEqualTo(expected);
  }
}
