package dev.pleach.crdt.internal.payload;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import dev.pleach.dag.internal.Backports;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decodes, on a fast path, payloads that consist of one text insertion or one deletion below the
 * root. Typing in a field produces such a payload for each character, and all these payloads end
 * with the same container tables. The reader therefore decodes and validates the tables only once.
 * Not thread-safe.
 */
public final class FieldRunReader {
  /** The header of a group of one value in a run-length column. */
  private static final int ONE = 2;

  /**
   * The offset of the kind byte, which follows the form, the number of runs, the length of the kind
   * column and the group header.
   */
  private static final int KIND_AT = 4;

  /** The last valid payload that was fully decoded. The next field is the offset of its tables. */
  private byte[] sample = {};

  private int tablesAt;
  private long containerNumber;
  private @Nullable ContainerRef container;

  /**
   * Returns true if the bytes start like a single insertion or deletion. The bytes are then either
   * such a run or invalid.
   */
  public static boolean isSingleRun(byte[] bytes) {
    if (bytes.length <= KIND_AT
        || bytes[0] != ShortFormRun.COLUMNS
        || bytes[1] != 1
        || bytes[2] != 2
        || bytes[3] != ONE) {
      return false;
    }
    int kind = bytes[KIND_AT] & 0xff;
    return kind == OpKind.INSERT_TEXT || kind == OpKind.DELETE || kind == OpKind.DELETE_BACKWARD;
  }

  /**
   * Caches a payload that satisfies {@link #isSingleRun} and that was decoded as a run in the given
   * container.
   */
  public void cache(byte[] bytes, ContainerRef decodedContainer) {
    Column rest = new Column(bytes, KIND_AT + 1, bytes.length);
    containerNumber = readSingleNumber(rest);
    for (int column = 0; column < 5; column++) {
      rest.slice(rest.count(rest.remaining()));
    }
    sample = bytes;
    tablesAt = bytes.length - rest.remaining();
    container = decodedContainer;
  }

  /**
   * Decodes a payload that satisfies {@link #isSingleRun}, if the payload is canonical and refers
   * to the cached container. Otherwise returns an empty optional, and the caller must decode the
   * payload fully.
   */
  public Optional<Op> read(byte[] bytes, int opCount) {
    ContainerRef cached = container;
    int end = bytes.length - (sample.length - tablesAt);
    if (cached == null
        || end <= KIND_AT
        || !Backports.rangeEquals(bytes, end, bytes.length, sample, tablesAt, sample.length)) {
      return Optional.empty();
    }
    try {
      return read(bytes[KIND_AT] & 0xff, cached, new Column(bytes, KIND_AT + 1, end), opCount);
    } catch (MalformedException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private Optional<Op> read(int kind, ContainerRef cached, Column rest, int opCount) {
    boolean fits = readSingleNumber(rest) == containerNumber;
    long position = Column.unzigzag(readSingleNumber(rest));
    fits &= position == (int) position && readSingleNumber(rest) == opCount;
    fits &= rest.next() + rest.next() == 0; // the lengths of the ref and val columns
    if (!fits || rest.count(rest.remaining()) != rest.remaining()) {
      return Optional.empty();
    }
    return Optional.of(
        new Op(kind, cached, (int) position, opCount, List.of(), List.of(), rest.text()));
  }

  /** Consumes a run-length column that contains exactly one number. */
  private static long readSingleNumber(Column rest) {
    int length = rest.count(rest.remaining());
    int end = rest.remaining() - length;
    boolean isOne = rest.next() == ONE;
    long number = rest.number(Long.MAX_VALUE);
    if (!isOne || rest.remaining() != end) {
      throw new MalformedException("the column does not contain exactly one number");
    }
    return number;
  }
}
