package dev.pleach.replica.internal;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import java.util.List;
import java.util.stream.Stream;

/**
 * Selects the documents of one scope that match any of some filters or have one of some names.
 *
 * @param filters the filters in the encoding of a {@link FilterEvaluator}
 * @param names the original names, which also select the documents that replace erased documents
 */
public record DocumentSelection(List<Value.ByteString> filters, List<DocumentName> names) {
  public static final int FILTERS_MAX = 256;

  /** The maximum total size of the filters, in bytes. */
  public static final int FILTER_BYTES_MAX = 128 << 10;

  public static final int NAMES_MAX = 16_384;
  public static final DocumentSelection NONE = new DocumentSelection(List.of(), List.of());

  /**
   * Removes duplicates.
   *
   * @throws IllegalArgumentException if a limit is exceeded
   */
  public DocumentSelection {
    filters = filters.stream().distinct().toList();
    names = names.stream().distinct().toList();
    requireWithinLimits(filters, names.size());
  }

  /** Throws an {@link IllegalArgumentException} if a selection would exceed a limit. */
  public static void requireWithinLimits(List<Value.ByteString> filters, int nameCount) {
    require(filters.size(), FILTERS_MAX, "filters");
    require(
        filters.stream().mapToInt(Value.ByteString::length).sum(),
        FILTER_BYTES_MAX,
        "bytes of filters");
    require(nameCount, NAMES_MAX, "ids");
  }

  private static void require(int count, int max, String unit) {
    if (count > max) {
      throw new IllegalArgumentException(
          "the subscriptions and running queries of a collection may have "
              + max
              + " "
              + unit
              + ", but would have "
              + count
              + "; select the documents by a common field instead");
    }
  }

  /** Returns the selection of all documents that this selection or another one selects. */
  public DocumentSelection union(DocumentSelection other) {
    return new DocumentSelection(
        Stream.concat(filters.stream(), other.filters.stream()).toList(),
        Stream.concat(names.stream(), other.names.stream()).toList());
  }
}
