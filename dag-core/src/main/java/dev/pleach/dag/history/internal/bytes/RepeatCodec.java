package dev.pleach.dag.history.internal.bytes;

import dev.pleach.dag.codec.MalformedException;
import java.util.List;
import java.util.Optional;

/**
 * Replaces long repeated byte sequences with back-references at any distance. Deflate only has a
 * window of 32 KiB, which is smaller than many files that are pasted twice. docs/spec/columns.md
 * describes the layout.
 */
public final class RepeatCodec {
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
  private final int[] positions;

  private final int shift;
  private final Column gaps = new Column();
  private final Column lengths = new Column();
  private final Column distances = new Column();
  private final Column literals = new Column();
  private int encodedEnd;
  private int previousDistance;

  private RepeatCodec(byte[] raw) {
    this.raw = raw;
    shift = Integer.numberOfLeadingZeros(raw.length / STRIDE) - 1;
    positions = new int[1 << (Integer.SIZE - shift)];
  }

  /**
   * Returns the bytes with their repeats removed, or empty if deflate alone compresses them as
   * well. Time and memory are proportional to the input length.
   */
  public static Optional<byte[]> removeRepeats(byte[] raw) {
    if (raw.length <= WINDOW_BYTES) {
      return Optional.empty();
    }
    RepeatCodec repeats = new RepeatCodec(raw);
    repeats.findRepeats();
    return repeats.encodedEnd == 0 ? Optional.empty() : Optional.of(repeats.toBytes());
  }

  private void findRepeats() {
    int outgoingFactor = 1;
    for (int i = 0; i < KEY_BYTES; i++) {
      outgoingFactor *= FACTOR;
    }
    int hash = 0;
    int next = 0;
    for (int end = 0; end < raw.length; end++) {
      hash =
          (hash + raw[end] - (end < KEY_BYTES ? 0 : outgoingFactor * raw[end - KEY_BYTES]))
              * FACTOR;
      int position = end + 1 - KEY_BYTES;
      if (position >= next && positions[hash >>> shift] > 0) {
        next = tryRemoveRepeatAt(position, position + 1 - positions[hash >>> shift]);
      }
      if (position >= 0 && position % STRIDE == 0) {
        positions[hash >>> shift] = position + 1;
      }
    }
  }

  /**
   * Removes the repeat at a position if the repeat is long enough, and returns the end of the
   * match.
   */
  private int tryRemoveRepeatAt(int position, int distance) {
    int to = position;
    while (to < raw.length && raw[to] == raw[to - distance]) {
      to++;
    }
    int from = position;
    while (from > Math.max(encodedEnd, distance) && raw[from - 1] == raw[from - 1 - distance]) {
      from--;
    }
    if (to > position && to - from >= (distance < WINDOW_BYTES ? NEAR_BYTES_MIN : FAR_BYTES_MIN)) {
      literals.put(new Column(raw, encodedEnd, from));
      gaps.putNumber(from - encodedEnd);
      lengths.putNumber(to - from);
      distances.putSigned((long) distance - previousDistance);
      previousDistance = distance;
      encodedEnd = to;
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
    out.put(literals);
    out.put(new Column(raw, encodedEnd, raw.length));
    return out.toBytes();
  }

  /**
   * Restores the repeats in untrusted bytes.
   *
   * @param lengthMax a longer result is rejected before any memory is allocated
   * @throws MalformedException if the bytes are not a possible output of {@link #removeRepeats}
   */
  public static byte[] restoreRepeats(byte[] bytes, long lengthMax) {
    Column in = new Column(bytes, 0, bytes.length);
    byte[] raw = new byte[(int) in.number("the length with repeats", lengthMax)];
    Column gaps = in.slice(in.count(in.remaining()));
    Column lengths = in.slice(in.count(in.remaining()));
    Column distances = in.slice(in.count(in.remaining()));
    int position = 0;
    long distance = 0;
    while (!gaps.isFullyRead()) {
      position += in.readInto(raw, position, gaps.count(raw.length - position));
      int end = position + lengths.count(raw.length - position);
      distance += distances.signed();
      if (distance < 1 || distance > position) {
        throw new MalformedException(
            "a repeat from " + distance + " bytes back, at position " + position);
      }
      for (int from = position - (int) distance; position < end; ) {
        int more = Math.min(end - position, position - from); // a repeat may overlap itself
        System.arraycopy(raw, from, raw, position, more);
        position += more;
      }
    }
    in.readInto(raw, position, raw.length - position);
    if (!in.isFullyRead() || !lengths.isFullyRead() || !distances.isFullyRead()) {
      throw new MalformedException("repeats that exceed their declared length");
    }
    return raw;
  }
}
