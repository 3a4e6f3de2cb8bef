package dev.pleach.node.internal.runtime;

import dev.pleach.dag.Digest;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.port.PeerId;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/**
 * Issues and verifies hosting tokens with the secrets of {@code --host-for}.
 *
 * <p>A token has one of two forms. If the token is a secret itself, each device is a separate user.
 * Otherwise the token is the user name, a full stop, and the HMAC-SHA-256 of the name under a
 * secret, in lower-case hexadecimal. All strings are encoded as UTF-8.
 *
 * <p>Immutable.
 */
public final class HostTokens {
  private static final int SECRET_CHARS_MIN = 20;
  private static final int SECRET_CHARS_MAX = 200;
  private static final int NAME_BYTES_MAX = 255;

  private final List<String> secrets;

  /**
   * Creates an instance for the given secrets, ignoring white space around each secret.
   *
   * @throws Failures.BadInputException if a secret is too short or too long
   */
  public HostTokens(List<String> given) {
    secrets = given.stream().map(String::strip).toList();
    for (String secret : secrets) {
      if (secret.length() < SECRET_CHARS_MIN || secret.length() > SECRET_CHARS_MAX) {
        throw new Failures.BadInputException(
            "the secret of --host-for has "
                + secret.length()
                + " characters, but must have "
                + SECRET_CHARS_MIN
                + " to "
                + SECRET_CHARS_MAX
                + "; 'openssl rand -hex 16' generates a secret");
      }
    }
  }

  /** Returns the token of a user, derived from the first secret. */
  public String issue(String user) {
    if (!isName(user)) {
      throw new Failures.BadInputException(
          "a user name must have 1 to "
              + NAME_BYTES_MAX
              + " bytes, no control characters and no leading or trailing white space; got '"
              + user
              + "'");
    }
    return token(secrets.get(0), user);
  }

  private static boolean isName(String user) {
    return !user.isEmpty()
        && user.equals(user.strip())
        && bytes(user).length <= NAME_BYTES_MAX
        && user.chars().noneMatch(Character::isISOControl);
  }

  private static String token(String secret, String user) {
    return user + "." + Digest.hmacSha256(bytes(secret), bytes(user)).hex();
  }

  /** Returns the user of the token that a peer presents, or empty if the token is invalid. */
  public Optional<String> user(PeerId peer, String presented) {
    String token = presented.strip();
    if (secrets.stream().anyMatch(secret -> areEqual(secret, token))) {
      return Optional.of(peer.toString());
    }
    return Optional.of(token.substring(0, Math.max(0, token.lastIndexOf('.'))))
        .filter(HostTokens::isName)
        .filter(user -> secrets.stream().anyMatch(secret -> areEqual(token(secret, user), token)));
  }

  private static boolean areEqual(String expected, String presented) {
    return MessageDigest.isEqual(bytes(presented), bytes(expected));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
