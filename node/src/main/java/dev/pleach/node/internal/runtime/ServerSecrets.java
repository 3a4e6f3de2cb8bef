package dev.pleach.node.internal.runtime;

import dev.pleach.dag.Digest;
import dev.pleach.dag.SigningKey;
import java.nio.charset.StandardCharsets;

/**
 * Derives the default secrets of {@code --server} from the node's private key, so that the secrets
 * are the same at each start.
 */
public final class ServerSecrets {
  private static final int HEX_DIGITS = 32;

  private ServerSecrets() {}

  public static String relayToken(SigningKey peerKey) {
    return derive(peerKey, "pleach relay token 1");
  }

  public static String hostSecret(SigningKey peerKey) {
    return derive(peerKey, "pleach host secret 1");
  }

  private static String derive(SigningKey peerKey, String purpose) {
    return Digest.hmacSha256(peerKey.seed(), purpose.getBytes(StandardCharsets.US_ASCII))
        .hex()
        .substring(0, HEX_DIGITS);
  }
}
