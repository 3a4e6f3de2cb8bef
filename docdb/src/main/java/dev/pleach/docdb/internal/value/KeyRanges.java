package dev.pleach.docdb.internal.value;

import dev.pleach.dag.internal.Backports;
import java.util.ArrayList;
import java.util.List;

/** A set of {@link OrderedKey} parts, as sorted ranges that do not touch each other. Immutable. */
public final class KeyRanges {
  public static final KeyRanges NONE = new KeyRanges(List.of());

  /** The parts of all values. */
  public static final KeyRanges VALUES = of(OrderedKey.ANY);

  /** The parts of all values, and the placeholders of {@link PathKeys}. */
  public static final KeyRanges ALL = of(new KeyRange(new byte[] {2}, OrderedKey.ANY.below()));

  private final List<KeyRange> ranges;

  private KeyRanges(List<KeyRange> ranges) {
    this.ranges = ranges;
  }

  public static KeyRanges of(KeyRange range) {
    return range.isEmpty() ? NONE : new KeyRanges(List.of(range));
  }

  /** Returns the union of ranges in any order. */
  public static KeyRanges of(List<KeyRange> ranges) {
    List<KeyRange> sorted = new ArrayList<>(ranges);
    sorted.removeIf(KeyRange::isEmpty);
    sorted.sort((one, other) -> Backports.compareUnsigned(one.from(), other.from()));
    List<KeyRange> merged = new ArrayList<>();
    for (KeyRange range : sorted) {
      int last = merged.size() - 1;
      if (last < 0 || Backports.compareUnsigned(merged.get(last).below(), range.from()) < 0) {
        merged.add(range);
      } else if (merged.get(last).endsBefore(range.below())) {
        merged.set(last, new KeyRange(merged.get(last).from(), range.below()));
      }
    }
    return new KeyRanges(merged);
  }

  public static KeyRanges startingWith(byte[] prefix) {
    return of(KeyRange.of(prefix));
  }

  /** Returns the ranges in ascending order. The caller must not modify the list. */
  public List<KeyRange> ranges() {
    return ranges;
  }

  public boolean isEmpty() {
    return ranges.isEmpty();
  }

  public boolean isPoint() {
    return ranges.size() == 1 && ranges.get(0).isPoint();
  }

  public boolean hasOnlyPoints() {
    for (KeyRange range : ranges) {
      if (!range.isPoint()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the smallest range that contains this set, which must not be empty. */
  public KeyRange span() {
    return new KeyRange(ranges.get(0).from(), ranges.get(ranges.size() - 1).below());
  }

  public KeyRanges union(KeyRanges other) {
    List<KeyRange> all = new ArrayList<>(ranges);
    all.addAll(other.ranges);
    return of(all);
  }

  public KeyRanges complement() {
    List<KeyRange> gaps = new ArrayList<>();
    byte[] from = ALL.span().from();
    for (KeyRange range : ranges) {
      gaps.add(new KeyRange(from, range.from()));
      from = range.below();
    }
    gaps.add(new KeyRange(from, ALL.span().below()));
    gaps.removeIf(KeyRange::isEmpty);
    return new KeyRanges(gaps);
  }

  public KeyRanges intersect(KeyRanges other) {
    if (other.isEmpty() || encloses(other.span())) {
      return other;
    }
    List<KeyRange> common = new ArrayList<>();
    int i = 0;
    int j = 0;
    while (i < ranges.size() && j < other.ranges.size()) {
      KeyRange left = ranges.get(i);
      KeyRange right = other.ranges.get(j);
      boolean leftEndsFirst = left.endsBefore(right.below());
      KeyRange overlap =
          new KeyRange(
              Backports.compareUnsigned(left.from(), right.from()) > 0 ? left.from() : right.from(),
              leftEndsFirst ? left.below() : right.below());
      if (!overlap.isEmpty()) {
        common.add(overlap);
      }
      if (leftEndsFirst) {
        i++;
      } else {
        j++;
      }
    }
    return new KeyRanges(common);
  }

  public boolean contains(byte[] part) {
    return indexOf(part) >= 0;
  }

  public boolean containsAll(KeyRanges other) {
    for (KeyRange range : other.ranges) {
      if (!encloses(range)) {
        return false;
      }
    }
    return true;
  }

  private boolean encloses(KeyRange range) {
    int index = indexOf(range.from());
    return index >= 0 && range.endsBefore(ranges.get(index).below());
  }

  private int indexOf(byte[] part) {
    int low = 0;
    int high = ranges.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      KeyRange range = ranges.get(middle);
      if (range.endsBefore(part)) {
        low = middle + 1;
      } else if (Backports.compareUnsigned(part, range.from()) < 0) {
        high = middle;
      } else {
        return middle;
      }
    }
    return -1;
  }
}
