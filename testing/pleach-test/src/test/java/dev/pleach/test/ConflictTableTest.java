package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.Decimals;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.TreePlace;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks each cell of the tables in docs/explanation/conflicts.md, and each operation beside a
 * delete.
 */
@Tag("long")
class ConflictTableTest {
  private static final Path FIELD = Path.of("f");
  private static final String DELETE = "delete the document";
  private static final String NOTHING = "nothing";

  /** One operation in both APIs. */
  private record Operation(List<Update> updates, Consumer<DocumentEditor> edit) {
    Operation then(Operation next) {
      return new Operation(
          Stream.concat(updates.stream(), next.updates.stream()).toList(), edit.andThen(next.edit));
    }
  }

  private record Pair(String start, String earlier, String later, boolean usesDecimals) {
    boolean hasMarks() {
      return start.endsWith("[ab]c");
    }
  }

  @Test
  void tables_inACollection_areTrue() throws IOException {
    check(ConflictTableTest::mergeInCollection);
  }

  @Test
  void tables_inALocalDocument_areTrue() throws IOException {
    check(pairs -> pairs.stream().map(ConflictTableTest::mergeLocally).toList());
  }

  private static void check(Function<List<Pair>, List<String>> merge) throws IOException {
    Map<Pair, String> expected = readTables();
    assertThat(expected).hasSizeGreaterThan(245);
    List<Pair> alone =
        expected.keySet().stream()
            .map(pair -> new Pair(pair.start, pair.earlier, NOTHING, pair.usesDecimals))
            .distinct()
            .toList();
    Iterator<String> results = merge.apply(alone).iterator();
    for (Pair pair : alone) {
      String result = results.next();
      expected.put(new Pair(pair.start, pair.earlier, DELETE, pair.usesDecimals), result);
      expected.put(new Pair(pair.start, DELETE, pair.earlier, pair.usesDecimals), result);
    }
    Iterator<String> actual = merge.apply(List.copyOf(expected.keySet())).iterator();
    List<String> wrong = new ArrayList<>();
    expected.forEach(
        (pair, result) -> {
          String shown = actual.next();
          if (!shown.equals(result)) {
            wrong.add(pair + " gives " + shown + " instead of " + result);
          }
        });
    assertThat(wrong).isEmpty();
  }

  private static Map<Pair, String> readTables() throws IOException {
    String page =
        Files.readString(
            Paths.get(System.getProperty("pleach.root", "../.."), "docs/explanation/conflicts.md"));
    Map<Pair, String> cells = new LinkedHashMap<>();
    List<String> header = List.of();
    for (String line :
        page.substring(page.indexOf("### Pairs"), page.indexOf("## Clocks"))
            .lines()
            .filter(one -> one.startsWith("| "))
            .toList()) {
      List<String> row =
          Stream.of(line.substring(1).replaceAll("[`*]", "").split("\\|"))
              .map(String::strip)
              .toList();
      if (!line.startsWith("| **")) {
        header = row;
        continue;
      }
      for (int i = 1; i < header.size(); i++) {
        cells.put(new Pair(header.get(0), row.get(0), header.get(i), false), row.get(i));
        cells.put(
            new Pair(header.get(0), row.get(0), header.get(i), header.get(0).startsWith("number")),
            row.get(i));
      }
    }
    return cells;
  }

  private static List<String> mergeInCollection(List<Pair> pairs) {
    try (Team team = new Team(false)) {
      Collection ann = team.collection(team.ann, "till");
      ann.insertMany(
          IntStream.range(0, pairs.size()).mapToObj(id -> Document.of("_id", id)).toList());
      apply(ann, pairs, Pair::start);
      TestDevice bob = team.join("bob");
      apply(ann, pairs, Pair::earlier);
      team.network.pass(Duration.ofMinutes(2));
      apply(team.collection(bob, "till"), pairs, Pair::later);
      team.network.heal();
      team.network.assertConverged();
      return IntStream.range(0, pairs.size())
          .mapToObj(
              id ->
                  pairs.get(id).hasMarks()
                      ? showSpans(ann.spans(id, "f").stream().map(Document::toValue).toList())
                      : show(ann.findById(id).orElseThrow().get("f"), ann.conflicts(id, "f")))
          .toList();
    }
  }

  private static void apply(Collection collection, List<Pair> pairs, Function<Pair, String> step) {
    for (int id = 0; id < pairs.size(); id++) {
      String name = step.apply(pairs.get(id));
      if (name.equals(DELETE)) {
        collection.deleteOne(Filter.eq("_id", id));
      } else if (!name.equals(NOTHING)) {
        for (Update update : operation(name, pairs.get(id)).updates) {
          collection.updateOne(Filter.eq("_id", id), update);
        }
      }
    }
  }

  private static String mergeLocally(Pair pair) {
    LocalDocument ann = LocalDocument.create("x", new Random(1)::nextBytes);
    edit(ann, operation(pair.start, pair), 0);
    LocalDocument bob = ann.fork();
    edit(ann, operation(pair.earlier, pair), 100);
    edit(bob, operation(pair.later, pair), 200);
    ann.apply(bob.updatesSince(ann.version()));
    return pair.hasMarks()
        ? showSpans(ann.read().spans(FIELD).orElseThrow())
        : show(ann.read().get(FIELD), ann.read().conflicts(FIELD));
  }

  private static void edit(LocalDocument document, Operation operation, int seconds) {
    document.edit(
        editor ->
            operation.edit.accept(editor.treatAsScalar(Decimals::isDecimal).writtenAt(seconds)));
  }

  private static Operation operation(String name, Pair pair) {
    LongFunction<Value> number =
        n -> pair.usesDecimals ? Decimals.toValue(BigDecimal.valueOf(n * 100, 2)) : Value.of(n);
    Value c = Value.of("c");
    return switch (name) {
      case "number 10", "set 5", "set 7" ->
          set("f", number.apply(Long.parseLong(name.replaceAll("\\D", ""))));
      case "list [a b]" -> set("f", List.of("a", "b"));
      case "object {a:1 b:1}" -> set("f", Map.of("a", 1, "b", 1));
      case "string ab" -> set("f", "ab");
      case "set x" -> set("f", "x");
      case "set [x]" -> set("f", List.of("x"));
      case "set []" -> set("f", List.of());
      case "set {a:2}" -> set("f", Map.of("a", 2));
      case "set {b:3}" -> set("f", Map.of("b", 3));
      case "set b to y" -> set("f.1", "y");
      case "set b to 4" -> set("f.b", 4);
      case "unset" -> of("$unset", "f", "", editor -> editor.unset(FIELD));
      case "unset a" -> of("$unset", "f.a", "", editor -> editor.unset(FIELD.key("a")));
      case "add 1" ->
          of("$inc", "f", number.apply(1), editor -> editor.increment(FIELD, number.apply(1)));
      case "at least 20" ->
          of("$max", "f", number.apply(20), editor -> editor.setAtLeast(FIELD, number.apply(20)));
      case "push c" -> of("$push", "f", c, editor -> editor.push(FIELD, List.of(c)));
      case "add c once" -> of("$addToSet", "f", c, editor -> editor.pushOnce(FIELD, List.of(c)));
      case "pull a" -> of("$pull", "f", "a", editor -> editor.removeAt(FIELD, 0, 1));
      case "move b" ->
          of("$move", "f", Map.of("$from", 1, "$to", 0), editor -> editor.move(FIELD, 1, 0));
      case "ab, typed into an empty field" ->
          of("$editText", "f", "ab", editor -> editor.insertText(FIELD, 0, "ab"));
      case "type !" -> of("$editText", "f", "ab!", editor -> editor.insertText(FIELD, 2, "!"));
      case "delete a" -> of("$editText", "f", "b", editor -> editor.deleteText(FIELD, 0, 1));
      case DELETE -> new Operation(List.of(), DocumentEditor::clear);
      case NOTHING -> new Operation(List.of(), editor -> {});
      default ->
          pair.hasMarks()
              ? markOperation(name, pair.start.substring(0, pair.start.indexOf(' ')))
              : treeOperation(name);
    };
  }

  private static Operation markOperation(String name, String mark) {
    return switch (name) {
      case "bold [ab]c", "link [ab]c" -> type(0, "abc").then(mark(0, 2, mark, Value.of(true)));
      case "unmark ab" -> mark(0, 2, mark, Value.NULL);
      case "mark bc" -> mark(1, 2, mark, Value.of(true));
      case "type x after a" -> type(1, "x");
      case "type x after b" -> type(2, "x");

      case "add [y] after b" -> type(2, "y").then(mark(2, 1, mark, Value.of(true)));
      default -> throw new AssertionError("the table has the unknown operation " + name);
    };
  }

  private static Operation type(int index, String text) {
    return new Operation(
        List.of(Update.editText("f", index, 0, text)),
        editor -> editor.insertText(FIELD, index, text));
  }

  private static Operation mark(int index, int count, String name, Value value) {
    Document range = Document.of("retain", count).with("attributes", Map.of(name, value));
    return of(
        "$editText",
        "f",
        index == 0 ? List.of(range) : List.of(Document.of("retain", index), range),
        editor -> editor.markText(FIELD, index, count, name, value));
  }

  private static Operation treeOperation(String name) {
    return switch (name) {
      case "tree [a b c]" ->
          addNode("a", TreePlace.top())
              .then(addNode("b", TreePlace.top()))
              .then(addNode("c", TreePlace.top()));
      case "add x to a" -> addNode("x", TreePlace.into("a"));
      case "a into b", "a into c", "b into a" ->
          moveNode(name.substring(0, 1), TreePlace.into(name.substring(name.length() - 1)));
      case "remove a" -> of("$unset", "f.a", "", editor -> editor.removeNode(FIELD, "a"));
      default -> throw new AssertionError("the table has the unknown operation " + name);
    };
  }

  private static Operation addNode(String id, TreePlace place) {
    return new Operation(
        List.of(Update.addNode("f", Document.of("_id", id), place)),
        editor -> editor.addNode(FIELD, id, Document.EMPTY.toValue(), place));
  }

  private static Operation moveNode(String id, TreePlace place) {
    return new Operation(
        List.of(Update.moveNode("f", id, place)), editor -> editor.moveNode(FIELD, id, place));
  }

  private static Operation set(String path, Object value) {
    return of(
        "$set",
        path,
        value,
        editor -> editor.set(Path.parse(path), Document.of("v", value).get("v").orElseThrow()));
  }

  private static Operation of(
      String operator, String path, Object operand, Consumer<DocumentEditor> edit) {
    return new Operation(
        List.of(Update.parse(Document.of(operator, Document.of(path, operand)))), edit);
  }

  private static String showSpans(List<? extends Value> spans) {
    StringBuilder shown = new StringBuilder();
    for (Value span : spans) {
      Map<String, Value> fields = ((Value.MapValue) span).entries();
      String text = show(fields.get("insert"));
      shown.append(fields.containsKey("attributes") ? "[" + text + "]" : text);
    }
    return shown.toString();
  }

  private static String show(Optional<Value> visible, List<Value> conflicts) {
    return visible.map(ConflictTableTest::show).orElse("none")
        + conflicts.stream()
            .distinct()
            .skip(1)
            .map(one -> " (" + show(one) + ")")
            .collect(Collectors.joining());
  }

  private static String show(Value value) {
    if (value instanceof Value.ListValue list) {
      return list.values().stream()
          .map(ConflictTableTest::show)
          .collect(Collectors.joining(" ", "[", "]"));
    }
    if (value instanceof Value.MapValue node && node.entries().containsKey("_id")) {
      Value children = node.entries().getOrDefault("children", Value.of(List.of()));
      return show(node.entries().get("_id")) + show(children).replace("[]", "");
    }
    return Decimals.toOperand(value)
        .map(number -> Long.toString(number.longValueExact()))
        .orElseGet(
            () ->
                Document.of("v", value)
                    .toJson()
                    .replaceAll("^\\{\"v\":|}$|\"", "")
                    .replace(',', ' '));
  }
}
