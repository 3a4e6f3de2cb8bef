package dev.pleach.dag.block;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A block together with its signature, if it has one. The signature covers {@code "blk1" ++ cid}
 * (40 bytes) and is not part of the CID, so a later signature of the same author can authenticate
 * earlier blocks of the chain.
 *
 * @param block the block
 * @param signature the signature of the block's author, or empty if a later block of the chain
 *     authenticates this block
 */
public record SignedBlock(Block block, Optional<Signature> signature) {
  /**
   * The maximum number of blocks between two signatures in a chain that has signatures. The limit
   * bounds how many blocks a receiver must buffer until they are authenticated. Code that stores or
   * sends a longer run of blocks must include a signature within the run.
   */
  public static final int UNSIGNED_MAX = 512;

  /**
   * The maximum total size, in bytes, of the blocks between two signatures; see {@link
   * #UNSIGNED_MAX}.
   */
  public static final int UNSIGNED_BYTES_MAX = 1 << 17;

  private static final byte[] DOMAIN = "blk1".getBytes(StandardCharsets.US_ASCII);

  /**
   * Rejects a decrypted view of a block, because its fields are not the fields that were signed.
   */
  public SignedBlock {
    if (block.isOpened()) {
      throw new IllegalArgumentException(
          block + " was decrypted for reading and must not be stored or sent");
    }
  }

  /**
   * Signs a block.
   *
   * @throws IllegalArgumentException if the key does not belong to the block's author
   */
  public static SignedBlock sign(Block block, SigningKey key) {
    if (!block.author().key().equals(key.publicKey())) {
      throw new IllegalArgumentException("block " + block.cid() + " belongs to another author");
    }
    return new SignedBlock(block, Optional.of(key.sign(signedBytes(block.cid()))));
  }

  /** Returns the 40 bytes that an author signs. */
  public static byte[] signedBytes(Cid cid) {
    byte[] cidBytes = cid.bytes();
    byte[] message = new byte[DOMAIN.length + cidBytes.length];
    System.arraycopy(DOMAIN, 0, message, 0, DOMAIN.length);
    System.arraycopy(cidBytes, 0, message, DOMAIN.length, cidBytes.length);
    return message;
  }

  /**
   * Returns true if the signature is present and passes strict verification with the author's key.
   * For a {@linkplain Block#toStub stub}, the signature covers only the CID and not the header.
   */
  public boolean isVerified() {
    return signature.isPresent()
        && block.author().key().verifies(signedBytes(block.cid()), signature.get());
  }
}
