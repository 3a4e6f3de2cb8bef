package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.LogicOperators;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.value.Comparison;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** A compiled filter that tests whether a document matches. Immutable. */
public interface Condition {
  Condition ALWAYS = root -> true;

  boolean matches(Value root);

  /**
   * Returns the values that a matching document must have, by path. Only explicit equality
   * conditions are reported.
   */
  default Map<FieldPath, Value> equalities() {
    return Map.of();
  }

  /**
   * Returns the required conditions that a single list element can satisfy. The positional operator
   * {@code $} uses these conditions to find the matching element.
   */
  default List<ElementCondition> elementConditions() {
    return List.of();
  }

  /** Returns true if this condition has an expression that was compiled without a context. */
  default boolean needsContext() {
    return false;
  }

  /** Returns a document with its relevance in the required text searches, if there are any. */
  default Row withScore(Value document) {
    List<WordSearch> searches = wordSearches();
    double score = searches.isEmpty() ? Double.NaN : 0;
    for (WordSearch search : searches) {
      score += search.score(document);
    }
    return new Row(document, score);
  }

  /** Returns the text searches that every matching document must satisfy. */
  default List<WordSearch> wordSearches() {
    return List.of();
  }

  /**
   * Returns a copy of this condition in which every text search is restricted to the given paths.
   */
  default Condition withTextPaths(List<FieldPath> paths) {
    return this;
  }

  /**
   * A condition on a path that can be satisfied by the value at the path, or by one element of a
   * list that lies along the path or at its end.
   */
  record ElementCondition(FieldPath path, FieldCondition field) {
    /**
     * Returns true if this condition applies to the elements of the given list, and not to one
     * explicit index.
     */
    public boolean appliesToElementsOf(FieldPath list) {
      List<String> parts = path.parts();
      int depth = list.parts().size();
      return parts.size() >= depth
          && parts.subList(0, depth).equals(list.parts())
          && (parts.size() == depth || FieldPath.index(parts.get(depth)).isEmpty());
    }

    /**
     * Returns true if this condition would be satisfied if the given list were replaced with the
     * given value.
     */
    public boolean matchesReplacement(FieldPath list, Value replacement) {
      List<String> parts = path.parts();
      FieldPath subPath = new FieldPath(parts.subList(list.parts().size(), parts.size()));
      return field.matches(PathValues.of(subPath, replacement));
    }
  }

  /**
   * Returns the index key ranges that contain the matching documents, by path. For each path, the
   * outer list has one entry per condition, and all of these conditions must be true. Each entry
   * lists alternative ranges, one of which contains the value or an element of the value.
   */
  default Map<FieldPath, List<List<KeyRange>>> ranges() {
    return Map.of();
  }

  /** Combines several conditions into one. */
  interface Combiner {
    Condition of(List<Condition> conditions);
  }

  /** A condition on the values that are found at one path. */
  interface FieldCondition {
    boolean matches(PathValues found);

    /** Returns the operand if this condition is an equality test, and empty otherwise. */
    default Optional<Value> equalTo() {
      return Optional.empty();
    }

    /** Returns the required parts of this condition that a single list element can satisfy. */
    default List<FieldCondition> elementConditions() {
      return List.of();
    }

    /**
     * Returns the index key ranges for this one path, in the form that {@link Condition#ranges}
     * describes.
     */
    default List<List<KeyRange>> ranges() {
      return List.of();
    }
  }

  static Condition at(FieldPath path, FieldCondition field) {
    return new Condition() {
      @Override
      public boolean matches(Value root) {
        return field.matches(PathValues.of(path, root));
      }

      @Override
      public Map<FieldPath, Value> equalities() {
        return field.equalTo().map(value -> Map.of(path, value)).orElse(Map.of());
      }

      @Override
      public List<ElementCondition> elementConditions() {
        return field.elementConditions().stream()
            .map(part -> new ElementCondition(path, part))
            .toList();
      }

      @Override
      public Map<FieldPath, List<List<KeyRange>>> ranges() {
        return field.ranges().isEmpty() ? Map.of() : Map.of(path, field.ranges());
      }
    };
  }

  static Condition expression(Value source, QueryContext context) {
    Function<Row, Value> expression = new ExpressionParser(context).function(source);
    return new Condition() {
      @Override
      public boolean matches(Value root) {
        return LogicOperators.isTrue(expression.apply(Row.of(root)));
      }

      @Override
      public boolean needsContext() {
        return !context.isBound();
      }
    };
  }

  static Condition and(List<Condition> conditions) {
    return new Condition() {
      @Override
      public boolean matches(Value root) {
        return conditions.stream().allMatch(condition -> condition.matches(root));
      }

      @Override
      public Map<FieldPath, Value> equalities() {
        Map<FieldPath, Value> all = new LinkedHashMap<>();
        conditions.forEach(condition -> all.putAll(condition.equalities()));
        return all;
      }

      @Override
      public List<ElementCondition> elementConditions() {
        return conditions.stream()
            .flatMap(condition -> condition.elementConditions().stream())
            .toList();
      }

      @Override
      public List<WordSearch> wordSearches() {
        return conditions.stream().flatMap(one -> one.wordSearches().stream()).toList();
      }

      @Override
      public boolean needsContext() {
        return conditions.stream().anyMatch(Condition::needsContext);
      }

      @Override
      public Condition withTextPaths(List<FieldPath> paths) {
        return and(conditions.stream().map(one -> one.withTextPaths(paths)).toList());
      }

      @Override
      public Map<FieldPath, List<List<KeyRange>>> ranges() {
        Map<FieldPath, List<List<KeyRange>>> all = new LinkedHashMap<>();
        for (Condition condition : conditions) {
          condition
              .ranges()
              .forEach(
                  (path, pathRanges) ->
                      all.computeIfAbsent(path, any -> new ArrayList<>()).addAll(pathRanges));
        }
        return all;
      }
    };
  }

  static Condition or(List<Condition> conditions) {
    return new Condition() {
      @Override
      public boolean matches(Value root) {
        return conditions.stream().anyMatch(condition -> condition.matches(root));
      }

      @Override
      public boolean needsContext() {
        return conditions.stream().anyMatch(Condition::needsContext);
      }

      @Override
      public Condition withTextPaths(List<FieldPath> paths) {
        return or(conditions.stream().map(one -> one.withTextPaths(paths)).toList());
      }
    };
  }

  static Condition not(Condition condition) {
    return new Condition() {
      @Override
      public boolean matches(Value root) {
        return !condition.matches(root);
      }

      @Override
      public boolean needsContext() {
        return condition.needsContext();
      }

      @Override
      public Condition withTextPaths(List<FieldPath> paths) {
        return Condition.not(condition.withTextPaths(paths));
      }
    };
  }

  static FieldCondition all(List<FieldCondition> fields) {
    return new FieldCondition() {
      @Override
      public boolean matches(PathValues found) {
        return fields.stream().allMatch(field -> field.matches(found));
      }

      @Override
      public List<FieldCondition> elementConditions() {
        return fields.stream().flatMap(field -> field.elementConditions().stream()).toList();
      }

      @Override
      public List<List<KeyRange>> ranges() {
        return fields.stream().flatMap(field -> field.ranges().stream()).toList();
      }
    };
  }

  /** Marks a condition as one that a single list element can satisfy. */
  static FieldCondition elementCondition(FieldCondition field) {
    return new FieldCondition() {
      @Override
      public boolean matches(PathValues found) {
        return field.matches(found);
      }

      @Override
      public List<FieldCondition> elementConditions() {
        return List.of(field);
      }

      @Override
      public List<List<KeyRange>> ranges() {
        return field.ranges();
      }
    };
  }

  static FieldCondition not(FieldCondition field) {
    return found -> !field.matches(found);
  }

  static FieldCondition compare(Comparison comparison, Value operand, QueryOrder order) {
    boolean isIndexable = order.agreesWithIndexFor(operand);
    boolean isNull = operand.kind() == Value.Kind.NULL;
    return new FieldCondition() {
      @Override
      public boolean matches(PathValues found) {
        return (isNull && comparison.isReflexive() && found.isMissing())
            || anyValue(found, value -> comparison.test(value, operand, order));
      }

      @Override
      public Optional<Value> equalTo() {
        return isIndexable && comparison == Comparison.EQ ? Optional.of(operand) : Optional.empty();
      }

      @Override
      public List<FieldCondition> elementConditions() {
        return List.of(this);
      }

      @Override
      public List<List<KeyRange>> ranges() {
        return isIndexable ? List.of(List.of(KeyRange.of(comparison, operand))) : List.of();
      }
    };
  }

  static FieldCondition in(List<Value> operands, QueryOrder order) {
    requireCount(operands);
    TreeSet<Value> sorted = new TreeSet<>(order);
    sorted.addAll(operands);
    boolean hasNull = sorted.contains(Value.NULL);
    return elementCondition(
        new FieldCondition() {
          @Override
          public boolean matches(PathValues found) {
            return (hasNull && found.isMissing()) || anyValue(found, sorted::contains);
          }

          @Override
          public List<List<KeyRange>> ranges() {
            if (!sorted.stream().allMatch(order::agreesWithIndexFor)) {
              return List.of();
            }
            return List.of(
                sorted.stream().map(value -> KeyRange.of(Comparison.EQ, value)).toList());
          }
        });
  }

  /**
   * Returns a condition that matches if every operand is found. The found values are sorted first,
   * so that the cost for long lists is not the product of their lengths.
   */
  static FieldCondition containsAll(List<Value> operands, QueryOrder order) {
    return found -> elements(found, order).containsAll(operands);
  }

  /**
   * Returns the distinct values that an equality test would match: the found values, the elements
   * of found lists, and null if the field is missing.
   */
  static Set<Value> elements(PathValues found, QueryOrder order) {
    TreeSet<Value> values = new TreeSet<>(order);
    for (Value value : found.values()) {
      values.add(value);
      if (value instanceof Value.ListValue list) {
        values.addAll(list.values());
      }
    }
    if (found.isMissing()) {
      values.add(Value.NULL);
    }
    return values;
  }

  static void requireCount(List<Value> operands) {
    if (operands.size() > Filter.VALUES_MAX) {
      throw new InvalidQueryException(
          "a list of "
              + operands.size()
              + " values exceeds the limit of "
              + Filter.VALUES_MAX
              + "; split the query");
    }
  }

  static FieldCondition exists(boolean expected) {
    return found -> found.values().isEmpty() != expected;
  }

  /**
   * Returns a condition that matches if a value at the end of the path passes the test. A list also
   * matches if one of its elements passes the test.
   */
  static FieldCondition anyOf(Predicate<Value> test) {
    return elementCondition(found -> anyValue(found, test));
  }

  /**
   * Returns a condition that matches if a value at the end of the path is a list that passes the
   * test.
   */
  static FieldCondition list(Predicate<List<Value>> test) {
    return found ->
        found.values().stream()
            .anyMatch(value -> value instanceof Value.ListValue list && test.test(list.values()));
  }

  private static boolean anyValue(PathValues found, Predicate<Value> test) {
    for (Value value : found.values()) {
      if (test.test(value)
          || (value instanceof Value.ListValue list && list.values().stream().anyMatch(test))) {
        return true;
      }
    }
    return false;
  }
}
