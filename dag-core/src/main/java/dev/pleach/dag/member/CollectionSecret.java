package dev.pleach.dag.member;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * What names one collection of a database with a key per collection, and tells nothing of others.
 * The scope follows from both parts, so nobody can pass off another name or secret as a scope's.
 *
 * @param name of the collection
 * @param documents the secret of the ids of its documents
 */
public record CollectionSecret(String name, ScopeSecret documents) {
  private static final int SECRET_BYTES = 32;

  /** Key id, synthetic IV, secret, and the longest name. */
  static final int SEALED_BYTES_MAX = SealedName.BYTES_MAX + SECRET_BYTES;

  /** Returns the secret of the collection's scope. */
  public ScopeSecret scope() {
    return DatabaseId.of(documents.bytes()).scopeSecret(name);
  }

  /**
   * Returns the secret of the catalogue's scope in such a database. It follows from the address:
   * all members keep its blocks, also those who cannot read them.
   */
  public static ScopeSecret catalogue(DatabaseId database) {
    return database.scopeSecret("");
  }

  /** Seals this under a key of its collection. */
  byte[] seal(ContentKey key, ScopeId scope) {
    byte[] text = SealedName.utf8(name);
    byte[] both =
        ByteBuffer.allocate(SECRET_BYTES + text.length).put(documents.bytes()).put(text).array();
    byte[] sealed = key.names().seal(scope.bytes(), both);
    return ByteBuffer.allocate(ContentKey.ID_BYTES + sealed.length)
        .putInt(key.id())
        .put(sealed)
        .array();
  }

  static Optional<CollectionSecret> open(ContentKey key, Entry.Label label) {
    return key.names()
        .open(label.scope().bytes(), label.sealed(), ContentKey.ID_BYTES)
        .filter(both -> both.length > SECRET_BYTES)
        .map(
            both ->
                new CollectionSecret(
                    new String(
                        both, SECRET_BYTES, both.length - SECRET_BYTES, StandardCharsets.UTF_8),
                    ScopeSecret.of(Arrays.copyOf(both, SECRET_BYTES))));
  }
}
