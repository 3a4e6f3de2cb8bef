package dev.pleach.node.internal.http;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import dev.pleach.node.internal.text.Failures;
import dev.pleach.node.internal.text.HostPort;
import dev.pleach.node.internal.text.NodeUrl;
import dev.pleach.node.internal.text.TextDecoder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Who may call the HTTP interface.
 *
 * @param token what callers have to show
 * @param urls under which a proxy publishes the interface
 */
public record Gate(Optional<String> token, List<NodeUrl> urls) {
  private static final Set<String> LOOPBACK_NAMES = Set.of("localhost", "[::1]");

  /** Numbers to the end: {@code 127.somebody.example} is a name of somebody else's. */
  private static final Pattern LOOPBACK_NUMBERS = Pattern.compile("127(\\.\\d{1,3}){3}");

  /** Refuses a token that nobody could show, and to publish an interface that has none. */
  public Gate {
    urls = List.copyOf(urls);
    if (token.filter(String::isEmpty).isPresent()) {
      throw new Failures.BadInputException("--http-token is empty: nobody could show it");
    }
    if (token.filter(TextDecoder::isDamaged).isPresent()) {
      throw new Failures.BadInputException(
          "--http-token has letters that Java cannot read in this locale: make it of ASCII");
    }
    if (!urls.isEmpty() && token.isEmpty()) {
      throw new Failures.BadInputException(
          "--http-url " + urls.get(0) + " would let everybody in: give --http-token");
    }
  }

  /** Refuses to listen beyond this machine without a token. */
  void requireFor(HostPort address) {
    if (!address.resolve().getAddress().isLoopbackAddress() && token.isEmpty()) {
      throw new Failures.BadInputException(
          "--http " + address + " is not loopback: give --http-token, or use 127.0.0.1");
    }
  }

  /** Returns false for a name that a stranger may have pointed at loopback (DNS rebinding). */
  boolean isOurHost(Headers request) {
    String header = request.getFirst("Host");
    if (header == null) {
      return false;
    }
    String name = header.replaceFirst(":\\d+$", "").toLowerCase(Locale.ROOT);
    return LOOPBACK_NAMES.contains(name)
        || LOOPBACK_NUMBERS.matcher(name).matches()
        || urls.stream().anyMatch(url -> url.host().equals(name));
  }

  /** Pages of other servers on this machine have another port, and so another origin. */
  boolean isOurOrigin(Headers request) {
    String origin = request.getFirst("Origin");
    String host = request.getFirst("Host");
    return ("http://" + host).equals(origin)
        || ("https://" + host).equals(origin)
        || urls.stream().anyMatch(url -> url.origin().equals(origin));
  }

  /**
   * Returns true if there is no token and the call has come through a proxy, as far as that shows.
   * A bare {@code proxy_pass} of nginx names loopback as the host and adds no header: HTTP/1.0 is
   * its only sign.
   */
  boolean isPublishedWithoutToken(HttpExchange exchange) {
    Stream<String> signs = Stream.of("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via");
    return token.isEmpty()
        && (exchange.getProtocol().equals("HTTP/1.0")
            || signs.anyMatch(exchange.getRequestHeaders()::containsKey));
  }

  boolean hasToken(Headers request) {
    String given = request.getFirst("Authorization");
    return token
        .map(ours -> given != null && MessageDigest.isEqual(bytes("Bearer " + ours), bytes(given)))
        .orElse(true);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Keeps the token out of logs. */
  @Override
  public String toString() {
    return "Gate" + urls;
  }
}
