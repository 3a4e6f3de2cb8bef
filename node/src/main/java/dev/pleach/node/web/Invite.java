package dev.pleach.node.web;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.Topic;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * An invite in the format of earlier versions: {@code pleach://join?database=…&topic=…}, with
 * {@code &signal=…} for each signalling server and {@code &peer=…} for each address to dial.
 *
 * @param database the address of the database
 * @param topic the topic on which the peers of the database discover each other
 * @param signals the signalling servers
 * @param peers the addresses of peers
 * @deprecated {@link dev.pleach.docdb.Invite} has shorter links, detects a mistyped character, and
 *     also parses this format.
 */
@Deprecated
public record Invite(String database, String topic, List<String> signals, List<String> peers) {
  /** Copies the lists. */
  public Invite {
    signals = List.copyOf(signals);
    peers = List.copyOf(peers);
  }

  /**
   * Parses a link in the old or the new format.
   *
   * @throws IllegalArgumentException if the string is not an invite link
   */
  public static Invite parse(String text) {
    dev.pleach.docdb.Invite invite = dev.pleach.docdb.Invite.parse(text);
    return new Invite(
        invite.database().address(),
        invite.topic().map(Topic::text).orElse(""),
        invite.signals(),
        invite.peers().stream().map(PeerAddress::text).toList());
  }

  /** Returns the link. */
  public String link() {
    StringBuilder link = new StringBuilder("pleach://join?database=").append(urlEncode(database));
    link.append("&topic=").append(urlEncode(topic));
    signals.forEach(signal -> link.append("&signal=").append(urlEncode(signal)));
    peers.forEach(peer -> link.append("&peer=").append(urlEncode(peer)));
    return link.toString();
  }

  private static String urlEncode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
