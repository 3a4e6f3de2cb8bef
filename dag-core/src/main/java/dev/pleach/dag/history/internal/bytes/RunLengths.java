package dev.pleach.dag.history.internal.bytes;

import dev.pleach.dag.codec.MalformedException;

/**
 * Encodes and decodes the run-length format that payloads of type 0 use for four of their columns.
 * The format is a sequence of groups, each with a uvarint x followed by values. If x is odd, one
 * value follows and is repeated x &gt;&gt; 1 times. If x is even, x &gt;&gt; 1 values follow. Three
 * or more consecutive equal values are encoded as a repeat. Values are single bytes or uvarints.
 */
public final class RunLengths {
  private static final int REPEAT_MIN = 3;

  private RunLengths() {}

  /** Reads exactly {@code count} values. The array must be large enough. */
  public static void read(Column in, boolean isBytes, long[] values, int count) {
    int at = 0;
    while (at < count) {
      int group = in.count(Integer.MAX_VALUE);
      int length = group >>> 1;
      if (length == 0 || length > count - at) {
        throw new MalformedException(
            "a group of "
                + length
                + " values, but the number of remaining values is "
                + (count - at));
      }
      boolean isRepeat = (group & 1) == 1;
      for (int i = 0; i < length; i++) {
        if (isRepeat && i > 0) {
          values[at] = values[at - 1];
        } else {
          values[at] = isBytes ? in.next() : in.number(Long.MAX_VALUE);
        }
        at++;
      }
    }
  }

  public static void write(Column out, boolean isBytes, long[] values, int count) {
    int literals = 0;
    int at = 0;
    while (at < count) {
      int end = at + 1;
      while (end < count && values[end] == values[at]) {
        end++;
      }
      if (end - at >= REPEAT_MIN) {
        writeLiterals(out, isBytes, values, literals, at);
        out.putNumber((long) (end - at) << 1 | 1);
        writeOne(out, isBytes, values[at]);
        literals = end;
      }
      at = end;
    }
    writeLiterals(out, isBytes, values, literals, count);
  }

  private static void writeLiterals(Column out, boolean isBytes, long[] values, int from, int to) {
    if (from < to) {
      out.putNumber((long) (to - from) << 1);
      for (int i = from; i < to; i++) {
        writeOne(out, isBytes, values[i]);
      }
    }
  }

  private static void writeOne(Column out, boolean isBytes, long value) {
    if (isBytes) {
      out.put((int) value);
    } else {
      out.putNumber(value);
    }
  }
}
