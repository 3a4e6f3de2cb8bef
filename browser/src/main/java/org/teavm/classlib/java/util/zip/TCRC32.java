package org.teavm.classlib.java.util.zip;

/**
 * Computes CRC-32 eight bytes at a time (Kounavis and Berry, 2005). TeaVM's version processes one
 * byte at a time, and the store computes the checksum of all data that it writes, merges and reads.
 */
public class TCRC32 {
  private static final int POLYNOMIAL = 0xedb88320;

  /**
   * The lookup tables. Index {@code 256 * n + b} contains the CRC of the byte b followed by n zero
   * bytes.
   */
  private static final int[] SUMS = sums();

  private int sum = -1;

  private static int[] sums() {
    int[] sums = new int[8 * 256];
    for (int i = 0; i < sums.length; i++) {
      int sum = i < 256 ? i : sums[i - 256];
      for (int bit = 0; bit < 8; bit++) {
        sum = sum >>> 1 ^ (POLYNOMIAL & -(sum & 1));
      }
      sums[i] = sum;
    }
    return sums;
  }

  public void update(byte[] bytes) {
    update(bytes, 0, bytes.length);
  }

  public void update(byte[] bytes, int from, int length) {
    int[] sums = SUMS;
    int now = sum;
    int at = from;
    int end = from + length;
    for (; at + 8 <= end; at += 8) {
      now =
          sums[7 * 256 + ((now ^ bytes[at]) & 0xff)]
              ^ sums[6 * 256 + ((now >>> 8 ^ bytes[at + 1]) & 0xff)]
              ^ sums[5 * 256 + ((now >>> 16 ^ bytes[at + 2]) & 0xff)]
              ^ sums[4 * 256 + ((now >>> 24 ^ bytes[at + 3]) & 0xff)]
              ^ sums[3 * 256 + (bytes[at + 4] & 0xff)]
              ^ sums[2 * 256 + (bytes[at + 5] & 0xff)]
              ^ sums[256 + (bytes[at + 6] & 0xff)]
              ^ sums[bytes[at + 7] & 0xff];
    }
    for (; at < end; at++) {
      now = now >>> 8 ^ sums[(now ^ bytes[at]) & 0xff];
    }
    sum = now;
  }

  public long getValue() {
    return ~sum & 0xffffffffL;
  }
}
