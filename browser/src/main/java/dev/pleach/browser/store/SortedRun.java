package dev.pleach.browser.store;

import java.util.ArrayList;
import java.util.List;

/**
 * A sorted run of the LSM tree: segments in key order, with each key in at most one segment.
 *
 * @param isDraining true while the run is being merged into the next older run, smallest keys first
 */
record SortedRun(List<Segment> segments, boolean isDraining) {
  SortedRun {
    segments = List.copyOf(segments);
  }

  static SortedRun of(List<Segment> segments) {
    return new SortedRun(segments, false);
  }

  long bytes() {
    return segments.stream().mapToLong(Segment::dataBytes).sum();
  }

  long freed() {
    return segments.stream().mapToLong(Segment::freed).sum();
  }

  /**
   * Returns the index of the only segment that can contain a key, or -1 if the key precedes the
   * first segment.
   */
  int floor(byte[] key) {
    int low = 0;
    int high = segments.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Keys.compare(segments.get(middle).first(), key) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /**
   * Returns the segments from a key onwards. One of the segments must contain the key. The first
   * returned segment excludes its smaller keys.
   */
  List<Segment> from(byte[] key) {
    int at = floor(key);
    List<Segment> rest = new ArrayList<>(segments.subList(at, segments.size()));
    rest.set(0, rest.get(0).from(key));
    return rest;
  }
}
