package dev.pleach.adapter.s3;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed {@code s3://} storage address.
 *
 * @param prefix the prefix of all keys; it is empty or ends with a slash
 */
record S3Address(String bucket, String prefix, Optional<String> region, Optional<URI> endpoint) {
  private static final Pattern FORMAT =
      Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:/([^?#]*))?(?:\\?([^#]*))?");

  /** Matches an HTTP endpoint whose host name may have underscores, as in Docker Compose. */
  private static final String PLAIN_HTTP = "http://[\\w.-]+(:\\d{1,5})?(/.*)?";

  /**
   * Parses an address.
   *
   * @throws IllegalArgumentException if the address is invalid
   */
  static S3Address parse(String address) {
    requireNoCredentials(address);
    Matcher parts = FORMAT.matcher(address.strip());
    if (!parts.matches()) {
      throw invalidAddress(address, "names no bucket");
    }
    Map<String, String> options = new HashMap<>();
    for (String option : Optional.ofNullable(parts.group(3)).orElse("").split("&", -1)) {
      String[] pair = option.split("=", 2);
      if (pair.length == 2 && pair[0].matches("region|endpoint") && !pair[1].isEmpty()) {
        options.put(pair[0], URLDecoder.decode(pair[1], StandardCharsets.UTF_8));
      } else if (!option.isEmpty()) {
        throw invalidAddress(
            address,
            "has the option '"
                + option
                + "', but the known options are region, endpoint and saved");
      }
    }
    String prefix = Optional.ofNullable(parts.group(2)).orElse("").replaceAll("^/+|/+$", "");
    return new S3Address(
        parts.group(1),
        prefix.isEmpty() ? "" : prefix + "/",
        Optional.ofNullable(options.get("region")),
        Optional.ofNullable(options.get("endpoint")).map(S3Address::endpoint));
  }

  /**
   * Parses the URL of a server.
   *
   * @throws IllegalArgumentException if the string is not an HTTP or HTTPS URL
   */
  static URI endpoint(String text) {
    requireNoCredentials(text);
    if (!text.matches("https?://[^/@?#\\s]+(/[^@?#\\s]*)?")) {
      throw new IllegalArgumentException(
          "'" + text + "' is not an endpoint, such as http://127.0.0.1:9000");
    }
    URI server = URI.create(text.replaceAll("/+$", ""));
    if (server.getHost() == null && !server.toString().matches(PLAIN_HTTP)) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' has an invalid host name or port: use a name of letters, digits, hyphens and"
              + " dots, or the IP address. Only an http:// endpoint may have underscores");
    }
    boolean isDefaultPort = server.getPort() == (server.getScheme().equals("https") ? 443 : 80);
    return isDefaultPort
        ? URI.create(server.getScheme() + "://" + server.getHost() + server.getRawPath())
        : server;
  }

  /** Returns the host of an endpoint. {@link URI#getHost} rejects a name with an underscore. */
  static String hostOf(URI endpoint) {
    return endpoint.getRawAuthority().replaceFirst(":\\d*$", "");
  }

  /** Returns the address of the same storage without the region. */
  String withoutRegion() {
    return this + endpoint.map(server -> "?endpoint=" + server).orElse("");
  }

  private static void requireNoCredentials(String address) {
    if (address.matches(".*//[^/?]*@.*")) {
      throw new IllegalArgumentException(
          "an S3 address must not contain credentials, because others can see it: set"
              + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY instead");
    }
  }

  private static IllegalArgumentException invalidAddress(String address, String reason) {
    return new IllegalArgumentException(
        "'"
            + address
            + "' "
            + reason
            + "; an example of an address is s3://bucket/prefix?region=eu-west-1, with"
            + " &endpoint=https://… for a service other than Amazon's");
  }

  @Override
  public String toString() {
    return "s3://" + bucket + "/" + prefix;
  }
}
