package dev.pleach.dag.member.internal;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.internal.Backports;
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
final class WrappedKey {
  static final WrappedKey NONE = new WrappedKey(new byte[0]);

  /**
   * The number of recipients that fit into one entry, leaving space for the other fields of the
   * entry.
   */
  static final int RECIPIENTS_MAX = 2_900;

  private static final int RECIPIENT_ID_BYTES = 8;
  private static final int POINT_BYTES = 32;
  private static final int CIPHERTEXT_BYTES = ContentKey.BYTES + 16;
  private static final int RECIPIENT_BYTES = RECIPIENT_ID_BYTES + POINT_BYTES + CIPHERTEXT_BYTES;

  private final byte[] bytes;

  private WrappedKey(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Parses the encoded form.
   *
   * @throws IllegalArgumentException if the bytes do not have the layout of a wrapped key
   */
  static WrappedKey of(byte[] bytes) {
    int recipients = bytes.length - ContentKey.ID_BYTES;
    if (bytes.length > 0 && (recipients < 0 || recipients % RECIPIENT_BYTES != 0)) {
      throw new IllegalArgumentException("a wrapped key of " + bytes.length + " bytes");
    }
    return new WrappedKey(bytes.clone());
  }

  /**
   * Wraps a key for the given X25519 public keys, of which there may be at most {@link
   * #RECIPIENTS_MAX}.
   */
  static WrappedKey wrap(
      DatabaseId database, ContentKey key, List<byte[]> recipients, Consumer<byte[]> random) {
    HPKE hpke = hpke();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Backports.writeBytes(out, ByteBuffer.allocate(ContentKey.ID_BYTES).putInt(key.id()).array());
    for (byte[] recipient : recipients) {
      byte[] ephemeralSeed = new byte[32];
      random.accept(ephemeralSeed);
      out.write(recipient, 0, RECIPIENT_ID_BYTES);
      Backports.writeBytes(
          out, wrap(hpke, recipient, info(database), new byte[0], key.secret(), ephemeralSeed));
    }
    return new WrappedKey(out.toByteArray());
  }

  static byte[] wrap(
      HPKE hpke,
      byte[] recipient,
      byte[] info,
      byte[] context,
      byte[] plaintext,
      byte[] ephemeralSeed) {
    try {
      HPKEContextWithEncapsulation sender =
          hpke.setupBaseS(
              hpke.deserializePublicKey(recipient), info, hpke.deriveKeyPair(ephemeralSeed));
      byte[] ciphertext = sender.seal(context, plaintext);
      return ByteBuffer.allocate(POINT_BYTES + ciphertext.length)
          .put(sender.getEncapsulation())
          .put(ciphertext)
          .array();
    } catch (InvalidCipherTextException e) {
      throw new IllegalStateException("wrapping a key failed", e);
    } catch (LinkageError e) {
      throw outdatedLibrary(e);
    }
  }

  static HPKE hpke() {
    try {
      return new HPKE(
          HPKE.mode_base,
          HPKE.kem_X25519_SHA256,
          HPKE.kdf_HKDF_SHA256,
          HPKE.aead_CHACHA20_POLY1305);
    } catch (LinkageError e) {
      throw outdatedLibrary(e);
    }
  }

  private static LinkageError outdatedLibrary(LinkageError cause) {
    return new LinkageError(
        "Bouncy Castle is too old for private databases: use org.bouncycastle:bcprov-jdk18on 1.78"
            + " or later, and exclude other bcprov artifacts",
        cause);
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
    long[] recipientIds = new long[bytes.length / RECIPIENT_BYTES];
    for (int i = 0; i < recipientIds.length; i++) {
      recipientIds[i] = ByteBuffer.wrap(bytes).getLong(ContentKey.ID_BYTES + i * RECIPIENT_BYTES);
    }
    return recipientIds;
  }

  /**
   * Unwraps the key. Returns empty if the key is not wrapped for this recipient or does not match
   * its id.
   */
  Optional<ContentKey> unwrap(DatabaseId database, AgreementKey recipient) {
    long[] recipientIds = recipients();
    Optional<ContentKey> key = Optional.empty();
    for (int i = 0; i < recipientIds.length && key.isEmpty(); i++) {
      if (recipientIds[i] == AgreementKey.recipientId(recipient.point())) {
        key =
            unwrap(
                ContentKey.ID_BYTES + i * RECIPIENT_BYTES + RECIPIENT_ID_BYTES,
                database,
                recipient);
      }
    }
    return key;
  }

  private Optional<ContentKey> unwrap(int offset, DatabaseId database, AgreementKey recipient) {
    byte[] encapsulated = new byte[POINT_BYTES];
    byte[] ciphertext = new byte[CIPHERTEXT_BYTES];
    ByteBuffer.wrap(bytes).position(offset).get(encapsulated).get(ciphertext);
    HPKE hpke = hpke();
    try {
      AsymmetricCipherKeyPair pair =
          hpke.deserializePrivateKey(recipient.scalar(), recipient.point());
      byte[] secret =
          hpke.setupBaseR(encapsulated, pair, info(database)).open(new byte[0], ciphertext);
      return Optional.of(new ContentKey(secret)).filter(key -> key.id() == id());
    } catch (InvalidCipherTextException | RuntimeException _) {
      // A member encrypted other data, or used an invalid point.
      return Optional.empty();
    }
  }
}
