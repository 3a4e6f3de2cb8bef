package admission;

import dev.pleach.dag.Multibase;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Signature;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * Authenticates a wallet by having it sign a challenge. The wallet's key is identified by a {@code
 * did:key}: the character {@code z}, followed by the base58 encoding of the bytes ed 01 (the code
 * for Ed25519) and the key.
 */
public final class Wallets {
  private static final String PREFIX = "did:key:z";
  private static final byte[] ED25519 = {(byte) 0xed, 0x01};

  private final String application;
  private final Set<String> pendingChallenges = new HashSet<>();

  /**
   * Creates an authenticator without pending challenges.
   *
   * @param application the name that every challenge contains, so that no other application can
   *     reuse the response
   */
  public Wallets(String application) {
    this.application = application;
  }

  /** Returns a single-use challenge for a wallet to sign. */
  public synchronized String challenge() {
    byte[] random = new byte[32];
    new SecureRandom().nextBytes(random);
    String challenge = "Let me into " + application + ": " + Multibase.base16(random);
    pendingChallenges.add(challenge);
    return challenge;
  }

  /**
   * Verifies the signed challenge and returns the account.
   *
   * @throws SecurityException if the response is invalid; the message gives the reason
   */
  public synchronized String account(String did, String challenge, byte[] signature) {
    if (!pendingChallenges.remove(challenge)) {
      throw new SecurityException("this challenge was not issued, or has already been answered");
    }
    if (!isSigned(key(did), challenge, signature)) {
      throw new SecurityException("the challenge is not signed by " + did);
    }
    return did;
  }

  private static boolean isSigned(PublicKey key, String challenge, byte[] signature) {
    return signature.length == Signature.BYTES
        && key.verifies(challenge.getBytes(StandardCharsets.UTF_8), Signature.of(signature));
  }

  private static PublicKey key(String did) {
    try {
      byte[] bytes = Multibase.parseBase58(did.substring(PREFIX.length()));
      if (did.startsWith(PREFIX) && Arrays.equals(bytes, 0, 2, ED25519, 0, 2)) {
        return PublicKey.of(Arrays.copyOfRange(bytes, 2, bytes.length));
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      throw new SecurityException("not the did:key of an Ed25519 key: " + did, e);
    }
    throw new SecurityException("not the did:key of an Ed25519 key: " + did);
  }

  /** Returns the {@code did:key} of a public key. */
  public static String did(PublicKey key) {
    byte[] bytes = Arrays.copyOf(ED25519, 2 + key.bytes().length);
    System.arraycopy(key.bytes(), 0, bytes, 2, key.bytes().length);
    return PREFIX + Multibase.base58(bytes);
  }
}
