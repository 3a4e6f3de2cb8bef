package dev.pleach.dag.sync.internal.session;

import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.sync.internal.Message;
import dev.pleach.dag.sync.internal.Sum128;
import java.nio.ByteBuffer;

/**
 * Masks a scope claim so that only members of the scope can read it. The mask hides the document
 * count and the digest. Replicas with equal contents have equal digests, so an unmasked digest
 * would reveal which peers share a database.
 */
final class ClaimMask {
  private ClaimMask() {}

  /** Masks or unmasks a claim. Applying the mask twice restores the original claim. */
  static Message.ScopeClaim apply(ScopeSecret secret, Message.ScopeClaim claim) {
    ByteBuffer mask = ByteBuffer.wrap(secret.claimMask(claim.tag().bytes()));
    Sum128 digest =
        new Sum128(claim.digest().high() ^ mask.getLong(), claim.digest().low() ^ mask.getLong());
    return new Message.ScopeClaim(
        claim.tag(), claim.documents() ^ Integer.toUnsignedLong(mask.getInt()), digest);
  }
}
