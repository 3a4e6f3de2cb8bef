package dev.pleach.docdb.internal.attachment;

import dev.pleach.dag.SealingKey;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Defines the tree of encrypted chunks that stores an attachment.
 *
 * <p>The content is split into pieces, which form level 0. The hashes of up to 2,016 chunks form
 * one piece of the next higher level, until only one piece is left. Each piece is encrypted into a
 * chunk with ChaCha20-Poly1305 (RFC 8439). The key belongs to the attachment and is used for
 * nothing else. The nonce is the position of the piece in the tree. Each chunk is authenticated by
 * the hash that refers to the chunk, and chunks cannot be reordered.
 */
public final class AttachmentLayout {
  /**
   * The size of a piece in bytes. An encrypted piece fits into a chunk, and the chunk together with
   * its hash fits into a frame.
   */
  public static final int PIECE_BYTES = 63 << 10;

  /** The size in bytes of a chunk's SHA-256 hash. */
  public static final int HASH_BYTES = 32;

  /** The maximum number of chunk hashes in one piece. */
  public static final int HASHES_PER_PIECE = PIECE_BYTES / HASH_BYTES;

  private final SealingKey key;

  AttachmentLayout(byte[] key) {
    this.key = SealingKey.of(key);
  }

  /** Returns the level of the root piece, which is 0 if there is only one piece. */
  public static int rootLevel(long length) {
    int levels = 0;
    for (long pieces = (length + PIECE_BYTES - 1) / PIECE_BYTES; pieces > 1; levels++) {
      pieces = (pieces + HASHES_PER_PIECE - 1) / HASHES_PER_PIECE;
    }
    return levels;
  }

  private static long pieceCount(long length) {
    return Math.max(1, (length + PIECE_BYTES - 1) / PIECE_BYTES);
  }

  /** Returns the total size of the pieces of one level. */
  static long levelBytes(long length, int level) {
    return level == 0 ? length : levelBytes(pieceCount(length) * HASH_BYTES, level - 1);
  }

  /** Returns the total size of the chunks of all levels. */
  static long storedLength(long length) {
    long pieces = pieceCount(length);
    long level = length + pieces * SealingKey.TAG_BYTES;
    return pieces == 1 ? level : level + storedLength(pieces * HASH_BYTES);
  }

  /**
   * Encrypts a piece.
   *
   * @param number the index of the piece within its level
   */
  byte[] encrypt(int level, long number, byte[] piece) {
    return key.seal(nonce(level, number), piece);
  }

  /**
   * Decrypts a chunk.
   *
   * @throws IOException if the chunk does not belong at this position
   */
  byte[] decrypt(int level, long number, byte[] chunk) throws IOException {
    return key.open(nonce(level, number), chunk)
        .orElseThrow(
            () ->
                new IOException(
                    "a chunk does not belong to this attachment; the document that references the"
                        + " attachment is corrupt"));
  }

  private static byte[] nonce(int level, long number) {
    return ByteBuffer.allocate(SealingKey.NONCE_BYTES).putInt(level).putLong(number).array();
  }
}
