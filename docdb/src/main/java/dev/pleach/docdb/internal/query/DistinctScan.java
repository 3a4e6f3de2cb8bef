package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.internal.value.FieldPath;
import dev.pleach.docdb.internal.value.KeyRanges;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.PathValues;
import dev.pleach.replica.ViewRow;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the values of a path by reading one key for each value. Not thread-safe. */
final class DistinctScan {
  private DistinctScan() {}

  /** Returns true if the keys of a plan decide the filter, and contain all values of the path. */
  static boolean supports(Plan plan, FieldPath path) {
    return plan.isExact()
        && !plan.skipsKeys()
        && plan.scans().stream()
            .map(OrderedScan::scan)
            .allMatch(
                scan -> {
                  IndexSegment segment = scan.segment();
                  int part = segment.paths().indexOf(path);
                  return part >= 0
                      && segment.orderOf(part).strings().isEmpty()
                      && !(segment.shapes().get(part).isMultikey() && scan.isBounded(part));
                });
  }

  /** Returns the values, possibly with repetitions. */
  static Source<Value> values(Plan plan, FieldPath path, QueryExecution query) {
    return Source.concat(
        Source.of(plan.scans())
            .map(
                scan -> {
                  KeyCursor cursor = new KeyCursor(scan, 2, query.statistics());
                  return Source.concat(() -> next(cursor, path, query));
                }));
  }

  private static @Nullable Source<Value> next(
      KeyCursor cursor, FieldPath path, QueryExecution query) {
    ViewRow row = cursor.poll();
    if (row == null) {
      return null;
    }
    IndexSegment segment = cursor.order().scan().segment();
    int position = segment.paths().indexOf(path);
    byte[] part = segment.part(row.key(), position);
    if (segment.shapes().get(position) == PathKeys.Shape.OMITTED || OrderedKey.isTruncated(part)) {
      return Source.of(read(segment, row, path, query));
    }
    boolean isPlaceholder = !KeyRanges.VALUES.contains(part);
    // Only a document has the type of a number.
    List<Value> values =
        isPlaceholder
            ? List.of()
            : OrderedKey.decodeText(part)
                .map(List::of)
                .orElseGet(() -> read(segment, row, path, query));
    // After a concurrent change, the next document must provide the value.
    if (isPlaceholder
        || values.stream().anyMatch(value -> Arrays.equals(OrderedKey.of(value), part))) {
      cursor.skip(Arrays.copyOf(row.key(), segment.endOfParts(row.key(), position + 1)));
    }
    return Source.of(values);
  }

  private static List<Value> read(
      IndexSegment segment, ViewRow row, FieldPath path, QueryExecution query) {
    Document document = query.read(segment, row);
    return document == null || !query.filter().test(document)
        ? List.of()
        : PathValues.of(path, document.toValue()).elements();
  }
}
