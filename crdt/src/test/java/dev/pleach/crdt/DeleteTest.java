package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the deletion of an entire document merges with concurrent edits. */
class DeleteTest {
  private static final Value ONE = Value.of(1);

  private final Replica alice = Replica.map(1);
  private final Replica bob = Replica.map(2);
  private final Replica carol = Replica.map(3);
  private final Replica dave = Replica.map(4);

  private static Path at(String path) {
    return Path.parse(path);
  }

  private static Value map(Object... entries) {
    Map<String, Value> map = new java.util.HashMap<>();
    for (int i = 0; i < entries.length; i += 2) {
      map.put((String) entries[i], (Value) entries[i + 1]);
    }
    return Value.of(map);
  }

  private static Value list(Value... values) {
    return Value.of(List.of(values));
  }

  @BeforeEach
  void writeAndMeet() {
    alice.edit(e -> e.set(at("title"), Value.of("milk")).set(at("tags"), list(Value.of("a"), ONE)));
    meet();
  }

  /**
   * Syncs all replicas, asserts that every delivery order gives the same state, and returns the
   * merged value.
   */
  private Value meet() {
    alice.pull(bob, carol, dave);
    List.of(bob, carol, dave).forEach(replica -> replica.pull(alice));
    byte[] state = alice.snapshot().canonicalBytes();
    for (Replica replica : List.of(alice, bob, carol, dave)) {
      assertThat(replica.snapshot().canonicalBytes()).isEqualTo(state);
      assertThat(replica.replayed().canonicalBytes()).isEqualTo(state);
    }
    List<Block> blocks = List.copyOf(alice.blocks.values());
    for (int seed = 0; seed < 10; seed++) {
      assertThat(received(blocks, new Random(seed)).snapshot().canonicalBytes()).isEqualTo(state);
    }
    return alice.value();
  }

  private static Replica received(List<Block> blocks, Random random) {
    Replica late = Replica.map(9);
    List<Block> waiting = new ArrayList<>(blocks);
    while (!waiting.isEmpty()) {
      Collections.shuffle(waiting, random);
      int next =
          IntStream.range(0, waiting.size())
              .filter(i -> late.blocks.keySet().containsAll(waiting.get(i).links()))
              .findFirst()
              .orElseThrow();
      late.receive(waiting.remove(next));
    }
    return late;
  }

  @Test
  void deleteBesideAnEdit_leavesTheWholeDocument_andADeleteThatSawBothDoesNot() {
    alice.edit(DocumentEditor::clear);
    bob.edit(e -> e.set(at("done"), Value.of(true)));
    assertThat(meet())
        .isEqualTo(
            map(
                "title",
                Value.of("milk"),
                "tags",
                list(Value.of("a"), ONE),
                "done",
                Value.of(true)));
    carol.edit(DocumentEditor::clear);
    meet();
    assertThat(dave.snapshot().exists()).isFalse();
  }

  @Test
  void deletesAlone_delete() {
    alice.edit(DocumentEditor::clear);
    bob.edit(DocumentEditor::clear);
    meet();
    assertThat(carol.snapshot().exists()).isFalse();
    carol.edit(e -> e.set(at("title"), Value.of("tea")));
    assertThat(meet()).isEqualTo(map("title", Value.of("tea")));
  }

  /**
   * Dave's delete has seen the edit that overrode Alice's delete, but not Carol's edit of the
   * intact document.
   */
  @Test
  void whoeverBuiltOnTheWholeDocument_keepsItWhole() {
    alice.edit(DocumentEditor::clear);
    bob.edit(e -> e.set(at("done"), ONE));
    carol.pull(alice, bob);
    dave.pull(bob);
    carol.edit(e -> e.push(at("tags"), List.of(Value.of("c"))));
    dave.edit(DocumentEditor::clear);
    assertThat(meet())
        .isEqualTo(
            map(
                "title",
                Value.of("milk"),
                "done",
                ONE,
                "tags",
                list(Value.of("a"), ONE, Value.of("c"))));
  }

  /**
   * Alice's indexes refer to an empty list, but the list is not empty once her delete is
   * overridden.
   */
  @Test
  void indexesAfterAnOverruledDelete_meanWhatTheirAuthorSaw() {
    alice.edit(DocumentEditor::clear);
    alice.edit(e -> e.push(at("tags"), List.of(Value.of("x"), Value.of("y"), Value.of("z"))));
    alice.edit(e -> e.removeAt(at("tags"), 1, 1).insertText(at("text"), 0, "new"));
    alice.edit(e -> e.set(at("tags.1"), Value.of("last")).deleteText(at("text"), 0, 1));
    bob.edit(e -> e.insertText(at("text"), 0, "old").removeAt(at("tags"), 0, 1));
    Value both = meet();
    assertThat(((Value.ListValue) alice.get("tags")).values())
        .containsExactlyInAnyOrder(ONE, Value.of("x"), Value.of("last"));
    assertThat(alice.snapshot().text(at("text")).orElseThrow()).isIn("ewold", "oldew");
    int last = ((Value.ListValue) alice.get("tags")).values().indexOf(Value.of("last"));
    carol.edit(e -> e.removeAt(at("tags"), last, 1));
    dave.edit(DocumentEditor::clear);
    assertThat(meet()).isNotEqualTo(both);
    assertThat(((Value.ListValue) alice.get("tags")).values())
        .containsExactlyInAnyOrder(ONE, Value.of("x"));
  }

  /** Replacing the content of a document is not a delete of the document. */
  @Test
  void replacedRoots_join() {
    alice.edit(e -> e.set(Path.ROOT, map("a", ONE)));
    bob.edit(e -> e.set(Path.ROOT, map("b", ONE)));
    assertThat(meet()).isEqualTo(map("a", ONE, "b", ONE));
  }

  /**
   * Elements that the deleting block removed individually stay removed, both for indexes and for
   * readers.
   */
  @Test
  void elementsRemovedWithAnOverruledDelete_stayRemoved() {
    alice.edit(e -> e.removeAt(at("tags"), 0, 1).clear());
    bob.edit(e -> e.set(at("done"), ONE));
    assertThat(meet()).isEqualTo(map("title", Value.of("milk"), "tags", list(ONE), "done", ONE));
    bob.edit(e -> e.insertAt(at("tags"), 1, List.of(Value.of("b"))).removeAt(at("tags"), 0, 1));
    meet();
    assertThat(alice.get("tags")).isEqualTo(list(Value.of("b")));
  }

  /**
   * If there are more heads than one block can link to, blocks without ops merge the heads first.
   */
  @Test
  void blockThatOnlyJoinsDeletes_isNoWrite() {
    alice.edit(DocumentEditor::clear);
    carol.pull(alice);
    carol.commit(Payload.EMPTY);
    bob.edit(DocumentEditor::clear);
    meet();
    assertThat(dave.snapshot().exists()).isFalse();
    dave.edit(e -> e.set(at("title"), Value.of("tea")));
    assertThat(meet()).isEqualTo(map("title", Value.of("tea")));
  }

  @Test
  void textLeftOfAnOverruledDelete_standsBehindWhatWasWrittenInItsPlace() {
    bob.edit(e -> e.set(at("note"), Value.of("apart")));
    alice.edit(e -> e.make(at("note"), ContainerType.TEXT).insertText(at("note"), 0, "typed"));
    alice.edit(DocumentEditor::clear);
    alice.edit(e -> e.set(at("note"), Value.of("again")).set(at("note"), ONE));
    meet();
    assertThat(alice.get("note")).isEqualTo(ONE);
  }
}
