package dev.pleach.adapter.libp2p.internal.address;

import dev.pleach.adapter.libp2p.internal.bytes.WireFault;
import dev.pleach.dag.Multibase;
import dev.pleach.dag.PublicKey;
import dev.pleach.dag.internal.Backports;
import java.util.Arrays;
import java.util.Optional;

/**
 * Encodes and decodes peer ids. On the wire, a peer id is the multihash of the encoded public key.
 *
 * <p>A key message of up to 42 bytes uses the identity hash ({@code 00 ‖ length ‖ message}; for
 * Ed25519 that is 38 bytes, printed as {@code 12D3Koo…}). Longer messages are hashed ({@code 12 20
 * ‖ SHA-256}, printed as {@code Qm…}). Both forms are accepted, because addresses from untrusted
 * peers may contain them. A connected peer always has an Ed25519 key.
 */
public final class PeerIds {
  private static final int IDENTITY_BYTES_MAX = 42;
  private static final int SHA256_BYTES = 32;

  /** The prefix of every encoded Ed25519 key: {@code type = Ed25519, data = 32 bytes}. */
  private static final byte[] ED25519_PREFIX = {0x08, 0x01, 0x12, 0x20};

  private static final byte[] MULTIHASH_PREFIX = {0x00, 0x24};

  /** The prefix for CID version 1 with the codec libp2p-key. */
  private static final byte[] CID_PREFIX = {0x01, 0x72};

  private PeerIds() {}

  /** Encodes a key as the PublicKey message {@code 08 01 12 20 ‖ 32 bytes}. */
  public static byte[] encodeKey(PublicKey key) {
    return concat(ED25519_PREFIX, key.bytes());
  }

  /** Decodes a PublicKey message. Only the canonical form of an Ed25519 key is accepted. */
  public static PublicKey decodeKey(byte[] message) throws WireFault {
    int prefix = ED25519_PREFIX.length;
    if (message.length != prefix + 32 || !startsWith(message, ED25519_PREFIX)) {
      throw new WireFault(
          WireFault.Kind.UNAUTHENTICATED, "identity key is not an Ed25519 key in canonical form");
    }
    return PublicKey.of(Arrays.copyOfRange(message, prefix, message.length));
  }

  /**
   * Returns the Ed25519 key in a multihash, or an empty optional if the id is a hash or contains
   * another type of key.
   */
  public static Optional<PublicKey> keyOf(byte[] multihash) {
    if (!startsWith(multihash, MULTIHASH_PREFIX)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          decodeKey(Arrays.copyOfRange(multihash, MULTIHASH_PREFIX.length, multihash.length)));
    } catch (WireFault _) {
      return Optional.empty();
    }
  }

  /**
   * Parses a peer id in base58btc ({@code 1…}, {@code Qm…}) or as a CIDv1, and returns its
   * multihash.
   */
  static byte[] parseMultihash(String text) throws WireFault {
    byte[] multihash;
    try {
      boolean legacy = text.startsWith("1") || text.startsWith("Qm");
      multihash = legacy ? Multibase.parseBase58(text) : stripCid(Multibase.parse(text));
    } catch (IllegalArgumentException _) {
      throw WireFault.malformed("'" + shorten(text) + "' is not a peer id");
    }
    checkMultihash(multihash);
    return multihash;
  }

  private static byte[] stripCid(byte[] cid) throws WireFault {
    if (!startsWith(cid, CID_PREFIX)) {
      throw WireFault.malformed("peer id is a CID, but not version 1 of a libp2p key");
    }
    return Arrays.copyOfRange(cid, CID_PREFIX.length, cid.length);
  }

  static void checkMultihash(byte[] multihash) throws WireFault {
    boolean identity =
        multihash.length > 2
            && multihash[0] == 0x00
            && multihash[1] == multihash.length - 2
            && multihash[1] <= IDENTITY_BYTES_MAX;
    boolean sha256 =
        multihash.length == 2 + SHA256_BYTES
            && multihash[0] == 0x12
            && multihash[1] == SHA256_BYTES;
    if (!identity && !sha256) {
      throw WireFault.malformed("peer id is neither a short key nor a SHA-256 hash");
    }
  }

  /** Returns the usual string form of a peer id, which is base58btc. */
  public static String printMultihash(byte[] multihash) {
    return Multibase.base58(multihash);
  }

  private static String shorten(String text) {
    return text.length() <= 64 ? text : text.substring(0, 64) + "…";
  }

  private static boolean startsWith(byte[] bytes, byte[] prefix) {
    return bytes.length >= prefix.length
        && Backports.rangeEquals(bytes, 0, prefix.length, prefix, 0, prefix.length);
  }

  public static byte[] concat(byte[] first, byte[] second) {
    byte[] joined = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, joined, first.length, second.length);
    return joined;
  }
}
