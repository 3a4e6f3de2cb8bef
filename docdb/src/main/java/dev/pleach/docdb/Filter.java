package dev.pleach.docdb;

import dev.pleach.dag.CheckReturnValue;
import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.expression.QueryContext;
import dev.pleach.docdb.internal.filter.Condition;
import dev.pleach.docdb.internal.filter.FilterParser;
import dev.pleach.docdb.internal.filter.ObservedCondition;
import dev.pleach.docdb.internal.filter.OperandLists;
import dev.pleach.docdb.internal.filter.OperandValidator;
import dev.pleach.docdb.internal.filter.WordSearch;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.mapping.JavaPatterns;
import dev.pleach.docdb.internal.mapping.OperandConverter;
import dev.pleach.docdb.internal.mapping.Template;
import dev.pleach.docdb.internal.text.TextPattern;
import dev.pleach.docdb.internal.value.Comparison;
import dev.pleach.docdb.internal.value.DocumentIds;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.QueryOrder;
import dev.pleach.docdb.internal.value.WellFormedText;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A predicate that selects documents, with the semantics of a MongoDB query filter.
 *
 * <p>There are two ways to create a filter. The factory methods treat their arguments as literal
 * values, so a map passed to {@link #eq} is never interpreted as an operator. {@link #parse} reads
 * a document in MongoDB syntax, in which keys that start with $ are operators: {@code {"age":
 * {"$gte": 18}, "address.city": "Wien"}}. Use the factory methods for untrusted input.
 *
 * <p>The factory methods are static, and <b>cannot be chained</b>. Java compiles {@code
 * Filter.eq("owner", "ann").and(Filter.eq("done", true))}, but discards the first filter. Write
 * {@code Filter.and(Filter.eq("owner", "ann"), Filter.eq("done", true))}. The compiler option
 * {@code -Xlint:static} reports every such chain.
 *
 * <p>An operand can have any type that {@link Document} accepts. A {@link TypedCollection} converts
 * operands with its mapping, and therefore also accepts the other types of its fields. A collection
 * without a mapping rejects such an operand when the collection receives the filter.
 *
 * <p>A literal value cannot contain operators or paths. A key that starts with $ or contains a dot
 * is rejected inside a value, because no document can be written with such a key. Otherwise, {@code
 * {"name": {"$nin": [{"$gt": "a"}]}}} would match every document. The exception is a {@link Value}
 * passed to a factory method, which is compared unchanged, so that any value read from a document
 * can be used in a query.
 *
 * <p>Filters match by these rules:
 *
 * <ul>
 *   <li>A path that reaches a list continues into each map in the list. A numeric path segment
 *       selects one element.
 *   <li>A comparison matches if it is true for the value at the path or, if that value is a list,
 *       for one of its elements. {@code $ne}, {@code $nin}, {@code $not} and {@code $nor} are exact
 *       negations.
 *   <li>A missing value is equal to null.
 *   <li>{@code $gt $gte $lt $lte} compare only values of the same type: numbers with numbers,
 *       strings with strings (by code point), and so on. A value of another type does not match. 2
 *       equals 2.0.
 * </ul>
 *
 * <p>Matching takes time proportional to the size of the document and of the filter, including
 * regular expressions. An {@linkplain #expr expression} has a step budget instead. Filters cannot
 * contain code.
 *
 * <p>Immutable and thread-safe.
 */
public final class Filter implements FilterLike {
  /** The maximum nesting depth of operators and filters. */
  public static final int NESTING_MAX = 32;

  /** The maximum number of conditions in one filter. */
  public static final int CONDITIONS_MAX = 1_024;

  /** The maximum number of values in one {@code $in}, {@code $nin} or {@code $all}. */
  public static final int VALUES_MAX = 65_536;

  private static final FieldPath ID_PATH = FieldPath.parse(Document.ID);
  private static final Filter ALL =
      new Filter(Condition.ALWAYS, Set.of(), 1, 1, () -> Value.of(Map.of()));

  private final Condition condition;
  private final Set<String> fields;
  private final int nesting;
  private final int conditions;

  /** Creates the filter's document. Null only in the parts of a filter that is being parsed. */
  private final @Nullable Supplier<Value> source;

  /**
   * Builds the real filter if this filter has Java operands. The other fields are then unused, so
   * read them through {@link #withOperands}.
   */
  private final @Nullable Template<Filter> template;

  private Filter(Template<Filter> template) {
    this.condition = Condition.not(Condition.ALWAYS);
    this.fields = Set.of();
    this.nesting = 0;
    this.conditions = 0;
    this.source = null;
    this.template = template;
  }

  private Filter(Condition condition, Set<String> fields, int nesting, int conditions) {
    this(condition, fields, nesting, conditions, null);
  }

  private Filter(
      Condition condition,
      Set<String> fields,
      int nesting,
      int conditions,
      @Nullable Supplier<Value> source) {
    this.template = null;
    this.source = source;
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

  /** Returns a filter that matches every document. */
  @CheckReturnValue
  public static Filter all() {
    return ALL;
  }

  /**
   * Parses a filter from a document in MongoDB syntax.
   *
   * @throws InvalidQueryException if an operator is unknown, an operand has the wrong type, a path
   *     is invalid or a limit is exceeded; the message names the cause
   */
  public static Filter parse(Document filter) {
    return parse(filter.toValue(), QueryContext.UNBOUND);
  }

  static Filter parse(Value.MapValue source, QueryContext context) {
    return FilterParser.parse(source, context).withSource(() -> source);
  }

  static Filter of(FilterLike filter) {
    return filter instanceof Filter parsed ? parsed : parse((Document) filter);
  }

  /**
   * Returns a filter that matches if the value at the path, or an element of the list at the path,
   * equals the given value. A {@link Pattern} matches as in {@link #regex(String, Pattern)}.
   */
  @CheckReturnValue
  public static Filter eq(String path, Object value) {
    return compare(path, Comparison.EQ, value);
  }

  /** Returns a filter that matches exactly the documents that {@link #eq} does not match. */
  @CheckReturnValue
  public static Filter ne(String path, Object value) {
    return not(eq(path, value));
  }

  /**
   * Returns a filter that matches values of the same type that are greater than the given value.
   */
  @CheckReturnValue
  public static Filter gt(String path, Object value) {
    return compare(path, Comparison.GT, value);
  }

  /**
   * Returns a filter that matches values of the same type that are greater than or equal to the
   * given value.
   */
  @CheckReturnValue
  public static Filter gte(String path, Object value) {
    return compare(path, Comparison.GTE, value);
  }

  /** Returns a filter that matches values of the same type that are less than the given value. */
  @CheckReturnValue
  public static Filter lt(String path, Object value) {
    return compare(path, Comparison.LT, value);
  }

  /**
   * Returns a filter that matches values of the same type that are less than or equal to the given
   * value.
   */
  @CheckReturnValue
  public static Filter lte(String path, Object value) {
    return compare(path, Comparison.LTE, value);
  }

  /** Returns a filter that matches if {@link #eq} matches for at least one of the given values. */
  @CheckReturnValue
  public static Filter in(String path, Object... values) {
    if (values == null) { // Java passes a null array for in("x", null).
      return eq(path, values);
    }
    Object[] given = values.clone();
    return of(
        Template.operand(path, given).map(list -> inValues(path, Arrays.asList(given), list)));
  }

  /**
   * Returns a filter that matches if {@link #eq} matches for at least one element of the argument.
   *
   * @param values a collection, an array, another {@link Iterable} or a list {@link Value}, also
   *     inside an {@link Optional}. Any other argument is one value. Use {@link #eq} to compare a
   *     field with one whole list
   */
  @CheckReturnValue
  public static Filter in(String path, Object values) {
    return in(path, OperandLists.elementsOf(values).toArray());
  }

  private static Filter inValues(String path, List<Object> given, Value list) {
    List<Value> operands = FilterParser.list("$in", list);
    boolean hasPattern = false;
    for (int i = 0; i < operands.size(); i++) {
      validate(path, given.get(i), operands.get(i));
      hasPattern |= isPattern(path, given.get(i), operands.get(i));
    }
    return hasPattern
        ? parse(clause(path, "$in", list))
        : at(path, Condition.in(operands, QueryOrder.SIMPLE))
            .withSource(() -> clause(path, "$in", list));
  }

  /**
   * Returns a filter that matches exactly the documents that {@link #in(String, Object...)} does
   * not match.
   */
  @CheckReturnValue
  public static Filter nin(String path, Object... values) {
    return not(in(path, values));
  }

  /**
   * Returns a filter that matches exactly the documents that {@link #in(String, Object)} does not
   * match.
   */
  @CheckReturnValue
  public static Filter nin(String path, Object values) {
    return not(in(path, values));
  }

  /** Returns a filter that matches if the value at the path is a list of the given length. */
  @CheckReturnValue
  public static Filter size(String path, int size) {
    return parse(clause(path, "$size", Value.of(size)));
  }

  /**
   * Returns a filter that matches if one element of the list at the path satisfies a whole filter.
   *
   * @param element a filter on the fields of an element, such as {@code eq("done", true)}. For a
   *     list of numbers or strings, pass a document of operators, such as {@code {"$gt": 1}}
   */
  @CheckReturnValue
  public static Filter elemMatch(String path, FilterLike element) {
    Template<Value> condition =
        element instanceof Filter filter
            ? filter.template().adapt(operands -> operands.within(path)).map(Filter::toValue)
            : Template.constant(((Document) element).toValue());
    return of(condition.map(value -> parse(clause(path, "$elemMatch", value))));
  }

  /**
   * Returns a filter that tests whether the path has a value. A null value is considered to exist.
   *
   * @param exists true to match documents that have a value at the path, false to match documents
   *     that do not
   */
  @CheckReturnValue
  public static Filter exists(String path, boolean exists) {
    return at(path, Condition.exists(exists))
        .withSource(() -> clause(path, "$exists", Value.of(exists)));
  }

  /**
   * Returns a filter that matches strings that contain a match of a regular expression. For
   * example, {@code ^A} matches strings that start with A.
   *
   * @param pattern a regular expression in RE2 syntax, of at most 1,024 characters. Lookahead,
   *     backreferences and possessive quantifiers are not supported, so matching takes linear time
   */
  @CheckReturnValue
  public static Filter regex(String path, String pattern) {
    return regex(path, pattern, "");
  }

  /**
   * Returns a filter that matches strings by a regular expression with flags. See {@link
   * #regex(String, String)}.
   *
   * @param options any combination of {@code i} (ignore case), {@code m} (^ and $ match at every
   *     line), {@code s} (a dot also matches a line break) and {@code x} (ignore whitespace and
   *     comments in the pattern)
   */
  @CheckReturnValue
  public static Filter regex(String path, String pattern, String options) {
    String source = WellFormedText.of(pattern);
    return at(path, Condition.regex(path, source, options))
        .withSource(
            () ->
                entry(
                    path,
                    Value.of(Map.of("$regex", Value.of(source), "$options", Value.of(options)))));
  }

  /**
   * Returns a filter that matches strings by the source and the flags of a Java pattern. The source
   * must be valid for {@link #regex(String, String)}.
   *
   * @throws InvalidDocumentException if the pattern has the flag {@code CANON_EQ} or {@code
   *     UNICODE_CHARACTER_CLASS}
   */
  @CheckReturnValue
  public static Filter regex(String path, Pattern pattern) {
    return regex(path, JavaPatterns.source(pattern), JavaPatterns.options(pattern));
  }

  /**
   * Returns a full-text search filter, which matches documents that contain all words of the
   * search, ignoring case and accents. For example, {@code damp wall} requires both words, {@code
   * wal*} matches any word with that prefix, {@code "damp wall"} matches the phrase, and {@code
   * -roof} excludes documents that contain the word. A search without any required word matches
   * nothing.
   *
   * <p>The filter searches the paths of the collection's {@linkplain Index#text text index}.
   * Without a text index, and in {@link #matches}, the filter searches all strings of a document
   * except the {@code _id}.
   *
   * @param search the search as typed by a user, of at most 1,024 characters
   */
  @CheckReturnValue
  public static Filter text(String search) {
    String words = WellFormedText.of(search);
    return new Filter(
        WordSearch.parse(words), Set.of(), 1, 1, () -> clause("$text", "$search", Value.of(words)));
  }

  /**
   * Returns a filter that matches if an expression is true, which can compare the fields of a
   * document with each other. Only comparisons of a path with a constant use an index. A query
   * throws {@link InvalidQueryException} if the expression fails on a document that the query
   * examines.
   */
  @CheckReturnValue
  public static Filter expr(BooleanExpression condition) {
    return of(condition.template().map(value -> parse(Fields.of("$expr", value))));
  }

  /**
   * Returns a filter that matches if all of the given filters match. Without arguments, the filter
   * matches every document.
   */
  @CheckReturnValue
  public static Filter and(Filter... filters) {
    return combine(
        List.of(filters),
        parts ->
            join(parts, Condition::and)
                .withSource(() -> parts.isEmpty() ? ALL.toValue() : logical("$and", parts)));
  }

  /**
   * Returns a filter that matches if all of the given filters match.
   *
   * @throws InvalidQueryException if there is no filter, as in MongoDB
   */
  @CheckReturnValue
  public static Filter and(Iterable<Filter> filters) {
    return and(requireSome("and", filters));
  }

  /**
   * Returns a filter that is equivalent to the given filter.
   *
   * @deprecated {@code a.and(b)} calls this static method and ignores {@code a}; write {@code
   *     Filter.and(a, b)}
   */
  // The method stays. The attribute makes javac show the line of the call without any option.
  @Deprecated(forRemoval = true)
  @CheckReturnValue
  public static Filter and(Filter only) {
    return and(List.of(only));
  }

  /**
   * Returns a filter that matches if at least one of the given filters matches. Without arguments,
   * the filter matches no document.
   */
  @CheckReturnValue
  public static Filter or(Filter... filters) {
    return combine(
        List.of(filters),
        parts ->
            join(parts, Condition::or)
                .withSource(() -> parts.isEmpty() ? not(ALL).toValue() : logical("$or", parts)));
  }

  /**
   * Returns a filter that matches if at least one of the given filters matches.
   *
   * @throws InvalidQueryException if there is no filter, as in MongoDB
   */
  @CheckReturnValue
  public static Filter or(Iterable<Filter> filters) {
    return or(requireSome("or", filters));
  }

  /**
   * Returns a filter that is equivalent to the given filter.
   *
   * @deprecated {@code a.or(b)} calls this static method and ignores {@code a}; write {@code
   *     Filter.or(a, b)}
   */
  // The method stays. The attribute makes javac show the line of the call without any option.
  @Deprecated(forRemoval = true)
  @CheckReturnValue
  public static Filter or(Filter only) {
    return or(List.of(only));
  }

  private static Filter[] requireSome(String method, Iterable<Filter> filters) {
    List<Filter> all = OperandLists.copyOf(filters);
    if (all.isEmpty()) {
      throw new InvalidQueryException(
          "Filter." + method + " received an empty list; use Filter.all() to match every document");
    }
    return all.toArray(new Filter[0]);
  }

  private static Filter combine(List<Filter> parts, Function<List<Filter>, Filter> combiner) {
    return of(Template.all(parts.stream().map(Filter::template).toList()).map(combiner));
  }

  /** Returns a filter that matches exactly the documents that the given filter does not match. */
  @CheckReturnValue
  public static Filter not(Filter filter) {
    return of(filter.template().map(Filter::negate));
  }

  private Filter negate() {
    return new Filter(
        Condition.not(condition),
        fields,
        nesting + 1,
        conditions,
        () -> logical("$nor", List.of(this)));
  }

  /** Returns true if the document matches this filter. */
  public boolean matches(Document document) {
    QueryCancellation.check();
    return condition().matches(document.toValue());
  }

  /**
   * Returns the {@code _id} that a matching document must have, or empty if the filter has no
   * equality condition on {@code _id}.
   */
  Optional<Value> requiredId() {
    return Optional.ofNullable(condition().equalities().get(ID_PATH)).map(DocumentIds::normalize);
  }

  /** Returns this filter with the collation and the variables of one run. */
  Filter bind(QueryContext context) {
    if (!context.hasCollation() && !condition().needsContext()) {
      return this;
    }
    Filter bound = parse((Value.MapValue) toValue(), context);
    return condition() instanceof ObservedCondition observed
        ? bound.observedBy(observed.observer())
        : bound;
  }

  /** Returns a copy of this filter that reports each tested document to an observer. */
  Filter observedBy(ObservedCondition.Observer observer) {
    return withCondition(new ObservedCondition(condition(), observer));
  }

  private Filter withCondition(Condition other) {
    Filter plain = withOperands(OperandConverter.PLAIN);
    return new Filter(other, plain.fields, plain.nesting, plain.conditions, plain.source);
  }

  /** Returns this filter with stored values in place of its Java operands. */
  Filter withOperands(OperandConverter operands) {
    return template == null ? this : template.get(operands);
  }

  Template<Filter> template() {
    return template == null ? Template.constant(this) : template;
  }

  private static Filter of(Template<Filter> template) {
    return template.isConstant() ? template.get(OperandConverter.PLAIN) : new Filter(template);
  }

  private static Filter parse(Value source) {
    return parse((Value.MapValue) source, QueryContext.UNBOUND);
  }

  static Filter ofCondition(Condition condition) {
    return new Filter(condition, Set.of(), 1, 1);
  }

  /** Returns a copy of this filter whose full-text searches cover the given paths. */
  Filter withSearchPaths(List<FieldPath> paths) {
    return this == ALL ? this : withCondition(condition().withTextPaths(paths));
  }

  /** Returns the top-level fields that this filter refers to. */
  Set<String> fields() {
    return withOperands(OperandConverter.PLAIN).fields;
  }

  Condition condition() {
    return withOperands(OperandConverter.PLAIN).condition;
  }

  static Filter compare(String path, Comparison comparison, Object value) {
    return of(
        Template.operand(path, value).map(operand -> compare(path, comparison, value, operand)));
  }

  private static Filter compare(String path, Comparison comparison, Object given, Value operand) {
    validate(path, given, operand);
    if (isPattern(path, given, operand)) {
      if (comparison != Comparison.EQ) {
        throw new InvalidQueryException(
            "at '" + path + "': a pattern cannot be a bound; use Filter.regex");
      }
      return parse(entry(path, operand));
    }
    return at(path, Condition.compare(comparison, operand, QueryOrder.SIMPLE))
        .withSource(() -> clause(path, "$" + comparison.name().toLowerCase(Locale.ROOT), operand));
  }

  /** Returns the map that {@link #parse} turns into an equivalent filter. */
  Value toValue() {
    return Objects.requireNonNull(withOperands(OperandConverter.PLAIN).source).get();
  }

  private Filter withSource(Supplier<Value> value) {
    return this == ALL ? this : new Filter(condition, fields, nesting, conditions, value);
  }

  private static Value logical(String operator, List<Filter> parts) {
    return entry(operator, Value.of(parts.stream().map(Filter::toValue).toList()));
  }

  private static Value clause(String path, String operator, Value operand) {
    return entry(path, entry(operator, operand));
  }

  private static Value entry(String key, Value value) {
    return Value.of(Map.of(WellFormedText.of(key), value));
  }

  private static void validate(String path, Object given, Value operand) {
    if (!(given instanceof Value)) {
      OperandValidator.require(path, operand);
    }
  }

  /** Returns true for a Java pattern that no converter has turned into another value. */
  private static boolean isPattern(String path, Object given, Value operand) {
    return given instanceof Pattern && TextPattern.literal(path, operand).isPresent();
  }

  /** Returns a filter that applies a condition to the value at a path. */
  static Filter at(String path, Condition.FieldCondition condition) {
    FieldPath parsed = FieldPath.parse(path);
    return new Filter(Condition.at(parsed, condition), Set.of(parsed.first()), 1, 1);
  }

  static Filter join(List<Filter> parts, Condition.Combiner join) {
    List<Filter> filters =
        parts.stream().map(part -> part.withOperands(OperandConverter.PLAIN)).toList();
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
