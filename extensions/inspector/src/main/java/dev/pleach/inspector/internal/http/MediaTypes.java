package dev.pleach.inspector.internal.http;

import com.sun.net.httpserver.HttpExchange;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Determines and validates the media type of a binary request body. The type comes from {@code
 * Content-Type}. For {@code text/plain} and similar types, which web pages may send across origins
 * without a preflight, the client must use the query parameter {@code ?type=} instead.
 */
public final class MediaTypes {
  public static final String UNKNOWN = "application/octet-stream";

  /** The media types that the Fetch standard lists as safe for web pages to send. */
  private static final Set<String> CORS_SAFELISTED_TYPES =
      Set.of("text/plain", "multipart/form-data", "application/x-www-form-urlencoded");

  private static final Pattern TYPE = Pattern.compile("(?:^|&)type=([^&]*)");

  /** Matches a media type and its parameters (RFC 9110, section 8.3.1). */
  private static final Pattern MEDIA_TYPE =
      Pattern.compile("[\\w!#$&^.+-]+/[\\w!#$&^.+-]+( *; *[\\w!#$&^.+-]+=[\\w!#$&^.+\"/ -]+)*");

  private static final int TYPE_CHARS_MAX = 255;

  private MediaTypes() {}

  /** Returns the reason for rejecting a request, or empty if the media type is acceptable. */
  static Optional<String> validate(HttpExchange exchange) {
    String header = header(exchange);
    String type = header.replaceFirst(";.*", "").strip().toLowerCase(Locale.ROOT);
    if (type.isEmpty() || CORS_SAFELISTED_TYPES.contains(type)) {
      return Optional.of(
          "Content-Type must state the type of the content, such as image/jpeg; for"
              + " text/plain and form data, send "
              + UNKNOWN
              + " and add ?type=text/plain to the URL");
    }
    String mediaType = mediaType(exchange);
    return isMediaType(mediaType)
        ? Optional.empty()
        : Optional.of("'" + mediaType + "' is not a media type, such as image/jpeg");
  }

  private static String header(HttpExchange exchange) {
    return Optional.ofNullable(exchange.getRequestHeaders().getFirst("Content-Type")).orElse("");
  }

  /** Returns the media type of the body, from the query parameter or otherwise from the header. */
  static String mediaType(HttpExchange exchange) {
    String query = exchange.getRequestURI().getRawQuery();
    Matcher named = TYPE.matcher(query == null ? "" : query);
    return named.find()
        ? URLDecoder.decode(named.group(1), StandardCharsets.UTF_8)
        : header(exchange);
  }

  private static boolean isMediaType(String text) {
    return text.length() <= TYPE_CHARS_MAX && MEDIA_TYPE.matcher(text).matches();
  }

  /**
   * Returns an untrusted media type if the type is safe to put in a header, and {@link #UNKNOWN}
   * otherwise.
   */
  static String sanitize(String mediaType) {
    return isMediaType(mediaType) ? mediaType : UNKNOWN;
  }
}
