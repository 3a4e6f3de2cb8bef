package dev.pleach.crdt;

import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Generates random edits of all kinds whose content can be traced. Each generated letter is a new
 * code point, and each generated number has new upper 32 bits, which increments do not change. Such
 * a letter or number is an <i>item</i>.
 */
final class UniqueEdits {
  private static final int FIRST_LETTER = 0x4e00;

  /** The first letters are members of sets and insert-once elements, so they occur repeatedly. */
  private static final int REUSED_LETTERS = 2;

  /** The first of these letters ends with the surrogate that represents a purged character. */
  private static final int FIRST_SUPPLEMENTARY_LETTER = 0x20000;

  private static final List<String> MARKS = List.of("bold", "link", "comment:1");

  private final Random random;
  private final boolean hasBounds;
  private final List<String> keys = new ArrayList<>(List.of("a"));
  private final List<Value> members = new ArrayList<>();

  /** The type of half of the new containers, so that concurrent edits often meet. */
  private final ContainerType frequentType;

  private int letters = REUSED_LETTERS;
  private int supplementaryLetters;
  private long numbers;

  UniqueEdits(Random random, boolean hasBounds) {
    this.random = random;
    this.hasBounds = hasBounds;
    frequentType = pick(List.of(ContainerType.values()));
    for (int i = random.nextInt(3); i > 0; i--) {
      keys.add(letters(1));
    }
    members.add(number());
    members.add(Value.of(Character.toString(FIRST_LETTER)));
    members.add(Value.of(Character.toString(FIRST_LETTER + 1)));
  }

  /** Returns the items in a value. A letter is its code point, and a number is negative. */
  static Set<Integer> itemsOf(Value value) {
    Set<Integer> items = new HashSet<>();
    if (value instanceof Value.Text text) {
      text.value().codePoints().filter(UniqueEdits::isLetter).forEach(items::add);
    } else if (Decimals.isDecimal(value)) {
      items.addAll(itemsOf(Value.of(Decimals.toOperand(value).orElseThrow().longValue())));
    } else if (value instanceof Value.Int number && number.int64() >> 32 > 0) {
      items.add((int) -(number.int64() >> 32));
    } else if (value instanceof Value.ListValue list) {
      list.values().forEach(element -> items.addAll(itemsOf(element)));
    } else if (value instanceof Value.MapValue map) {
      map.entries().keySet().forEach(key -> items.addAll(itemsOf(Value.of(key))));
      map.entries().values().forEach(field -> items.addAll(itemsOf(field)));
    }
    return items;
  }

  /** Returns the items in the values, texts and keys of a payload. */
  static Set<Integer> itemsOf(Payload payload) {
    List<Value> all = new ArrayList<>();
    for (Op run : payload.ops()) {
      all.addAll(run.values());
      all.add(Value.of(run.text()));
      for (Optional<ContainerRef> at = Optional.of(run.container());
          at.isPresent();
          at = at.get().parent()) {
        at.get().key().ifPresent(all::add);
      }
    }
    return itemsOf(Value.of(all));
  }

  static boolean isLetter(int codePoint) {
    return codePoint >= FIRST_LETTER && codePoint != 0xfffd;
  }

  static boolean isReused(int codePoint) {
    return codePoint >= FIRST_LETTER && codePoint < FIRST_LETTER + REUSED_LETTERS;
  }

  private <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  /** Adds one or two random edits to an editor of the given state. */
  void edit(DocumentEditor editor, Node root) {
    if (random.nextInt(25) == 0) {
      editor.clear();
      return;
    }
    for (int i = random.nextInt(4) == 0 ? 2 : 1; i > 0; i--) {
      edit(editor, Path.ROOT, root);
    }
  }

  private void edit(DocumentEditor editor, Path path, Node node) {
    switch (node.type()) {
      case MAP -> editMap(editor, path, (Node.OfMap) node);
      case LIST -> editList(editor, path, ((Node.OfList) node).slots());
      case TREE -> editTree(editor, path, (Node.OfTree) node);
      case COUNTER -> editor.addToCounter(path, 1 + random.nextInt(9));
      case SET -> {
        if (random.nextInt(5) < 3) {
          editor.addToSet(path, pick(members));
        } else {
          editor.removeFromSet(path, pick(members));
        }
      }
      case NUMBER -> {
        if (random.nextInt(3) == 0) {
          write(editor, path, number());
        } else {
          int step = 1 + random.nextInt(9);
          boolean isDecimal = step % 3 == 0 && !path.isRoot();
          editor.increment(
              path, isDecimal ? Decimals.toValue(BigDecimal.valueOf(step, 1)) : Value.of(step));
        }
      }
      default -> editScalar(editor, path, node);
    }
  }

  private void editScalar(DocumentEditor editor, Path path, Node node) {
    boolean canEditText = node.type() == ContainerType.TEXT || random.nextInt(4) > 0;
    if (node.value() instanceof Value.Text text && canEditText) {
      editText(editor, path, text.value().codePointCount(0, text.value().length()));
    } else if (node.value() instanceof Value.Int) {
      editor.increment(path, Value.of(1));
    } else {
      write(editor, path, value(0));
    }
  }

  private void write(DocumentEditor editor, Path path, Value value) {
    switch (hasBounds ? random.nextInt(4) : 2) {
      case 0 -> editor.setAtLeast(path, value);
      case 1 -> editor.setAtMost(path, value);
      default -> editor.set(path, value);
    }
  }

  private void editMap(DocumentEditor editor, Path path, Node.OfMap map) {
    List<String> existing = List.copyOf(map.slots().keySet());
    String key = existing.isEmpty() || random.nextInt(4) == 0 ? key() : pick(existing);
    editLocation(editor, path.key(key), map.slots().get(key));
  }

  private String key() {
    return random.nextInt(6) == 0 ? letters(1) : pick(keys);
  }

  private void editLocation(DocumentEditor editor, Path path, Node.Slot slot) {
    if (slot == null || slot.visible().value().equals(Value.NULL)) {
      if (random.nextBoolean()) {
        ContainerType type =
            random.nextBoolean() ? frequentType : pick(List.of(ContainerType.values()));
        if (random.nextBoolean()) {
          editor.make(path, type);
        }
        edit(editor, path, Node.empty(type));
      } else {
        write(editor, path, value(2));
      }
      return;
    }
    switch (random.nextInt(10)) {
      case 0 -> editor.unset(path);
      case 1, 2 -> write(editor, path, value(2));
      default -> edit(editor, path, slot.visible());
    }
  }

  private void editList(DocumentEditor editor, Path path, List<Node.Slot> slots) {
    int index = random.nextInt(Math.max(1, slots.size()));
    switch (slots.isEmpty() ? random.nextInt(2) : random.nextInt(9)) {
      case 0 -> editor.push(path, List.of(value(2), value(1)));
      case 1 -> editor.pushOnce(path, List.of(pick(members)));
      case 2 -> editor.insertAt(path, index, List.of(value(2)));
      case 3 -> editor.removeAt(path, index, 1);
      case 4 -> editor.move(path, index, random.nextInt(slots.size()));
      default -> editLocation(editor, path.index(index), slots.get(index));
    }
  }

  private void editText(DocumentEditor editor, Path path, int length) {
    int index = random.nextInt(Math.max(1, length));
    int count = 1 + random.nextInt(Math.max(1, length - index));
    switch (length == 0 ? 0 : random.nextInt(6)) {
      case 0, 1 -> editor.insertText(path, random.nextInt(length + 1), letters(3));
      case 2, 3 -> editor.deleteText(path, index, Math.min(count, 3));
      default -> {
        Value mark = pick(List.of(Value.NULL, Value.of(true), number(), number()));
        editor.markText(path, index, count, pick(MARKS), mark);
      }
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
      case 0, 1 -> {
        Value fields = Value.of(Map.of(key(), value(1)));
        editor.addNode(path, "n" + random.nextInt(5), (Value.MapValue) fields, place);
      }
      case 2 -> editor.moveNode(path, pick(items).id, place);
      case 3, 4 -> editor.removeNode(path, pick(items).id);
      default -> {
        TreeItem item = pick(items);
        edit(editor, path.key(item.id), item.fields);
      }
    }
  }

  private Value value(int nesting) {
    return switch (random.nextInt(nesting > 0 ? 12 : 8)) {
      case 0 -> pick(List.of(Value.NULL, Value.of(""), Value.of(true)));
      case 1, 2 -> number();
      case 3, 4, 5, 6 -> Value.of(letters(4));
      case 7 -> Value.of(Map.of("$", number()));
      case 8 -> Value.of(List.of(value(nesting - 1), value(nesting - 1)));
      case 9 -> Value.of(Map.of(key(), value(nesting - 1)));
      default -> Value.of(Map.of("b", value(nesting - 1), key(), value(nesting - 1)));
    };
  }

  private Value number() {
    return Value.of(++numbers << 32);
  }

  private String letters(int countMax) {
    StringBuilder text = new StringBuilder();
    for (int i = 1 + random.nextInt(countMax); i > 0; i--) {
      text.appendCodePoint(
          random.nextInt(8) == 0
              ? FIRST_SUPPLEMENTARY_LETTER + supplementaryLetters++
              : FIRST_LETTER + letters++);
    }
    return text.toString();
  }
}
