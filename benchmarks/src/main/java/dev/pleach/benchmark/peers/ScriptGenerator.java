package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import dev.pleach.benchmark.peers.Script.Kind;
import dev.pleach.benchmark.peers.Script.Step;
import dev.pleach.dag.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Generates deterministic {@linkplain Script scripts}. The expected content of each script comes
 * from plain Java collections that receive the same edits.
 */
final class ScriptGenerator {
  private static final int COLUMNS = 10;
  private static final int VALUES = 999;
  private static final int LATE_MOVES = 20;

  private final Random random = new Random(7);
  private final List<Transaction> transactions = new ArrayList<>();
  private final Map<String, Map<String, Value>> shapes = new HashMap<>();
  private final List<Map<String, Value>> rows = new ArrayList<>();

  private ScriptGenerator() {}

  /** Returns the fields of a new shape. */
  static Map<String, Value> shape(int x, int y) {
    return Map.of(
        "x", Value.of(x),
        "y", Value.of(y),
        "w", Value.of(80),
        "h", Value.of(40),
        "kind", Value.of("box"),
        "fill", Value.of("red"));
  }

  /**
   * Returns one line for each number and each string that is not empty, with the value's path.
   * Omits the document's id, which only Pleach has.
   */
  static String describe(Value value) {
    StringBuilder lines = new StringBuilder();
    describe("", value, lines);
    return lines.toString();
  }

  private static void describe(String path, Value value, StringBuilder lines) {
    if (value instanceof Value.MapValue map) {
      map.entries().entrySet().stream()
          .sorted(Map.Entry.comparingByKey())
          .forEach(entry -> describe(path + "/" + entry.getKey(), entry.getValue(), lines));
    } else if (value instanceof Value.ListValue list) {
      for (int i = 0; i < list.values().size(); i++) {
        describe(path + "/" + i, list.values().get(i), lines);
      }
    } else if (!value.equals(Value.of("")) && !path.equals("/_id")) {
      lines.append(path).append('=').append(value.toJsonValue()).append('\n');
    }
  }

  /** Returns one transaction per document. A document has one shape and the transaction's text. */
  static History smallDocuments(int count) {
    List<Transaction> all = new ArrayList<>();
    StringBuilder content = new StringBuilder();
    for (int i = 0; i < count; i++) {
      all.add(new Transaction(0, List.of(), List.of(new Patch(0, 0, "buy milk"))));
      Value fields = Value.of(Map.of("s0", Value.of(shape(i, i))));
      content.append(describe(Value.of(Map.of("fields", fields, "text", Value.of("buy milk")))));
    }
    return new History(all, content.toString());
  }

  /** Returns a script that creates shapes, which two writers then drag 2,000 times. */
  static History whiteboard(int count) {
    ScriptGenerator script = new ScriptGenerator();
    for (int i = 0; i < count; i++) {
      script.edit(script.place(Kind.SHAPE, i));
    }
    script.editLive(Math.min(count, 2_000), () -> script.place(Kind.DRAG, script.next(count)));
    Map<String, Value> fields = new HashMap<>();
    script.shapes.forEach((key, shape) -> fields.put(key, Value.of(shape)));
    return script.finish("fields", Value.of(fields));
  }

  /**
   * Returns a script that fills rows of ten cells. Two writers then make 2,000 edits, and one
   * writer makes 1,000 more.
   */
  static History spreadsheet(int count) {
    ScriptGenerator script = new ScriptGenerator();
    for (int i = 0; i < count; i++) {
      script.edit(new Step(Kind.ROW, i, 0, 0));
      for (int column = 0; column < COLUMNS; column++) {
        script.edit(new Step(Kind.CELL, i, column, script.next(VALUES)));
      }
    }
    Supplier<Step> anyEdit =
        () ->
            script.next(10) == 0
                ? new Step(Kind.ROW, script.next(count), 0, 0)
                : new Step(
                    Kind.CELL, script.next(count), script.next(COLUMNS), script.next(VALUES));
    script.editLive(Math.min(count, 2_000), anyEdit);
    for (int i = 1; i <= Math.min(count, 1_000); i++) {
      script.edit(anyEdit.get());
      if (i % 5 == 0) {
        script.add(0, Kind.SYNC, 0);
      }
    }
    return script.finish("list", Value.of(script.rows.stream().map(Value::of).toList()));
  }

  /**
   * Returns a script in which two offline writers insert numbers at random positions of a list. The
   * libraries merge the two halves in different orders.
   */
  static History numbers(int count) {
    ScriptGenerator script = new ScriptGenerator();
    List<Value> all = new ArrayList<>();
    script.add(1, Kind.FORK, 0);
    for (int writer = 0; writer < 2; writer++) {
      for (int i = 0; i < count / 2; i++) {
        script.add(writer, new Step(Kind.NUMBER, script.next(i + 1), i, 0), false);
        all.add(Value.of(i));
      }
    }
    script.add(0, Kind.MERGE, 1);
    return script.finish("list", Value.of(all));
  }

  /**
   * Returns a script in which writers 0 and 1 each make ten moves per node and merge, while writer
   * 2 sends 20 moves that nobody receives. The expected content is the parent of each node in the
   * replica of writer 2. A parent has a lower number than its child, so no move forms a cycle.
   */
  static History lateMoves(int count) {
    ScriptGenerator script = new ScriptGenerator();
    int[] parents = new int[count];
    for (int i = 0; i < count; i++) {
      parents[i] = i == 0 ? -1 : script.next(Math.max(1, i / 2));
      script.add(0, new Step(Kind.NODE, i, parents[i], 0), false);
    }
    script.add(1, Kind.FORK, 0);
    script.add(2, Kind.FORK, 0);
    for (int writer = 0; writer < 2; writer++) {
      for (int i = 0; i < 10 * count; i++) {
        script.add(writer, script.move(count), false);
      }
    }
    script.add(0, Kind.MERGE, 1);
    for (int i = 0; i < LATE_MOVES; i++) {
      Step move = script.move(count);
      script.add(2, move, true);
      parents[move.index()] = move.a();
    }
    return new History(script.transactions, describeParents(Arrays.stream(parents)));
  }

  static String describeParents(IntStream parents) {
    return parents.mapToObj(Integer::toString).collect(Collectors.joining(","));
  }

  private int next(int bound) {
    return random.nextInt(bound);
  }

  private Step place(Kind kind, int shape) {
    return new Step(kind, shape, next(VALUES), next(VALUES));
  }

  private Step move(int count) {
    int node = 2 + next(count - 2);
    return new Step(Kind.MOVE, node, next(node / 2), 0);
  }

  /**
   * Lets two writers edit concurrently, and exchange each pair of edits. The edits of a pair have
   * different indexes, so all libraries merge the pair to the same content.
   */
  private void editLive(int count, Supplier<Step> edits) {
    add(1, Kind.FORK, 0);
    for (int i = 0; i < count / 2; i++) {
      Step first = edits.get();
      Step second = edits.get();
      while (second.index() == first.index()) {
        second = edits.get();
      }
      add(0, first, true);
      add(1, second, true);
      add(0, Kind.RECEIVE, 1);
      add(1, Kind.RECEIVE, 0);
      // A new row shifts the higher indexes, so the edit with the higher index comes first.
      updateExpected(first.index() > second.index() ? first : second);
      updateExpected(first.index() > second.index() ? second : first);
    }
  }

  private void edit(Step step) {
    add(0, step, false);
    updateExpected(step);
  }

  private void updateExpected(Step step) {
    switch (step.kind()) {
      case SHAPE, DRAG -> shapes.put("s" + step.index(), shape(step.a(), step.b()));
      case ROW -> rows.add(step.index(), new HashMap<>());
      case CELL -> rows.get(step.index()).put("c" + step.a(), Value.of(step.b()));
      default -> throw new IllegalArgumentException(step + " edits neither a shape nor a row");
    }
  }

  private void add(int writer, Kind kind, int otherWriter) {
    add(writer, new Step(kind, otherWriter, 0, 0), false);
  }

  private void add(int writer, Step step, boolean isSent) {
    transactions.add(new Transaction(writer, List.of(), List.of(step.toPatch(isSent))));
  }

  /** Returns the script. The content includes the character that {@link Task#MEMORY} inserts. */
  private History finish(String key, Value content) {
    return new History(
        transactions, describe(Value.of(Map.of(key, content, "text", Value.of("x")))));
  }
}
