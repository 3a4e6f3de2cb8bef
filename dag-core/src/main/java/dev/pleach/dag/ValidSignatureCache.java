package dev.pleach.dag;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import java.nio.ByteBuffer;

/**
 * Caches signatures that are known to be valid, for processes that run many replicas.
 *
 * <p>In tests and simulations, each replica verifies signatures that other replicas in the same
 * process have just created or verified, and this is most of their work. The system property {@code
 * pleach.signatures.remembered} sets the number of cached signatures (about 300 bytes each) and
 * does not change any verification result. Without the property nothing is cached: a process with
 * one replica rarely sees a signature twice, and benchmarks measure the real cost.
 */
final class ValidSignatureCache {
  static final String PROPERTY = "pleach.signatures.remembered";

  private static final int CAPACITY = Integer.getInteger(PROPERTY, 0);

  /**
   * The cache key is the concatenation of public key, signature and message, so a lookup only
   * succeeds if all three are identical.
   */
  private static final Cache<ByteBuffer, Boolean> CACHE =
      CacheBuilder.newBuilder().maximumSize(Math.max(0, CAPACITY)).build();

  private ValidSignatureCache() {}

  static boolean contains(PublicKey key, byte[] message, Signature signature) {
    return CAPACITY > 0 && CACHE.getIfPresent(cacheKey(key, message, signature)) != null;
  }

  static void add(PublicKey key, byte[] message, Signature signature) {
    if (CAPACITY > 0) {
      CACHE.put(cacheKey(key, message, signature), true);
    }
  }

  private static ByteBuffer cacheKey(PublicKey key, byte[] message, Signature signature) {
    return ByteBuffer.allocate(PublicKey.BYTES + Signature.BYTES + message.length)
        .put(key.raw())
        .put(signature.raw())
        .put(message)
        .flip();
  }
}
