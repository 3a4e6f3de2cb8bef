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
 * Cuts a stream into chunks and keeps them. A chunk that names others is written after them, so
 * whoever finds it finds all. For one thread.
 */
public final class AttachmentWriter {
  /** The names of chunks of one level that are in no piece of the next yet. */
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
   * Keeps all that a stream has.
   *
   * @param lengthMax the longest that is taken, bytes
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
   * Takes the next piece, which is not to be changed any more. All but the last have {@link
   * AttachmentLayout#PIECE_BYTES}; that one is empty only if it is the first.
   */
  public void add(byte[] piece, long lengthMax) throws IOException {
    length += piece.length;
    if (length > lengthMax) {
      throw new IOException(
          "an attachment has at most " + lengthMax + " bytes; cut it into several");
    }
    sealed.add(layout.seal(0, pieces++, piece));
    if (sealed.size() == Chunks.TOGETHER) {
      keepSealed();
    }
  }

  /** Returns what was taken, once it is kept. */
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

  /** Writes the names that wait on a level as a piece of the next. */
  private void keepNames(int level) {
    Names names = names(level);
    ByteBuffer piece = ByteBuffer.allocate(names.waiting.size() * AttachmentLayout.NAME_BYTES);
    names.waiting.forEach(name -> piece.put(name.bytes()));
    names.waiting.clear();
    byte[] chunk = layout.seal(level + 1, names.pieces++, piece.array());
    add(level + 1, lane.await(() -> chunks.put(List.of(chunk))).get(0));
  }

  /** Writes what names are left, up to the one chunk that all others hang on. */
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
