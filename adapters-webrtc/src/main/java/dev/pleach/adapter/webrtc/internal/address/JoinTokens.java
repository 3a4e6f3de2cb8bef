package dev.pleach.adapter.webrtc.internal.address;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Reads the room of a join token. A token begins with the room and a zero byte. Only the server
 * validates a token.
 */
public final class JoinTokens {
  /** The room of a token that covers all rooms. */
  private static final String ALL_ROOMS = "*";

  private JoinTokens() {}

  /** Returns true if the text begins like a join token. */
  public static boolean isToken(String text) {
    return roomOf(text).isPresent();
  }

  /** Returns the token for a room, or otherwise a token for all rooms. */
  public static Optional<String> select(List<String> tokens, String room) {
    return find(tokens, room).or(() -> find(tokens, ALL_ROOMS));
  }

  private static Optional<String> find(List<String> tokens, String room) {
    return tokens.stream().filter(token -> roomOf(token).equals(Optional.of(room))).findFirst();
  }

  private static Optional<String> roomOf(String token) {
    try {
      String text = new String(Base64.getUrlDecoder().decode(token), StandardCharsets.ISO_8859_1);
      return Optional.of(text.substring(0, Math.max(0, text.indexOf('\0'))))
          .filter(room -> room.equals(ALL_ROOMS) || RoomAddress.isRoom(room));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
