package dev.pleach.dag.member.internal;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.pleach.dag.Digest;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.SigningKey;

/**
 * Derives the public keys of invites, and caches the recent keys, because each change of a member
 * log looks up the accepted invites several times. The cache retains no secret. Thread-safe.
 */
final class InviteKeys {
  private static final Cache<Digest, PublicKey> BY_SECRET_HASH =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(256).build();

  private InviteKeys() {}

  static PublicKey of(byte[] secret) {
    Digest hash = Digest.sha256(secret);
    PublicKey key = BY_SECRET_HASH.getIfPresent(hash);
    if (key == null) {
      key = SigningKey.ofSeed(secret).publicKey();
      BY_SECRET_HASH.put(hash, key);
    }
    return key;
  }
}
