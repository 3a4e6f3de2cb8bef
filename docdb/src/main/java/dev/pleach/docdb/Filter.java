package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.filter.Operands;
import dev.pleach.docdb.internal.filter.WordSearch;
import dev.pleach.docdb.internal.mapping.Values;
import dev.pleach.docdb.internal.text.TextPattern;
import dev.pleach.docdb.internal.value.Comparison;
import dev.pleach.docdb.internal.value.FieldPath;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A question about one document, answered with yes or no.
 *
 * <p>Two ways lead to one. The methods here take values as values: nothing in a map given to {@link
 * #eq} is obeyed. {@link #parse} reads the document form, in which keys beginning with $ are
 * operators: {@code {"age": {"$gte": 18}, "address.city": "Wien"}}. Use the methods for what comes
 * from strangers.
 *
 * <p>Within a value there are neither operators nor paths. A name that begins with $ or has a dot
 * is refused there, since no document can be given one: {@code {"name": {"$nin": [{"$gt": "a"}]}}}
 * would match everything. Only a {@link Value} given to the methods is compared as it is, so what
 * was read from any document can be asked for.
 *
 * <p>Meaning, where it is not plain:
 *
 * <ul>
 *   <li>A path that meets a list goes into each map of the list, and by number to one place.
 *   <li>A comparison holds if it holds for the value at the path or, that being a list, for one of
 *       its elements. {@code $ne}, {@code $nin}, {@code $not} and {@code $nor} are exact negations.
 *   <li>Equal to null is also what is missing.
 *   <li>{@code $gt $gte $lt $lte} compare numbers with numbers, text with text (by code points),
 *       and so on; a value of another type does not match. 2 equals 2.0.
 * </ul>
 *
 * <p>An immutable value, safe to share between threads. Answering takes time in proportion to the
 * size of the document and of the filter, patterns included; there is no code in filters.
 */
public final class Filter implements FilterLike {
  /** Operators and nested filters, one within the other. */
  public static final int NESTING_MAX = 32;

  /** Conditions in one filter. */
  public static final int CONDITIONS_MAX = 1_024;

  /** Values in one {@code $in}, {@code $nin} or {@code $all}. */
  public static final int VALUES_MAX = 65_536;

  private static final FieldPath ID_PATH = FieldPath.parse(Document.ID);
  private static final Filter ALL = new Filter(Condition.ALWAYS, Set.of(), 1, 1);

  private final Condition condition;
  private final Set<String> fields;
  private final int nesting;
  private final int conditions;

  private Filter(Condition condition, Set<String> fields, int nesting, int conditions) {
    this.condition = condition;
    this.fields = fields;
    this.nesting = nesting;
    this.conditions = conditions;
    if (nesting > NESTING_MAX) {
      throw new InvalidQueryException(
          "a filter nests at most " + NESTING_MAX + " levels; flatten it");
    }
    if (conditions > CONDITIONS_MAX) {
      throw new InvalidQueryException(
          "a filter has at most " + CONDITIONS_MAX + " conditions; use $in for many values");
    }
  }

  /** Returns the filter that every document matches. */
  public static Filter all() {
    return ALL;
  }

  /**
   * Reads the document form.
   *
   * @throws InvalidQueryException naming an unknown operator, an operand of the wrong type, a bad
   *     path or a limit that is passed
   */
  public static Filter parse(Document filter) {
    return FilterParser.parse(filter.toValue(), 1);
  }

  static Filter of(FilterLike filter) {
    return filter instanceof Filter made ? made : parse((Document) filter);
  }

  /** Matches where the value at the path, or an element of the list there, equals the value. */
  public static Filter eq(String path, Object value) {
    return compare(path, Comparison.EQ, value);
  }

  /** Matches where {@link #eq} does not. */
  public static Filter ne(String path, Object value) {
    return not(eq(path, value));
  }

  /** Matches values of the same type that are greater. */
  public static Filter gt(String path, Object value) {
    return compare(path, Comparison.GT, value);
  }

  /** Matches values of the same type that are greater or equal. */
  public static Filter gte(String path, Object value) {
    return compare(path, Comparison.GTE, value);
  }

  /** Matches values of the same type that are less. */
  public static Filter lt(String path, Object value) {
    return compare(path, Comparison.LT, value);
  }

  /** Matches values of the same type that are less or equal. */
  public static Filter lte(String path, Object value) {
    return compare(path, Comparison.LTE, value);
  }

  /** Matches where {@link #eq} holds for one of the values. */
  public static Filter in(String path, Object... values) {
    if (values == null) { // what in("x", null) means to Java
      return eq(path, values);
    }
    return at(path, Condition.in(Arrays.stream(values).map(one -> operand(path, one)).toList()));
  }

  /** Matches where there is something at the path, be it null, or where there is nothing. */
  public static Filter exists(String path, boolean exists) {
    return at(path, Condition.exists(exists));
  }

  /**
   * Matches text in which the pattern is found: {@code ^A} is text that begins with A.
   *
   * @param pattern a regular expression of at most 1,024 characters as RE2 reads it: without
   *     lookahead, back references and possessive quantifiers, and so in linear time
   */
  public static Filter regex(String path, String pattern) {
    return regex(path, pattern, "");
  }

  /**
   * As {@link #regex(String, String)}, with options.
   *
   * @param options letters: i for any case, m so that ^ and $ are at every line, s so that a point
   *     is a line break too, x so that white space and comments in the pattern do not count
   */
  public static Filter regex(String path, String pattern, String options) {
    return at(path, Condition.anyOf(TextPattern.of(path, pattern, options)));
  }

  /**
   * Matches where all the words of a search are, whatever their case and accents: {@code damp
   * wall}. {@code wal*} is any word that begins so, {@code "damp wall"} these words one after the
   * other, and {@code -roof} must not be there. A search without a word to find matches nothing.
   *
   * <p>It looks at the paths of the collection's {@linkplain Index#text text index}. Without one,
   * and in {@link #matches}, it looks at all texts of a document but the {@code _id}.
   *
   * @param search at most 1,024 characters, as somebody has typed them
   */
  public static Filter text(String search) {
    return new Filter(WordSearch.parse(search), Set.of(), 1, 1);
  }

  /** Matches where all do; without filters, everywhere. */
  public static Filter and(Filter... filters) {
    return join(Arrays.asList(filters), Condition::and);
  }

  /** Matches where at least one does; without filters, nowhere. */
  public static Filter or(Filter... filters) {
    return join(Arrays.asList(filters), Condition::or);
  }

  /** Matches where the other does not. */
  public static Filter not(Filter filter) {
    return new Filter(
        Condition.not(filter.condition), filter.fields, filter.nesting + 1, filter.conditions);
  }

  /** Answers for one document. */
  public boolean matches(Document document) {
    return condition.matches(document.toValue());
  }

  /** Returns the {@code _id} that a document must have to match, if the filter says so plainly. */
  Optional<Value> requiredId() {
    return Optional.ofNullable(condition.equalities().get(ID_PATH));
  }

  /** Returns this filter with its searches for words looking at these paths. */
  Filter searching(List<FieldPath> paths) {
    return this == ALL ? this : new Filter(condition.searching(paths), fields, nesting, conditions);
  }

  /** Returns the fields of the document that it speaks of. */
  Set<String> fields() {
    return fields;
  }

  Condition condition() {
    return condition;
  }

  static Filter compare(String path, Comparison comparison, Object value) {
    return at(path, Condition.compare(comparison, operand(path, value)));
  }

  private static Value operand(String path, Object object) {
    Value value = Values.at(path, object);
    return object instanceof Value ? value : Operands.require(path, value);
  }

  /** Asks something of what is at a path. */
  static Filter at(String path, Condition.OfField condition) {
    FieldPath parsed = FieldPath.parse(path);
    return new Filter(Condition.at(parsed, condition), Set.of(parsed.first()), 1, 1);
  }

  static Filter join(List<Filter> filters, Condition.Join join) {
    int nesting = filters.stream().mapToInt(f -> f.nesting).max().orElse(0);
    int conditions = filters.stream().mapToInt(f -> f.conditions).sum();
    if (filters.size() == 1) {
      return filters.get(0);
    }
    Set<String> fields = new TreeSet<>();
    filters.forEach(f -> fields.addAll(f.fields));
    return new Filter(
        join.of(filters.stream().map(f -> f.condition).toList()), fields, nesting + 1, conditions);
  }
}
