package dev.pleach.adapter.ipfs;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed {@code ipfs:} storage address.
 *
 * @param followed the IPNS names of other devices
 * @param api the URL of the RPC API of this device's node
 * @param key the name under which the node stores the key for this device's own IPNS name
 */
record IpfsAddress(List<String> followed, URI api, String key) {
  private static final String DEFAULT_API = "http://127.0.0.1:5001";
  private static final String DEFAULT_KEY = "pleach";
  private static final Pattern FORMAT =
      Pattern.compile("ipfs:/*([A-Za-z0-9.,/: -]*?)(?:/?\\?([^#]*))?");

  /**
   * Parses an address.
   *
   * @throws IllegalArgumentException if the address is invalid
   */
  static IpfsAddress parse(String address) {
    Matcher parts = FORMAT.matcher(address.strip());
    if (!parts.matches()) {
      throw invalidAddress(address, "names no devices");
    }
    List<String> followed = new ArrayList<>();
    for (String name : parts.group(1).split("[, ]+", -1)) {
      String plain = name.replaceFirst("^(ipns:)?/*(ipns/)?", "").replaceFirst("/+$", "");
      if (!plain.matches("[A-Za-z0-9.-]*")) {
        throw invalidAddress(address, "has '" + name + "', which is not an IPNS name");
      }
      if (!plain.isEmpty()) {
        followed.add(plain);
      }
    }
    URI api = URI.create(DEFAULT_API);
    String key = DEFAULT_KEY;
    for (String option : parts.group(2) == null ? new String[0] : parts.group(2).split("&", -1)) {
      String value = URLDecoder.decode(option.replaceFirst("^[^=]*=?", ""), StandardCharsets.UTF_8);
      if (option.startsWith("api=") && value.matches("https?://[^/@?#\\s]+/*")) {
        api = URI.create(value.replaceAll("/+$", ""));
      } else if (option.startsWith("key=") && value.matches("[a-z0-9-]+")) {
        key = value;
      } else if (!option.isEmpty()) {
        throw invalidAddress(
            address,
            "has the option '"
                + option
                + "', but the known options are api=http://…, key= with a word in lower case, and saved=");
      }
    }
    return new IpfsAddress(List.copyOf(followed), api, key);
  }

  /** Returns the address of the same storage without the list of followed devices. */
  String withoutFollowed() {
    List<String> options = new ArrayList<>();
    if (!api.toString().equals(DEFAULT_API)) {
      options.add("api=" + api);
    }
    if (!key.equals(DEFAULT_KEY)) {
      options.add("key=" + key);
    }
    return "ipfs:" + (options.isEmpty() ? "" : "?" + String.join("&", options));
  }

  private static IllegalArgumentException invalidAddress(String address, String reason) {
    return new IllegalArgumentException(
        ("'%s' %s; an example of an address is ipfs:k51…,k51… with the names that other"
                + " devices log, or ipfs: for the first device")
            .formatted(address, reason));
  }
}
