package dev.pleach.port;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The origin of a web page, which consists of the scheme, host and port of its address (RFC 6454),
 * as browsers send it in the {@code Origin} header.
 *
 * @param text the address of any page of the origin, such as {@code https://Example.org:443/page},
 *     which is normalized to the form that browsers send, {@code https://example.org}. The value
 *     {@code *} matches all origins. The string {@code null} matches pages that have no origin,
 *     which include pages loaded from files, but also frames that any page can embed.
 */
public record WebOrigin(String text) {
  private static final Pattern ADDRESS =
      Pattern.compile(
          "([a-z][a-z0-9+.-]*)://([a-z0-9._-]+|\\[[0-9a-f:.]+])(?::([0-9]{1,5}))?(?:[/?#].*)?");

  /**
   * Validates the address and reduces it to the origin.
   *
   * @throws IllegalArgumentException if the address does not identify one origin; the message
   *     contains the address and a suggested correction
   */
  public WebOrigin {
    text = originOf(text);
  }

  private static String originOf(String address) {
    String lower = address.toLowerCase(Locale.ROOT);
    if (lower.equals("*") || lower.equals("null")) {
      return lower;
    }
    if (lower.startsWith("file:")) {
      throw invalidOrigin(
          address, "'null', which stands for pages from files and for frames of any page");
    }
    if (lower.startsWith("ws://") || lower.startsWith("wss://")) {
      throw invalidOrigin(address, "the address of the page, 'http" + lower.substring(2) + "'");
    }
    Matcher parts = ADDRESS.matcher(lower);
    if (!parts.matches()) {
      throw invalidOrigin(address, remedy(lower));
    }
    String origin = parts.group(1) + "://" + parts.group(2);
    String port = parts.group(3);
    return port == null ? origin : withPort(origin, Integer.parseInt(port));
  }

  private static String withPort(String origin, int port) {
    boolean isDefaultPort =
        (port == 80 && origin.startsWith("http:")) || (port == 443 && origin.startsWith("https:"));
    return isDefaultPort ? origin : origin + ":" + port;
  }

  private static String remedy(String address) {
    if (ADDRESS.matcher("https://" + address).matches()) {
      return "'https://" + address + "' or 'http://" + address + "'";
    }
    // The IDN class of the JDK follows an older standard than browsers and converts some names
    // differently.
    return address.chars().allMatch(character -> character < 128)
        ? "one, such as 'https://example.org', or '*' for all"
        : "the name in ASCII, as browsers do: 'xn--...'";
  }

  private static IllegalArgumentException invalidOrigin(String address, String remedy) {
    return new IllegalArgumentException("'" + address + "' is not a web origin: write " + remedy);
  }

  /** Returns true if this origin matches the {@code Origin} header that a browser has sent. */
  public boolean includes(String originHeader) {
    return text.equals("*")
        || text.equals(originHeader.startsWith("file:") ? "null" : originHeader);
  }

  @Override
  public String toString() {
    return text;
  }
}
