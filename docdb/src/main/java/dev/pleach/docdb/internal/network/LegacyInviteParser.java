package dev.pleach.docdb.internal.network;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Invite;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Topic;
import java.io.UncheckedIOException;
import java.io.UnsupportedEncodingException;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses the legacy invite links that earlier releases of {@code pleach demo --web} printed: {@code
 * pleach://join?database=…&topic=…&signal=…&peer=…}. The last two parameters may occur any number
 * of times.
 */
public final class LegacyInviteParser {
  private static final String PREFIX = "pleach://join?";
  private static final int CHARS_MAX = 4_096;

  private LegacyInviteParser() {}

  public static boolean isLegacyLink(String text) {
    return text.strip().startsWith(PREFIX);
  }

  public static Invite parse(String text) {
    String link = text.strip();
    if (link.length() > CHARS_MAX) {
      throw new IllegalArgumentException("an invite has at most " + CHARS_MAX + " characters");
    }
    Map<String, List<String>> fields = new HashMap<>();
    for (String pair : link.substring(PREFIX.length()).split("&")) {
      int equals = pair.indexOf('=');
      if (equals > 0) {
        fields
            .computeIfAbsent(pair.substring(0, equals), _ -> new ArrayList<>())
            .add(urlDecode(pair.substring(equals + 1)));
      }
    }
    return new Invite(
        DatabaseId.parse(singleValue(fields, "database")),
        fields.getOrDefault("peer", List.of()).stream().map(PeerAddress::new).toList(),
        fields.getOrDefault("signal", List.of()),
        Optional.of(new Topic(singleValue(fields, "topic"))));
  }

  private static String singleValue(Map<String, List<String>> fields, String name) {
    List<String> values = fields.getOrDefault(name, List.of());
    if (values.size() != 1) {
      throw new IllegalArgumentException(
          "an invite must have exactly one "
              + name
              + "; check that the link is complete, and put it in quotes in a shell");
    }
    return values.get(0);
  }

  private static String urlDecode(String text) {
    try {
      return URLDecoder.decode(text, "UTF-8");
    } catch (UnsupportedEncodingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
