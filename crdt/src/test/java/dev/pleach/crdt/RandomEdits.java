package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Generates realistic random edits of containers of all types, at any depth. */
final class RandomEdits {
  private static final List<String> WORDS = List.of("a", " b", "cat ", " the", "😀", "\n", "é x");
  private static final List<String> MARKS = List.of("bold", "link", "comment:1");

  private final Random random;

  RandomEdits(Random random) {
    this.random = random;
  }

  <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  /** Returns a document that two authors have edited, partly concurrently. */
  Replica document(ContainerType root) {
    Replica one = new Replica(1, root);
    Replica other = new Replica(2, root);
    one.clock = 1;
    other.clock = 1;
    for (int round = random.nextInt(4); round > 0; round--) {
      edit(one, 20);
      edit(other, 10);
      one.pull(other);
      other.pull(one);
    }
    return one;
  }

  void edit(Replica replica, int maxEdits) {
    for (int remaining = random.nextInt(maxEdits); remaining > 0; remaining--) {
      Node root = replica.snapshot().root();
      try {
        replica.editInBlocks(
            editor -> {
              editor.treatAsScalar(
                  value -> value instanceof Value.MapValue map && map.entries().containsKey("$"));
              if (random.nextInt(150) == 0) {
                editor.clear();
              } else {
                edit(editor, Path.ROOT, root);
              }
            });
      } catch (EditException rejected) {
        // Invalid edits, such as moving a node into itself, are ignored.
      }
    }
  }

  /**
   * Returns the type and the marks of the visible container at each path, which the JSON value does
   * not include.
   */
  static Map<String, String> shape(DocumentSnapshot state) {
    Map<String, String> shape = new TreeMap<>();
    shape(shape, "", state.root());
    return shape;
  }

  private static void shape(Map<String, String> shape, String path, Node node) {
    shape.put(path, (node.isDecimal() ? "DECIMAL" : node.type()) + " " + node.spans());
    if (node instanceof Node.OfMap map) {
      map.slots().forEach((key, slot) -> shape(shape, path + "." + key, slot.visible()));
    } else if (node instanceof Node.OfList list) {
      for (int i = 0; i < list.slots().size(); i++) {
        shape(shape, path + "." + i, list.slots().get(i).visible());
      }
    } else if (node instanceof Node.OfTree tree) {
      tree.items().forEach(item -> shape(shape, path + "." + item.id, item.fields));
    }
  }

  void edit(DocumentEditor editor, Path path, Node node) {
    switch (node.type()) {
      case MAP -> {
        String key = pick(List.of("a", "b", "c", "d"));
        editLocation(editor, path.key(key), ((Node.OfMap) node).slots().get(key));
      }
      case LIST -> editList(editor, path, ((Node.OfList) node).slots());
      case TREE -> editTree(editor, path, (Node.OfTree) node);
      case COUNTER -> editor.addToCounter(path, pick(List.of(1L, -3L, 0L, Long.MAX_VALUE)));
      case SET -> {
        if (random.nextBoolean()) {
          editor.addToSet(path, value(0));
        } else {
          editor.removeFromSet(path, value(0));
        }
      }
      case NUMBER -> {
        if (random.nextInt(4) == 0) {
          editor.set(path, Value.of(random.nextInt(9)));
        } else if (!path.isRoot() && random.nextInt(3) == 0) {
          editor.increment(path, decimal());
        } else {
          editor.increment(path, pick(List.of(Value.of(2), Value.of(0.1), Value.of(1e30))));
        }
      }
      default -> {
        if (node.value() instanceof Value.Text text) {
          editText(editor, path, text.value().codePointCount(0, text.value().length()));
        } else if (node.value() instanceof Value.Int || node.isDecimal()) {
          editor.increment(path, random.nextBoolean() ? Value.of(1) : decimal());
        } else {
          editor.set(path, value(0));
        }
      }
    }
  }

  private void editLocation(DocumentEditor editor, Path path, Node.Slot slot) {
    if (slot == null || slot.visible().value().equals(Value.NULL)) {
      if (random.nextBoolean()) {
        ContainerType type = pick(List.of(ContainerType.values()));
        editor.make(path, type);
        edit(editor, path, Node.empty(type));
      } else {
        editor.set(path, value(2));
      }
      return;
    }
    switch (random.nextInt(16)) {
      case 0 -> editor.unset(path);
      case 1 -> editor.set(path, value(2));
      default -> edit(editor, path, slot.visible());
    }
  }

  private void editList(DocumentEditor editor, Path path, List<Node.Slot> slots) {
    int index = random.nextInt(Math.max(1, slots.size()));
    switch (slots.isEmpty() ? 0 : random.nextInt(7)) {
      case 0 -> editor.push(path, List.of(value(2), value(1)));
      case 1 -> editor.insertAt(path, index, List.of(value(2)));
      case 2 -> editor.removeAt(path, index, 1);
      case 3 -> editor.move(path, index, random.nextInt(slots.size()));
      default -> editLocation(editor, path.index(index), slots.get(index));
    }
  }

  private void editText(DocumentEditor editor, Path path, int length) {
    int index = random.nextInt(length + 1);
    int count = random.nextInt(length - index + 1);
    Value mark = pick(List.of(Value.NULL, Value.of(true), Value.of("x")));
    switch (length == 0 ? 0 : random.nextInt(5)) {
      case 0, 1 -> editor.insertText(path, index, pick(WORDS) + pick(WORDS));
      case 2 -> editor.deleteText(path, index, Math.min(count, 3));
      default -> editor.markText(path, index, count, pick(MARKS), mark);
    }
  }

  private void editTree(DocumentEditor editor, Path path, Node.OfTree tree) {
    List<TreeItem> items = new ArrayList<>();
    tree.items().forEach(item -> items.add(item));
    TreePlace place = TreePlace.top();
    if (!items.isEmpty()) {
      String other = pick(items).id;
      place = pick(List.of(place, TreePlace.into(other), TreePlace.before(other)));
    }
    switch (items.isEmpty() ? 0 : random.nextInt(8)) {
      case 0, 1, 2 ->
          editor.addNode(
              path,
              "n" + random.nextInt(12),
              (Value.MapValue) Value.of(Map.of("a", value(1))),
              place);
      case 3, 4 -> editor.moveNode(path, pick(items).id, place);
      case 5 -> editor.removeNode(path, pick(items).id);
      default -> {
        TreeItem item = pick(items);
        edit(editor, path.key(item.id), item.fields);
      }
    }
  }

  private Value value(int nesting) {
    return switch (random.nextInt(nesting > 0 ? 9 : 5)) {
      case 0 -> Value.NULL;
      case 1 -> Value.of(random.nextInt(3));
      case 2, 3 -> Value.of(pick(List.of("", "one two", "x")));
      case 4 -> Value.of(Map.of("$", Value.of(random.nextInt(2))));
      case 5, 6 -> Value.of(List.of(value(nesting - 1), value(nesting - 1)));
      default -> Value.of(Map.of("a", value(nesting - 1), "b", value(nesting - 1)));
    };
  }

  private Value decimal() {
    return Decimals.toValue(BigDecimal.valueOf(1 + random.nextInt(999), random.nextInt(3)));
  }
}
