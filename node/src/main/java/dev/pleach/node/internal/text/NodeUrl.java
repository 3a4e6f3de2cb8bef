package dev.pleach.node.internal.text;

import dev.pleach.port.WebOrigin;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Where the HTTP interface of a node is reached, perhaps through a proxy.
 *
 * @param origin scheme, host and port, as browsers write them
 * @param path empty, or with a slash before it and none behind
 */
public record NodeUrl(String origin, String path) {
  private static final Pattern URL =
      Pattern.compile(
          "(https?://(?:[a-z0-9._-]+|\\[[0-9a-f:.]+])(?::([0-9]{1,5}))?)(/[a-z0-9._~/-]*)?",
          Pattern.CASE_INSENSITIVE);

  /** Returns the URL of a node that is called directly. */
  public static NodeUrl of(HostPort address) {
    return new NodeUrl("http://" + address, "");
  }

  /**
   * Reads a URL.
   *
   * @throws Failures.BadInputException if it is none of HTTP or HTTPS, or has more than a path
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

  /** Returns the host without the port, in small letters; an IPv6 address stands in brackets. */
  public String host() {
    return origin.replaceFirst("^https?://", "").replaceFirst(":\\d+$", "");
  }

  @Override
  public String toString() {
    return origin + path;
  }

  /** Reads an option. */
  public static final class Converter implements ITypeConverter<NodeUrl> {
    @Override
    public NodeUrl convert(String value) {
      try {
        return parse(value);
      } catch (Failures.BadInputException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  /** Reads an option that may be HOST:PORT too. */
  public static final class OrHostPort implements ITypeConverter<NodeUrl> {
    @Override
    public NodeUrl convert(String value) {
      return value.contains("/")
          ? new Converter().convert(value)
          : of(new HostPort.Converter().convert(value));
    }
  }
}
