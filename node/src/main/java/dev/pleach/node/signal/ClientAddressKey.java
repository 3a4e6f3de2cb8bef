package dev.pleach.node.signal;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the key under which the per-address limits count a client. The key is an IPv4 address, or
 * the /64 network of an IPv6 address.
 */
final class ClientAddressKey {
  private static final int IP6_NETWORK_BYTES = 8;
  private static final Pattern WITH_PORT =
      Pattern.compile("(\\d{1,3}(?:\\.\\d{1,3}){3}):\\d{1,5}|\\[([^\\]]{1,64})\\](?::\\d{1,5})?");

  private ClientAddressKey() {}

  static String of(InetAddress address) {
    return of(address.getAddress());
  }

  /**
   * Returns the key for the address that a proxy added to {@code X-Forwarded-For}. The proxy's
   * entry is the last entry. All earlier entries, in the same header or in earlier headers, come
   * from the client and are not trusted. If the proxy added no address, returns the key of the
   * proxy itself.
   */
  static String forwarded(List<String> headers, String proxy) {
    if (headers.isEmpty()) {
      return proxy;
    }
    String last = headers.get(headers.size() - 1);
    String address = last.substring(last.lastIndexOf(',') + 1).strip();
    Matcher matcher = WITH_PORT.matcher(address);
    if (matcher.matches()) {
      address = matcher.group(1) == null ? matcher.group(2) : matcher.group(1);
    }
    byte[] bytes = NetUtil.createByteArrayFromIpAddressString(address);
    return bytes == null ? proxy : of(bytes);
  }

  private static String of(byte[] ip) {
    return Arrays.toString(ip.length == 4 ? ip : Arrays.copyOf(ip, IP6_NETWORK_BYTES));
  }
}
