package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.internal.value.Comparison;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A compiled filter: a question about a whole document. Immutable. */
public interface Condition {
  Condition ALWAYS = root -> true;

  boolean matches(Value root);

  /** Returns the values without which nothing matches, as far as they plainly stand there. */
  default Map<FieldPath, Value> equalities() {
    return Map.of();
  }

  /** Returns the questions that elements of lists answer, of all that must hold. */
  default List<Search> searches() {
    return List.of();
  }

  /** Returns the searches for words, of all that must hold. */
  default List<WordSearch> wordSearches() {
    return List.of();
  }

  /** Returns this with each search for words in it looking at these paths. */
  default Condition searching(List<FieldPath> paths) {
    return this;
  }

  /** A question that what is at a path, or an element of a list on the way or there, answers. */
  record Search(FieldPath path, OfField field) {
    /** True if it goes through the elements of a list. */
    public boolean isIn(FieldPath list) {
      List<String> parts = path.parts();
      int depth = list.parts().size();
      return parts.size() >= depth
          && parts.subList(0, depth).equals(list.parts())
          && (parts.size() == depth || FieldPath.index(parts.get(depth)).isEmpty());
    }

    /** True if it is answered by what would stand in the place of the list. */
    public boolean finds(FieldPath list, Value inItsPlace) {
      List<String> parts = path.parts();
      FieldPath below = new FieldPath(parts.subList(list.parts().size(), parts.size()));
      return field.matches(PathValues.of(below, inItsPlace));
    }
  }

  /**
   * Returns where what matches is to be found in an index, by path: for each path conditions that
   * all hold, and for each of these the ranges of which one holds the value, or an element of it.
   */
  default Map<FieldPath, List<List<KeyRange>>> ranges() {
    return Map.of();
  }

  /** Makes one condition of several. */
  interface Join {
    Condition of(List<Condition> conditions);
  }

  /** A question about what a path finds. */
  interface OfField {
    boolean matches(PathValues found);

    /** Returns the value that this asks for by equality, if it does. */
    default Optional<Value> equalTo() {
      return Optional.empty();
    }

    /** Returns those of its parts, all of which must hold, that one element of a list answers. */
    default List<OfField> searches() {
      return List.of();
    }

    /** As {@link Condition#ranges}, of the one path. */
    default List<List<KeyRange>> ranges() {
      return List.of();
    }
  }

  static Condition at(FieldPath path, OfField field) {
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
      public List<Search> searches() {
        return field.searches().stream().map(part -> new Search(path, part)).toList();
      }

      @Override
      public Map<FieldPath, List<List<KeyRange>>> ranges() {
        return field.ranges().isEmpty() ? Map.of() : Map.of(path, field.ranges());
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
      public List<Search> searches() {
        return conditions.stream().flatMap(condition -> condition.searches().stream()).toList();
      }

      @Override
      public List<WordSearch> wordSearches() {
        return conditions.stream().flatMap(one -> one.wordSearches().stream()).toList();
      }

      @Override
      public Condition searching(List<FieldPath> paths) {
        return and(conditions.stream().map(one -> one.searching(paths)).toList());
      }

      @Override
      public Map<FieldPath, List<List<KeyRange>>> ranges() {
        Map<FieldPath, List<List<KeyRange>>> all = new LinkedHashMap<>();
        for (Condition condition : conditions) {
          condition
              .ranges()
              .forEach(
                  (path, own) -> all.computeIfAbsent(path, any -> new ArrayList<>()).addAll(own));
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
      public Condition searching(List<FieldPath> paths) {
        return or(conditions.stream().map(one -> one.searching(paths)).toList());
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
      public Condition searching(List<FieldPath> paths) {
        return Condition.not(condition.searching(paths));
      }
    };
  }

  static OfField all(List<OfField> fields) {
    return new OfField() {
      @Override
      public boolean matches(PathValues found) {
        return fields.stream().allMatch(field -> field.matches(found));
      }

      @Override
      public List<OfField> searches() {
        return fields.stream().flatMap(field -> field.searches().stream()).toList();
      }

      @Override
      public List<List<KeyRange>> ranges() {
        return fields.stream().flatMap(field -> field.ranges().stream()).toList();
      }
    };
  }

  /** Marks a question that one element of a list answers. */
  static OfField search(OfField field) {
    return new OfField() {
      @Override
      public boolean matches(PathValues found) {
        return field.matches(found);
      }

      @Override
      public List<OfField> searches() {
        return List.of(field);
      }

      @Override
      public List<List<KeyRange>> ranges() {
        return field.ranges();
      }
    };
  }

  static OfField not(OfField field) {
    return found -> !field.matches(found);
  }

  static OfField compare(Comparison comparison, Value operand) {
    boolean isNull = operand.kind() == Value.Kind.NULL;
    return new OfField() {
      @Override
      public boolean matches(PathValues found) {
        return (isNull && comparison.isReflexive() && found.isLacking())
            || anyValue(found, value -> comparison.holds(value, operand));
      }

      @Override
      public Optional<Value> equalTo() {
        return comparison == Comparison.EQ ? Optional.of(operand) : Optional.empty();
      }

      @Override
      public List<OfField> searches() {
        return List.of(this);
      }

      @Override
      public List<List<KeyRange>> ranges() {
        return List.of(List.of(KeyRange.of(comparison, operand)));
      }
    };
  }

  static OfField in(List<Value> operands) {
    requireCount(operands);
    TreeSet<Value> sorted = new TreeSet<>(DocumentOrder.INSTANCE);
    sorted.addAll(operands);
    boolean hasNull = sorted.contains(Value.NULL);
    return search(
        new OfField() {
          @Override
          public boolean matches(PathValues found) {
            return (hasNull && found.isLacking()) || anyValue(found, sorted::contains);
          }

          @Override
          public List<List<KeyRange>> ranges() {
            return List.of(
                sorted.stream().map(value -> KeyRange.of(Comparison.EQ, value)).toList());
          }
        });
  }

  /**
   * Holds where every operand is found; sorts what is found, so that long lists cost no product.
   */
  static OfField containsAll(List<Value> operands) {
    return found -> elements(found).containsAll(operands);
  }

  /** Returns the different values that are equal to something there: null is what is lacking. */
  static Set<Value> elements(PathValues found) {
    TreeSet<Value> there = new TreeSet<>(DocumentOrder.INSTANCE);
    for (Value value : found.values()) {
      there.add(value);
      if (value instanceof Value.ListValue list) {
        there.addAll(list.values());
      }
    }
    if (found.isLacking()) {
      there.add(Value.NULL);
    }
    return there;
  }

  static void requireCount(List<Value> operands) {
    if (operands.size() > Filter.VALUES_MAX) {
      throw new InvalidQueryException(
          "a list of "
              + operands.size()
              + " values, at most "
              + Filter.VALUES_MAX
              + "; ask in several queries");
    }
  }

  static OfField exists(boolean expected) {
    return found -> found.values().isEmpty() != expected;
  }

  /** Holds where a value at an end of the path is of a kind; a list counts by its elements, too. */
  static OfField anyOf(Predicate<Value> test) {
    return search(found -> anyValue(found, test));
  }

  /** Holds where a list stands at an end of the path and passes. */
  static OfField list(Predicate<List<Value>> test) {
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
