package dev.pleach.replica.internal.feature.remote;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/**
 * A set of mostly consecutive numbers, stored as ranges. The encoding is the first and last number
 * of each range (8 bytes each), in ascending order.
 */
final class RangeSet {
  private final TreeMap<Long, Long> lastByFirst = new TreeMap<>();

  static RangeSet read(byte[] bytes) {
    RangeSet ranges = new RangeSet();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    while (in.hasRemaining()) {
      ranges.lastByFirst.put(in.getLong(), in.getLong());
    }
    return ranges;
  }

  byte[] toBytes() {
    ByteBuffer out = ByteBuffer.allocate(2 * Long.BYTES * lastByFirst.size());
    lastByFirst.forEach((first, last) -> out.putLong(first).putLong(last));
    return out.array();
  }

  boolean contains(long number) {
    Map.Entry<Long, Long> before = lastByFirst.floorEntry(number);
    return before != null && before.getValue() >= number;
  }

  /** Returns the smallest positive number that is not in the set. */
  long firstMissing() {
    Long last = lastByFirst.get(1L);
    return last == null ? 1 : last + 1;
  }

  void add(long first, long last) {
    long from = first;
    long to = last;
    Map.Entry<Long, Long> near = lastByFirst.floorEntry(to + 1);
    while (near != null && near.getValue() >= from - 1) {
      from = Math.min(from, near.getKey());
      to = Math.max(to, near.getValue());
      lastByFirst.remove(near.getKey());
      near = lastByFirst.floorEntry(to + 1);
    }
    lastByFirst.put(from, to);
  }
}
