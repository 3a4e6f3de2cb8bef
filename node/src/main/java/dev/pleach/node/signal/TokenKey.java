package dev.pleach.node.signal;

import dev.pleach.dag.Digest;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Issues and verifies the join tokens of a signalling server with a secret key.
 *
 * <p>A token is the unpadded base64url encoding of {@code room 0 expiry 0 uses 0 id 0 mac}. The
 * fields are the room or {@link #ALL_ROOMS}, the Unix time in seconds after which the token is
 * invalid, the number of clients that may use the token at the same time, a random id, and the
 * HMAC-SHA256 of all bytes before the last zero byte.
 *
 * <p>Immutable and thread-safe.
 */
public final class TokenKey {
  /** The room of a token that grants access to all rooms. No room can have this name. */
  public static final String ALL_ROOMS = "*";

  private static final int KEY_BYTES_MIN = 16;
  private static final int KEY_BYTES_MAX = 1_024;
  private static final int MAC_BYTES = 32;
  private static final int TOKEN_CHARS_MAX = 512;
  private static final Pattern ROOM = Pattern.compile("[A-Za-z0-9_-]{6,99}");
  private static final Pattern TEXT =
      Pattern.compile("(\\*|[A-Za-z0-9_-]{6,99})\0(\\d{1,12})\0(\\d{1,4})\0([0-9a-z]{1,64})");
  private static final String TOPIC_ROOM = "pleach/webrtc/room/1";

  private final byte[] key;

  private TokenKey(byte[] key) {
    this.key = key;
  }

  /**
   * Creates a key from a copy of the secret.
   *
   * @throws IllegalArgumentException if the secret has fewer than 16 or more than 1,024 bytes
   */
  public static TokenKey of(byte[] secret) {
    if (secret.length < KEY_BYTES_MIN || secret.length > KEY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a key for tokens must have 16 to 1024 bytes, got " + secret.length);
    }
    return new TokenKey(secret.clone());
  }

  /**
   * Creates a token.
   *
   * @param room the room that the token grants access to, or {@link #ALL_ROOMS}
   * @param expiry the Unix time in seconds after which the token is invalid
   * @param uses the number of clients that may use the token at the same time, 1 to 9,999
   * @param id an id that was not used before, consisting of the characters a-z and 0-9
   */
  public String issue(String room, long expiry, int uses, String id) {
    byte[] text =
        (room + "\0" + expiry + "\0" + uses + "\0" + id).getBytes(StandardCharsets.US_ASCII);
    if (!TEXT.matcher(new String(text, StandardCharsets.US_ASCII)).matches() || uses < 1) {
      throw new IllegalArgumentException("cannot create a token for room '" + room + "'");
    }
    ByteArrayOutputStream token = new ByteArrayOutputStream();
    token.writeBytes(text);
    token.write(0);
    token.writeBytes(mac(key, text));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token.toByteArray());
  }

  /** Returns the name of the room in which the peers of a topic discover each other. */
  public static String roomOfTopic(String topic) {
    byte[] room =
        mac(topic.getBytes(StandardCharsets.UTF_8), TOPIC_ROOM.getBytes(StandardCharsets.US_ASCII));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(room);
  }

  /**
   * Returns whether a string is a valid room name: 6 to 99 characters of {@code A-Z a-z 0-9 _ -}.
   */
  public static boolean isRoom(String text) {
    return ROOM.matcher(text).matches();
  }

  /** The contents of a verified token. */
  record Claim(String room, long expiry, int uses, String id) {
    boolean covers(String other) {
      return room.equals(ALL_ROOMS) || room.equals(other);
    }
  }

  /** Verifies a token and returns its contents, or empty if this key did not issue the token. */
  Optional<Claim> check(String token) {
    if (token.length() > TOKEN_CHARS_MAX) {
      return Optional.empty();
    }
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(token);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
    int end = bytes.length - MAC_BYTES - 1;
    if (end < 1 || bytes[end] != 0) {
      return Optional.empty();
    }
    byte[] text = Arrays.copyOf(bytes, end);
    byte[] mac = Arrays.copyOfRange(bytes, end + 1, bytes.length);
    Matcher matcher = TEXT.matcher(new String(text, StandardCharsets.ISO_8859_1));
    if (!MessageDigest.isEqual(mac, mac(key, text)) || !matcher.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        new Claim(
            String.valueOf(matcher.group(1)),
            Long.parseLong(String.valueOf(matcher.group(2))),
            Integer.parseInt(String.valueOf(matcher.group(3))),
            String.valueOf(matcher.group(4))));
  }

  private static byte[] mac(byte[] key, byte[] text) {
    return Digest.hmacSha256(key, text).bytes();
  }

  @Override
  public String toString() {
    return "TokenKey";
  }
}
