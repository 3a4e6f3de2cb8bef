package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Backports;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Sort;
import dev.pleach.docdb.internal.store.RowCursor;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.OrderedKey;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One way to find the documents that may match a filter: a scan of an index, or a scan of the
 * documents in the order of their {@code _id}.
 *
 * @param index the index to scan; empty for a scan of the documents themselves
 * @param rows the rows to scan
 * @param ranges the key ranges, in ascending order, that contain the rows of documents that may
 *     match
 * @param listRanges the key ranges that contain the rows of documents with lists that may match;
 *     these rows are outside the sort order of the index
 * @param fixedPathCount the number of leading field paths that have the same value in all these
 *     rows
 * @param isSelective false if the ranges exclude no row
 */
record AccessPath(
    Optional<Index> index,
    RowCursor.Rows rows,
    List<KeyRange> ranges,
    List<KeyRange> listRanges,
    int fixedPathCount,
    boolean isSelective) {
  private static final List<FieldPath> ID = List.of(FieldPath.parse(Document.ID));
  private static final List<KeyRange> ANY = List.of(OrderedKey.ANY);

  /** Returns the access path that scans the documents themselves. */
  static AccessPath overDocuments(
      RowCursor.Rows rows, Map<FieldPath, List<List<KeyRange>>> requested) {
    return of(Optional.empty(), rows, new byte[0], ID, requested, List.of());
  }

  /**
   * Returns the access path that scans an index.
   *
   * @param hasLists whether the index may contain rows of documents with lists
   */
  static AccessPath overIndex(
      Index index,
      RowCursor.Rows rows,
      Map<FieldPath, List<List<KeyRange>>> requested,
      boolean hasLists) {
    List<KeyRange> first =
        requested.getOrDefault(ApiBridge.fieldPaths(index).get(0), List.of()).stream()
            .findFirst()
            .orElse(ANY);
    List<KeyRange> listRanges = new ArrayList<>();
    if (hasLists) {
      listRanges.addAll(withPrefix(new byte[] {IndexRows.LIST_ELEMENT}, first));
      listRanges.add(KeyRange.of(new byte[] {IndexRows.OVERSIZED_LIST}));
    }
    return of(
        Optional.of(index),
        rows,
        new byte[] {IndexRows.SINGLE},
        ApiBridge.fieldPaths(index),
        requested,
        listRanges);
  }

  private static AccessPath of(
      Optional<Index> index,
      RowCursor.Rows rows,
      byte[] kind,
      List<FieldPath> paths,
      Map<FieldPath, List<List<KeyRange>>> requested,
      List<KeyRange> listRanges) {
    ByteArrayOutputStream prefix = new ByteArrayOutputStream();
    Backports.writeBytes(prefix, kind);
    int fixedPathCount = 0;
    List<KeyRange> next = List.of();
    while (fixedPathCount < paths.size() && OrderedKey.canAppendPart(prefix.size())) {
      next = combine(requested.getOrDefault(paths.get(fixedPathCount), List.of()));
      if (next.size() != 1 || !next.get(0).isPoint()) {
        break;
      }
      Backports.writeBytes(prefix, next.get(0).from());
      next = List.of();
      fixedPathCount++;
      if (OrderedKey.isTruncated(prefix.toByteArray())) {
        break;
      }
    }
    byte[] start = prefix.toByteArray();
    boolean isSelective = fixedPathCount > 0 || !next.isEmpty();
    List<KeyRange> ranges =
        next.isEmpty() && start.length > 0 ? List.of(KeyRange.of(start)) : withPrefix(start, next);
    return new AccessPath(
        index, rows, ranges.isEmpty() ? ANY : ranges, listRanges, fixedPathCount, isSelective);
  }

  private static List<KeyRange> withPrefix(byte[] prefix, List<KeyRange> ranges) {
    return ranges.stream().map(range -> range.withPrefix(prefix)).toList();
  }

  /**
   * Combines the conditions that one value must satisfy into key ranges. Returns an empty list if
   * there are no conditions.
   */
  private static List<KeyRange> combine(List<List<KeyRange>> conditions) {
    List<KeyRange> combined = List.of();
    for (List<KeyRange> condition : conditions) {
      if (combined.isEmpty()) {
        combined = condition;
      } else if (combined.size() == 1 && condition.size() == 1) {
        combined = List.of(combined.get(0).intersect(condition.get(0)));
      } else if (condition.size() < combined.size() || combined.size() == 1) {
        combined = condition; // The other condition still applies, and is checked on each document.
      }
    }
    return combined;
  }

  /**
   * Returns the field paths that order the rows within the ranges: the paths that are not fixed,
   * followed by the {@code _id}.
   */
  private List<FieldPath> orderingPaths() {
    List<FieldPath> all = paths();
    return all.subList(Math.min(fixedPathCount, all.size()), all.size());
  }

  private List<FieldPath> paths() {
    List<FieldPath> all = new ArrayList<>(index.map(ApiBridge::fieldPaths).orElse(List.of()));
    all.addAll(ID);
    return all;
  }

  /** Returns the field paths of a sort, without the paths that are fixed. */
  private List<FieldPath> unfixedSortPaths(Sort sort) {
    List<FieldPath> unfixed = new ArrayList<>(ApiBridge.order(sort).pathsUpTo(ID.get(0)));
    unfixed.removeAll(paths().subList(0, fixedPathCount));
    return unfixed;
  }

  /**
   * Returns true if an ascending or descending scan returns the documents in the given sort order.
   */
  boolean providesOrder(Sort sort) {
    List<FieldPath> full = unfixedSortPaths(sort);
    boolean hasUniformDirection =
        full.isEmpty()
            || ApiBridge.order(sort).isAllAscending()
            || ApiBridge.order(sort).isAllDescending();
    if (!full.containsAll(ID)) {
      full.addAll(ID);
    }
    return ApiBridge.order(sort).usesIndexKeyOrder()
        && hasUniformDirection
        && (orderingPaths().isEmpty() || orderingPaths().equals(full))
        && listRanges.isEmpty();
  }

  /**
   * Returns the documents in a sort order for which {@link #providesOrder} returns true.
   *
   * @param requested the number of documents that the caller needs
   */
  Iterator<Document> inOrder(Sort sort, long requested) {
    List<FieldPath> unfixed = unfixedSortPaths(sort);
    RowCursor cursor =
        unfixed.isEmpty() || ApiBridge.order(sort).isAllAscending()
            ? scanAscending(ranges, sort)
            : RowCursor.descending(
                rows, ranges, fixedPathCount + unfixed.size(), ApiBridge.order(sort).comparator());
    return cursor.withExpectedCount(requested);
  }

  /** Returns the documents in an unspecified order. */
  Iterator<Document> inAnyOrder() {
    if (listRanges.isEmpty()) {
      return scanAscending(ranges, Sort.BY_ID);
    }
    Set<Value> seen = new HashSet<>();
    return Stream.concat(
            PlannedQuery.stream(scanAscending(ranges, Sort.BY_ID)),
            PlannedQuery.stream(scanAscending(listRanges, Sort.BY_ID))
                .filter(document -> seen.add(document.id().orElseThrow())))
        .iterator();
  }

  /** Returns the number of rows in the ranges, or {@code max} if there are more. */
  long rowCount(long max) {
    long[] count = {0};
    for (KeyRange range : Stream.concat(ranges.stream(), listRanges.stream()).toList()) {
      rows.view()
          .scan(
              range.from(),
              row -> count[0] < max && !range.endsBefore(row.key()) && ++count[0] < max);
    }
    return count[0];
  }

  private RowCursor scanAscending(List<KeyRange> keyRanges, Sort sort) {
    return RowCursor.ascending(rows, keyRanges, ApiBridge.order(sort).comparator());
  }
}
