package dev.pleach.crdt;

import dev.pleach.dag.InternalApi;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The items of one payload that a purge has blanked. An item is the value of an op, one character
 * of a string value, the member that an op adds to a set, a name, or the nonce. docs/spec/purges.md
 * specifies the numbering and the encoding.
 *
 * <p>Immutable. Instances are compared by content.
 *
 * @hidden
 */
@InternalApi
public final class PurgeMask {
  /** The mask of a payload that was not purged. */
  public static final PurgeMask NONE = new PurgeMask(new long[0]);

  /** Each op has 2^20 item numbers, which is more than the characters of any payload. */
  private static final int CHARACTER_BITS = 20;

  private static final long NAMES = 1L << (16 + CHARACTER_BITS);
  private static final long NONCE = 2 * NAMES;

  /**
   * The starts and the exclusive ends of the ranges of items, alternating and strictly ascending.
   */
  private final long[] bounds;

  private PurgeMask(long[] bounds) {
    this.bounds = bounds;
  }

  /** Returns true if nothing is blanked. */
  public boolean isEmpty() {
    return bounds.length == 0;
  }

  /** Returns true if the whole value or the inserted character of an op is blanked. */
  public boolean containsOp(int op) {
    return containsRange(firstItem(op), firstItem(op + 1));
  }

  /** Returns the blanked characters among the first {@code length} of an op's string value. */
  public BitSet charactersOf(int op, int length) {
    BitSet characters = new BitSet();
    long first = firstItem(op);
    for (int i = boundsUpTo(first) & ~1; i < bounds.length && bounds[i] < first + length; i += 2) {
      characters.set(
          (int) Math.max(0, bounds[i] - first), (int) Math.min(length, bounds[i + 1] - first));
    }
    return characters;
  }

  /** Returns true if the member that an op adds is replaced with a token. */
  boolean containsMember(int op) {
    return containsRange(firstItem(op), firstItem(op) + 1) && !containsOp(op);
  }

  boolean containsName(int index) {
    return containsRange(NAMES + index, NAMES + index + 1);
  }

  boolean containsNonce() {
    return containsRange(NONCE, NONCE + 1);
  }

  boolean containsAnyName() {
    int before = boundsUpTo(NAMES);
    return before % 2 == 1 || (before < bounds.length && bounds[before] < NONCE);
  }

  /** Returns true if this mask contains every item of the other mask. */
  public boolean containsAll(PurgeMask other) {
    for (int i = 0; i < other.bounds.length; i += 2) {
      if (!containsRange(other.bounds[i], other.bounds[i + 1])) {
        return false;
      }
    }
    return true;
  }

  private boolean containsRange(long from, long to) {
    int before = boundsUpTo(from);
    return before % 2 == 1 && bounds[before] >= to;
  }

  private int boundsUpTo(long item) {
    int found = Arrays.binarySearch(bounds, item);
    return found >= 0 ? found + 1 : -found - 1;
  }

  private static long firstItem(int op) {
    return (long) op << CHARACTER_BITS;
  }

  /** Returns the names of this mask, without the values and the nonce. */
  public PurgeMask names() {
    Builder names = new Builder();
    for (int i = 0; i < bounds.length; i += 2) {
      if (bounds[i] < NONCE && bounds[i + 1] > NAMES) {
        names.add(Math.max(bounds[i], NAMES), Math.min(bounds[i + 1], NONCE));
      }
    }
    return names.build();
  }

  /** Returns the items of both masks. */
  public PurgeMask union(PurgeMask other) {
    Builder union = new Builder();
    int mine = 0;
    int theirs = 0;
    while (mine < bounds.length || theirs < other.bounds.length) {
      if (theirs == other.bounds.length
          || (mine < bounds.length && bounds[mine] < other.bounds[theirs])) {
        union.add(bounds[mine], bounds[mine + 1]);
        mine += 2;
      } else {
        union.add(other.bounds[theirs], other.bounds[theirs + 1]);
        theirs += 2;
      }
    }
    return union.build();
  }

  /** Returns the number of bounds and the distances between the bounds, as uvarints. */
  public byte[] toBytes() {
    Column out = new Column();
    out.putNumber(bounds.length);
    for (int i = 0; i < bounds.length; i++) {
      out.putNumber(bounds[i] - (i == 0 ? 0 : bounds[i - 1]));
    }
    return out.toBytes();
  }

  /**
   * Reads a mask from untrusted bytes, and advances the buffer, which must have an array.
   *
   * @throws MalformedException if the bytes do not begin with a mask
   */
  public static PurgeMask read(ByteBuffer buffer) {
    int offset = buffer.arrayOffset();
    Column in = new Column(buffer.array(), offset + buffer.position(), offset + buffer.limit());
    long[] bounds = new long[in.count(in.remaining())];
    for (int i = 0; i < bounds.length; i++) {
      bounds[i] = (i == 0 ? 0 : bounds[i - 1]) + in.number(NONCE + 1);
      if (bounds.length % 2 == 1
          || bounds[i] > NONCE + 1
          || (i > 0 && bounds[i] == bounds[i - 1])) {
        throw new MalformedException("the ranges of a purge mask are not ascending pairs");
      }
    }
    buffer.position(buffer.limit() - in.remaining());
    return new PurgeMask(bounds);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PurgeMask that && Arrays.equals(bounds, that.bounds);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bounds);
  }

  @Override
  public String toString() {
    return "PurgeMask" + Arrays.toString(bounds);
  }

  /** Collects items in ascending order: the ops first, then the names, and then the nonce. */
  static final class Builder {
    private long[] bounds = new long[4];
    private int size;

    void addOp(int op) {
      add(firstItem(op), firstItem(op + 1));
    }

    void addCharacters(int op, int from, int to) {
      add(firstItem(op) + from, firstItem(op) + to);
    }

    void addMember(int op) {
      add(firstItem(op), firstItem(op) + 1);
    }

    void addName(int index) {
      add(NAMES + index, NAMES + index + 1);
    }

    void addNonce() {
      add(NONCE, NONCE + 1);
    }

    boolean isEmpty() {
      return size == 0;
    }

    private void add(long from, long to) {
      if (size > 0 && from <= bounds[size - 1]) {
        bounds[size - 1] = Math.max(bounds[size - 1], to);
        return;
      }
      if (size == bounds.length) {
        bounds = Arrays.copyOf(bounds, 2 * size);
      }
      bounds[size++] = from;
      bounds[size++] = to;
    }

    PurgeMask build() {
      return new PurgeMask(Arrays.copyOf(bounds, size));
    }
  }
}
