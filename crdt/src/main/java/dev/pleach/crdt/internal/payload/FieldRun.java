package dev.pleach.crdt.internal.payload;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads payloads that are one insertion of text, or one deletion, below the root. Whoever types in
 * a field makes such a payload for each letter, and all end with the same tables of containers: so
 * these are read and judged once. For one thread.
 */
public final class FieldRun {
  /** A group of one value, in a run-length column. */
  private static final int ONE = 2;

  /** Where the kind stands: behind form, number of runs, length of its column, and group. */
  private static final int KIND_AT = 4;

  /** The last payload that was read in full and is not void; its tables begin at a place. */
  private byte[] sample = {};

  private int tablesAt;
  private long containerNumber;
  private @Nullable ContainerRef container;

  /** True if the bytes are one such run, or are void. */
  public static boolean is(byte[] bytes) {
    if (bytes.length <= KIND_AT
        || bytes[0] != ShortRun.COLUMNS
        || bytes[1] != 1
        || bytes[2] != 2
        || bytes[3] != ONE) {
      return false;
    }
    int kind = bytes[KIND_AT] & 0xff;
    return kind == OpKind.INSERT_TEXT || kind == OpKind.DELETE || kind == OpKind.DELETE_BACKWARD;
  }

  /** Remembers bytes that {@link #is} holds for, which were read as a run in this container. */
  public void learn(byte[] bytes, ContainerRef named) {
    Column rest = new Column(bytes, KIND_AT + 1, bytes.length);
    containerNumber = only(rest);
    for (int column = 0; column < 5; column++) {
      rest.slice(rest.count(rest.left()));
    }
    sample = bytes;
    tablesAt = bytes.length - rest.left();
    container = named;
  }

  /**
   * Returns the run of bytes that {@link #is} holds for, if they are canonical and name the
   * container that was learned; else they have to be read in full.
   */
  public Optional<Op> read(byte[] bytes, int opCount) {
    ContainerRef known = container;
    int end = bytes.length - (sample.length - tablesAt);
    if (known == null
        || end <= KIND_AT
        || !Arrays.equals(bytes, end, bytes.length, sample, tablesAt, sample.length)) {
      return Optional.empty();
    }
    try {
      return read(bytes[KIND_AT] & 0xff, known, new Column(bytes, KIND_AT + 1, end), opCount);
    } catch (MalformedException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private Optional<Op> read(int kind, ContainerRef known, Column rest, int opCount) {
    boolean fits = only(rest) == containerNumber;
    long position = Column.unzigzag(only(rest));
    fits &= position == (int) position && only(rest) == opCount;
    fits &= rest.next() + rest.next() == 0; // the lengths of references and of values
    if (!fits || rest.count(rest.left()) != rest.left()) {
      return Optional.empty();
    }
    return Optional.of(
        new Op(kind, known, (int) position, opCount, List.of(), List.of(), rest.text()));
  }

  /** Takes a run-length column of one number. */
  private static long only(Column rest) {
    int length = rest.count(rest.left());
    int end = rest.left() - length;
    boolean isOne = rest.next() == ONE;
    long number = rest.number(Long.MAX_VALUE);
    if (!isOne || rest.left() != end) {
      throw new MalformedException("not one number");
    }
    return number;
  }
}
