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
import org.junit.jupiter.api.Test;

/** Tests adding, moving and removing the nodes of a tree, including concurrent edits. */
class TreeTest {
  private static final Path TREE = Path.of("t");

  private final Replica alice = Replica.map(1);
  private final Replica bob = Replica.map(2);

  private void meet() {
    alice.pull(bob);
    bob.pull(alice);
    assertThat(alice.snapshot().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
    assertThat(alice.replayed().canonicalBytes()).isEqualTo(bob.snapshot().canonicalBytes());
  }

  private static void add(Replica who, String id, TreePlace place) {
    Value.MapValue fields = (Value.MapValue) Value.of(Map.of("title", Value.of(id)));
    who.edit(editor -> editor.addNode(TREE, id, fields, place));
  }

  private static void move(Replica who, String id, TreePlace place) {
    who.edit(editor -> editor.moveNode(TREE, id, place));
  }

  private static void remove(Replica who, String id) {
    who.edit(editor -> editor.removeNode(TREE, id));
  }

  /** Renders the tree in the form {@code a(b c(d))}. */
  private static String outline(Replica who) {
    return who.snapshot().get(TREE).map(TreeTest::outline).orElse("");
  }

  private static String outline(Value nodes) {
    StringBuilder all = new StringBuilder();
    for (Value node : ((Value.ListValue) nodes).values()) {
      Map<String, Value> shown = ((Value.MapValue) node).entries();
      String below = outline(shown.get("children"));
      all.append(all.isEmpty() ? "" : " ").append(((Value.Text) shown.get("_id")).value());
      all.append(below.isEmpty() ? "" : "(" + below + ")");
    }
    return all.toString();
  }

  private void begin(String... ids) {
    for (String id : ids) {
      add(alice, id, TreePlace.top());
    }
    meet();
  }

  @Test
  void nodes_standWhereTheyArePut() {
    begin("a", "b");
    add(alice, "c", TreePlace.into("a"));
    add(alice, "d", TreePlace.before("c"));
    add(alice, "e", TreePlace.after("d"));
    assertThat(outline(alice)).isEqualTo("a(d e c) b");
    move(alice, "a", TreePlace.after("b"));
    move(alice, "c", TreePlace.top());
    meet();
    assertThat(outline(bob)).isEqualTo("b a(d e) c");
  }

  @Test
  void movesIntoEachOther_oneStands() {
    begin("a", "b");
    move(alice, "a", TreePlace.into("b"));
    move(bob, "b", TreePlace.into("a"));
    meet();
    assertThat(outline(alice)).isIn("a(b)", "b(a)");
  }

  @Test
  void moveToTwoPlaces_isAtOne() {
    begin("a", "b", "c");
    move(alice, "c", TreePlace.into("a"));
    move(bob, "c", TreePlace.into("b"));
    bob.edit(editor -> editor.set(TREE.key("c").key("title"), Value.of("new")));
    meet();
    assertThat(outline(alice)).isIn("a(c) b", "a b(c)");
    assertThat(alice.get("t.c.title")).isEqualTo(Value.of("new"));
  }

  @Test
  void deleteBesideAnEditBelow_keepsTheWayToIt() {
    begin("folder");
    add(alice, "one", TreePlace.into("folder"));
    add(alice, "two", TreePlace.into("folder"));
    meet();
    remove(alice, "folder");
    assertThat(outline(alice)).isEmpty();
    bob.edit(editor -> editor.set(TREE.key("one").key("done"), Value.of(true)));
    add(bob, "three", TreePlace.into("folder"));
    meet();
    assertThat(outline(alice)).isEqualTo("folder(one three)");
    assertThat(alice.get("t.one.title")).isEqualTo(Value.of("one"));
    assertThat(alice.get("t.folder.title")).isEqualTo(Value.of("folder"));
    remove(alice, "one");
    move(alice, "three", TreePlace.top());
    meet();
    assertThat(outline(bob)).isEqualTo("folder three");
    remove(bob, "folder");
    meet();
    assertThat(outline(alice)).isEqualTo("three");
  }

  @Test
  void moveOutOfADeletedNode_saves() {
    begin("folder");
    add(alice, "one", TreePlace.into("folder"));
    meet();
    remove(alice, "folder");
    move(bob, "one", TreePlace.top());
    meet();
    assertThat(outline(alice)).isEqualTo("one");
  }

  @Test
  void nodeAddedAgain_hasItsNewFieldsAlone() {
    begin("a");
    alice.edit(editor -> editor.set(TREE.key("a").key("old"), Value.of(1)));
    remove(alice, "a");
    add(alice, "a", TreePlace.top());
    assertThat(alice.snapshot().get(TREE.key("a")))
        .hasValue(Value.of(Map.of("title", Value.of("a"))));
    alice.edit(editor -> editor.unset(TREE));
    add(alice, "b", TreePlace.top());
    meet();
    assertThat(outline(bob)).isEqualTo("b");
  }

  @Test
  void whatCannotBe_isRefused() {
    begin("a", "b");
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
  void levels_areAsManyAsAreShown() {
    begin("n1", "m1");
    for (int i = 2; i <= TreeItem.LEVELS_MAX; i++) {
      add(alice, "n" + i, TreePlace.into("n" + (i - 1)));
    }
    String last = "n" + TreeItem.LEVELS_MAX;
    assertThatThrownBy(() -> move(alice, "m1", TreePlace.into(last))).hasMessageContaining("25");
    assertThatThrownBy(() -> move(alice, "n1", TreePlace.into("m1"))).hasMessageContaining("25");
    move(bob, "m1", TreePlace.into("n1"));
    move(alice, "n1", TreePlace.after("m1"));
    meet();
    assertThat(ids(bob)).hasSize(TreeItem.LEVELS_MAX + 1);
  }

  /**
   * Nests chains of nodes inside each other, to a depth at which a recursive traversal would
   * overflow the stack.
   */
  @Test
  void treeDeeperThanItIsShown_losesNothing() {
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
    meet();
  }

  private static Op placed(ContainerRef tree, String id, Value parent) {
    Value place = Value.of(List.of(Value.of(id), parent, Value.of(new byte[] {1})));
    return Op.value(OpKind.PLACE, tree, place);
  }

  private static List<String> ids(Replica who) {
    return Arrays.stream(outline(who).split("[ ()]+")).filter(id -> !id.isEmpty()).toList();
  }

  @Property(tries = 200)
  void anyHistory_isOneTreeThatLosesNothing(@ForAll long seed) {
    Random random = new Random(seed);
    List<Replica> people = IntStream.rangeClosed(1, 3).mapToObj(Replica::map).toList();
    Set<String> added = new HashSet<>();
    Set<String> removed = new HashSet<>();
    for (int i = 0; i < 40; i++) {
      Replica who = people.get(random.nextInt(3));
      List<String> ids = ids(who);
      if (random.nextInt(4) == 0) {
        who.pull(people.get(random.nextInt(3)));
      } else if (ids.isEmpty() || random.nextInt(3) == 0) {
        add(who, "n" + i, place(ids, random));
        added.add("n" + i);
      } else {
        change(who, ids, random, removed);
      }
      checkTree(who, added);
    }
    List<Block> blocks = new ArrayList<>();
    people.forEach(one -> blocks.addAll(one.blocks.values()));
    people.get(0).pull(people.get(1), people.get(2));
    List<String> shown = checkTree(people.get(0), added);
    added.removeAll(removed);
    assertThat(shown).containsAll(added);
    Replica late = Replica.map(9);
    while (late.blocks.size() < people.get(0).blocks.size()) {
      Collections.shuffle(blocks, random);
      blocks.stream()
          .filter(block -> late.blocks.keySet().containsAll(block.links()))
          .forEach(late::receive);
    }
    byte[] state = people.get(0).snapshot().canonicalBytes();
    assertThat(late.snapshot().canonicalBytes()).isEqualTo(state);
    assertThat(late.replayed().canonicalBytes()).isEqualTo(state);
    DocumentSnapshot read = DocumentSnapshot.ofCanonical(state).orElseThrow();
    assertThat(read.canonicalBytes()).isEqualTo(state);
    assertThat(read.toValue()).isEqualTo(late.value());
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

  private static void change(Replica who, List<String> ids, Random random, Set<String> removed) {
    String id = ids.get(random.nextInt(ids.size()));
    switch (random.nextInt(5)) {
      case 0 -> {
        remove(who, id);
        Set<String> gone = new HashSet<>(ids);
        gone.removeAll(ids(who));
        removed.addAll(gone);
        assertThat(gone).contains(id);
      }
      case 1 -> who.edit(editor -> editor.set(TREE.key(id).key("x"), Value.of(random.nextInt(9))));
      default -> {
        try {
          move(who, id, place(ids, random));
        } catch (EditException e) {
          assertThat(e).hasMessageContaining("itself");
        }
        assertThat(ids(who)).containsExactlyInAnyOrderElementsOf(ids);
      }
    }
  }

  private static List<String> checkTree(Replica who, Set<String> added) {
    List<String> shown = ids(who);
    assertThat(shown).doesNotHaveDuplicates().isSubsetOf(added);
    return shown;
  }
}
