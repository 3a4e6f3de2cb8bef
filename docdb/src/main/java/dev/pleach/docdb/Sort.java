package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * An order of documents by one or more paths. What is missing sorts as null; a list sorts by its
 * least element upwards and by its greatest downwards. Types sort as null, numbers, text, maps,
 * lists, bytes, links, false, true, UUIDs, ObjectIds, dates. Documents that are equal by all paths
 * stay in the order of their {@code _id}.
 *
 * <p>An immutable value.
 */
public final class Sort {
  /** Paths in one order. */
  public static final int PATHS_MAX = 32;

  /** The order by {@code _id}. */
  public static final Sort BY_ID = new Sort(List.of(), DocumentOrder.INSTANCE);

  private record Key(FieldPath path, boolean isAscending) {}

  private final List<Key> keys;
  private final Comparator<Value> values;

  private Sort(List<Key> keys, Comparator<Value> values) {
    this.values = values;
    this.keys = List.copyOf(keys);
    if (keys.size() > PATHS_MAX) {
      throw new InvalidQueryException("a sort has at most " + PATHS_MAX + " paths");
    }
  }

  /** Returns the order in which values sort, for whoever has values in hand. */
  public static Comparator<Value> ofValues() {
    return DocumentOrder.INSTANCE;
  }

  /** Returns the order by a path, least first. */
  public static Sort ascending(String path) {
    return BY_ID.thenAscending(path);
  }

  /** Returns the order by a path, greatest first. */
  public static Sort descending(String path) {
    return BY_ID.thenDescending(path);
  }

  /** Returns this order, ties broken by a path, least first. */
  public Sort thenAscending(String path) {
    return then(new Key(FieldPath.parse(path), true));
  }

  /** Returns this order, ties broken by a path, greatest first. */
  public Sort thenDescending(String path) {
    return then(new Key(FieldPath.parse(path), false));
  }

  private Sort then(Key key) {
    List<Key> longer = new ArrayList<>(keys);
    longer.add(key);
    return new Sort(longer, values);
  }

  /**
   * Returns this order with the texts at all its paths as a language sorts them, by {@link
   * java.text.Collator}: in German Äpfel, Birnen, Zucker; in Swedish Äpfel last. Without it texts
   * sort by code points. No index serves such an order, and filters are not affected. The rules are
   * those of the runtime, which takes its general ones for a language that it does not know.
   */
  public Sort in(Locale language) {
    return new Sort(keys, new Collation(language));
  }

  /** Returns true if keys of rows can be in this order: theirs is by code points. */
  boolean isOfKeys() {
    return keys.isEmpty() || values instanceof DocumentOrder;
  }

  /**
   * Reads a JSON object of paths with 1 (ascending) or -1 (descending), in the order written:
   * {@code {"age": -1, "name": 1}}. It is read as text because a {@link Document} has an order of
   * its own.
   *
   * @throws InvalidJsonException if it is not such an object
   * @throws InvalidQueryException if a path is none
   */
  public static Sort parse(String json) {
    return Json.read(json, SortReader::read);
  }

  /**
   * As {@link #parse(String)}, of one path: {@code Document.of("age", -1)}. Several would have no
   * order among themselves.
   *
   * @throws InvalidQueryException if there is not one path with 1 or -1
   */
  public static Sort parse(Document order) {
    return ElementOrder.paths(order.toValue());
  }

  /** Returns the paths in turn, up to one behind which no others matter. */
  List<FieldPath> pathsTo(FieldPath last) {
    List<FieldPath> paths = new ArrayList<>();
    for (Key key : keys) {
      paths.add(key.path());
      if (key.path().equals(last)) {
        break;
      }
    }
    return paths;
  }

  boolean isById() {
    return keys.isEmpty();
  }

  /** Returns true if the least comes first by each path. */
  boolean isUp() {
    return keys.stream().allMatch(Key::isAscending);
  }

  /** Returns true if the greatest comes first by each path. */
  boolean isDown() {
    return keys.stream().noneMatch(Key::isAscending);
  }

  /** Returns the whole order, ties broken by the {@code _id}. */
  Comparator<Document> comparator() {
    return (left, right) -> {
      int order = compare(left, right);
      return order != 0
          ? order
          : DocumentOrder.INSTANCE.compare(
              left.id().orElse(Value.NULL), right.id().orElse(Value.NULL));
    };
  }

  /** Returns the order of two documents; 0 if no path tells them apart. */
  int compare(Document left, Document right) {
    return compare(left.toValue(), right.toValue());
  }

  /** As {@link #compare(Document, Document)}, of any values. */
  int compare(Value left, Value right) {
    for (Key key : keys) {
      int order = values.compare(sortValue(key, left), sortValue(key, right));
      if (order != 0) {
        return key.isAscending() ? order : -order;
      }
    }
    return 0;
  }

  private Value sortValue(Key key, Value document) {
    PathValues found = PathValues.of(key.path(), document);
    List<Value> all = new ArrayList<>();
    for (Value value : found.values()) {
      if (value instanceof Value.ListValue list && !list.values().isEmpty()) {
        all.addAll(list.values());
      } else {
        all.add(value);
      }
    }
    return all.stream().min(key.isAscending() ? values : values.reversed()).orElse(Value.NULL);
  }
}
