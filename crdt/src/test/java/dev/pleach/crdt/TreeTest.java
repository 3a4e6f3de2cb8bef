package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests adding, moving and removing the nodes of a tree, including concurrent edits. */
class TreeTest {
  private static final Path TREE = Path.of("t");

  private final Replica alice = Replica.map(1);
  private final Replica bob = Replica.map(2);

  private void sync() {
    alice.pull(bob);
    bob.pull(alice);
    assertThat(alice.snapshot().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
  }

  private static void add(Replica replica, String id, TreePlace place) {
    Value.MapValue fields = (Value.MapValue) Value.of(Map.of("title", Value.of(id)));
    replica.edit(editor -> editor.addNode(TREE, id, fields, place));
  }

  private static void move(Replica replica, String id, TreePlace place) {
    replica.edit(editor -> editor.moveNode(TREE, id, place));
  }

  private static void remove(Replica replica, String id) {
    replica.edit(editor -> editor.removeNode(TREE, id));
  }

  /** Renders the tree in the form {@code a(b c(d))}. */
  private static String outline(Replica replica) {
    return replica.snapshot().get(TREE).map(TreeTest::outline).orElse("");
  }

  private static String outline(Value nodes) {
    StringBuilder all = new StringBuilder();
    for (Value node : ((Value.ListValue) nodes).values()) {
      Map<String, Value> visible = ((Value.MapValue) node).entries();
      String childOutline = outline(visible.get("children"));
      all.append(all.isEmpty() ? "" : " ").append(((Value.Text) visible.get("_id")).value());
      all.append(childOutline.isEmpty() ? "" : "(" + childOutline + ")");
    }
    return all.toString();
  }

  private void addTopLevelNodes(String... ids) {
    for (String id : ids) {
      add(alice, id, TreePlace.top());
    }
    sync();
  }

  @Test
  void addAndMove_placeNodesAtTheGivenPositions() {
    addTopLevelNodes("a", "b");
    add(alice, "c", TreePlace.into("a"));
    add(alice, "d", TreePlace.before("c"));
    add(alice, "e", TreePlace.after("d"));
    assertThat(outline(alice)).isEqualTo("a(d e c) b");
    move(alice, "a", TreePlace.after("b"));
    move(alice, "c", TreePlace.top());
    sync();
    assertThat(outline(bob)).isEqualTo("b a(d e) c");
  }

  @Test
  void move_concurrentlyIntoEachOther_onlyOneTakesEffect() {
    addTopLevelNodes("a", "b");
    move(alice, "a", TreePlace.into("b"));
    move(bob, "b", TreePlace.into("a"));
    sync();
    assertThat(outline(alice)).isIn("a(b)", "b(a)");
  }

  @Test
  void move_concurrentlyToTwoParents_nodeHasOneParent() {
    addTopLevelNodes("a", "b", "c");
    move(alice, "c", TreePlace.into("a"));
    move(bob, "c", TreePlace.into("b"));
    bob.edit(editor -> editor.set(TREE.key("c").key("title"), Value.of("new")));
    sync();
    assertThat(outline(alice)).isIn("a(c) b", "a b(c)");
    assertThat(alice.get("t.c.title")).isEqualTo(Value.of("new"));
  }

  @Test
  void remove_concurrentWithEditOfDescendant_keepsItsAncestors() {
    addTopLevelNodes("folder");
    add(alice, "one", TreePlace.into("folder"));
    add(alice, "two", TreePlace.into("folder"));
    sync();
    remove(alice, "folder");
    assertThat(outline(alice)).isEmpty();
    bob.edit(editor -> editor.set(TREE.key("one").key("done"), Value.of(true)));
    add(bob, "three", TreePlace.into("folder"));
    sync();
    assertThat(outline(alice)).isEqualTo("folder(one three)");
    assertThat(alice.get("t.one.title")).isEqualTo(Value.of("one"));
    assertThat(alice.get("t.folder.title")).isEqualTo(Value.of("folder"));
    remove(alice, "one");
    move(alice, "three", TreePlace.top());
    sync();
    assertThat(outline(bob)).isEqualTo("folder three");
    remove(bob, "folder");
    sync();
    assertThat(outline(alice)).isEqualTo("three");
  }

  @Test
  void move_outOfConcurrentlyRemovedParent_keepsTheNode() {
    addTopLevelNodes("folder");
    add(alice, "one", TreePlace.into("folder"));
    sync();
    remove(alice, "folder");
    move(bob, "one", TreePlace.top());
    sync();
    assertThat(outline(alice)).isEqualTo("one");
  }

  @Test
  void add_afterRemoval_hasOnlyTheNewFields() {
    addTopLevelNodes("a");
    alice.edit(editor -> editor.set(TREE.key("a").key("old"), Value.of(1)));
    remove(alice, "a");
    add(alice, "a", TreePlace.top());
    assertThat(alice.snapshot().get(TREE.key("a")))
        .hasValue(Value.of(Map.of("title", Value.of("a"))));
    alice.edit(editor -> editor.unset(TREE));
    add(alice, "b", TreePlace.top());
    sync();
    assertThat(outline(bob)).isEqualTo("b");
  }

  @Test
  void invalidTreeEdits_areRejected() {
    addTopLevelNodes("a", "b");
    add(alice, "c", TreePlace.into("a"));
    assertThatThrownBy(() -> move(alice, "a", TreePlace.into("c")))
        .isInstanceOf(EditException.class)
        .hasMessageContaining("'a'")
        .hasMessageContaining("itself");
    assertThatThrownBy(() -> move(alice, "x", TreePlace.top())).hasMessageContaining("'x'");
    assertThatThrownBy(() -> add(alice, "a", TreePlace.top())).hasMessageContaining("'a'");
    assertThatThrownBy(
            () -> alice.edit(editor -> editor.set(TREE.key("a").key("_id"), Value.of("b"))))
        .isInstanceOf(EditException.class)
        .hasMessageContaining("_id");
    assertThatThrownBy(() -> alice.edit(editor -> editor.set(TREE.key("a"), Value.of("b"))))
        .isInstanceOf(EditException.class)
        .hasMessageContaining("map of fields");
  }

  @Test
  void move_beyondTheLevelLimit_isRejected() {
    addTopLevelNodes("n1", "m1");
    for (int i = 2; i <= TreeItem.LEVELS_MAX; i++) {
      add(alice, "n" + i, TreePlace.into("n" + (i - 1)));
    }
    String last = "n" + TreeItem.LEVELS_MAX;
    assertThatThrownBy(() -> move(alice, "m1", TreePlace.into(last))).hasMessageContaining("25");
    assertThatThrownBy(() -> move(alice, "n1", TreePlace.into("m1"))).hasMessageContaining("25");
    move(bob, "m1", TreePlace.into("n1"));
    move(alice, "n1", TreePlace.after("m1"));
    sync();
    assertThat(ids(bob)).hasSize(TreeItem.LEVELS_MAX + 1);
  }

  /**
   * Nests chains of nodes inside each other, to a depth at which a recursive traversal would
   * overflow the stack.
   */
  @Test
  @Tag("long")
  void treeDeeperThanTheLevelLimit_losesNoNodes() {
    List<Op> ops = new ArrayList<>();
    ContainerRef tree = ContainerRef.ROOT.child("t", ContainerType.TREE);
    int count = 10_000;
    for (int i = 0; i < count; i++) {
      int chain = i / 200;
      Value parent = i % 200 == 0 ? Value.NULL : Value.of("n" + (i - 1));
      ops.add(placed(tree, "n" + i, parent));
      if (i % 200 == 199 && chain > 0) {
        ops.add(placed(tree, "n" + (i - 399), Value.of("n" + i)));
      }
    }
    alice.commit(ops.toArray(Op[]::new));
    Set<String> ids = new HashSet<>(ids(alice));
    assertThat(ids).hasSize(count);
    sync();
  }

  private static Op placed(ContainerRef tree, String id, Value parent) {
    Value place = Value.of(List.of(Value.of(id), parent, Value.of(new byte[] {1})));
    return Op.value(OpKind.PLACE, tree, place);
  }

  private static List<String> ids(Replica replica) {
    return Arrays.stream(outline(replica).split("[ ()]+")).filter(id -> !id.isEmpty()).toList();
  }

  @Property(tries = 200)
  @net.jqwik.api.Tag("long")
  void randomHistory_convergesToOneTreeWithoutLosingNodes(@ForAll long seed) {
    Random random = new Random(seed);
    List<Replica> replicas = IntStream.rangeClosed(1, 3).mapToObj(Replica::map).toList();
    Set<String> added = new HashSet<>();
    Set<String> removed = new HashSet<>();
    for (int i = 0; i < 40; i++) {
      Replica replica = replicas.get(random.nextInt(3));
      List<String> ids = ids(replica);
      if (random.nextInt(4) == 0) {
        replica.pull(replicas.get(random.nextInt(3)));
      } else if (ids.isEmpty() || random.nextInt(3) == 0) {
        add(replica, "n" + i, place(ids, random));
        added.add("n" + i);
      } else {
        change(replica, ids, random, removed);
      }
      checkTree(replica, added);
    }
    List<Block> blocks = new ArrayList<>();
    replicas.forEach(one -> blocks.addAll(one.blocks.values()));
    replicas.get(0).pull(replicas.get(1), replicas.get(2));
    List<String> visible = checkTree(replicas.get(0), added);
    added.removeAll(removed);
    assertThat(visible).containsAll(added);
    Replica newReplica = Replica.map(9);
    while (newReplica.blocks.size() < replicas.get(0).blocks.size()) {
      Collections.shuffle(blocks, random);
      blocks.stream()
          .filter(block -> newReplica.blocks.keySet().containsAll(block.links()))
          .forEach(newReplica::receive);
    }
    byte[] state = replicas.get(0).snapshot().canonicalBytes();
    assertThat(newReplica.snapshot().canonicalBytes()).isEqualTo(state);
    assertThat(newReplica.replayed().canonicalBytes()).isEqualTo(state);
    DocumentSnapshot read = DocumentSnapshot.ofCanonical(state).orElseThrow();
    assertThat(read.canonicalBytes()).isEqualTo(state);
    assertThat(read.toValue()).isEqualTo(newReplica.value());
  }

  /** With few nodes, a late move often enables or prevents a move that was already applied. */
  @Property(tries = 20)
  void lateMoves_readAfterEachArrival_giveTheTreeOfAReplay(@ForAll long seed) {
    Random random = new Random(seed);
    List<String> ids = List.of("a", "b", "c", "d");
    Replica first = Replica.map(1);
    ids.forEach(id -> add(first, id, TreePlace.top()));
    Replica reader = Replica.map(9);
    for (int author = 2; author < 6; author++) {
      Replica offline = Replica.map(author);
      offline.pull(first);
      for (int i = 0; i < 5; i++) {
        try {
          move(offline, ids.get(random.nextInt(ids.size())), place(ids, random));
        } catch (EditException e) {
          assertThat(e).hasMessageContaining("itself");
        }
        reader.pull(offline);
        assertThat(reader.snapshot().canonicalBytes())
            .isEqualTo(reader.replayed().canonicalBytes());
      }
    }
  }

  private static TreePlace place(List<String> ids, Random random) {
    if (ids.isEmpty() || random.nextInt(4) == 0) {
      return TreePlace.top();
    }
    String other = ids.get(random.nextInt(ids.size()));
    return switch (random.nextInt(3)) {
      case 0 -> TreePlace.into(other);
      case 1 -> TreePlace.before(other);
      default -> TreePlace.after(other);
    };
  }

  private static void change(
      Replica replica, List<String> ids, Random random, Set<String> removed) {
    String id = ids.get(random.nextInt(ids.size()));
    switch (random.nextInt(5)) {
      case 0 -> {
        remove(replica, id);
        Set<String> removedIds = new HashSet<>(ids);
        removedIds.removeAll(ids(replica));
        removed.addAll(removedIds);
        assertThat(removedIds).contains(id);
      }
      case 1 ->
          replica.edit(editor -> editor.set(TREE.key(id).key("x"), Value.of(random.nextInt(9))));
      default -> {
        try {
          move(replica, id, place(ids, random));
        } catch (EditException e) {
          assertThat(e).hasMessageContaining("itself");
        }
        assertThat(ids(replica)).containsExactlyInAnyOrderElementsOf(ids);
      }
    }
  }

  private static List<String> checkTree(Replica replica, Set<String> added) {
    List<String> visible = ids(replica);
    assertThat(visible).doesNotHaveDuplicates().isSubsetOf(added);
    return visible;
  }
}
