package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import java.util.List;
import java.util.Optional;

/**
 * Replaces long repeated byte sequences with back-references at any distance. Deflate only has a
 * window of 32 KiB, which is smaller than many files that are pasted twice. docs/spec/columns.md
 * describes the layout.
 */
public final class Repeats {
  /** The size of the deflate window. */
  public static final int WINDOW_BYTES = 32 << 10;

  /**
   * The minimum length of a repeat within the deflate window, followed by the minimum beyond the
   * window. Deflate encodes shorter repeats about as well.
   */
  private static final int NEAR_BYTES_MIN = 256;

  private static final int FAR_BYTES_MIN = 48;

  /** The number of bytes that are hashed to look up a repeat. */
  private static final int KEY_BYTES = 32;

  /**
   * Only one position per stride is indexed. A repeat of sufficient length always contains an
   * indexed position and its key.
   */
  private static final int STRIDE = 16;

  private static final int FACTOR = 0x9e3779b1;

  private final byte[] raw;

  /**
   * A hash table indexed by the upper bits of a key's hash. Each slot contains the latest position
   * with that hash, plus one.
   */
  private final int[] places;

  private final int shift;
  private final Column gaps = new Column();
  private final Column lengths = new Column();
  private final Column distances = new Column();
  private final Column rest = new Column();
  private int said;
  private int distanceBefore;

  private Repeats(byte[] raw) {
    this.raw = raw;
    shift = Integer.numberOfLeadingZeros(raw.length / STRIDE) - 1;
    places = new int[1 << (Integer.SIZE - shift)];
  }

  /**
   * Returns the bytes with their repeats removed, or empty if deflate alone compresses them as
   * well. Time and memory are proportional to the input length.
   */
  public static Optional<byte[]> takeOut(byte[] raw) {
    if (raw.length <= WINDOW_BYTES) {
      return Optional.empty();
    }
    Repeats repeats = new Repeats(raw);
    repeats.find();
    return repeats.said == 0 ? Optional.empty() : Optional.of(repeats.toBytes());
  }

  private void find() {
    int leaving = 1;
    for (int i = 0; i < KEY_BYTES; i++) {
      leaving *= FACTOR;
    }
    int hash = 0;
    int next = 0;
    for (int end = 0; end < raw.length; end++) {
      hash = (hash + raw[end] - (end < KEY_BYTES ? 0 : leaving * raw[end - KEY_BYTES])) * FACTOR;
      int at = end + 1 - KEY_BYTES;
      if (at >= next && places[hash >>> shift] > 0) {
        next = tryAt(at, at + 1 - places[hash >>> shift]);
      }
      if (at >= 0 && at % STRIDE == 0) {
        places[hash >>> shift] = at + 1;
      }
    }
  }

  /**
   * Removes the repeat at a position if the repeat is long enough, and returns the end of the
   * match.
   */
  private int tryAt(int at, int distance) {
    int to = at;
    while (to < raw.length && raw[to] == raw[to - distance]) {
      to++;
    }
    int from = at;
    while (from > Math.max(said, distance) && raw[from - 1] == raw[from - 1 - distance]) {
      from--;
    }
    if (to > at && to - from >= (distance < WINDOW_BYTES ? NEAR_BYTES_MIN : FAR_BYTES_MIN)) {
      rest.put(new Column(raw, said, from));
      gaps.putNumber(from - said);
      lengths.putNumber(to - from);
      distances.putSigned((long) distance - distanceBefore);
      distanceBefore = distance;
      said = to;
    }
    return to;
  }

  private byte[] toBytes() {
    Column out = new Column();
    out.putNumber(raw.length);
    for (Column column : List.of(gaps, lengths, distances)) {
      out.putNumber(column.remaining());
      out.put(column);
    }
    out.put(rest);
    out.put(new Column(raw, said, raw.length));
    return out.toBytes();
  }

  /**
   * Restores the repeats in untrusted bytes.
   *
   * @param lengthMax a longer result is rejected before any memory is allocated
   * @throws MalformedException if the bytes are not a possible output of {@link #takeOut}
   */
  public static byte[] putBack(byte[] bytes, long lengthMax) {
    Column in = new Column(bytes, 0, bytes.length);
    byte[] raw = new byte[(int) in.number("the length with repeats", lengthMax)];
    Column gaps = in.slice(in.count(in.remaining()));
    Column lengths = in.slice(in.count(in.remaining()));
    Column distances = in.slice(in.count(in.remaining()));
    int at = 0;
    long distance = 0;
    while (!gaps.isFullyRead()) {
      at += in.readInto(raw, at, gaps.count(raw.length - at));
      int end = at + lengths.count(raw.length - at);
      distance += distances.signed();
      if (distance < 1 || distance > at) {
        throw new MalformedException(
            "a repeat from " + distance + " bytes back, at position " + at);
      }
      for (int from = at - (int) distance; at < end; ) {
        int more = Math.min(end - at, at - from); // a repeat may overlap itself
        System.arraycopy(raw, from, raw, at, more);
        at += more;
      }
    }
    in.readInto(raw, at, raw.length - at);
    if (!in.isFullyRead() || !lengths.isFullyRead() || !distances.isFullyRead()) {
      throw new MalformedException("repeats that exceed their declared length");
    }
    return raw;
  }
}
