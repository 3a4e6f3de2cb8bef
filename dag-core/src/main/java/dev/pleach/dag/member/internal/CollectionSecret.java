package dev.pleach.dag.member.internal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.ScopeSecret;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * The name and the secret of one collection in a database with a key per collection. The value
 * reveals nothing about other collections. The scope is derived from both components, so a false
 * name or secret cannot be presented for a given scope.
 *
 * @param name the name of the collection
 * @param documents the secret from which the ids of the collection's documents are derived
 */
public record CollectionSecret(String name, ScopeSecret documents) {
  private static final int SECRET_BYTES = 32;

  /**
   * The maximum encrypted length: the key id, the synthetic IV, the secret and the longest name.
   */
  static final int ENCRYPTED_BYTES_MAX = SealedName.BYTES_MAX + SECRET_BYTES;

  /** Returns the secret of the collection's scope. */
  public ScopeSecret scope() {
    return DatabaseId.of(documents.bytes()).scopeSecret(name);
  }

  /**
   * Returns the secret of the catalogue scope, which lists the collections, in a database with a
   * key per collection. The secret is derived from the database address, because all members store
   * the catalogue's blocks, including members who cannot read them.
   */
  public static ScopeSecret catalogue(DatabaseId database) {
    return database.scopeSecret("");
  }

  /** Encrypts the name and the secret with a key of this collection. */
  byte[] encrypt(ContentKey key, ScopeId scope) {
    byte[] nameBytes = SealedName.utf8(name);
    byte[] plaintext =
        ByteBuffer.allocate(SECRET_BYTES + nameBytes.length)
            .put(documents.bytes())
            .put(nameBytes)
            .array();
    byte[] ciphertext = key.nameCipher().encrypt(scope.bytes(), plaintext);
    return ByteBuffer.allocate(ContentKey.ID_BYTES + ciphertext.length)
        .putInt(key.id())
        .put(ciphertext)
        .array();
  }

  static Optional<CollectionSecret> decrypt(ContentKey key, Entry.Label label) {
    return key.nameCipher()
        .decrypt(label.scope().bytes(), label.encrypted(), ContentKey.ID_BYTES)
        .filter(plaintext -> plaintext.length > SECRET_BYTES)
        .map(
            plaintext ->
                new CollectionSecret(
                    new String(
                        plaintext,
                        SECRET_BYTES,
                        plaintext.length - SECRET_BYTES,
                        StandardCharsets.UTF_8),
                    ScopeSecret.of(Arrays.copyOf(plaintext, SECRET_BYTES))));
  }
}
