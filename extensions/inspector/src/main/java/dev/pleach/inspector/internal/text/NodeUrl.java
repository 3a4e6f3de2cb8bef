package dev.pleach.inspector.internal.text;

import dev.pleach.port.WebOrigin;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The URL of the HTTP API of a node, possibly behind a proxy.
 *
 * @param origin the scheme, host and port, in the form that browsers use
 * @param path empty, or a path with a leading slash and no trailing slash
 */
public record NodeUrl(String origin, String path) {
  private static final Pattern URL =
      Pattern.compile(
          "(https?://(?:[a-z0-9._-]+|\\[[0-9a-f:.]+])(?::([0-9]{1,5}))?)(/[a-z0-9._~/-]*)?",
          Pattern.CASE_INSENSITIVE);

  /** Returns the URL of a node that is reached without a proxy. */
  public static NodeUrl of(HostPort address) {
    return new NodeUrl("http://" + address, "");
  }

  /**
   * Parses a URL.
   *
   * @throws Failures.BadInputException if the string is not an HTTP or HTTPS URL, or has components
   *     other than an origin and a path
   */
  public static NodeUrl parse(String text) {
    Matcher url = URL.matcher(text);
    if (!url.matches() || (url.group(2) != null && Integer.parseInt(url.group(2)) > 65_535)) {
      throw new Failures.BadInputException(
          "'" + text + "' is not the URL of a node, such as https://node.example.org/admin");
    }
    String path = Objects.requireNonNullElse(url.group(3), "").replaceFirst("/+$", "");
    return new NodeUrl(new WebOrigin(url.group(1)).text(), path);
  }

  /** Returns the host in lower case, without the port. An IPv6 address is in brackets. */
  public String host() {
    return origin.replaceFirst("^https?://", "").replaceFirst(":\\d+$", "");
  }

  @Override
  public String toString() {
    return origin + path;
  }
}
