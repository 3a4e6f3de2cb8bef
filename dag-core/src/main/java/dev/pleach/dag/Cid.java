package dev.pleach.dag;

import dev.pleach.dag.internal.Backports;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A content identifier (CID): a self-describing hash of the bytes of a block.
 *
 * <p>This class can represent and print any CID of version 0 or 1, because a link in the IPLD data
 * model can refer to any content. The CID of a <em>Pleach block</em> always has the same form of 36
 * bytes: {@code 01} (version 1), {@code 71} (dag-cbor), {@code 12 20} (sha2-256, 32 bytes), and the
 * digest. See {@link #isBlock()}.
 *
 * <p>Immutable. Instances are compared by their bytes, unsigned.
 *
 * @see <a href="https://github.com/multiformats/cid">CID specification</a>
 */
public final class Cid implements Comparable<Cid>, JsonConvertible {
  /** The length of the CID of a block, in bytes. */
  public static final int BLOCK_BYTES = 36;

  /** The maximum length of an accepted CID, in bytes. The limit allows a digest of 128 bytes. */
  public static final int BYTES_MAX = 160;

  private static final int DAG_CBOR = 0x71;
  private static final int RAW = 0x55;
  private static final int SHA2_256 = 0x12;

  private final byte[] bytes;

  private Cid(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns the CID of the block with this digest: version 1, dag-cbor, sha2-256. */
  public static Cid ofBlock(Digest digest) {
    return v1(DAG_CBOR, digest.raw());
  }

  /** Hashes DAG-CBOR bytes and returns their CID. */
  public static Cid ofDagCbor(byte[] bytes) {
    return v1(DAG_CBOR, Hashing.sha256(bytes));
  }

  /** Hashes arbitrary bytes and returns their CID with the codec raw (0x55). */
  public static Cid ofRaw(byte[] bytes) {
    return v1(RAW, Hashing.sha256(bytes));
  }

  private static Cid v1(int codec, byte[] digest) {
    byte[] bytes = new byte[BLOCK_BYTES];
    bytes[0] = 1;
    bytes[1] = (byte) codec;
    bytes[2] = SHA2_256;
    bytes[3] = Id32.BYTES;
    System.arraycopy(digest, 0, bytes, 4, Id32.BYTES);
    return new Cid(bytes);
  }

  /**
   * Parses the binary form.
   *
   * @throws IllegalArgumentException if the bytes are not exactly one CID
   */
  public static Cid of(byte[] bytes) {
    CidValidator.check(bytes);
    return new Cid(Bytes.copy(bytes));
  }

  /**
   * Parses the string form: multibase f, b or z, or version 0 ({@code Qm…}).
   *
   * @throws IllegalArgumentException if the string is not a CID; the message gives the reason
   */
  public static Cid parse(String text) {
    boolean version0 = text.length() == 46 && text.startsWith("Qm");
    byte[] bytes = version0 ? Multibase.parseBase58(text) : Multibase.parse(text);
    if (!version0 && bytes.length > 0 && bytes[0] == SHA2_256) {
      throw new IllegalArgumentException(
          "a CID of version 0 has no multibase prefix: '" + text + "'");
    }
    return of(bytes);
  }

  /**
   * Returns true if this CID has the form that all Pleach blocks use: version 1, dag-cbor, and a
   * sha2-256 digest of 32 bytes.
   */
  public boolean isBlock() {
    return hasPrefix(DAG_CBOR);
  }

  /** Returns true if this CID has version 1, the codec raw, and a sha2-256 digest of 32 bytes. */
  public boolean isRawSha256() {
    return hasPrefix(RAW);
  }

  private boolean hasPrefix(int codec) {
    return bytes.length == BLOCK_BYTES
        && bytes[0] == 1
        && bytes[1] == codec
        && bytes[2] == SHA2_256
        && bytes[3] == Id32.BYTES;
  }

  /**
   * Returns the SHA-256 digest.
   *
   * @throws IllegalStateException if the CID is not of version 1 with sha2-256
   */
  public Digest digest() {
    if (!isBlock() && !isRawSha256()) {
      throw new IllegalStateException("not a dag-cbor or raw CID with sha2-256: " + this);
    }
    return Digest.of(Arrays.copyOfRange(bytes, 4, BLOCK_BYTES));
  }

  /** Returns a copy of the binary form. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /**
   * Returns the CID in base32 with the multibase prefix ({@code b…}). A CID of version 0 is
   * returned in base58btc without a prefix.
   */
  @Override
  public String toString() {
    return isVersion0() ? Multibase.base58(bytes) : "b" + Multibase.base32(bytes);
  }

  /** Returns the CID in base58btc, with the multibase prefix {@code z} unless the version is 0. */
  public String toBase58() {
    return isVersion0() ? Multibase.base58(bytes) : "z" + Multibase.base58(bytes);
  }

  private boolean isVersion0() {
    return bytes[0] == SHA2_256;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // The same array needs no comparison.
  public int compareTo(Cid other) {
    return bytes == other.bytes ? 0 : Backports.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || (other instanceof Cid that && Arrays.equals(bytes, that.bytes));
  }

  @Override
  public int hashCode() {
    return bytes.length == BLOCK_BYTES ? Bytes.int32(bytes, 8) : Arrays.hashCode(bytes);
  }

  /** Returns the same string as {@link #toString}. */
  @Override
  public String toJsonValue() {
    return toString();
  }
}
