package dev.pleach.dag;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The documents with one set of readers: the unit of gossip and of collection sync. Derived from
 * the scope's secret and its policy ({@link ScopeSecret#scopeId}).
 *
 * <p>An immutable value; compares by content, in unsigned byte order.
 */
public final class ScopeId extends Id32<ScopeId> implements Comparable<ScopeId> {
  private static final byte[] DOCUMENT = "doc1".getBytes(StandardCharsets.US_ASCII);

  private record Named(int rootType, Digest idHash, DocumentId id) {}

  /**
   * The document whose id was asked for last: each step of a commit asks for it again. Threads may
   * overwrite each other's, which costs a hash.
   */
  private @Nullable Named last;

  private ScopeId(byte[] bytes) {
    super(bytes);
  }

  /**
   * Wraps a copy of 32 bytes.
   *
   * @throws IllegalArgumentException if there are not exactly 32
   */
  public static ScopeId of(byte[] bytes) {
    return new ScopeId(bytes);
  }

  /**
   * Reads the text that {@link #hex()} prints.
   *
   * @throws IllegalArgumentException if it is not 64 lower-case hexadecimal digits
   */
  public static ScopeId parse(String hex) {
    return new ScopeId(parseHex("ScopeId", hex));
  }

  /** Returns the id of a {@link DocumentName} in this scope. */
  DocumentId documentId(int rootType, Digest idHash) {
    Named known = last;
    if (known == null || known.rootType() != rootType || !known.idHash().equals(idHash)) {
      byte[] id = Hashing.sha256(DOCUMENT, raw(), new byte[] {(byte) rootType}, idHash.raw());
      known = new Named(rootType, idHash, DocumentId.of(id));
      last = known;
    }
    return known.id();
  }
}
