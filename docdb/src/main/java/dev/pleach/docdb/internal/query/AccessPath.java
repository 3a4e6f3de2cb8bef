package dev.pleach.docdb.internal.query;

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
 * @param others the key ranges that contain the rows of documents with lists that may match; these
 *     rows are outside the sort order of the index
 * @param fixed the number of leading field paths that have the same value in all these rows
 * @param isNarrow false if the ranges exclude no row
 */
record AccessPath(
    Optional<Index> index,
    RowCursor.Rows rows,
    List<KeyRange> ranges,
    List<KeyRange> others,
    int fixed,
    boolean isNarrow) {
  private static final List<FieldPath> ID = List.of(FieldPath.parse(Document.ID));
  private static final List<KeyRange> ANY = List.of(OrderedKey.ANY);

  /** Returns the access path that scans the documents themselves. */
  static AccessPath direct(RowCursor.Rows rows, Map<FieldPath, List<List<KeyRange>>> wanted) {
    return of(Optional.empty(), rows, new byte[0], ID, wanted, List.of());
  }

  /**
   * Returns the access path that scans an index.
   *
   * @param hasLists whether the index may contain rows of documents with lists
   */
  static AccessPath by(
      Index index,
      RowCursor.Rows rows,
      Map<FieldPath, List<List<KeyRange>>> wanted,
      boolean hasLists) {
    List<KeyRange> first =
        wanted.getOrDefault(ApiBridge.fieldPaths(index).get(0), List.of()).stream()
            .findFirst()
            .orElse(ANY);
    List<KeyRange> others = new ArrayList<>();
    if (hasLists) {
      others.addAll(behind(new byte[] {IndexRows.SEVERAL}, first));
      others.add(KeyRange.of(new byte[] {IndexRows.MANY}));
    }
    return of(
        Optional.of(index),
        rows,
        new byte[] {IndexRows.SINGLE},
        ApiBridge.fieldPaths(index),
        wanted,
        others);
  }

  private static AccessPath of(
      Optional<Index> index,
      RowCursor.Rows rows,
      byte[] kind,
      List<FieldPath> paths,
      Map<FieldPath, List<List<KeyRange>>> wanted,
      List<KeyRange> others) {
    ByteArrayOutputStream prefix = new ByteArrayOutputStream();
    prefix.writeBytes(kind);
    int fixed = 0;
    List<KeyRange> next = List.of();
    while (fixed < paths.size() && OrderedKey.hasRoom(prefix.size())) {
      next = all(wanted.getOrDefault(paths.get(fixed), List.of()));
      if (next.size() != 1 || !next.get(0).isPoint()) {
        break;
      }
      prefix.writeBytes(next.get(0).from());
      next = List.of();
      fixed++;
      if (OrderedKey.isCut(prefix.toByteArray())) {
        break;
      }
    }
    byte[] start = prefix.toByteArray();
    boolean isNarrow = fixed > 0 || !next.isEmpty();
    List<KeyRange> ranges =
        next.isEmpty() && start.length > 0 ? List.of(KeyRange.of(start)) : behind(start, next);
    return new AccessPath(index, rows, ranges.isEmpty() ? ANY : ranges, others, fixed, isNarrow);
  }

  private static List<KeyRange> behind(byte[] prefix, List<KeyRange> ranges) {
    return ranges.stream().map(range -> range.behind(prefix)).toList();
  }

  /**
   * Combines the conditions that one value must satisfy into key ranges. Returns an empty list if
   * there are no conditions.
   */
  private static List<KeyRange> all(List<List<KeyRange>> conditions) {
    List<KeyRange> joined = List.of();
    for (List<KeyRange> condition : conditions) {
      if (joined.isEmpty()) {
        joined = condition;
      } else if (joined.size() == 1 && condition.size() == 1) {
        joined = List.of(joined.get(0).and(condition.get(0)));
      } else if (condition.size() < joined.size() || joined.size() == 1) {
        joined = condition; // The other condition still applies, and is checked on each document.
      }
    }
    return joined;
  }

  /**
   * Returns the field paths that order the rows within the ranges: the paths that are not fixed,
   * followed by the {@code _id}.
   */
  private List<FieldPath> order() {
    List<FieldPath> all = paths();
    return all.subList(Math.min(fixed, all.size()), all.size());
  }

  private List<FieldPath> paths() {
    List<FieldPath> all = new ArrayList<>(index.map(ApiBridge::fieldPaths).orElse(List.of()));
    all.addAll(ID);
    return all;
  }

  /** Returns the field paths of a sort, without the paths that are fixed. */
  private List<FieldPath> open(Sort sort) {
    List<FieldPath> open = new ArrayList<>(ApiBridge.order(sort).pathsUpTo(ID.get(0)));
    open.removeAll(paths().subList(0, fixed));
    return open;
  }

  /**
   * Returns true if an ascending or descending scan returns the documents in the given sort order.
   */
  boolean isIn(Sort sort) {
    List<FieldPath> full = open(sort);
    boolean isOneWay =
        full.isEmpty()
            || ApiBridge.order(sort).isAllAscending()
            || ApiBridge.order(sort).isAllDescending();
    if (!full.containsAll(ID)) {
      full.addAll(ID);
    }
    return ApiBridge.order(sort).usesIndexKeyOrder()
        && isOneWay
        && (order().isEmpty() || order().equals(full))
        && others.isEmpty();
  }

  /**
   * Returns the documents in a sort order for which {@link #isIn} returns true.
   *
   * @param wanted the number of documents that the caller needs
   */
  Iterator<Document> inOrder(Sort sort, long wanted) {
    List<FieldPath> open = open(sort);
    RowCursor walk =
        open.isEmpty() || ApiBridge.order(sort).isAllAscending()
            ? walkUp(ranges, sort)
            : RowCursor.down(rows, ranges, fixed + open.size(), ApiBridge.order(sort).comparator());
    return walk.expecting(wanted);
  }

  /** Returns the documents in an unspecified order. */
  Iterator<Document> inAnyOrder() {
    if (others.isEmpty()) {
      return walkUp(ranges, Sort.BY_ID);
    }
    Set<Value> seen = new HashSet<>();
    return Stream.concat(
            Query.stream(walkUp(ranges, Sort.BY_ID)),
            Query.stream(walkUp(others, Sort.BY_ID))
                .filter(document -> seen.add(document.id().orElseThrow())))
        .iterator();
  }

  /** Returns the number of rows in the ranges, or {@code max} if there are more. */
  long rowCount(long max) {
    long[] count = {0};
    for (KeyRange range : Stream.concat(ranges.stream(), others.stream()).toList()) {
      rows.view()
          .scan(
              range.from(),
              row -> count[0] < max && !range.isBefore(row.key()) && ++count[0] < max);
    }
    return count[0];
  }

  private RowCursor walkUp(List<KeyRange> some, Sort sort) {
    return RowCursor.up(rows, some, ApiBridge.order(sort).comparator());
  }
}
