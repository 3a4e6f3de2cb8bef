package dev.pleach.crdt.internal.payload;

import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.dag.codec.MalformedException;
import dev.pleach.dag.history.internal.bytes.Column;

/**
 * A reusable decoder for one run on the root container, read from a payload in a short form (see
 * {@link dev.pleach.crdt.Payload}). A text can consist of millions of such runs, so they are merged
 * directly from this object, without an allocation per run. Each read overwrites the previous run.
 * Not thread-safe.
 */
public final class ShortFormRun {
  /** The first byte of a payload that is not in a short form. */
  static final int COLUMNS = 0x00;

  static final int INSERT = 0x01;
  static final int DELETE = 0x02;
  static final int DELETE_BACKWARD = 0x03;

  private static final int POSITION_BYTES_MAX = 5;

  private int kind;
  private int position;
  private int length;
  private String text = "";

  /**
   * Returns true if the first byte indicates a short form. The remaining bytes are not validated.
   */
  public static boolean isShort(byte[] bytes) {
    return bytes.length > 0 && bytes[0] != COLUMNS;
  }

  /**
   * Decodes bytes in a short form. Decoding is strict, so each run has only one encoding.
   *
   * @throws MalformedException if the bytes are not a short-form run of {@code opCount} ops
   */
  public void read(byte[] bytes, int opCount) {
    kind =
        switch (bytes[0]) {
          case INSERT -> OpKind.INSERT_TEXT;
          case DELETE -> OpKind.DELETE;
          case DELETE_BACKWARD -> OpKind.DELETE_BACKWARD;
          default -> throw new MalformedException("unknown form " + bytes[0]);
        };
    length = opCount;
    int at = readPosition(bytes);
    text = kind == OpKind.INSERT_TEXT ? new Column(bytes, at, bytes.length).text() : "";
    boolean fits =
        kind == OpKind.INSERT_TEXT
            ? text.codePointCount(0, text.length()) == opCount
            : at == bytes.length;
    if (opCount == 0 || !fits) {
      throw new MalformedException(
          "the number of ops differs from the number that the block declares");
    }
  }

  /** Decodes the position and returns the offset after it. */
  private int readPosition(byte[] bytes) {
    long value = 0;
    for (int at = 1; at < bytes.length && at <= POSITION_BYTES_MAX; at++) {
      value |= (bytes[at] & 0x7fL) << (7 * (at - 1));
      if (bytes[at] >= 0) {
        if (value > Integer.MAX_VALUE || (at > 1 && bytes[at] == 0)) {
          break;
        }
        position = (int) value;
        return at + 1;
      }
    }
    throw new MalformedException("the position is missing, too large or not minimally encoded");
  }

  public int kind() {
    return kind;
  }

  public int position() {
    return position;
  }

  public int length() {
    return length;
  }

  public String text() {
    return text;
  }

  Op toOp() {
    return kind == OpKind.INSERT_TEXT
        ? Op.insertText(ContainerRef.ROOT, position, text)
        : Op.delete(kind, ContainerRef.ROOT, position, length);
  }
}
