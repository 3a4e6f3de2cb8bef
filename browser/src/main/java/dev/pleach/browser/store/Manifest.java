package dev.pleach.browser.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The list of the runs and the log that make up the store.
 *
 * @param number the sequence number 1, 2, ...; the manifest with the greatest number is the current
 *     one
 * @param log the number of the log, which is the number of the manifest with which the log started
 * @param runs the runs, newest first
 */
record Manifest(long number, long log, List<SortedRun> runs) {
  private static final int NUMBERS_BYTES = 2 * Long.BYTES + Integer.BYTES;
  private static final int RUN_BYTES = 1 + Integer.BYTES;
  private static final int SEGMENT_BYTES = Short.BYTES + 4 * Integer.BYTES + Long.BYTES;

  Manifest {
    runs = runs.stream().filter(run -> !run.segments().isEmpty()).toList();
  }

  /** Returns the next manifest, with the given runs and the same log. */
  Manifest with(List<SortedRun> changed) {
    return new Manifest(number + 1, log, changed);
  }

  /** Returns the next manifest, with the given runs and a new log. */
  Manifest withNewLog(List<SortedRun> changed) {
    return new Manifest(number + 1, number + 1, changed);
  }

  byte[] bytes() {
    int length = NUMBERS_BYTES;
    for (SortedRun run : runs) {
      length += RUN_BYTES;
      for (Segment segment : run.segments()) {
        length += SEGMENT_BYTES + segment.first().length;
      }
    }
    ByteBuffer out = ByteBuffer.allocate(length);
    out.putLong(number).putLong(log).putInt(runs.size());
    for (SortedRun run : runs) {
      out.put((byte) (run.isDraining() ? 1 : 0)).putInt(run.segments().size());
      run.segments().forEach(segment -> put(out, segment));
    }
    return out.array();
  }

  private static void put(ByteBuffer out, Segment segment) {
    out.putShort((short) segment.first().length).put(segment.first());
    out.putInt(segment.slot()).putInt(segment.dataBytes()).putInt(segment.indexBytes());
    out.putInt(segment.checksum()).putLong(segment.freed());
  }

  static Manifest of(ByteBuffer in) {
    long number = in.getLong();
    long log = in.getLong();
    List<SortedRun> runs = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      boolean isDraining = in.get() == 1;
      List<Segment> segments = new ArrayList<>();
      for (int more = in.getInt(); more > 0; more--) {
        segments.add(segment(in));
      }
      runs.add(new SortedRun(segments, isDraining));
    }
    return new Manifest(number, log, runs);
  }

  private static Segment segment(ByteBuffer in) {
    byte[] first = new byte[in.getShort() & 0xffff];
    in.get(first);
    return new Segment(first, in.getInt(), in.getInt(), in.getInt(), in.getInt(), in.getLong());
  }
}
