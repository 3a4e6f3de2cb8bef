package dev.pleach.adapter.libp2p.internal.address;

/** Formats IP addresses. Netty has such a method, but pages lack Netty, and a start avoids it. */
final class IpFormatter {
  private static final int GROUPS = 8;

  private IpFormatter() {}

  /** Formats an address of 4 or 16 bytes. An IPv6 address is formatted as RFC 5952 specifies. */
  static String format(byte[] bytes) {
    if (bytes.length == 4) {
      return (bytes[0] & 0xff)
          + "."
          + (bytes[1] & 0xff)
          + "."
          + (bytes[2] & 0xff)
          + "."
          + (bytes[3] & 0xff);
    }
    int gap = 0; // the start of the first longest run of zeros
    int gapEnd = 0;
    for (int from = 0; from < GROUPS; from++) {
      int to = from;
      while (to < GROUPS && group(bytes, to) == 0) {
        to++;
      }
      if (to - from > Math.max(1, gapEnd - gap)) {
        gap = from;
        gapEnd = to;
      }
    }
    return gapEnd == 0
        ? groups(bytes, 0, GROUPS)
        : groups(bytes, 0, gap) + "::" + groups(bytes, gapEnd, GROUPS);
  }

  private static int group(byte[] bytes, int at) {
    return (bytes[2 * at] & 0xff) << 8 | bytes[2 * at + 1] & 0xff;
  }

  private static String groups(byte[] bytes, int from, int to) {
    StringBuilder text = new StringBuilder();
    for (int i = from; i < to; i++) {
      text.append(i == from ? "" : ":").append(Integer.toHexString(group(bytes, i)));
    }
    return text.toString();
  }
}
