package dev.pleach.docdb.internal.filter;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.value.DocumentOrder;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.PathValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The order that a {@link Sort} describes.
 *
 * @param keys the paths to compare, most significant first
 * @param values compares the values at those paths
 */
public record SortOrder(List<Key> keys, Comparator<Value> values) {
  public record Key(FieldPath path, boolean isAscending) {}

  /**
   * Returns true if index keys can provide this order. Index keys order strings by code point, not
   * by the rules of a language.
   */
  public boolean usesIndexKeyOrder() {
    return keys.isEmpty() || values instanceof DocumentOrder;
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

  /** Returns true if every path is sorted in descending order. */
  public boolean isAllDescending() {
    return keys.stream().noneMatch(Key::isAscending);
  }

  /** Returns a total order of documents, in which ties are broken by {@code _id}. */
  public Comparator<Document> comparator() {
    return (left, right) -> {
      int order = compare(left, right);
      return order != 0
          ? order
          : DocumentOrder.INSTANCE.compare(
              left.id().orElse(Value.NULL), right.id().orElse(Value.NULL));
    };
  }

  /** Compares two documents. Returns 0 if the documents are equal at all sort paths. */
  public int compare(Document left, Document right) {
    return compare(left.toValue(), right.toValue());
  }

  /** Compares two arbitrary values in the same way as {@link #compare(Document, Document)}. */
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
    List<Value> candidates = new ArrayList<>();
    for (Value value : found.values()) {
      if (value instanceof Value.ListValue list && !list.values().isEmpty()) {
        candidates.addAll(list.values());
      } else {
        candidates.add(value);
      }
    }
    return candidates.stream()
        .min(key.isAscending() ? values : values.reversed())
        .orElse(Value.NULL);
  }
}
