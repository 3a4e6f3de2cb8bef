package dev.pleach.crdt;

import dev.pleach.dag.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Generates edits of all data types, on at most three paths and their ancestors. */
final class UndoEdits {
  /** The field names of a value, number, counter, set, list, text and tree. */
  private static final List<String> KINDS = List.of("v", "n", "c", "s", "l", "l", "t", "t", "r");

  private static final List<String> PATHS =
      List.of("*", "*", "*", "o.*", "o.o.*", "l.0", "l.0.*", "l.1.*", "r.a.*", "r.b.l.0.*");
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final List<String> STRINGS = List.of("x", "yz", "oak elm", "ash\nelm\n", "🌳", "");
  private static final List<Value> INTEGERS =
      List.of(Value.of(1), Value.of(-1), Value.of(5), Value.of(0));
  private static final List<Value> FRACTIONS =
      List.of(Value.of(0.5), Value.of(0.1), Decimals.toValue(new BigDecimal("1.25")));

  private record Target(Path path, String kind) {}

  private record Call(String description, Consumer<DocumentEditor> change) {}

  private final List<Target> targets = new ArrayList<>();

  /**
   * An undone delete has known faults with unique elements and with numbers that were only made
   * (KF-14), so such scripts omit both.
   */
  private final boolean editsRoot;

  private final int callsMax;
  private Random random;

  UndoEdits(Random setup, boolean editsRoot) {
    this.random = setup;
    this.editsRoot = editsRoot && setup.nextBoolean();
    this.callsMax = 1 + setup.nextInt(3);
    for (int i = setup.nextInt(3); i >= 0; i--) {
      String kind = pick(KINDS);
      targets.add(new Target(Path.parse(pick(PATHS).replace("*", kind)), kind));
    }
  }

  /** Makes one edit, and returns the paths of its calls, or no paths if the edit is refused. */
  List<Path> edit(UndoScript.Author author, Random action) {
    random = action;
    List<Path> paths = new ArrayList<>();
    List<String> calls = new ArrayList<>();
    try {
      author.document.edit(
          editor -> {
            for (int i = random.nextInt(callsMax); i >= 0; i--) {
              Target target = target(editor);
              Call call = call(target, editor.get(target.path()).orElse(Value.NULL));
              paths.add(target.path());
              calls.add("<" + target.path() + "> " + call.description());
              call.change().accept(editor);
            }
            // A map that vanishes without a delete has a known fault (KF-6).
            if (!calls.get(calls.size() - 1).endsWith("clear")
                && editor.get(Path.of("_id")).isEmpty()) {
              editor.set(Path.of("_id"), Value.of("d"));
            }
          });
    } catch (EditException e) {
      calls.add("REFUSED");
      paths.clear();
    } finally {
      author.log(String.join("; ", calls));
    }
    return paths;
  }

  /** Chooses a target, or an ancestor, especially a list or tree that lacks the target. */
  private Target target(DocumentEditor editor) {
    Target target = pick(targets);
    if (editsRoot && random.nextInt(20) == 0) {
      return new Target(Path.ROOT, "root");
    }
    Path path = Path.ROOT;
    for (String step : target.path().steps()) {
      if (!path.isRoot()) {
        boolean isMissing = KINDS.contains(path.last()) && editor.get(path.key(step)).isEmpty();
        if (isMissing || random.nextInt(6) == 0) {
          return new Target(path, path.last());
        }
      }
      path = path.key(step);
    }
    return random.nextInt(12) == 0 ? new Target(path, pick(KINDS)) : target;
  }

  private Call call(Target target, Value current) {
    Path path = target.path();
    if (path.isRoot()) {
      Value root = value("o");
      return random.nextBoolean()
          ? new Call("clear", DocumentEditor::clear)
          : new Call("set " + root, e -> e.set(path, root));
    }
    Value number = pick(INTEGERS);
    Value delta = random.nextInt(4) == 0 ? pick(FRACTIONS) : number;
    int amount = random.nextInt(5) - 2;
    return switch (random.nextInt(4) == 0 ? "v" : target.kind()) {
      case "n" -> new Call("increment " + delta, e -> e.increment(path, delta));
      case "c" -> new Call("addToCounter " + amount, e -> e.addToCounter(path, amount));
      case "s" ->
          random.nextInt(3) > 0
              ? new Call("addToSet " + number, e -> e.addToSet(path, number))
              : new Call("removeFromSet " + number, e -> e.removeFromSet(path, number));
      case "l" ->
          listCall(path, current instanceof Value.ListValue list ? list.values() : List.of());
      case "t" -> textCall(path, current instanceof Value.Text text ? text.value() : "");
      case "r" -> treeCall(path, current.toString());
      default -> wholeCall(path, value(target.kind()), current);
    };
  }

  private Call wholeCall(Path path, Value value, Value current) {
    // A list element that was made a number conflicts with a later container, even without undo.
    boolean isElement = Character.isDigit(path.last().charAt(0));
    ContainerType type =
        pick(
            Stream.of(ContainerType.values())
                .filter(one -> !(isElement || editsRoot) || one != ContainerType.NUMBER)
                .filter(one -> !editsRoot || one != ContainerType.COUNTER)
                .toList());
    // The caller of a bound must check that the bound changes the value. A bound over a container
    // in an element can create a conflict without any undo.
    int order =
        current instanceof Value.ListValue || current instanceof Value.MapValue
            ? 0
            : ValueOrder.INSTANCE.compare(value, current);
    int choice = random.nextInt(12);
    return switch (choice > 1 ? choice : order > 0 ? 0 : order < 0 ? 1 : -1) {
      case 0 -> new Call("setAtLeast " + value, e -> e.setAtLeast(path, value));
      case 1 -> new Call("setAtMost " + value, e -> e.setAtMost(path, value));
      // Making a container beside a value of another type would create a conflict.
      case 2 -> new Call("unset and make " + type, e -> e.unset(path).make(path, type));
      case 3, 4, 5, 6, 7 -> new Call("unset", e -> e.unset(path));
      default -> new Call("set " + value, e -> e.set(path, value));
    };
  }

  private Call listCall(Path path, List<Value> list) {
    List<Value> added =
        Stream.generate(() -> value(pick(List.of("o", "o", "v"))))
            .limit(1 + random.nextInt(2))
            .toList();
    List<Value> absent = added.stream().distinct().filter(one -> !list.contains(one)).toList();
    int gap = random.nextInt(list.size() + 1);
    int at = random.nextInt(Math.max(1, list.size()));
    int to = random.nextInt(Math.max(1, list.size()));
    int count = Math.min(1 + random.nextInt(2), list.size() - at);
    return switch (random.nextInt(list.isEmpty() ? 3 : 7)) {
      case 0 -> new Call("push " + added, e -> e.push(path, added));
      case 1 ->
          editsRoot
              ? listCall(path, list)
              : new Call("pushOnce " + absent, e -> e.pushOnce(path, absent));
      case 2 -> new Call("insertAt " + gap + " " + added, e -> e.insertAt(path, gap, added));
      case 3, 4 -> new Call("removeAt " + at + " " + count, e -> e.removeAt(path, at, count));
      default -> new Call("move " + at + " " + to, e -> e.move(path, at, to));
    };
  }

  private Call textCall(Path path, String text) {
    int length = text.codePointCount(0, text.length());
    int gap = random.nextInt(length + 1);
    int at = random.nextInt(Math.max(1, length));
    int count = 1 + random.nextInt(Math.max(1, length - at));
    String string = pick(STRINGS);
    String name = pick(List.of("bold", "bold", "link", "list"));
    Value mark = pick(List.of(Value.of(1), Value.of(2), Value.NULL));
    Map<String, Value> marks = mark.equals(Value.NULL) ? Map.of() : Map.of(name, mark);
    String insert = "insertText " + gap + " " + Value.of(string);
    return switch (random.nextInt(length == 0 ? 4 : 9)) {
      case 0, 1 -> new Call(insert, e -> e.insertText(path, gap, string));
      case 2 -> new Call(insert + " " + marks, e -> e.insertText(path, gap, string, marks));
      case 3 -> new Call("updateText " + Value.of(string), e -> e.updateText(path, string));
      case 4, 5, 6 ->
          new Call("deleteText " + at + " " + count, e -> e.deleteText(path, at, count));
      default ->
          new Call(
              "markText " + at + " " + count + " " + name + " " + mark,
              e -> e.markText(path, at, count, name, mark));
    };
  }

  private Call treeCall(Path path, String tree) {
    String id = pick(NODES);
    String other = pick(NODES);
    TreePlace place =
        other.equals(id) || !hasNode(tree, other)
            ? TreePlace.top()
            : pick(List.of(TreePlace.into(other), TreePlace.before(other), TreePlace.after(other)));
    String where = id + " " + place.side() + " " + place.node().orElse("top");
    if (!hasNode(tree, id)) {
      Value.MapValue fields = (Value.MapValue) value("o");
      return new Call("addNode " + where + " " + fields, e -> e.addNode(path, id, fields, place));
    }
    return random.nextInt(3) == 0
        ? new Call("removeNode " + id, e -> e.removeNode(path, id))
        : new Call("moveNode " + where, e -> e.moveNode(path, id, place));
  }

  private static boolean hasNode(String tree, String id) {
    return tree.contains("_id=" + Value.of(id));
  }

  private Value value(String kind) {
    String key = pick(List.of("n", "t", "v", "l"));
    return switch (kind) {
      case "n", "c" -> pick(INTEGERS);
      case "t" -> Value.of(pick(STRINGS));
      case "l", "s" ->
          Value.of(Stream.generate(() -> value("v")).limit(random.nextInt(3)).toList());
      case "v" ->
          random.nextInt(5) == 0
              ? pick(List.of(Value.NULL, Value.of(true), Value.of(1.5)))
              : value(pick(List.of("n", "t", "l", "o")));
      default -> Value.of(random.nextBoolean() ? Map.<String, Value>of() : Map.of(key, value(key)));
    };
  }

  private <T> T pick(List<T> choices) {
    return UndoScript.pick(random, choices);
  }
}
