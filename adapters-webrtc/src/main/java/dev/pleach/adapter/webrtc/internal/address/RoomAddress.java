package dev.pleach.adapter.webrtc.internal.address;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a signalling room, {@code /pleach-room/<room>}, or of a peer in that room if
 * {@code /p2p/<peer id>} follows. The address does not include the servers that host the room.
 * Those servers are settings, and may change while the address stays the same.
 *
 * @param room 6 to 99 characters from {@code A-Z a-z 0-9 _ -}
 * @param peer the peer, or empty for the address of the room itself
 */
public record RoomAddress(String room, Optional<PeerId> peer) {
  private static final Pattern FORMAT =
      Pattern.compile("/pleach-room/([A-Za-z0-9_-]{6,99})(?:/p2p/([1-9A-HJ-NP-Za-km-z]{1,128}))?");
  private static final Pattern ROOM = Pattern.compile("[A-Za-z0-9_-]{6,99}");
  private static final String ROOM_OF_TOPIC = "pleach/webrtc/room/1";

  public static Optional<RoomAddress> parse(PeerAddress address) {
    Matcher matcher = FORMAT.matcher(address.text());
    if (!matcher.matches()) {
      return Optional.empty();
    }
    String peer = matcher.group(2);
    try {
      return Optional.of(
          new RoomAddress(
              matcher.group(1), peer == null ? Optional.empty() : Optional.of(PeerId.parse(peer))));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  public static boolean isRoom(String text) {
    return ROOM.matcher(text).matches();
  }

  /**
   * Returns the room name for a topic. The name is the base64url encoding of an HMAC-SHA256 with
   * the topic as the key, so that the server cannot determine the topic.
   */
  public static String roomOf(Topic topic) {
    byte[] key = topic.text().getBytes(StandardCharsets.UTF_8);
    byte[] room = Digest.hmacSha256(key, ROOM_OF_TOPIC.getBytes(StandardCharsets.UTF_8)).bytes();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(room);
  }

  public RoomAddress with(PeerId other) {
    return new RoomAddress(room, Optional.of(other));
  }

  public PeerAddress toPeerAddress() {
    return new PeerAddress("/pleach-room/" + room + peer.map(id -> "/p2p/" + id).orElse(""));
  }
}
