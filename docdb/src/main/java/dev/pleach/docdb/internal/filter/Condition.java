package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.expression.ExpressionParser;
import dev.pleach.docdb.internal.expression.LogicOperators;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.expression.Row;
import dev.pleach.docdb.internal.text.TextPattern;
import dev.pleach.docdb.internal.value.Comparison;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/** A compiled filter that tests whether a document matches. Immutable. */
public interface Condition {
  Condition ALWAYS = and(List.of());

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

  /** Returns what indexes can evaluate of this condition, or of its negation. */
  default Constraint constraint(boolean isNegated) {
    return Constraint.UNKNOWN;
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

    /** Returns what indexes can evaluate of this condition at a path, or of its negation. */
    default Constraint constraint(FieldPath path, boolean isNegated) {
      return Constraint.UNKNOWN;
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
      public Constraint constraint(boolean isNegated) {
        return field.constraint(path, isNegated);
      }
    };
  }

  static Condition expression(Value source, QueryContext context) {
    Function<Row, Value> expression = new ExpressionParser(context).function(source);
    return new Condition() {
      @Override
      public boolean matches(Value root) {
        try {
          return LogicOperators.isTrue(expression.apply(Row.of(root)));
        } catch (InvalidQueryException e) {
          String id = JsonText.abbreviated(Fields.get(root, FieldPath.ID));
          // Most operators name the document themselves.
          throw new InvalidQueryException(
              "$expr fails for the document "
                  + id
                  + ": "
                  + String.valueOf(e.getMessage())
                      .replace("in the document with _id " + id + ": ", "")
                  + "; repair the document, or exclude it with $type or skipUnreadable()");
        }
      }

      @Override
      public boolean needsContext() {
        return !context.isBound();
      }

      @Override
      public Constraint constraint(boolean isNegated) {
        return isNegated
            ? Constraint.UNKNOWN
            : DerivedConstraints.ofExpression(source, context.equality());
      }
    };
  }

  static Condition and(List<Condition> conditions) {
    return new Condition() {
      @Override
      public boolean matches(Value root) {
        for (Condition condition : conditions) {
          if (!condition.matches(root)) {
            return false;
          }
        }
        return true;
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
      public Constraint constraint(boolean isNegated) {
        List<Constraint> parts = conditions.stream().map(one -> one.constraint(isNegated)).toList();
        return isNegated ? Constraint.or(parts) : Constraint.and(parts);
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
      public Constraint constraint(boolean isNegated) {
        List<Constraint> parts = conditions.stream().map(one -> one.constraint(isNegated)).toList();
        return isNegated ? Constraint.and(parts) : Constraint.or(parts);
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
      public Constraint constraint(boolean isNegated) {
        return condition.constraint(!isNegated);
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
      public Constraint constraint(FieldPath path, boolean isNegated) {
        List<Constraint> parts =
            fields.stream().map(one -> one.constraint(path, isNegated)).toList();
        return isNegated ? Constraint.or(parts) : Constraint.and(parts);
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
      public Constraint constraint(FieldPath path, boolean isNegated) {
        return field.constraint(path, isNegated);
      }
    };
  }

  static FieldCondition not(FieldCondition field) {
    return withConstraint(
        found -> !field.matches(found), (path, isNegated) -> field.constraint(path, !isNegated));
  }

  /** Adds an implementation of {@link FieldCondition#constraint} to a condition. */
  static FieldCondition withConstraint(
      FieldCondition field, BiFunction<FieldPath, Boolean, Constraint> constraint) {
    return new FieldCondition() {
      @Override
      public boolean matches(PathValues found) {
        return field.matches(found);
      }

      @Override
      public Constraint constraint(FieldPath path, boolean isNegated) {
        return constraint.apply(path, isNegated);
      }
    };
  }

  /** Adds bounds to a condition. The bounds depend on the order of the index. */
  static FieldCondition withBounds(FieldCondition field, Function<QueryOrder, KeyBounds> bounds) {
    return withConstraint(
        field,
        (path, isNegated) ->
            Constraint.of(new PathConstraint(path, (keys, _) -> bounds.apply(keys)), isNegated));
  }

  static FieldCondition any(List<FieldCondition> fields) {
    return elementCondition(not(all(fields.stream().map(Condition::not).toList())));
  }

  static FieldCondition regex(String path, String pattern, String options) {
    return anyOf(
        TextPattern.of(path, pattern, options),
        keys -> KeyBounds.ofPattern(pattern, options, keys));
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
      public Constraint constraint(FieldPath path, boolean isNegated) {
        return Constraint.of(
            new PathConstraint(path, (keys, _) -> KeyBounds.of(comparison, operand, order, keys)),
            isNegated);
      }
    };
  }

  static FieldCondition in(List<Value> operands, QueryOrder order) {
    requireCount(operands);
    TreeSet<Value> sorted = new TreeSet<>(order);
    sorted.addAll(operands);
    boolean hasNull = sorted.contains(Value.NULL);
    return elementCondition(
        withBounds(
            found -> (hasNull && found.isMissing()) || anyValue(found, sorted::contains),
            keys ->
                KeyBounds.union(
                    sorted.stream()
                        .map(value -> KeyBounds.of(Comparison.EQ, value, order, keys))
                        .toList())));
  }

  /**
   * Returns a condition that matches if every operand is found. The found values are sorted first,
   * so that the cost for long lists is not the product of their lengths.
   */
  static FieldCondition containsAll(List<Value> operands, QueryOrder order) {
    List<FieldCondition> first =
        operands.stream().limit(4).map(one -> compare(Comparison.EQ, one, order)).toList();
    return withConstraint(
        found -> elements(found, order).containsAll(operands),
        (path, isNegated) ->
            isNegated
                ? Constraint.UNKNOWN
                : new Constraint(
                    all(first).constraint(path, false).required(),
                    List.of(),
                    first.size() == operands.size()));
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
    FieldCondition exists = withBounds(found -> !found.values().isEmpty(), _ -> KeyBounds.EXISTS);
    return expected ? exists : not(exists);
  }

  /**
   * Returns a condition that matches if a value at the end of the path passes the test. A list also
   * matches if one of its elements passes the test.
   */
  static FieldCondition anyOf(Predicate<Value> test, Function<QueryOrder, KeyBounds> bounds) {
    return elementCondition(withBounds(found -> anyValue(found, test), bounds));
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
