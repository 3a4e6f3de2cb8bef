package dev.pleach.docdb;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.filter.Collation;
import dev.pleach.docdb.internal.filter.ElementOrder;
import dev.pleach.docdb.internal.filter.SortOrder;
import dev.pleach.docdb.internal.filter.SortReader;
import dev.pleach.docdb.internal.mapping.JsonReader;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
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

  private final SortOrder order;

  private Sort(List<SortOrder.Key> keys, Comparator<Value> values) {
    this.order = new SortOrder(List.copyOf(keys), values);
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
    return then(new SortOrder.Key(FieldPath.parse(path), true));
  }

  /** Returns this order, ties broken by a path, greatest first. */
  public Sort thenDescending(String path) {
    return then(new SortOrder.Key(FieldPath.parse(path), false));
  }

  private Sort then(SortOrder.Key key) {
    List<SortOrder.Key> longer = new ArrayList<>(order.keys());
    longer.add(key);
    return new Sort(longer, order.values());
  }

  /**
   * Returns this order with the texts at all its paths as a language sorts them, by {@link
   * java.text.Collator}: in German Äpfel, Birnen, Zucker; in Swedish Äpfel last. Without it texts
   * sort by code points. No index serves such an order, and filters are not affected. The rules are
   * those of the runtime, which takes its general ones for a language that it does not know.
   */
  public Sort in(Locale language) {
    return new Sort(order.keys(), new Collation(language));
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
    return JsonReader.read(json, SortReader::read);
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

  SortOrder order() {
    return order;
  }
}
