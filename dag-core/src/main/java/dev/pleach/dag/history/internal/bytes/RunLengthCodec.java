package dev.pleach.dag.history.internal.bytes;

import dev.pleach.dag.codec.MalformedException;

/**
 * Encodes and decodes the run-length format that payloads of type 0 use for four of their columns.
 * The format is a sequence of groups, each with a uvarint x followed by values. If x is odd, one
 * value follows and is repeated x &gt;&gt; 1 times. If x is even, x &gt;&gt; 1 values follow. Three
 * or more consecutive equal values are encoded as a repeat. Values are single bytes or uvarints.
 */
public final class RunLengthCodec {
  private static final int REPEAT_MIN = 3;

  private RunLengthCodec() {}

  /** Reads exactly {@code count} values. The array must be large enough. */
  public static void read(Column in, boolean isBytes, long[] values, int count) {
    int index = 0;
    while (index < count) {
      int group = in.count(Integer.MAX_VALUE);
      int length = group >>> 1;
      if (length == 0 || length > count - index) {
        throw new MalformedException(
            "a group of "
                + length
                + " values, but the number of remaining values is "
                + (count - index));
      }
      boolean isRepeat = (group & 1) == 1;
      for (int i = 0; i < length; i++) {
        if (isRepeat && i > 0) {
          values[index] = values[index - 1];
        } else {
          values[index] = isBytes ? in.next() : in.number(Long.MAX_VALUE);
        }
        index++;
      }
    }
  }

  public static void write(Column out, boolean isBytes, long[] values, int count) {
    int literals = 0;
    int index = 0;
    while (index < count) {
      int end = index + 1;
      while (end < count && values[end] == values[index]) {
        end++;
      }
      if (end - index >= REPEAT_MIN) {
        writeLiterals(out, isBytes, values, literals, index);
        out.putNumber((long) (end - index) << 1 | 1);
        writeOne(out, isBytes, values[index]);
        literals = end;
      }
      index = end;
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
