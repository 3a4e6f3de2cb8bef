package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.Decimals;
import dev.pleach.crdt.DocumentEditor;
import dev.pleach.crdt.LocalDocument;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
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
import org.junit.jupiter.api.Test;

/**
 * Checks each cell of the tables in docs/explanation/conflicts.md, and each operation beside a
 * delete.
 */
class ConflictTableTest {
  private static final Path FIELD = Path.of("f");
  private static final String DELETE = "delete the document";
  private static final String NOTHING = "nothing";

  /** One operation in both APIs. */
  private record Operation(Document update, Consumer<DocumentEditor> edit) {}

  private record Pair(String start, String earlier, String later, boolean usesDecimals) {}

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
    assertThat(expected).hasSizeGreaterThan(190);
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
          .mapToObj(id -> show(ann.findById(id).orElseThrow().get("f"), ann.conflicts(id, "f")))
          .toList();
    }
  }

  private static void apply(Collection collection, List<Pair> pairs, Function<Pair, String> step) {
    for (int id = 0; id < pairs.size(); id++) {
      String name = step.apply(pairs.get(id));
      if (name.equals(DELETE)) {
        collection.deleteOne(Filter.eq("_id", id));
      } else if (!name.equals(NOTHING)) {
        collection.updateOne(Filter.eq("_id", id), operation(name, pairs.get(id)).update);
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
    return show(ann.read().get(FIELD), ann.read().conflicts(FIELD));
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
      case DELETE -> new Operation(Document.EMPTY, DocumentEditor::clear);
      case NOTHING -> new Operation(Document.EMPTY, editor -> {});
      default -> throw new AssertionError("the table has the unknown operation " + name);
    };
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
    return new Operation(Document.of(operator, Document.of(path, operand)), edit);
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
