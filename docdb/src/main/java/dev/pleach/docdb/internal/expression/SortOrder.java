package dev.pleach.docdb.internal.expression;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidQueryException;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.limit.MemoryUse;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.Fields;
import dev.pleach.docdb.internal.value.JsonText;
import dev.pleach.docdb.internal.value.Missing;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.QueryOrder;
import dev.pleach.docdb.internal.value.SortBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The order that a {@link Sort} describes.
 *
 * @param keys the paths to compare, most significant first
 * @param values compares the values at those paths
 * @param metadata adds the text score to a stored document
 */
public record SortOrder(List<Key> keys, QueryOrder values, Function<Value, Row> metadata) {
  public static final SortOrder BY_ID = new SortOrder(List.of(), QueryOrder.SIMPLE, Row::of);

  private static final MemoryUse MEMORY_USE =
      new MemoryUse(
          "a sort ($sort)",
          "add a limit, sort fewer or smaller documents, sort in the order of an index");

  private static final Value SCORE_DIRECTION = Fields.of("$meta", Value.of("textScore"));

  /**
   * One path of a sort.
   *
   * @param view gives the values and the enum order of a mapped class
   */
  public record Key(FieldPath path, boolean isAscending, Optional<PathView> view) {
    /** Sorts by descending text score. No field and no index can have this path. */
    public static final Key SCORE = new Key(new FieldPath(List.of("$score")), false);

    public Key(FieldPath path, boolean isAscending) {
      this(path, isAscending, Optional.empty());
    }
  }

  /** Parses a map from paths to 1 or -1, or a list of such maps. */
  public static SortOrder parse(Value operand) {
    SortOrder order = BY_ID;
    for (Operand part : new Operand("a sort", operand).oneOrMany()) {
      if (!(part.value() instanceof Value.MapValue map)
          || map.entries().isEmpty()
          || !Fields.hasKnownOrder(map)) {
        throw invalidSort(operand);
      }
      for (String path : Fields.names(map)) {
        Value direction = Fields.get(map, path);
        order =
            order.then(
                isScore(direction)
                    ? Key.SCORE
                    : new Key(FieldPath.parse(path), isAscending(direction)));
      }
    }
    return order;
  }

  /** Parses an order for the elements of a list, which may also be 1 or -1. */
  public static Comparator<Value> ofElements(Value operand, QueryOrder values) {
    if (operand instanceof Value.Int) {
      return isAscending(operand) ? values : values.reversed();
    }
    SortOrder order = parse(operand).withValues(values);
    // Unlike in a sort of documents, a list at a path is compared as a whole.
    return Comparator.comparing(
        element ->
            order.keys().stream()
                .map(key -> key.path().valueIn(element).orElse(Value.NULL))
                .toList(),
        order::compareKeys);
  }

  public static boolean isScore(Value expression) {
    return expression.equals(SCORE_DIRECTION);
  }

  private static boolean isAscending(Value direction) {
    if (!direction.equals(Value.of(1L)) && !direction.equals(Value.of(-1L))) {
      throw invalidSort(direction);
    }
    return direction.equals(Value.of(1L));
  }

  private static InvalidQueryException invalidSort(Value operand) {
    return new InvalidQueryException(
        "a sort takes paths with 1 or -1, such as {\"age\": -1}; if the fields of the map are"
            + " unordered, use a list such as [{\"first\": -1}, {\"second\": 1}]; got "
            + JsonText.abbreviated(operand));
  }

  /** Returns the form that {@link #parse} reads. */
  public Value toValue() {
    if (values.strings().isPresent()) {
      throw new InvalidQueryException(
          "only a sort stage can have a language; use Aggregation.collation instead");
    }
    if (isById()) {
      return Fields.of(FieldPath.ID, Value.of(1L));
    }
    return Value.of(
        keys.stream()
            .map(
                key ->
                    Fields.of(
                        key.path().toString(),
                        key.equals(Key.SCORE)
                            ? SCORE_DIRECTION
                            : Value.of(key.isAscending() ? 1L : -1L)))
            .toList());
  }

  public SortOrder then(Key key) {
    if (keys.size() == Sort.PATHS_MAX) {
      throw new InvalidQueryException("a sort has at most " + Sort.PATHS_MAX + " paths");
    }
    List<Key> longer = new ArrayList<>(keys);
    longer.add(key);
    return new SortOrder(List.copyOf(longer), values, metadata);
  }

  /** Returns a copy with the order of a query. A collation of this sort takes precedence. */
  public SortOrder withValues(QueryOrder order) {
    return new SortOrder(
        keys,
        new QueryOrder(values.strings().or(order::strings), order.usesWrittenOrder()),
        metadata);
  }

  public SortOrder withCollation(Optional<Comparator<String>> strings) {
    return new SortOrder(keys, new QueryOrder(strings, values.usesWrittenOrder()), metadata);
  }

  public SortOrder withMetadata(Function<Value, Row> source) {
    return keys.contains(Key.SCORE) ? new SortOrder(keys, values, source) : this;
  }

  /**
   * Returns the sort paths in order, up to and including {@code last}. The caller passes a path
   * after which further paths cannot affect the order.
   */
  public List<FieldPath> pathsUpTo(FieldPath last) {
    List<FieldPath> paths = new ArrayList<>();
    for (Key key : keys) {
      paths.add(key.path());
      if (key.path().equals(last)) {
        break;
      }
    }
    return paths;
  }

  public boolean isById() {
    return keys.isEmpty();
  }

  /** Returns true if every path is sorted in ascending order. */
  public boolean isAllAscending() {
    return keys.stream().allMatch(Key::isAscending);
  }

  /** Returns a total order of documents, in which ties are broken by {@code _id}. */
  public Comparator<Document> comparator() {
    return Comparator.comparing(this::keysOf, this::compareRows);
  }

  /**
   * Returns a buffer that selects the first rows in the order of {@link #comparator}.
   *
   * @param mayShareValues false if each row was read from the store
   */
  public SortBuffer<BufferedRow> buffer(long limit, boolean mayShareValues) {
    return SortBuffer.encoding(this::compareRows, limit, MEMORY_USE, mayShareValues);
  }

  /** Compares two results of {@link #withKeys} in the order of {@link #comparator}. */
  public int compareRows(BufferedRow left, BufferedRow right) {
    int order = compareKeys(left.keys(), right.keys());
    return order != 0
        ? order
        : new QueryOrder(Optional.empty(), values.usesWrittenOrder())
            .compare(left.keys().get(keys.size()), right.keys().get(keys.size()));
  }

  /** Returns a stored document with its keys. */
  public BufferedRow keysOf(Document document) {
    return withKeys(metadata.apply(document.toValue()));
  }

  /** Compares two documents. Returns 0 if the documents are equal at all sort paths. */
  public int compare(Document left, Document right) {
    return compareKeys(keysOf(left).keys(), keysOf(right).keys());
  }

  public int compareKeys(List<Value> left, List<Value> right) {
    for (int i = 0; i < keys.size(); i++) {
      int order = values.compare(left.get(i), right.get(i));
      if (order != 0) {
        return keys.get(i).isAscending() ? order : -order;
      }
    }
    return 0;
  }

  /** Returns a row with its sort keys, followed by its {@code _id}. */
  public BufferedRow withKeys(Row row) {
    List<Value> found = new ArrayList<>(keys.size() + 1);
    for (Key key : keys) {
      found.add(key.equals(Key.SCORE) ? row.requireScore() : sortValue(key, row.value()));
    }
    found.add(Fields.get(row.value(), FieldPath.ID));
    return new BufferedRow(found, row);
  }

  private Value sortValue(Key key, Value document) {
    Optional<PathView> view = key.view();
    PathValues found =
        PathValues.of(key.path(), view.isPresent() ? view.get().read(document) : document);
    List<Value> candidates = new ArrayList<>();
    for (Value value : found.values()) {
      if (value instanceof Value.ListValue list) {
        // An empty list sorts before null.
        candidates.addAll(list.values().isEmpty() ? List.of(Missing.VALUE) : list.values());
      } else {
        candidates.add(value);
      }
    }
    if (candidates.isEmpty()
        || (found.isMissing()
            && key.path().parts().stream().allMatch(part -> FieldPath.index(part).isEmpty()))) {
      candidates.add(Value.NULL);
    }
    if (view.isPresent()) {
      candidates.replaceAll(view.get()::toSortKey);
    }
    return key.isAscending()
        ? Collections.min(candidates, values)
        : Collections.max(candidates, values);
  }

  /** Returns this order for a query that omits the documents for which a lift fails. */
  public SortOrder toleratingUnreadable() {
    return new SortOrder(
        keys.stream()
            .map(key -> new Key(key.path, key.isAscending, key.view.map(PathView::orStored)))
            .toList(),
        values,
        metadata);
  }
}
