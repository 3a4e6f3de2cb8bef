package dev.pleach.docdb.internal.query;

import dev.pleach.dag.Value;
import dev.pleach.docdb.internal.expression.SortOrder;
import dev.pleach.docdb.internal.value.KeyRange;
import dev.pleach.docdb.internal.value.KeyRanges;
import dev.pleach.docdb.internal.value.OrderedKey;
import dev.pleach.docdb.internal.value.PathKeys;
import dev.pleach.docdb.internal.value.PathView;
import dev.pleach.docdb.internal.value.QueryOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A scan with the directions in which its key parts follow a sort.
 *
 * @param directions for each leading part, 1 for ascending, -1 for descending, or 0 if the part is
 *     the same in all keys
 * @param isComplete whether these parts determine the whole order; otherwise the documents that are
 *     equal in these parts must be sorted
 * @param rounded the part at which a mapped class may read neighboring keys as equal values. The
 *     documents with such keys must be sorted
 */
record OrderedScan(
    IndexScan scan, List<Integer> directions, boolean isComplete, Optional<RoundedPart> rounded) {
  private static final Value FIRST_TEXT = Value.of("");

  /** The keys of all strings and of the types that sort after strings. */
  private static final KeyRanges FROM_TEXT =
      KeyRanges.of(new KeyRange(OrderedKey.bracketOf(FIRST_TEXT), OrderedKey.ANY.below()));

  /** A part of the keys, and the view through which the sort reads that part. */
  record RoundedPart(int index, PathView view) {}

  /** Returns a scan for a query that accepts any order. */
  static OrderedScan unordered(IndexScan scan) {
    return new OrderedScan(scan, List.of(), true, Optional.empty());
  }

  /**
   * Matches a scan with a sort. A list of values before the sorted paths becomes one scan for each
   * value, up to {@code scansMax}, and the caller merges these scans.
   */
  static List<OrderedScan> of(IndexScan scan, SortOrder sort, int scansMax) {
    OrderedScan whole = match(scan, sort);
    int next = whole.directions.size();
    if (whole.isComplete || whole.rounded.isPresent() || next == scan.bounds().size()) {
      return List.of(whole);
    }
    List<IndexScan> byConstant = whole.hasOrder() ? List.of() : splitByConstant(scan, next, sort);
    if (byConstant.size() > 1 && byConstant.size() <= scansMax) {
      return byConstant.stream()
          .flatMap(one -> of(one, sort, scansMax / byConstant.size()).stream())
          .toList();
    }
    KeyRanges values = scan.bounds().get(next);
    // A value may have a range of other stored forms on each side, which is usually empty.
    long points = values.ranges().stream().filter(KeyRange::isPoint).count();
    if (values.ranges().size() > Math.min(scansMax, 3 * points)) {
      return List.of(whole);
    }
    List<OrderedScan> split = new ArrayList<>();
    scan.split(next).forEach(one -> split.addAll(of(one, sort, scansMax / values.ranges().size())));
    return split.stream().anyMatch(one -> one.isComplete || (one.hasOrder() && !whole.hasOrder()))
        ? split
        : List.of(whole);
  }

  /**
   * An index orders the constants of an enum by name. If a sort has an enum at a part, this method
   * returns one scan for each constant, and up to two scans for the other values.
   */
  private static List<IndexScan> splitByConstant(IndexScan scan, int part, SortOrder sort) {
    IndexSegment segment = scan.segment();
    List<IndexScan> scans = new ArrayList<>();
    KeyRanges rest = scan.bounds().get(part);
    for (SortOrder.Key key : sort.keys()) {
      if (key.view().isPresent()
          && key.path().equals(segment.paths().get(part))
          && segment.shapes().get(part) == PathKeys.Shape.SINGLE
          && segment.orderOf(part).strings().isEmpty()) {
        for (Value constant : key.view().get().constants()) {
          KeyRanges point = KeyRanges.startingWith(OrderedKey.of(constant));
          if (rest.containsAll(point)) {
            scans.add(scan.withBounds(part, point));
            rest = rest.intersect(point.complement());
          }
        }
      }
    }
    for (KeyRanges side :
        scans.isEmpty() ? List.<KeyRanges>of() : List.of(FROM_TEXT, FROM_TEXT.complement())) {
      KeyRanges others = rest.intersect(side);
      if (!others.isEmpty()) {
        scans.add(scan.withBounds(part, others));
      }
    }
    return scans;
  }

  /**
   * Returns a value before which the first key of the sort places no document of this scan. Returns
   * empty unless that key is an enum whose position follows from the bounds.
   */
  Optional<Value> start(SortOrder sort) {
    PathView view = sort.isById() ? null : sort.keys().get(0).view().orElse(null);
    IndexSegment segment = scan.segment();
    int part = view == null ? -1 : segment.paths().indexOf(sort.keys().get(0).path());
    if (view == null
        || part < 0
        || view.constants().isEmpty()
        || segment.shapes().get(part) != PathKeys.Shape.SINGLE
        || segment.orderOf(part).strings().isPresent()) {
      return Optional.empty();
    }
    KeyRanges keys = scan.bounds().get(part);
    if (view.keepsOrderOf(keys, sort.values())) {
      return OrderedKey.decodeText(keys.span().from())
          .filter(view.constants()::contains)
          .map(view::toSortKey);
    }
    // A constant sorts as a number, so any other string sorts after all constants.
    boolean followsConstants =
        sort.keys().get(0).isAscending()
            && view.replaced() == PathView.Replaced.NOTHING_ELSE
            && view.path().parts().size() == 1
            && FROM_TEXT.containsAll(keys)
            && view.constants().stream().noneMatch(one -> keys.contains(OrderedKey.of(one)));
    return followsConstants ? Optional.of(FIRST_TEXT) : Optional.empty();
  }

  private static OrderedScan match(IndexScan scan, SortOrder sort) {
    List<Integer> directions = new ArrayList<>();
    Optional<RoundedPart> rounded = Optional.empty();
    for (SortOrder.Key key : sort.keys()) {
      int part = scan.segment().paths().indexOf(key.path());
      boolean isRounded =
          key.view().filter(view -> view.replaced() == PathView.Replaced.ROUNDED).isPresent()
              && part >= 0
              && scan.segment().shapes().get(part) == PathKeys.Shape.SINGLE
              && !scan.bounds().get(part).isPoint();
      if ((isRounded && rounded.isPresent()) || !matchKey(scan, key, sort.values(), directions)) {
        return new OrderedScan(scan, directions, false, rounded);
      }
      rounded = isRounded ? key.view().map(view -> new RoundedPart(part, view)) : rounded;
      if (key.path().equals(IndexSegment.ID) && sort.values().strings().isEmpty() && !isRounded) {
        return new OrderedScan(scan, directions, true, rounded);
      }
    }
    boolean isComplete =
        matchKey(scan, new SortOrder.Key(IndexSegment.ID, true), QueryOrder.SIMPLE, directions);
    return new OrderedScan(scan, directions, isComplete, rounded);
  }

  /** Returns true if the sort may find two keys equal up to and including the rounded part. */
  boolean mayTie(byte[] left, byte[] right) {
    RoundedPart part = rounded.orElseThrow();
    IndexSegment segment = scan.segment();
    return OrderedKey.startsWith(right, Arrays.copyOf(left, segment.endOfParts(left, part.index)))
        && part.view.mayReadAsEqual(
            segment.part(left, part.index), segment.part(right, part.index));
  }

  /** Appends the directions up to the part that sorts by a key. Returns false if no part does. */
  private static boolean matchKey(
      IndexScan scan, SortOrder.Key key, QueryOrder order, List<Integer> directions) {
    IndexSegment segment = scan.segment();
    int part = segment.paths().indexOf(key.path());
    boolean isUsable = part >= 0 && followsKeys(scan, part, key, order);
    if (isUsable
        && scan.bounds().get(part).isPoint()
        && !OrderedKey.isTruncated(scan.bounds().get(part).span().from())) {
      return true;
    }
    while (directions.size() < segment.partCount()) {
      if (isUsable && directions.size() == part) {
        directions.add(key.isAscending() ? 1 : -1);
        return true;
      }
      if (!scan.bounds().get(directions.size()).isPoint()) {
        return false;
      }
      directions.add(0);
    }
    return false;
  }

  /** Returns true if the order of one part of the keys is the order of a sort key. */
  private static boolean followsKeys(
      IndexScan scan, int part, SortOrder.Key key, QueryOrder order) {
    Optional<PathView> view = key.view();
    return switch (scan.segment().shapes().get(part)) {
      case MISSING, NULL -> view.isEmpty() || view.get().defaults() == PathView.Defaults.UNIFORM;
      case SINGLE ->
          scan.segment().orderOf(part).strings().equals(order.strings())
              && (view.isEmpty() || view.get().keepsOrderOf(scan.bounds().get(part), order));
      case INSIDE_LIST, LIST, OMITTED -> false;
    };
  }

  /** Returns true if the first results are known before the whole scan is read. */
  boolean hasOrder() {
    return isComplete || directions.contains(1) || directions.contains(-1);
  }

  /**
   * Returns the direction in which a part is read. A part without a direction follows the previous
   * part.
   */
  boolean isDescending(int part) {
    for (int i = Math.min(part, directions.size() - 1); i >= 0; i--) {
      if (directions.get(i) != 0) {
        return directions.get(i) < 0;
      }
    }
    return false;
  }

  /**
   * Returns the start of a key that determines its position in the sort, or empty if no other
   * document has this position.
   */
  Optional<byte[]> tiePrefix(byte[] key) {
    int end = scan.segment().prefix().length;
    for (int direction : directions) {
      end = OrderedKey.endOfParts(key, end, 1);
      if (direction != 0 && key[end - 1] != 0) {
        return Optional.of(Arrays.copyOf(key, end)); // The part is truncated.
      }
    }
    return isComplete && end == key.length
        ? Optional.empty()
        : Optional.of(Arrays.copyOf(key, end));
  }
}
