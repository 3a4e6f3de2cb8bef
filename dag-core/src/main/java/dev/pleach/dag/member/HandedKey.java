package dev.pleach.dag.member;

import dev.pleach.dag.DatabaseId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.hpke.HPKE;
import org.bouncycastle.crypto.hpke.HPKEContextWithEncapsulation;

/**
 * A content key that is encrypted for a list of devices and invites, or the absence of such a key.
 *
 * <p>The layout is the key id (4 bytes), followed by 88 bytes for each recipient: the first 8 bytes
 * of the recipient's X25519 key, by which the recipient finds its item, the encapsulated key (32),
 * and the encrypted key (48). The encryption is HPKE (RFC 9180) in base mode with X25519,
 * HKDF-SHA-256 and ChaCha20-Poly1305. An absent key is encoded as an empty array.
 */
final class HandedKey {
  static final HandedKey NONE = new HandedKey(new byte[0]);

  /**
   * The number of recipients that fit into one entry, leaving space for the other fields of the
   * entry.
   */
  static final int RECIPIENTS_MAX = 2_900;

  private static final int NAME_BYTES = 8;
  private static final int POINT_BYTES = 32;
  private static final int SEALED_BYTES = ContentKey.BYTES + 16;
  private static final int RECIPIENT_BYTES = NAME_BYTES + POINT_BYTES + SEALED_BYTES;

  private final byte[] bytes;

  private HandedKey(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Parses the encoded form.
   *
   * @throws IllegalArgumentException if the bytes do not have the layout of a wrapped key
   */
  static HandedKey of(byte[] bytes) {
    int recipients = bytes.length - ContentKey.ID_BYTES;
    if (bytes.length > 0 && (recipients < 0 || recipients % RECIPIENT_BYTES != 0)) {
      throw new IllegalArgumentException("a wrapped key of " + bytes.length + " bytes");
    }
    return new HandedKey(bytes.clone());
  }

  /**
   * Wraps a key for the given X25519 public keys, of which there may be at most {@link
   * #RECIPIENTS_MAX}.
   */
  static HandedKey seal(
      DatabaseId database, ContentKey key, List<byte[]> recipients, Consumer<byte[]> random) {
    HPKE hpke = hpke();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(ByteBuffer.allocate(ContentKey.ID_BYTES).putInt(key.id()).array());
    for (byte[] recipient : recipients) {
      byte[] chance = new byte[32];
      random.accept(chance);
      out.write(recipient, 0, NAME_BYTES);
      out.writeBytes(seal(hpke, recipient, info(database), new byte[0], key.secret(), chance));
    }
    return new HandedKey(out.toByteArray());
  }

  static byte[] seal(
      HPKE hpke, byte[] recipient, byte[] info, byte[] context, byte[] text, byte[] chance) {
    HPKEContextWithEncapsulation sender =
        hpke.setupBaseS(hpke.deserializePublicKey(recipient), info, hpke.deriveKeyPair(chance));
    try {
      byte[] sealed = sender.seal(context, text);
      return ByteBuffer.allocate(POINT_BYTES + sealed.length)
          .put(sender.getEncapsulation())
          .put(sealed)
          .array();
    } catch (InvalidCipherTextException e) {
      throw new IllegalStateException("wrapping a key failed", e);
    }
  }

  static HPKE hpke() {
    return new HPKE(
        HPKE.mode_base, HPKE.kem_X25519_SHA256, HPKE.kdf_HKDF_SHA256, HPKE.aead_CHACHA20_POLY1305);
  }

  private static byte[] info(DatabaseId database) {
    byte[] label = "pleach key 1".getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(label.length + 32).put(label).put(database.bytes()).array();
  }

  boolean isNone() {
    return bytes.length == 0;
  }

  int id() {
    return ByteBuffer.wrap(bytes).getInt();
  }

  byte[] bytes() {
    return bytes.clone();
  }

  /** Returns the recipient ids of the devices and invites that the key is wrapped for. */
  long[] recipients() {
    long[] names = new long[bytes.length / RECIPIENT_BYTES];
    for (int i = 0; i < names.length; i++) {
      names[i] = ByteBuffer.wrap(bytes).getLong(ContentKey.ID_BYTES + i * RECIPIENT_BYTES);
    }
    return names;
  }

  /**
   * Unwraps the key. Returns empty if the key is not wrapped for this recipient or does not match
   * its id.
   */
  Optional<ContentKey> open(DatabaseId database, AgreementKey recipient) {
    long[] names = recipients();
    Optional<ContentKey> key = Optional.empty();
    for (int i = 0; i < names.length && key.isEmpty(); i++) {
      if (names[i] == AgreementKey.nameOf(recipient.point())) {
        key = open(ContentKey.ID_BYTES + i * RECIPIENT_BYTES + NAME_BYTES, database, recipient);
      }
    }
    return key;
  }

  private Optional<ContentKey> open(int at, DatabaseId database, AgreementKey recipient) {
    byte[] encapsulated = new byte[POINT_BYTES];
    byte[] sealed = new byte[SEALED_BYTES];
    ByteBuffer.wrap(bytes).position(at).get(encapsulated).get(sealed);
    HPKE hpke = hpke();
    try {
      AsymmetricCipherKeyPair pair =
          hpke.deserializePrivateKey(recipient.scalar(), recipient.point());
      byte[] secret = hpke.setupBaseR(encapsulated, pair, info(database)).open(new byte[0], sealed);
      return Optional.of(new ContentKey(secret)).filter(key -> key.id() == id());
    } catch (InvalidCipherTextException | RuntimeException e) {
      // A member encrypted other data, or used an invalid point.
      return Optional.empty();
    }
  }
}
