package dev.pleach.docdb.internal.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.SealingKey;
import dev.pleach.replica.ChunkSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The location and encryption key of an attachment's content.
 *
 * @param chunk the hash of the root chunk
 * @param key the key that encrypts the chunks
 * @param length the length of the content, in bytes
 */
@SuppressWarnings("ArrayRecordComponent") // Instances are only passed on, never compared.
public record AttachmentReference(Digest chunk, byte[] key, long length) {
  private static final byte[] ID_PREFIX = "attachment".getBytes(StandardCharsets.US_ASCII);

  /**
   * Returns the id of an attachment in the store. The id depends only on the key, so it is known
   * before the first chunk is written.
   */
  public static Digest id(byte[] key) {
    return Digest.sha256(
        ByteBuffer.allocate(ID_PREFIX.length + key.length).put(ID_PREFIX).put(key).array());
  }

  /** Returns the reference of a set that {@link #chunkSet} has created. */
  public static AttachmentReference of(ChunkSet set) {
    return ((Part) set.top()).reference();
  }

  /** Returns the chunk set of the attachment. */
  public ChunkSet chunkSet() {
    return new ChunkSet(
        id(key),
        length,
        AttachmentLayout.storedLength(length),
        new Part(this, chunk, AttachmentLayout.rootLevel(length), 0));
  }

  private record Part(AttachmentReference reference, Digest name, int level, long number)
      implements ChunkSet.Part {
    @Override
    public boolean isLeaf() {
      return level == 0;
    }

    @Override
    public int chunkBytes() {
      long rest =
          AttachmentLayout.levelBytes(reference.length(), level)
              - number * AttachmentLayout.PIECE_BYTES;
      return (int) Math.min(AttachmentLayout.PIECE_BYTES, rest) + SealingKey.TAG_BYTES;
    }

    @Override
    public Optional<List<ChunkSet.Part>> open(byte[] chunk) {
      try {
        byte[] piece = new AttachmentLayout(reference.key()).decrypt(level, number, chunk);
        List<ChunkSet.Part> children = new ArrayList<>();
        if (!isLeaf()) {
          for (Digest hash : AttachmentStream.parseHashes(piece)) {
            children.add(
                new Part(
                    reference,
                    hash,
                    level - 1,
                    number * AttachmentLayout.HASHES_PER_PIECE + children.size()));
          }
        }
        return Optional.of(children);
      } catch (IOException _) {
        return Optional.empty();
      }
    }
  }
}
