package org.teavm.classlib.java.util;

/** Implements the part of {@code UUID} that Pleach uses. */
public final class TUUID implements Comparable<TUUID> {
  private final long most, least;

  public TUUID(long most, long least) {
    this.most = most;
    this.least = least;
  }

  public long getMostSignificantBits() {
    return most;
  }

  public long getLeastSignificantBits() {
    return least;
  }

  public static TUUID fromString(String s) {
    String[] p = s.split("-");
    if (p.length != 5) throw new IllegalArgumentException("Invalid UUID string: " + s);
    long m =
        Long.parseLong(p[0], 16) << 32 | Long.parseLong(p[1], 16) << 16 | Long.parseLong(p[2], 16);
    return new TUUID(m, Long.parseLong(p[3], 16) << 48 | Long.parseLong(p[4], 16));
  }

  private static String hex(long v, int digits) {
    String h = Long.toHexString(v | 1L << (digits * 4));
    return h.substring(h.length() - digits);
  }

  @Override
  public String toString() {
    return hex(most >>> 32, 8)
        + "-"
        + hex(most >>> 16 & 0xffff, 4)
        + "-"
        + hex(most & 0xffff, 4)
        + "-"
        + hex(least >>> 48, 4)
        + "-"
        + hex(least & 0xffffffffffffL, 12);
  }

  @Override
  public boolean equals(Object o) {
    return o instanceof TUUID && ((TUUID) o).most == most && ((TUUID) o).least == least;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(most ^ least);
  }

  @Override
  public int compareTo(TUUID o) {
    return most != o.most ? Long.compare(most, o.most) : Long.compare(least, o.least);
  }
}
