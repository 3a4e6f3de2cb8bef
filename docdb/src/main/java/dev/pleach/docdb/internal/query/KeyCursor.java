package dev.pleach.docdb.internal.query;

import dev.pleach.dag.internal.Backports;
import dev.pleach.docdb.internal.limit.QueryCancellation;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.KeyRanges;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.replica.View;
import dev.pleach.replica.ViewRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the accepted rows of a scan in pages, with any combination of directions.
 *
 * <p>A page is read in the direction of one part. The rows with the same value of that part are a
 * group. Complete groups are filtered and sorted in memory. The last group may be incomplete, and
 * is read again with the bounds and the direction of the next part. Not thread-safe.
 */
final class KeyCursor {
  private static final int PAGE_ROWS_MAX = 1_024;
  private static final int PAGE_BYTES_MAX = 1 << 20;

  /**
   * Limits the product of the ranges of several parts. Beyond the limit, keys are filtered instead.
   */
  private static final int SEEKS_MAX = 4_096;

  /** The assumed number of groups in a range. */
  private static final int GROUPS = 64;

  /** After this many rejected keys of one group, a seek is faster than reading on. */
  private static final int REJECTED_MAX = 8;

  /**
   * Keys that share all parts before {@code part}. The scan has about {@code siblings} such ranges.
   */
  private record Pending(KeyRange keys, int part, int siblings, boolean isPoint, boolean hasGaps) {}

  /** The accepted rows, and the last key that was read if the range has not ended. */
  private record Page(List<ViewRow> rows, Optional<byte[]> lastKey) {}

  private final OrderedScan order;
  private final IndexScan scan;
  private final QueryStatistics statistics;
  private final int firstPageRows;
  private final Deque<Pending> pending = new ArrayDeque<>();
  private final Deque<ViewRow> buffer = new ArrayDeque<>();
  private byte[] skippedBelow = {};
  private long returned;
  private long cost;

  KeyCursor(OrderedScan order, int firstPageRows, QueryStatistics statistics) {
    this.order = order;
    this.scan = order.scan();
    this.firstPageRows = firstPageRows;
    this.statistics = statistics;
    enqueue(scan.segment().prefix(), 0, 1);
  }

  OrderedScan order() {
    return order;
  }

  /**
   * Returns the next row without consuming the row, or null at the end of the scan or of a trial.
   */
  @Nullable ViewRow peek() {
    while (buffer.isEmpty() && !pending.isEmpty() && !statistics.isTrialOver()) {
      buffer.addAll(step(Math.max(firstPageRows, 2 * returned)));
    }
    return statistics.isTrialOver() ? null : buffer.peek();
  }

  @Nullable ViewRow poll() {
    ViewRow row = peek();
    if (row != null) {
      buffer.remove();
      returned++;
    }
    return row;
  }

  /**
   * Returns the first key after the current group, whose prefix ends with the given part, or null
   * if there is none. The scan may not accept that key.
   */
  byte @Nullable [] keyAfter(byte[] group, int part) {
    for (ViewRow row : buffer) {
      if (!OrderedKey.startsWith(row.key(), group)) {
        return row.key();
      }
    }
    if (pending.isEmpty()) {
      return null;
    }
    KeyRange all =
        scan.bounds()
            .get(part)
            .span()
            .withPrefix(Arrays.copyOf(group, scan.segment().endOfParts(group, part)));
    boolean isDescending = order.isDescending(part);
    byte[] from = isDescending ? all.from() : OrderedKey.afterPrefix(group);
    byte[] below = isDescending ? group : all.below();
    List<byte[]> found = new ArrayList<>(1);
    return scan.segment()
        .view()
        .read(
            view -> {
              view.scanRange(from, below, isDescending, row -> !found.add(row.key()));
              return found.stream().findFirst();
            })
        .orElse(null);
  }

  /** Returns the number of keys and empty ranges that were read. */
  long cost() {
    return cost;
  }

  /** Buffers rows until the cost reaches a limit. Returns true if all rows are buffered. */
  boolean prefetch(long costMax) {
    while (!pending.isEmpty() && cost < costMax) {
      step(Math.max(REJECTED_MAX, costMax - cost))
          .forEach(row -> buffer.add(statistics.retain(row)));
    }
    return pending.isEmpty();
  }

  /** Skips the remaining keys with a prefix. All directions must be ascending. */
  void skip(byte[] prefix) {
    skippedBelow = OrderedKey.afterPrefix(prefix);
    while (!buffer.isEmpty() && OrderedKey.startsWith(buffer.element().key(), prefix)) {
      buffer.remove();
      returned /= 2; // Large groups need small pages.
    }
  }

  /** Consumes and counts the remaining rows. */
  long count() {
    long count = buffer.size();
    buffer.clear();
    while (!pending.isEmpty()) {
      Pending next = pending.element();
      if (!next.hasGaps && isUniformAfter(next.part)) {
        QueryCancellation.check();
        count +=
            scan.segment().view().read(view -> view.count(next.keys.from(), next.keys.below()));
        pending.remove();
      } else {
        count += step(PAGE_ROWS_MAX).size();
      }
    }
    return count;
  }

  private void enqueue(byte[] prefix, int part, int siblings) {
    KeyRanges bounds = scan.bounds().get(part);
    boolean hasGaps = siblings > 1 && bounds.ranges().size() > Math.max(1, SEEKS_MAX / siblings);
    List<KeyRange> ranges = hasGaps ? List.of(bounds.span()) : bounds.ranges();
    boolean isDescending = order.isDescending(part);
    for (int i = 0; i < ranges.size(); i++) {
      KeyRange range = ranges.get(isDescending ? i : ranges.size() - 1 - i);
      pending.push(
          new Pending(
              range.withPrefix(prefix), part, siblings * ranges.size(), range.isPoint(), hasGaps));
    }
  }

  /** Returns true if the later parts have no bounds and the direction of the given part. */
  private boolean isUniformAfter(int part) {
    for (int later = part + 1; later < scan.bounds().size(); later++) {
      if (scan.isBounded(later) || order.isDescending(later) != order.isDescending(part)) {
        return false;
      }
    }
    return true;
  }

  private List<ViewRow> step(long rowsWanted) {
    QueryCancellation.check();
    Pending range = pending.element();
    boolean isUniform = isUniformAfter(range.part);
    if (range.isPoint && !isUniform) {
      pending.remove();
      enqueue(range.keys.from(), range.part + 1, range.siblings);
      return List.of();
    }
    Page page =
        scan.segment().view().read(view -> new PageReader(range, isUniform, rowsWanted).read(view));
    pending.remove(); // A failed read leaves the cursor unchanged.
    page.lastKey.ifPresent(
        key -> {
          if (isUniform) {
            enqueueRest(range, new KeyRange(key, OrderedKey.next(key)));
          } else {
            deferGroup(range, key, page.rows);
          }
        });
    if (!isUniform) {
      page.rows.sort(this::compare);
    }
    return page.rows;
  }

  private void deferGroup(Pending range, byte[] key, List<ViewRow> rows) {
    byte[] group = groupOf(key, range.part);
    while (!rows.isEmpty() && OrderedKey.startsWith(rows.get(rows.size() - 1).key(), group)) {
      rows.remove(rows.size() - 1);
    }
    enqueueRest(range, KeyRange.of(group));
    if (scan.bounds().get(range.part).contains(scan.segment().part(key, range.part))) {
      enqueue(group, range.part + 1, GROUPS);
    }
  }

  private byte[] groupOf(byte[] key, int part) {
    return Arrays.copyOf(key, scan.segment().endOfParts(key, part + 1));
  }

  private void enqueueRest(Pending range, KeyRange last) {
    KeyRange rest =
        order.isDescending(range.part)
            ? new KeyRange(range.keys.from(), last.from())
            : new KeyRange(last.below(), range.keys.below());
    pending.push(new Pending(rest, range.part, range.siblings, false, range.hasGaps));
  }

  private int compare(ViewRow left, ViewRow right) {
    int at = Backports.mismatch(left.key(), right.key());
    if (at < 0) {
      return 0;
    }
    int part = 0;
    for (int end = scan.segment().endOfParts(left.key(), 1);
        end <= at;
        end = OrderedKey.endOfParts(left.key(), end, 1)) {
      part++;
    }
    int ascending = (left.key()[at] & 0xff) - (right.key()[at] & 0xff);
    return order.isDescending(part) ? -ascending : ascending;
  }

  /** Reads one page. Rows with the same key stay in one page. */
  private final class PageReader {
    private final Pending range;
    private final boolean isUniform;
    private final long rowsMax;
    private final List<ViewRow> rows = new ArrayList<>();
    private byte[] lastKey = {};
    private int keys;
    private int bytes;
    private int rejected;
    private boolean isFull;

    PageReader(Pending range, boolean isUniform, long rowsWanted) {
      this.range = range;
      this.isUniform = isUniform;
      this.rowsMax = Math.min(PAGE_ROWS_MAX, rowsWanted);
    }

    Page read(View view) {
      byte[] from =
          Backports.compareUnsigned(skippedBelow, range.keys.from()) > 0
              ? skippedBelow
              : range.keys.from();
      view.scanRange(from, range.keys.below(), order.isDescending(range.part), this::visit);
      statistics.keys += keys;
      cost += Math.max(1, keys);
      return new Page(rows, isFull ? Optional.of(lastKey) : Optional.empty());
    }

    private boolean visit(ViewRow row) {
      isFull =
          (keys >= rowsMax || bytes >= PAGE_BYTES_MAX || rejected >= REJECTED_MAX)
              && !Arrays.equals(row.key(), lastKey);
      if (isFull) {
        return false;
      }
      if ((isUniform && !range.hasGaps) || scan.accepts(row.key(), range.part)) {
        rows.add(row);
        bytes += row.value().length;
        rejected = 0;
      } else {
        rejected =
            !isUniform && OrderedKey.startsWith(lastKey, groupOf(row.key(), range.part))
                ? rejected + 1
                : 0;
      }
      keys++;
      lastKey = row.key();
      return true;
    }
  }
}
