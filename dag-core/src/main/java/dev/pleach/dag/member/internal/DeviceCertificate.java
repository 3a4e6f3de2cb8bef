package dev.pleach.dag.member.internal;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A certificate that binds an author key and an X25519 key to a device. A device presents the
 * certificate when it signs a block with an author key that the member log does not know yet. The
 * device's peer key signs the author key and the X25519 key for which content keys are wrapped.
 *
 * <p>The layout has 128 bytes: the peer key (32), the X25519 key (32), and the signature (64) of
 * the peer key over "pleach device 1", the database id, the author key and the X25519 key.
 */
record DeviceCertificate(PublicKey device, byte[] point, Signature signature) {
  static final int BYTES = 128;

  /**
   * The placeholder for the database id in the creator's certificate. The real id is not known yet,
   * because it is derived from the entry that contains this certificate.
   */
  static final DatabaseId NO_DATABASE = DatabaseId.of(new byte[32]);

  static DeviceCertificate of(byte[] bytes) {
    byte[] device = new byte[32];
    byte[] point = new byte[32];
    byte[] signature = new byte[64];
    ByteBuffer.wrap(bytes).get(device).get(point).get(signature);
    return new DeviceCertificate(PublicKey.of(device), point, Signature.of(signature));
  }

  static DeviceCertificate sign(DatabaseId database, SigningKey peerKey, AuthorId author) {
    byte[] point = AgreementKey.ofSeed(peerKey.seed()).point();
    return new DeviceCertificate(
        peerKey.publicKey(), point, peerKey.sign(signedBytes(database, author, point)));
  }

  boolean isValidFor(DatabaseId database, AuthorId author) {
    return device.verifies(signedBytes(database, author, point), signature)
        && AgreementKey.isUsable(point);
  }

  byte[] bytes() {
    return ByteBuffer.allocate(BYTES).put(device.bytes()).put(point).put(signature.bytes()).array();
  }

  private static byte[] signedBytes(DatabaseId database, AuthorId author, byte[] point) {
    return signedBytes("pleach device 1", database, author.bytes(), point);
  }

  /** Returns the concatenation of a label, the database id and the given 32-byte values. */
  static byte[] signedBytes(String label, DatabaseId database, byte[]... values) {
    ByteBuffer out = ByteBuffer.allocate(label.length() + 32 * (1 + values.length));
    out.put(label.getBytes(StandardCharsets.US_ASCII)).put(database.bytes());
    for (byte[] value : values) {
      out.put(value);
    }
    return out.array();
  }
}
