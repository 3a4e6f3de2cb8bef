package dev.pleach.adapter.libp2p.internal.address;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Converts the values of multiaddr parts between their string form and their binary form. */
final class MultiaddrValueCodec {
  private MultiaddrValueCodec() {}

  /** Parses the string form of a value and returns its binary form. */
  static byte[] parse(MultiaddrProtocol kind, String text) throws WireFault {
    byte[] value =
        switch (kind.value) {
          case NONE -> new byte[0];
          case PORT -> parsePort(text);
          case IP4 -> parseIp4(text);
          case IP6 -> parseIp6(text);
          case PEER -> PeerIds.parseMultihash(text);
          case TEXT -> text.getBytes(StandardCharsets.UTF_8);
          case PERCENT -> parsePercent(text);
          case BASE64URL -> parseBase64Url(text);
        };
    check(kind, value);
    return value;
  }

  /**
   * Throws {@link WireFault} if the value has no string form, such as a name that contains a slash.
   */
  static void check(MultiaddrProtocol kind, byte[] value) throws WireFault {
    switch (kind.value) {
      case TEXT -> checkName(kind, value);
      case PEER -> PeerIds.checkMultihash(value);
      case PERCENT -> utf8(value);
      case BASE64URL -> {
        if (value.length == 0) {
          throw WireFault.malformed("certhash is empty");
        }
      }
      default -> {}
    }
  }

  /** Returns the string form of a value that has passed {@link #check}. */
  static String print(MultiaddrProtocol kind, byte[] value) {
    return switch (kind.value) {
      case NONE -> "";
      case PORT -> String.valueOf((value[0] & 0xff) << 8 | value[1] & 0xff);
      case IP4, IP6 -> IpFormatter.format(value);
      case PEER -> PeerIds.printMultihash(value);
      case TEXT -> new String(value, StandardCharsets.UTF_8);
      case PERCENT ->
          UrlCoding.encode(new String(value, StandardCharsets.UTF_8)).replace("+", "%20");
      case BASE64URL -> "u" + Base64.getUrlEncoder().withoutPadding().encodeToString(value);
    };
  }

  private static byte[] parsePort(String text) throws WireFault {
    int port = parseDecimal(text, 65_535, "port");
    return new byte[] {(byte) (port >> 8), (byte) port};
  }

  private static byte[] parseIp4(String text) throws WireFault {
    String[] octets = text.split("\\.", -1);
    if (octets.length != 4) {
      throw WireFault.malformed("'" + text + "' is not an IPv4 address");
    }
    byte[] ip = new byte[4];
    for (int i = 0; i < 4; i++) {
      ip[i] = (byte) parseDecimal(octets[i], 255, "IPv4 byte");
    }
    return ip;
  }

  /**
   * Parses a decimal number without a sign or leading zeros, because other parsers read "010" as
   * octal.
   */
  private static int parseDecimal(String text, int max, String description) throws WireFault {
    boolean isCanonical = text.matches("0|[1-9][0-9]{0,4}");
    if (!isCanonical || Integer.parseInt(text) > max) {
      throw WireFault.malformed("'" + text + "' is not a " + description);
    }
    return Integer.parseInt(text);
  }

  private static byte[] parseIp6(String text) throws WireFault {
    WireFault fault = WireFault.malformed("'" + text + "' is not an IPv6 address");
    // With a colon and only these characters, the JDK parses a literal and makes no DNS query.
    if (text.indexOf(':') < 0 || !text.matches("[0-9a-fA-F:.]{2,45}")) {
      throw fault;
    }
    try {
      byte[] ip = InetAddress.getByName(text).getAddress();
      return ip.length == 16 ? ip : toIp4Mapped(ip);
    } catch (UnknownHostException _) {
      throw fault;
    }
  }

  /** Restores the form ::ffff:a.b.c.d, which the JDK converts to an IPv4 address. */
  private static byte[] toIp4Mapped(byte[] ip4) {
    return ByteBuffer.allocate(16).position(10).putShort((short) 0xffff).put(ip4).array();
  }

  private static void checkName(MultiaddrProtocol kind, byte[] value) throws WireFault {
    String text = utf8(value);
    boolean printable = text.chars().noneMatch(c -> c == '/' || c <= ' ' || c == 127);
    if (text.isEmpty() || text.length() > 255 || !printable) {
      throw WireFault.malformed("multiaddr part '" + kind.text + "' has an invalid name");
    }
  }

  private static byte[] parsePercent(String text) throws WireFault {
    try {
      return UrlCoding.decode(text.replace("+", "%2B")).getBytes(StandardCharsets.UTF_8);
    } catch (IllegalArgumentException _) {
      throw WireFault.malformed("'" + text + "' is not percent-encoded");
    }
  }

  private static byte[] parseBase64Url(String text) throws WireFault {
    if (!text.startsWith("u")) {
      throw WireFault.malformed("certhash is not base64url (multibase 'u')");
    }
    try {
      return Base64.getUrlDecoder().decode(text.substring(1));
    } catch (IllegalArgumentException _) {
      throw WireFault.malformed("certhash is not base64url (multibase 'u')");
    }
  }

  private static String utf8(byte[] value) throws WireFault {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString();
    } catch (CharacterCodingException _) {
      throw WireFault.malformed("multiaddr name is not UTF-8");
    }
  }
}
