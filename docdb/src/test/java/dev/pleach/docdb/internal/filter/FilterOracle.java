package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Evaluates filters as simply as possible, as a reference implementation for tests. The document is
 * traversed once for each path and operator, and nothing is compiled or cached.
 */
final class FilterOracle {
  private static final Map<Value.Kind, Value> TYPE_CODES =
      Map.of(
          Value.Kind.FLOAT, Value.of(1L),
          Value.Kind.TEXT, Value.of(2L),
          Value.Kind.MAP, Value.of(3L),
          Value.Kind.LIST, Value.of(4L),
          Value.Kind.BYTES, Value.of(5L),
          Value.Kind.BOOL, Value.of(8L),
          Value.Kind.INT, Value.of(16L));

  private FilterOracle() {}

  static boolean matches(Value filter, Value document) {
    for (Map.Entry<String, Value> entry : ((Value.MapValue) filter).entries().entrySet()) {
      if (!matchesClause(entry.getKey(), entry.getValue(), document)) {
        return false;
      }
    }
    return true;
  }

  private static boolean matchesClause(String key, Value operand, Value document) {
    switch (key) {
      case "$and":
        return list(operand).stream().allMatch(f -> matches(f, document));
      case "$or":
        return list(operand).stream().anyMatch(f -> matches(f, document));
      case "$nor":
        return list(operand).stream().noneMatch(f -> matches(f, document));
      default:
        return matchesField(key.split("\\."), operand, document);
    }
  }

  private static boolean matchesField(String[] path, Value operand, Value document) {
    if (operand instanceof Value.MapValue map
        && rank(operand) == 3
        && !map.entries().isEmpty()
        && map.entries().keySet().iterator().next().startsWith("$")) {
      return map.entries().entrySet().stream()
          .allMatch(e -> matchesOperator(e.getKey(), path, e.getValue(), document));
    }
    return matchesOperator("$eq", path, operand, document);
  }

  private static boolean matchesOperator(
      String name, String[] path, Value operand, Value document) {
    List<Value> reached = new ArrayList<>();
    boolean isMissing = walk(path, 0, document, reached);
    List<Value> candidates = new ArrayList<>();
    for (Value end : reached) {
      candidates.add(end);
      if (end instanceof Value.ListValue l) {
        candidates.addAll(l.values());
      }
    }
    if (isMissing) {
      candidates.add(Value.NULL);
    }
    switch (name) {
      case "$eq":
        return candidates.stream().anyMatch(c -> compare(c, operand) == 0);
      case "$ne":
        return !matchesOperator("$eq", path, operand, document);
      case "$gt":
        return candidates.stream().anyMatch(c -> sameRank(c, operand) && compare(c, operand) > 0);
      case "$gte":
        return candidates.stream().anyMatch(c -> sameRank(c, operand) && compare(c, operand) >= 0);
      case "$lt":
        return candidates.stream().anyMatch(c -> sameRank(c, operand) && compare(c, operand) < 0);
      case "$lte":
        return candidates.stream().anyMatch(c -> sameRank(c, operand) && compare(c, operand) <= 0);
      case "$in":
        return list(operand).stream().anyMatch(v -> matchesOperator("$eq", path, v, document));
      case "$nin":
        return !matchesOperator("$in", path, operand, document);
      case "$all":
        return !list(operand).isEmpty()
            && list(operand).stream().allMatch(v -> matchesOperator("$eq", path, v, document));
      case "$exists":
        return !reached.isEmpty() == ((Value.Bool) operand).value();
      case "$mod":
        return candidates.stream().anyMatch(c -> hasRemainder(c, list(operand)));
      case "$regex":
        return candidates.stream()
            .anyMatch(
                c ->
                    c instanceof Value.Text text
                        && Pattern.compile(((Value.Text) operand).value())
                            .matcher(text.value())
                            .find());
      case "$type":
        return candidates.stream()
            .anyMatch(c -> !c.equals(Value.NULL) && TYPE_CODES.get(c.kind()).equals(operand));
      case "$not":
        return !matchesField(path, operand, document);
      default:
        throw new AssertionError(name);
    }
  }

  private static boolean hasRemainder(Value value, List<Value> operands) {
    return Document.of("x", value).decimal("x").isPresent()
        && decimal(value)
                .setScale(0, RoundingMode.DOWN)
                .remainder(decimal(operands.get(0)))
                .compareTo(decimal(operands.get(1)))
            == 0;
  }

  /**
   * Collects the values at the end of the path. Returns true if the path could not be followed at a
   * value that is not a list.
   */
  @SuppressWarnings("ReferenceEquality")
  private static boolean walk(String[] path, int depth, Value value, List<Value> reached) {
    if (depth == path.length) {
      if (reached.stream().noneMatch(end -> end == value)) {
        reached.add(value);
      }
      return false;
    }
    if (!(value instanceof Value.ListValue list)) {
      return walkMap(path, depth, value, reached);
    }
    boolean isMissing = false;
    if (path[depth].matches("[0-9]+") && Integer.parseInt(path[depth]) < list.values().size()) {
      isMissing |= walk(path, depth + 1, list.values().get(Integer.parseInt(path[depth])), reached);
    }
    for (Value item : list.values()) {
      if (rank(item) == 3) {
        isMissing |= walkMap(path, depth, item, reached);
      }
    }
    return isMissing;
  }

  private static boolean walkMap(String[] path, int depth, Value value, List<Value> reached) {
    Value next = value instanceof Value.MapValue map ? map.entries().get(path[depth]) : null;
    return next == null || walk(path, depth + 1, next, reached);
  }

  private static List<Value> list(Value value) {
    return ((Value.ListValue) value).values();
  }

  private static int rank(Value value) {
    return List.of("n", "#", "t", "m", "l", "b", "k", "?", "$uuid", "$date")
        .indexOf(
            switch (value.kind()) {
              case NULL -> "n";
              case INT, FLOAT -> "#";
              case TEXT -> "t";
              case MAP -> rankOfMap(((Value.MapValue) value).entries().keySet());
              case LIST -> "l";
              case BYTES -> "b";
              case LINK -> "k";
              case BOOL -> "?";
            });
  }

  private static String rankOfMap(Set<String> names) {
    return names.equals(Set.of("$decimal"))
        ? "#"
        : names.equals(Set.of("$uuid")) || names.equals(Set.of("$date"))
            ? names.iterator().next()
            : "m";
  }

  private static boolean sameRank(Value left, Value right) {
    return rank(left) == rank(right);
  }

  static int compare(Value left, Value right) {
    if (!sameRank(left, right)) {
      return rank(left) - rank(right);
    }
    switch (rank(left)) {
      case 1:
        return decimal(left).compareTo(decimal(right));
      case 2:
        return Arrays.compareUnsigned(utf8(left), utf8(right));
      case 3:
        return compareLists(flatten((Value.MapValue) left), flatten((Value.MapValue) right));
      case 4:
        return compareLists(list(left), list(right));
      case 5:
        return Arrays.compareUnsigned(
            ((Value.ByteString) left).bytes(), ((Value.ByteString) right).bytes());
      case 8:
      case 9:
        return compare(content(left), content(right));
      case 7:
        return Boolean.compare(((Value.Bool) left).value(), ((Value.Bool) right).value());
      default:
        return 0;
    }
  }

  private static int compareLists(List<Value> left, List<Value> right) {
    for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
      if (compare(left.get(i), right.get(i)) != 0) {
        return compare(left.get(i), right.get(i));
      }
    }
    return left.size() - right.size();
  }

  /**
   * Returns the keys and values of the map in alternation. The generated keys all have the same
   * length, so string order equals canonical order.
   */
  private static List<Value> flatten(Value.MapValue map) {
    List<Value> all = new ArrayList<>();
    map.entries()
        .forEach(
            (key, value) -> {
              all.add(Value.of(key));
              all.add(value);
            });
    return all;
  }

  private static Value content(Value typed) {
    return ((Value.MapValue) typed).entries().values().iterator().next();
  }

  private static BigDecimal decimal(Value value) {
    if (value instanceof Value.MapValue) {
      return Document.of("x", value).decimal("x").orElseThrow();
    }
    return value instanceof Value.Int i
        ? new BigDecimal(i.big())
        : new BigDecimal(((Value.Float64) value).value());
  }

  private static byte[] utf8(Value value) {
    return ((Value.Text) value).value().getBytes(StandardCharsets.UTF_8);
  }
}
