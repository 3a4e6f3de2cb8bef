package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.internal.codec.PagedPrefix;
import dev.pleach.crdt.internal.codec.StateCodec;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The segments of an event graph. After a restore from a checkpoint, the older segments are read on
 * demand.
 */
public final class SegmentList {
  private @Nullable PagedPrefix<Segment[]> stored;
  private int storedLength;

  /** The segments after the stored ones. */
  private Segment[] segments = new Segment[4];

  private int size;

  public SegmentList copy() {
    SegmentList copy = new SegmentList();
    copy.stored = stored;
    copy.storedLength = storedLength;
    copy.segments = segments.clone();
    copy.size = size;
    return copy;
  }

  public Segment get(int index) {
    return index >= storedLength ? segments[index - storedLength] : load(index);
  }

  private Segment load(int index) {
    return Objects.requireNonNull(stored).pageOf(index)[stored.offsetOf(index)];
  }

  /** Appends a segment, and returns its index. */
  public int add(Segment segment) {
    int at = size - storedLength;
    if (at == segments.length) {
      segments = Arrays.copyOf(segments, 2 * at + 4);
    }
    segments[at] = segment;
    return size++;
  }

  /** Removes a segment that was added after the last restore. */
  public void removeLast() {
    size--;
  }

  public void transfer(StateCodec codec) {
    PagedPrefix.Split<Segment[]> split =
        PagedPrefix.transfer(
            codec,
            stored,
            storedLength,
            size,
            (from, to) -> IntStream.range(from, to).mapToObj(this::get).toArray(Segment[]::new),
            SegmentList::transferPage);
    if (codec.replacesLists()) {
      stored = split.prefix();
      storedLength = split.prefixLength();
      segments = split.tail();
      size = storedLength + segments.length;
    }
  }

  private static Segment[] transferPage(StateCodec codec, Segment[] page) {
    Segment[] all = new Segment[codec.transfer(page.length)];
    for (int i = 0; i < all.length; i++) {
      all[i] =
          (codec.isReading() ? Segment.BLANK : page[i])
              .transfer(codec, i == 0 ? Segment.BLANK : all[i - 1]);
    }
    return all;
  }
}
