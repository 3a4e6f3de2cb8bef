package dev.pleach.crdt;

import dev.pleach.crdt.OpWriter.Name;
import dev.pleach.crdt.OpWriter.Target;
import dev.pleach.crdt.internal.container.Node;
import dev.pleach.crdt.internal.container.Numbers;
import dev.pleach.crdt.internal.container.TreeItem;
import dev.pleach.crdt.internal.sequence.Span;
import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Writes what nodes show into containers that hold nothing. */
final class NodeCopy {
  /** Code points in one op: a block has room for two such ops, or for one of four bytes each. */
  static final int LETTERS_MAX = 32_000;

  /** Elements in one op. */
  private static final int ELEMENTS_MAX = 60_000;

  /** Bytes of their values. */
  private static final int RUN_BYTES_MAX = 160_000;

  /** Bytes for the ops that begin a list, with the keys on the way to it. */
  private static final int LIST_BYTES = 8_192;

  private final OpWriter out;

  /** True if texts are written as strings, and counters as numbers. */
  private final boolean isOnce;

  /** Is told of each op that sets a number. */
  private final BiConsumer<Name, Node.OfNumber> numbers;

  /** True if the originals may show again, as they do where their delete is overruled. */
  private final boolean mayMeetOriginals;

  NodeCopy(OpWriter out, boolean isOnce) {
    this(out, isOnce, (op, number) -> {});
  }

  NodeCopy(OpWriter out, boolean isOnce, BiConsumer<Name, Node.OfNumber> numbers) {
    this(out, isOnce, numbers, false);
  }

  private NodeCopy(
      OpWriter out,
      boolean isOnce,
      BiConsumer<Name, Node.OfNumber> numbers,
      boolean mayMeetOriginals) {
    this.mayMeetOriginals = mayMeetOriginals;
    this.out = out;
    this.numbers = numbers;
    this.isOnce = isOnce;
  }

  /** The same, for what a delete of the document has taken. */
  NodeCopy ofDeleted() {
    return new NodeCopy(out, isOnce, numbers, true);
  }

  /** Writes to a key or element, of which {@code place} names the container of each type. */
  void put(Function<ContainerType, Target> place, Node node) {
    Target target = place.apply(node.type());
    if (isOnce && node instanceof Node.OfCounter) {
      place.apply(ContainerType.NUMBER).value(OpKind.SET, node.value());
    } else if (isOnce
        && node instanceof Node.OfText text
        && !text.text().isEmpty()
        && target.depth < ContainerRef.DEPTH_MAX) {
      string(place.apply(ContainerType.REGISTER), text.text(), text.spans());
    } else {
      fill(target, node);
    }
  }

  void fill(Target target, Node node) {
    if (node instanceof Node.OfMap map) {
      target.plain(OpKind.MAKE);
      fields(target, map);
    } else if (node instanceof Node.OfList list) {
      list(target, ListRedo.shown(list), twins(list));
    } else if (node instanceof Node.OfText text) {
      target.plain(OpKind.MAKE);
      type(target, 0, text.text());
      mark(target, text.spans());
    } else if (node instanceof Node.OfTree tree) {
      tree(target, tree);
    } else if (node instanceof Node.OfCounter counter) {
      add(target, counter.total(), true);
    } else if (node instanceof Node.OfSet set) {
      if (set.members().isEmpty()) {
        target.plain(OpKind.MAKE);
      }
      set.members().forEach(member -> target.value(OpKind.ADD, member));
    } else if (node instanceof Node.OfNumber number) {
      numbers.accept(target.value(OpKind.SET, node.value()), number);
    } else if (node.value() instanceof Value.Text string) {
      string(target, string.value(), node.spans());
    } else {
      target.value(OpKind.SET, node.value());
    }
  }

  void fields(Target target, Node.OfMap map) {
    map.slots().forEach((key, slot) -> put(type -> target.child(key, type), slot.shown()));
  }

  /** Adds exactly so much, which may be more than one value can say. */
  static void add(Target target, BigDecimal sum, boolean isCounter) {
    BigDecimal rest = sum;
    do {
      Value part = isCounter ? new Node.OfCounter(rest).value() : Numbers.shown(rest);
      target.value(OpKind.ADD, part);
      rest = rest.subtract(Numbers.exact(part).orElseThrow());
    } while (rest.signum() != 0);
  }

  /** A string that no block has room for was typed into, and is so again. */
  private static void string(Target register, String string, List<Span> spans) {
    boolean fits = OpWriter.size(Value.of(string)) <= OpWriter.BYTES_ROOM;
    int end = fits ? string.length() : string.offsetByCodePoints(0, LETTERS_MAX);
    Name written = register.value(OpKind.SET, Value.of(string.substring(0, end)));
    Target text = register.child(() -> written, ContainerType.TEXT);
    type(text, LETTERS_MAX, string.substring(end));
    mark(text, spans);
  }

  static void type(Target text, int index, String letters) {
    int count = letters.codePointCount(0, letters.length());
    int from = 0;
    for (int done = 0; done < count; done += LETTERS_MAX) {
      int to = letters.offsetByCodePoints(from, Math.min(LETTERS_MAX, count - done));
      String part = letters.substring(from, to);
      int at = index + done;
      text.emit(ref -> Op.insertText(ref, at, part));
      from = to;
    }
  }

  /** Marks a text from its beginning, with one op for each mark that goes on over neighbours. */
  static void mark(Target text, List<Span> spans) {
    Map<String, Integer> starts = new HashMap<>();
    Map<String, Value> open = Map.of();
    int at = 0;
    for (int i = 0; i <= spans.size(); i++) {
      Map<String, Value> next = i < spans.size() ? spans.get(i).marks() : Map.of();
      int end = at;
      open.forEach(
          (name, value) -> {
            if (!value.equals(next.get(name))) {
              int start = starts.getOrDefault(name, 0);
              starts.remove(name);
              text.emit(ref -> Op.mark(ref, start, end - start, name, value));
            }
          });
      next.keySet().forEach(name -> starts.putIfAbsent(name, end));
      open = next;
      at += i < spans.size() ? spans.get(i).length() : 0;
    }
  }

  /**
   * The elements that are to give way to their originals. No clear reaches what a delete has taken,
   * and only an array that was written whole loses against the copy. An element that equals an
   * earlier one is none of them: it would give way to that.
   */
  private IntPredicate twins(Node.OfList list) {
    if (!mayMeetOriginals) {
      return index -> false;
    }
    Set<Value> seen = new HashSet<>();
    boolean[] twins = new boolean[list.slots().size()];
    for (int i = 0; i < twins.length; i++) {
      twins[i] = seen.add(list.slots().get(i).shown().value()) && list.standsAlone(i);
    }
    return index -> twins[index];
  }

  /** What the block that clears and makes a list inserts is one value; so that is all it can be. */
  private void list(Target list, List<Node> nodes, IntPredicate twins) {
    List<Node> whole = nodes.subList(0, Math.min(nodes.size(), ELEMENTS_MAX));
    List<Value> values = plain(whole);
    list.prepare();
    out.reserve(2 + values.size(), LIST_BYTES + OpWriter.size(Value.of(values)));
    list.plain(OpKind.CLEAR);
    list.plain(OpKind.MAKE);
    insert(list, 0, whole, values, twins);
    insert(list, whole.size(), nodes.subList(whole.size(), nodes.size()));
  }

  void insert(Target list, int place, List<Node> nodes) {
    for (int done = 0; done < nodes.size(); done += ELEMENTS_MAX) {
      List<Node> run = nodes.subList(done, Math.min(nodes.size(), done + ELEMENTS_MAX));
      insert(list, place + done, run, plain(run), index -> false);
    }
  }

  private void insert(
      Target list, int place, List<Node> nodes, List<Value> values, IntPredicate twins) {
    List<Name> elements = new ArrayList<>(nodes.size());
    while (elements.size() < nodes.size()) {
      int from = elements.size();
      boolean isTwin = twins.test(from);
      int to = from + 1;
      while (to < nodes.size() && twins.test(to) == isTwin) {
        to++;
      }
      List<Value> run = values.subList(from, to);
      Name first =
          list.emit(
              ref ->
                  isTwin
                      ? Op.insertOnce(ref, place + from, run)
                      : Op.insert(ref, place + from, run));
      for (int i = 0; i < run.size(); i++) {
        elements.add(first.plus(i));
      }
    }
    for (int i = 0; i < nodes.size(); i++) {
      Node node = nodes.get(i);
      Name element = elements.get(i);
      Target target = list.child(() -> element, node.type());
      if (node.type() == ContainerType.REGISTER && node.value().equals(values.get(i))) {
        mark(target.child(() -> element, ContainerType.TEXT), node.spans());
      } else {
        fill(target, node);
      }
    }
  }

  /** What elements are inserted as: null for containers, and for values that have no room. */
  private static List<Value> plain(List<Node> nodes) {
    List<Value> values = new ArrayList<>(nodes.size());
    int room = RUN_BYTES_MAX;
    for (Node node : nodes) {
      Value value = node.type() == ContainerType.REGISTER ? node.value() : Value.NULL;
      int more = OpWriter.size(value) - 1;
      values.add(more <= room ? value : Value.NULL);
      room -= more <= room ? more : 0;
    }
    return values;
  }

  private void tree(Target tree, Node.OfTree node) {
    tree.plain(OpKind.MAKE);
    Map<Value, byte[]> lastKeys = new HashMap<>();
    TreeItem.forEach(
        node.top(),
        (item, parent) -> {
          byte[] key = SiblingKey.between(lastKeys.get(id(parent)), null, item.id);
          lastKeys.put(id(parent), key);
          place(tree, item.id, id(parent), key);
          fields(clearFields(tree, item.id), item.fields);
        });
  }

  /** The id of a node as ops say it; null for the top. */
  static Value id(@Nullable TreeItem item) {
    return item == null ? Value.NULL : Value.of(item.id);
  }

  static void place(Target tree, String id, Value parent, byte[] key) {
    tree.value(OpKind.PLACE, Value.of(List.of(Value.of(id), parent, Value.of(key))));
  }

  /** A node that was deleted has its fields yet, for those who go on with it. */
  static Target clearFields(Target tree, String id) {
    Target fields = tree.child(id, ContainerType.MAP);
    fields.plain(OpKind.CLEAR);
    return fields;
  }
}
