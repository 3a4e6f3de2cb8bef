package dev.pleach.crdt.internal.graph;

import dev.pleach.crdt.internal.codec.PagedPrefix;
import dev.pleach.crdt.internal.codec.StateCodec;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A list of {@code long} values that only grows. After a restore from a checkpoint, the older
 * values are read on demand.
 */
public final class LongList {
  private @Nullable PagedPrefix<long[]> stored;
  private int storedLength;

  /** The values after the stored ones. */
  private long[] values = new long[2];

  private int size;

  public LongList copy() {
    LongList copy = new LongList();
    copy.stored = stored;
    copy.storedLength = storedLength;
    copy.values = values.clone();
    copy.size = size;
    return copy;
  }

  public int size() {
    return size;
  }

  public long get(int index) {
    return index >= storedLength ? values[index - storedLength] : load(index);
  }

  private long load(int index) {
    return Objects.requireNonNull(stored).pageOf(index)[stored.offsetOf(index)];
  }

  public void add(long value) {
    int at = size++ - storedLength;
    if (at == values.length) {
      values = Arrays.copyOf(values, at + at / 2 + 4);
    }
    values[at] = value;
  }

  public void transfer(StateCodec codec) {
    PagedPrefix.Split<long[]> split =
        PagedPrefix.transfer(
            codec,
            stored,
            storedLength,
            size,
            (from, to) -> IntStream.range(from, to).mapToLong(this::get).toArray(),
            StateCodec::transfer);
    if (codec.replacesLists()) {
      stored = split.prefix();
      storedLength = split.prefixLength();
      values = split.tail();
      size = storedLength + values.length;
    }
  }
}
