package dev.pleach.adapter.webrtc.internal.signal;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates a session description (SDP) before the native library parses it. A valid description
 * contains exactly one data channel transport and nothing else, and names one certificate.
 */
public final class SdpValidator {
  /** The maximum length of a description. */
  public static final int CHARS_MAX = 12_288;

  /** The maximum number of candidates that are accepted from a description. */
  public static final int CANDIDATES_MAX = 128;

  private static final Pattern CANDIDATE =
      Pattern.compile(
          "candidate:[^ ]{1,64} \\d{1,3} (?:[Uu][Dd][Pp]|[Tt][Cc][Pp]) \\d{1,10} ([^ ]{2,64}) \\d{1,5} typ [a-z]{1,8}( .*)?");
  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";

  /**
   * The address patterns match only strings that the JDK parses as literal addresses and never
   * resolves as host names.
   */
  private static final Pattern IP4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

  private static final Pattern IP6 = Pattern.compile("(?=[^:]*:)[0-9A-Fa-f:][0-9A-Fa-f:.]*");

  /**
   * Matches the mDNS name that a browser uses in place of its own address, and that is resolved on
   * the local link.
   */
  private static final Pattern MULTICAST_NAME = Pattern.compile("[0-9A-Fa-f-]{36}\\.local");

  private static final String HEX = "[0-9A-Fa-f][0-9A-Fa-f]";

  /**
   * This pattern avoids nested counted quantifiers, which the regex engine of TeaVM fails to match.
   */
  private static final Pattern FINGERPRINT =
      Pattern.compile("a=fingerprint:([^ ]+) (" + HEX + "(?::" + HEX + "){31})");

  private SdpValidator() {}

  /** Validates a description and returns its SHA-256 fingerprint of 32 bytes. */
  public static byte[] fingerprint(String sdp) throws ProtocolViolationException {
    if (sdp.length() > CHARS_MAX) {
      throw new ProtocolViolationException("a description of " + sdp.length() + " characters");
    }
    int media = 0;
    Optional<String> found = Optional.empty();
    for (String line : sdp.split("\r\n|\n", -1)) {
      if (line.startsWith("m=")) {
        media++;
        if (!line.startsWith("m=application ") || !line.contains("webrtc-datachannel")) {
          throw new ProtocolViolationException("a description with more than a data channel");
        }
      } else if (line.startsWith("a=fingerprint:")) {
        String value = fingerprintHex(line);
        if (found.filter(other -> !other.equals(value)).isPresent()) {
          throw new ProtocolViolationException("a description with two fingerprints");
        }
        found = Optional.of(value);
      }
    }
    if (media != 1) {
      throw new ProtocolViolationException(
          "a description without exactly one data channel transport");
    }
    String fingerprint =
        found.orElseThrow(
            () -> new ProtocolViolationException("a description without a fingerprint"));
    return HexFormat.of().parseHex(fingerprint.replace(":", ""));
  }

  /**
   * Returns the description without the candidates that are not allowed or that exceed the limit.
   */
  public static String withAllowedCandidates(String sdp, boolean isRelayed) {
    StringBuilder result = new StringBuilder();
    int accepted = 0;
    for (String line : sdp.split("(?<=\n)")) {
      boolean isCandidate = line.startsWith("a=candidate");
      boolean isAllowed =
          isCandidate && accepted < CANDIDATES_MAX && isAllowedCandidate(line.strip(), isRelayed);
      if (isAllowed) {
        accepted++;
      }
      if (isAllowed || !isCandidate) {
        result.append(line);
      }
    }
    return result.toString();
  }

  /**
   * Returns true if a candidate from an untrusted peer may be tried. The candidate must contain an
   * IP address or a browser's mDNS name. Any other host name is rejected, because this node would
   * resolve it on behalf of the peer. Loopback, wildcard, broadcast and multicast addresses are
   * rejected too. Private addresses are allowed, because peers on the same network connect through
   * them, and the only traffic sent there is a connectivity check that only ICE answers.
   *
   * @param isRelayed true if a relay of this node does all the sending; a loopback address then
   *     refers to the relay, which decides whether to send there
   */
  public static boolean isAllowedCandidate(String text, boolean isRelayed) {
    Matcher matcher = CANDIDATE.matcher(text.startsWith("a=") ? text.substring(2) : text);
    if (!matcher.matches()) {
      return false;
    }
    String address = String.valueOf(matcher.group(1));
    return MULTICAST_NAME.matcher(address).matches() || isAllowedAddress(address, isRelayed);
  }

  private static boolean isAllowedAddress(String address, boolean isRelayed) {
    if (!IP4.matcher(address).matches() && !IP6.matcher(address).matches()) {
      return false;
    }
    try {
      InetAddress ip =
          InetAddress.getByName(address); // The address is a literal, so no DNS lookup happens.
      byte[] bytes = ip.getAddress();
      boolean isBroadcast = bytes.length == 4 && (bytes[0] == 0 || bytes[0] == -1);
      return !isBroadcast
          && !ip.isAnyLocalAddress()
          && (isRelayed || !ip.isLoopbackAddress())
          && !ip.isMulticastAddress();
    } catch (UnknownHostException _) {
      return false;
    }
  }

  private static String fingerprintHex(String line) throws ProtocolViolationException {
    Matcher matcher = FINGERPRINT.matcher(line);
    if (!matcher.matches() || !"sha-256".equalsIgnoreCase(matcher.group(1))) {
      throw new ProtocolViolationException("a fingerprint that is not SHA-256");
    }
    return String.valueOf(matcher.group(2)).toLowerCase(Locale.ROOT);
  }
}
