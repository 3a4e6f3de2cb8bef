package dev.pleach.dag.history.internal.bytes;

/**
 * Determines from the kind of an op which payload columns the op uses. The upper six bits of the
 * kind encode this information, so kinds that later releases add can also be read and written.
 */
public final class OpKindFlags {
  public static final int POSITION = 0x80;
  public static final int LENGTH = 0x40;
  public static final int REFERENCE = 0x20;
  public static final int VALUE = 0x10;
  public static final int TEXT = 0x08;
  public static final int WIDE = 0x04;

  private OpKindFlags() {}

  public static boolean has(int kind, int flag) {
    return (kind & flag) != 0;
  }

  /** Returns true if the kind represents a run of ops, with one op per element. */
  public static boolean isRun(int kind) {
    return (kind & (LENGTH | WIDE)) == LENGTH;
  }

  public static int opCount(int kind, int length) {
    return isRun(kind) ? length : 1;
  }

  public static int references(int kind) {
    if (!has(kind, REFERENCE)) {
      return 0;
    }
    return has(kind, WIDE) ? 2 : 1;
  }

  public static int values(int kind, int length) {
    return has(kind, VALUE) ? opCount(kind, length) : 0;
  }

  /**
   * Returns the expected position of the next run in the same container, which is the cursor
   * position after this run.
   */
  public static long nextPosition(int kind, long position, long length) {
    boolean removes = isRun(kind) && !has(kind, VALUE | TEXT);
    if (!removes) {
      return position + length;
    }
    return (kind & 0x03) == 1 ? Math.max(0, position - length + 1) : position;
  }
}
