package dev.pleach.docdb.internal.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.replica.ChunkSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Where the bytes of an attachment are.
 *
 * @param chunk the name of the topmost chunk
 * @param key what its chunks are sealed under
 * @param length how many bytes it has
 */
@SuppressWarnings("ArrayRecordComponent") // handed on, never compared
public record StoredBytes(Digest chunk, byte[] key, long length) {
  private static final byte[] ID = "attachment".getBytes(StandardCharsets.US_ASCII);

  /** Returns what the store knows an attachment by, from before its first chunk. */
  public static Digest id(byte[] key) {
    return Digest.sha256(ByteBuffer.allocate(ID.length + key.length).put(ID).put(key).array());
  }

  /** Returns its chunks. */
  public ChunkSet set() {
    return new ChunkSet(id(key), length, new Part(this, chunk, AttachmentLayout.levels(length), 0));
  }

  private record Part(StoredBytes of, Digest name, int level, long number)
      implements ChunkSet.Part {
    @Override
    public boolean isLeaf() {
      return level == 0;
    }

    @Override
    public Optional<List<ChunkSet.Part>> open(byte[] chunk) {
      try {
        byte[] piece = new AttachmentLayout(of.key()).open(level, number, chunk);
        List<ChunkSet.Part> below = new ArrayList<>();
        if (!isLeaf()) {
          for (Digest one : AttachmentStream.names(piece)) {
            below.add(new Part(of, one, level - 1, number * AttachmentLayout.NAMES + below.size()));
          }
        }
        return Optional.of(below);
      } catch (IOException e) {
        return Optional.empty();
      }
    }
  }
}
