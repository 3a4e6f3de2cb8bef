package dev.pleach.dag;

import java.util.List;
import java.util.stream.IntStream;

/**
 * An Ed25519 public key of 32 bytes (RFC 8032).
 *
 * <p>Immutable. Instances are compared by content, in unsigned byte order.
 */
public final class PublicKey extends Id32<PublicKey>
    implements Comparable<PublicKey>, JsonConvertible {
  private PublicKey(byte[] bytes) {
    super(bytes);
  }

  /**
   * Creates a key from a copy of 32 bytes.
   *
   * @throws IllegalArgumentException if the length is not exactly 32
   */
  public static PublicKey of(byte[] bytes) {
    return new PublicKey(bytes);
  }

  /**
   * Verifies a signature with one strict rule that gives the same result on every runtime. The rule
   * requires exact lengths, S below the group order, canonical points that do not have small order,
   * a key in the prime-order subgroup, and finally the cofactored equation (RFC 8032, 5.1.7).
   * Returns {@code false} on any failure and never throws.
   */
  public boolean verifies(byte[] message, Signature signature) {
    if (ValidSignatureCache.contains(this, message, signature)) {
      return true;
    }
    boolean isValid = StrictEd25519.verify(this, message, signature.raw());
    if (isValid) {
      ValidSignatureCache.add(this, message, signature);
    }
    return isValid;
  }

  /**
   * Returns true if {@link #verifies} accepts each signature for the message at the same index.
   * From about 32 signatures on, this method is faster than verifying each signature.
   *
   * @throws IllegalArgumentException if the lists differ in size
   */
  public boolean verifiesAll(List<byte[]> messages, List<Signature> signatures) {
    if (messages.size() != signatures.size()) {
      throw new IllegalArgumentException(
          "got " + messages.size() + " messages, but " + signatures.size() + " signatures");
    }
    return IntStream.range(0, messages.size())
            .allMatch(i -> ValidSignatureCache.contains(this, messages.get(i), signatures.get(i)))
        || BatchVerifier.verifyAll(this, messages, signatures);
  }

  /** Returns the 64 hexadecimal digits. */
  @Override
  public String toJsonValue() {
    return hex();
  }
}
