package dev.pleach.replica.internal.store;

import java.util.Arrays;

/** Builds the keys of rows from their parts. */
public final class RowKeys {
  private RowKeys() {}

  public static byte[] concat(byte[] first, byte[] second) {
    byte[] joined = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, joined, first.length, second.length);
    return joined;
  }

  public static byte[] concat(byte[] first, byte[] second, byte[] third) {
    return concat(concat(first, second), third);
  }
}
