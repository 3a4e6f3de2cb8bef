package dev.pleach.dag;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The identifier of a scope, which is a set of documents that have the same readers. A scope is the
 * unit of gossip and of collection sync. The id is derived from the secret and the policy of the
 * scope ({@link ScopeSecret#scopeId}).
 *
 * <p>Immutable. Instances are compared by content, in unsigned byte order.
 */
public final class ScopeId extends Id32<ScopeId> implements Comparable<ScopeId>, JsonConvertible {
  private static final byte[] DOCUMENT = "doc1".getBytes(StandardCharsets.US_ASCII);

  private record CachedDocumentId(int rootType, Digest idHash, DocumentId id) {}

  /**
   * The most recently computed document id, cached because each step of a commit requests the same
   * id again. Threads may overwrite each other's entry, which only costs one more hash.
   */
  private @Nullable CachedDocumentId lastDocumentId;

  private ScopeId(byte[] bytes) {
    super(bytes);
  }

  /**
   * Creates a scope id from a copy of 32 bytes.
   *
   * @throws IllegalArgumentException if the length is not exactly 32
   */
  public static ScopeId of(byte[] bytes) {
    return new ScopeId(bytes);
  }

  /**
   * Parses the string that {@link #hex()} returns.
   *
   * @throws IllegalArgumentException if the string is not 64 lower-case hexadecimal digits
   */
  public static ScopeId parse(String hex) {
    return new ScopeId(parseHex("ScopeId", hex));
  }

  /** Returns the id of a {@link DocumentName} in this scope. */
  DocumentId documentId(int rootType, Digest idHash) {
    CachedDocumentId cached = lastDocumentId;
    if (cached == null || cached.rootType() != rootType || !cached.idHash().equals(idHash)) {
      byte[] id = Hashing.sha256(DOCUMENT, raw(), new byte[] {(byte) rootType}, idHash.raw());
      cached = new CachedDocumentId(rootType, idHash, DocumentId.of(id));
      lastDocumentId = cached;
    }
    return cached.id();
  }

  /** Returns the 64 hexadecimal digits. */
  @Override
  public String toJsonValue() {
    return hex();
  }
}
