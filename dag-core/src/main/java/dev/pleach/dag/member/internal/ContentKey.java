package dev.pleach.dag.member.internal;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockFields;
import dev.pleach.dag.internal.Hmac;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A key that encrypts the content of a private database. Each ciphertext is bound to its document,
 * its author and its position in the author's chain, so it cannot be decrypted as part of another
 * block.
 *
 * <p>Immutable and thread-safe.
 */
public final class ContentKey {
  /**
   * The maximum number of bytes that encryption adds to a payload: the key id, the synthetic IV and
   * the payload type.
   */
  public static final int SEALED_BYTES_MORE = 4 + SivCipher.IV_BYTES + 9;

  static final int BYTES = 32;
  static final int ID_BYTES = 4;

  private static final int ASSOCIATED_DATA_BYTES = 32 + 32 + 8;

  private final byte[] secret;
  private final int id;
  private final SivCipher contentCipher;

  ContentKey(byte[] secret) {
    this(secret, ByteBuffer.wrap(Hmac.derive(secret, "pleach key id 1")).getInt());
  }

  /**
   * Creates the key of a collection, which has the same id as the content key that it is derived
   * from.
   */
  ContentKey(byte[] secret, int id) {
    this.secret = secret.clone();
    this.id = id;
    this.contentCipher = new SivCipher(Hmac.derive(secret, "pleach contents 1"));
  }

  /** Returns the four-byte id by which blocks refer to this key. */
  public int id() {
    return id;
  }

  byte[] secret() {
    return secret.clone();
  }

  /**
   * Derives the key of one collection. The derived key reveals nothing about this key or about the
   * keys of other collections.
   */
  ContentKey deriveForCollection(ScopeId scope) {
    byte[] purpose = "pleach collection 1".getBytes(StandardCharsets.US_ASCII);
    return new ContentKey(new Hmac(secret).compute(purpose, scope.bytes()), id);
  }

  /** Returns the cipher for the names of members, or for the name of a collection. */
  SivCipher nameCipher() {
    return new SivCipher(Hmac.derive(secret, "pleach names 1"));
  }

  /** Returns the cipher that encrypts former keys under this key. */
  SivCipher formerKeyCipher() {
    return new SivCipher(Hmac.derive(secret, "pleach former keys 1"));
  }

  /** Returns the 32-byte secret for messages between the holders of this key. */
  public byte[] messages() {
    return Hmac.derive(secret, "pleach messages 1");
  }

  /**
   * Returns the secret from which the ids of collections and documents are derived. Only the first
   * content key of a database is used for this purpose.
   */
  DatabaseId idSecret() {
    return DatabaseId.of(Hmac.derive(secret, "pleach ids 1"));
  }

  /**
   * Returns a copy of the block with an encrypted payload. The payload is deflated first if that
   * makes it shorter. On the same machine, equal blocks produce equal results.
   *
   * @param authority the heads of the member log under which the block is written ({@link
   *     MemberLog#heads}), which become the block's field {@code c}
   * @throws IllegalArgumentException if the payload is too long to grow by {@link
   *     #SEALED_BYTES_MORE}
   */
  public Block seal(Block plainBlock, List<Cid> authority) {
    BlockFields fields = plainBlock.fields();
    byte[] plaintext =
        PlaintextCompressor.compress(prependType(fields.payloadType(), fields.payload()));
    byte[] encrypted = contentCipher.encrypt(associatedData(fields), plaintext);
    byte[] keyId =
        ByteBuffer.allocate(ID_BYTES + encrypted.length).putInt(id).put(encrypted).array();
    return Block.of(copyWith(fields, authority, keyId, Block.TYPE_SEALED));
  }

  /**
   * Decrypts a block and returns its fields with the original payload and payload type. Returns
   * empty if this key did not encrypt the payload for this document, author and sequence number.
   */
  public Optional<BlockFields> open(Block encrypted) {
    OptionalInt keyId = idOf(encrypted);
    if (keyId.isEmpty() || keyId.getAsInt() != id) {
      return Optional.empty();
    }
    BlockFields fields = encrypted.fields();
    return contentCipher
        .decrypt(associatedData(fields), fields.payload(), ID_BYTES)
        .flatMap(PlaintextCompressor::decompress)
        .flatMap(plaintext -> splitType(fields, plaintext));
  }

  /**
   * Returns the id of the key that a block is encrypted with, or empty if the block is not
   * encrypted.
   */
  public static OptionalInt idOf(Block encrypted) {
    if (encrypted.payloadType() != Block.TYPE_SEALED) {
      return OptionalInt.empty();
    }
    byte[] payload = encrypted.payload();
    return payload.length < ID_BYTES
        ? OptionalInt.empty()
        : OptionalInt.of(ByteBuffer.wrap(payload).getInt());
  }

  private static byte[] associatedData(BlockFields fields) {
    return ByteBuffer.allocate(ASSOCIATED_DATA_BYTES)
        .put(fields.document().bytes())
        .put(fields.author().bytes())
        .putLong(fields.seq())
        .array();
  }

  /** Prepends the payload type to the payload as an unsigned LEB128. */
  private static byte[] prependType(long type, byte[] payload) {
    int length = Math.max(1, (70 - Long.numberOfLeadingZeros(type)) / 7);
    ByteBuffer out = ByteBuffer.allocate(length + payload.length);
    for (int i = 1; i < length; i++) {
      out.put((byte) (type >>> (7 * (i - 1)) | 0x80));
    }
    return out.put((byte) (type >>> (7 * (length - 1)))).put(payload).array();
  }

  private static Optional<BlockFields> splitType(BlockFields fields, byte[] plaintext) {
    long type = 0;
    for (int i = 0; i < Math.min(9, plaintext.length); i++) {
      type |= (plaintext[i] & 0x7fL) << (7 * i);
      if (plaintext[i] >= 0) {
        byte[] payload = Arrays.copyOfRange(plaintext, i + 1, plaintext.length);
        return Optional.of(copyWith(fields, fields.authority(), payload, type));
      }
    }
    return Optional.empty();
  }

  private static BlockFields copyWith(
      BlockFields fields, List<Cid> authority, byte[] payload, long payloadType) {
    return new BlockFields(
        fields.author(),
        fields.back(),
        authority,
        fields.document(),
        fields.height(),
        fields.lamport(),
        fields.opCount(),
        payload,
        fields.parents(),
        fields.seq(),
        payloadType);
  }

  @Override
  public String toString() {
    return "ContentKey(" + Integer.toHexString(id) + ")";
  }
}
