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
class DocumentDeleteTest {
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
  void writeAndSync() {
    alice.edit(e -> e.set(at("title"), Value.of("milk")).set(at("tags"), list(Value.of("a"), ONE)));
    sync();
  }

  /**
   * Syncs all replicas, asserts that every delivery order gives the same state, and returns the
   * merged value.
   */
  private Value sync() {
    alice.pull(bob, carol, dave);
    List.of(bob, carol, dave).forEach(replica -> replica.pull(alice));
    byte[] state = alice.snapshot().canonicalBytes();
    for (Replica replica : List.of(alice, bob, carol, dave)) {
      assertThat(replica.snapshot().canonicalBytes()).isEqualTo(state);
      assertThat(replica.replayed().canonicalBytes()).isEqualTo(state);
    }
    List<Block> blocks = List.copyOf(alice.blocks.values());
    for (int seed = 0; seed < 10; seed++) {
      assertThat(receiveInRandomOrder(blocks, new Random(seed)).snapshot().canonicalBytes())
          .isEqualTo(state);
    }
    return alice.value();
  }

  private static Replica receiveInRandomOrder(List<Block> blocks, Random random) {
    Replica newReplica = Replica.map(9);
    List<Block> waiting = new ArrayList<>(blocks);
    while (!waiting.isEmpty()) {
      Collections.shuffle(waiting, random);
      int next =
          IntStream.range(0, waiting.size())
              .filter(i -> newReplica.blocks.keySet().containsAll(waiting.get(i).links()))
              .findFirst()
              .orElseThrow();
      newReplica.receive(waiting.remove(next));
    }
    return newReplica;
  }

  @Test
  void delete_concurrentWithEdit_keepsDocumentUntilALaterDelete() {
    alice.edit(DocumentEditor::clear);
    bob.edit(e -> e.set(at("done"), Value.of(true)));
    assertThat(sync())
        .isEqualTo(
            map(
                "title",
                Value.of("milk"),
                "tags",
                list(Value.of("a"), ONE),
                "done",
                Value.of(true)));
    carol.edit(DocumentEditor::clear);
    sync();
    assertThat(dave.snapshot().exists()).isFalse();
  }

  @Test
  void concurrentDeletes_withoutEdits_deleteTheDocument() {
    alice.edit(DocumentEditor::clear);
    bob.edit(DocumentEditor::clear);
    sync();
    assertThat(carol.snapshot().exists()).isFalse();
    carol.edit(e -> e.set(at("title"), Value.of("tea")));
    assertThat(sync()).isEqualTo(map("title", Value.of("tea")));
  }

  /**
   * Dave's delete has seen the edit that overrode Alice's delete, but not Carol's edit of the
   * intact document.
   */
  @Test
  void editOfRestoredDocument_concurrentWithSecondDelete_keepsDocumentIntact() {
    alice.edit(DocumentEditor::clear);
    bob.edit(e -> e.set(at("done"), ONE));
    carol.pull(alice, bob);
    dave.pull(bob);
    carol.edit(e -> e.push(at("tags"), List.of(Value.of("c"))));
    dave.edit(DocumentEditor::clear);
    assertThat(sync())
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
  void indexes_afterOverriddenDelete_referToTheAuthorsVersion() {
    alice.edit(DocumentEditor::clear);
    alice.edit(e -> e.push(at("tags"), List.of(Value.of("x"), Value.of("y"), Value.of("z"))));
    alice.edit(e -> e.removeAt(at("tags"), 1, 1).insertText(at("text"), 0, "new"));
    alice.edit(e -> e.set(at("tags.1"), Value.of("last")).deleteText(at("text"), 0, 1));
    bob.edit(e -> e.insertText(at("text"), 0, "old").removeAt(at("tags"), 0, 1));
    Value both = sync();
    assertThat(((Value.ListValue) alice.get("tags")).values())
        .containsExactlyInAnyOrder(ONE, Value.of("x"), Value.of("last"));
    assertThat(alice.snapshot().text(at("text")).orElseThrow()).isIn("ewold", "oldew");
    int last = ((Value.ListValue) alice.get("tags")).values().indexOf(Value.of("last"));
    carol.edit(e -> e.removeAt(at("tags"), last, 1));
    dave.edit(DocumentEditor::clear);
    assertThat(sync()).isNotEqualTo(both);
    assertThat(((Value.ListValue) alice.get("tags")).values())
        .containsExactlyInAnyOrder(ONE, Value.of("x"));
  }

  /** Replacing the content of a document is not a delete of the document. */
  @Test
  void setRoot_concurrently_mergesFields() {
    alice.edit(e -> e.set(Path.ROOT, map("a", ONE)));
    bob.edit(e -> e.set(Path.ROOT, map("b", ONE)));
    assertThat(sync()).isEqualTo(map("a", ONE, "b", ONE));
  }

  /**
   * Elements that the deleting block removed individually stay removed, both for indexes and for
   * readers.
   */
  @Test
  void removeAt_inBlockOfOverriddenDelete_staysRemoved() {
    // Only earlier releases write such a block.
    alice.commit(
        Op.delete(OpKind.DELETE, ContainerRef.ROOT.child("tags", ContainerType.LIST), 0, 1),
        Op.plain(OpKind.CLEAR, ContainerRef.ROOT));
    bob.edit(e -> e.set(at("done"), ONE));
    assertThat(sync()).isEqualTo(map("title", Value.of("milk"), "tags", list(ONE), "done", ONE));
    bob.edit(e -> e.insertAt(at("tags"), 1, List.of(Value.of("b"))).removeAt(at("tags"), 0, 1));
    sync();
    assertThat(alice.get("tags")).isEqualTo(list(Value.of("b")));
  }

  /**
   * If there are more heads than one block can link to, blocks without ops merge the heads first.
   */
  @Test
  void emptyMergeBlock_afterDelete_doesNotOverrideAnotherDelete() {
    alice.edit(DocumentEditor::clear);
    carol.pull(alice);
    carol.commit(Payload.EMPTY);
    bob.edit(DocumentEditor::clear);
    sync();
    assertThat(dave.snapshot().exists()).isFalse();
    dave.edit(e -> e.set(at("title"), Value.of("tea")));
    assertThat(sync()).isEqualTo(map("title", Value.of("tea")));
  }

  @Test
  void textRestoredByOverriddenDelete_losesAgainstLaterValue() {
    bob.edit(e -> e.set(at("note"), Value.of("apart")));
    alice.edit(e -> e.make(at("note"), ContainerType.TEXT).insertText(at("note"), 0, "typed"));
    alice.edit(DocumentEditor::clear);
    alice.edit(e -> e.set(at("note"), Value.of("again")).set(at("note"), ONE));
    sync();
    assertThat(alice.get("note")).isEqualTo(ONE);
  }
}
