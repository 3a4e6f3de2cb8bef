package dev.pleach.docdb.internal.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.replica.ChunkHold;
import dev.pleach.replica.Chunks;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a stream into encrypted chunks and stores them. An inner chunk is written after its
 * children, so the presence of a chunk implies the presence of all its descendants. Not
 * thread-safe.
 */
public final class AttachmentWriter {
  /** The chunk hashes of one level that are not yet part of a piece of the next higher level. */
  private static final class Names {
    private final List<Digest> waiting = new ArrayList<>();
    private long pieces;
  }

  private final EngineLane lane;
  private final ChunkHold chunks;
  private final byte[] key;
  private final AttachmentLayout layout;
  private final List<Names> levels = new ArrayList<>();
  private final List<byte[]> sealed = new ArrayList<>();
  private long length;
  private long pieces;

  public AttachmentWriter(EngineLane lane, ChunkHold chunks, byte[] key) {
    this.lane = lane;
    this.chunks = chunks;
    this.key = key;
    this.layout = new AttachmentLayout(key);
  }

  /**
   * Reads a stream to its end and stores the content.
   *
   * @param lengthMax the maximum length of the content, in bytes
   */
  public StoredBytes write(InputStream in, long lengthMax) throws IOException {
    byte[] piece = in.readNBytes(AttachmentLayout.PIECE_BYTES);
    do {
      add(piece, lengthMax);
      piece = in.readNBytes(AttachmentLayout.PIECE_BYTES);
    } while (piece.length > 0);
    return finish();
  }

  /**
   * Adds the next piece, which the caller must not modify afterwards. Every piece except the last
   * has {@link AttachmentLayout#PIECE_BYTES} bytes. The last piece is empty only if it is also the
   * first.
   */
  public void add(byte[] piece, long lengthMax) throws IOException {
    length += piece.length;
    if (length > lengthMax) {
      throw new IOException(
          "an attachment can have at most "
              + lengthMax
              + " bytes; split the content into several attachments");
    }
    sealed.add(layout.seal(0, pieces++, piece));
    if (sealed.size() == Chunks.TOGETHER) {
      keepSealed();
    }
  }

  /** Stores the remaining chunks, and returns the reference to the stored content. */
  public StoredBytes finish() {
    keepSealed();
    StoredBytes stored = new StoredBytes(top(), key, length);
    chunks.close();
    return stored;
  }

  private void keepSealed() {
    if (!sealed.isEmpty()) {
      lane.await(() -> chunks.put(sealed)).forEach(name -> add(0, name));
      sealed.clear();
    }
  }

  private Names names(int level) {
    while (levels.size() <= level) {
      levels.add(new Names());
    }
    return levels.get(level);
  }

  private void add(int level, Digest name) {
    Names names = names(level);
    names.waiting.add(name);
    if (names.waiting.size() == AttachmentLayout.NAMES) {
      keepNames(level);
    }
  }

  /** Writes the pending hashes of a level as one piece of the next higher level. */
  private void keepNames(int level) {
    Names names = names(level);
    ByteBuffer piece = ByteBuffer.allocate(names.waiting.size() * AttachmentLayout.NAME_BYTES);
    names.waiting.forEach(name -> piece.put(name.bytes()));
    names.waiting.clear();
    byte[] chunk = layout.seal(level + 1, names.pieces++, piece.array());
    add(level + 1, lane.await(() -> chunks.put(List.of(chunk))).get(0));
  }

  /** Writes the pending hashes of all levels, and returns the hash of the root chunk. */
  private Digest top() {
    for (int level = 0; ; level++) {
      Names names = names(level);
      if (names.pieces == 0 && names.waiting.size() == 1) {
        return names.waiting.get(0);
      }
      if (!names.waiting.isEmpty()) {
        keepNames(level);
      }
    }
  }
}
