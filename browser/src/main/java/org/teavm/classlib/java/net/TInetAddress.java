package org.teavm.classlib.java.net;

import java.util.Arrays;

/**
 * Implements {@code InetAddress} for IP literals only, because a web page cannot resolve host
 * names.
 */
public class TInetAddress {
  private final byte[] bytes;

  private TInetAddress(byte[] bytes) {
    this.bytes = bytes;
  }

  public static TInetAddress getByName(String host) throws TUnknownHostException {
    byte[] ip = host.indexOf(':') >= 0 ? parseIpv6(host) : parseIpv4(host);
    if (ip == null) throw new TUnknownHostException(host);
    return new TInetAddress(ip);
  }

  public static TInetAddress[] getAllByName(String host) throws TUnknownHostException {
    return new TInetAddress[] {getByName(host)};
  }

  static TInetAddress any() {
    return new TInetAddress(new byte[4]);
  }

  private static byte[] parseIpv4(String s) {
    String[] p = s.split("\\.");
    byte[] b = new byte[4];
    if (p.length != 4) return null;
    try {
      for (int i = 0; i < 4; i++) {
        int v = Integer.parseInt(p[i]);
        if (v < 0 || v > 255) return null;
        b[i] = (byte) v;
      }
    } catch (NumberFormatException _) {
      return null;
    }
    return b;
  }

  private static byte[] parseIpv6(String s) {
    int gap = s.indexOf("::");
    byte[] b = new byte[16];
    try {
      String[] head = (gap < 0 ? s : s.substring(0, gap)).split(":"),
          tail = gap < 0 ? new String[0] : s.substring(gap + 2).split(":");
      for (int i = 0; i < head.length; i++)
        if (!head[i].isEmpty()) {
          int v = Integer.parseInt(head[i], 16);
          b[2 * i] = (byte) (v >> 8);
          b[2 * i + 1] = (byte) v;
        }
      for (int i = 0; i < tail.length; i++)
        if (!tail[i].isEmpty()) {
          int v = Integer.parseInt(tail[i], 16), at = 16 - 2 * (tail.length - i);
          b[at] = (byte) (v >> 8);
          b[at + 1] = (byte) v;
        }
    } catch (NumberFormatException | IndexOutOfBoundsException _) {
      return null;
    }
    return b;
  }

  public byte[] getAddress() {
    return bytes.clone();
  }

  private boolean isZeroUpTo(int to) {
    for (int i = 0; i < to; i++) if (bytes[i] != 0) return false;
    return true;
  }

  public boolean isAnyLocalAddress() {
    return isZeroUpTo(bytes.length);
  }

  public boolean isLoopbackAddress() {
    return bytes.length == 4 ? bytes[0] == 127 : isZeroUpTo(15) && bytes[15] == 1;
  }

  public boolean isLinkLocalAddress() {
    return bytes.length == 4
        ? bytes[0] == (byte) 169 && bytes[1] == (byte) 254
        : bytes[0] == (byte) 0xfe && (bytes[1] & 0xc0) == 0x80;
  }

  public boolean isMulticastAddress() {
    return bytes.length == 4 ? (bytes[0] & 0xf0) == 0xe0 : bytes[0] == (byte) 0xff;
  }

  public boolean isSiteLocalAddress() {
    return bytes.length == 4
        ? bytes[0] == 10
            || bytes[0] == (byte) 172 && (bytes[1] & 0xf0) == 16
            || bytes[0] == (byte) 192 && bytes[1] == (byte) 168
        : bytes[0] == (byte) 0xfe && (bytes[1] & 0xc0) == 0xc0;
  }

  public String getHostAddress() {
    StringBuilder s = new StringBuilder();
    for (int i = 0; i < bytes.length; i += bytes.length == 4 ? 1 : 2)
      s.append(i == 0 ? "" : bytes.length == 4 ? "." : ":")
          .append(
              bytes.length == 4
                  ? String.valueOf(bytes[i] & 0xff)
                  : Integer.toHexString((bytes[i] & 0xff) << 8 | bytes[i + 1] & 0xff));
    return s.toString();
  }

  @Override
  public String toString() {
    return "/" + getHostAddress();
  }

  @Override
  public boolean equals(Object o) {
    return o instanceof TInetAddress && Arrays.equals(bytes, ((TInetAddress) o).bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }
}
