package dev.pleach.docdb.internal.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.dag.internal.Backports;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.replica.internal.ChunkHold;
import dev.pleach.replica.internal.Chunks;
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
  private static final class PendingHashes {
    private final List<Digest> hashes = new ArrayList<>();
    private long pieces;
  }

  private final EngineInvoker executor;
  private final ChunkHold lease;
  private final byte[] key;
  private final AttachmentLayout layout;
  private final List<PendingHashes> levels = new ArrayList<>();
  private final List<byte[]> encrypted = new ArrayList<>();
  private long length;
  private long pieces;

  public AttachmentWriter(EngineInvoker executor, ChunkHold lease, byte[] key) {
    this.executor = executor;
    this.lease = lease;
    this.key = key;
    this.layout = new AttachmentLayout(key);
  }

  /**
   * Reads a stream to its end and stores the content.
   *
   * @param lengthMax the maximum length of the content, in bytes
   */
  public AttachmentReference write(InputStream in, long lengthMax) throws IOException {
    try (lease) {
      byte[] piece = Backports.readNBytes(in, AttachmentLayout.PIECE_BYTES);
      do {
        add(piece, lengthMax);
        piece = Backports.readNBytes(in, AttachmentLayout.PIECE_BYTES);
      } while (piece.length > 0);
      return finish();
    }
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
    encrypted.add(layout.encrypt(0, pieces++, piece));
    if (encrypted.size() == Chunks.TOGETHER) {
      storeEncrypted();
    }
  }

  /** Stores the remaining chunks, and returns the reference to the stored content. */
  public AttachmentReference finish() {
    try (lease) {
      if (pieces == 1) { // The only piece is the root, so one batch is enough.
        return new AttachmentReference(
            executor.awaitWrite(() -> lease.finish(encrypted)).get(0), key, length);
      }
      storeEncrypted();
      Digest root = writeRoot();
      executor.awaitWrite(() -> lease.finish(List.of()));
      return new AttachmentReference(root, key, length);
    }
  }

  /** Deletes the stored chunks, unless {@link #finish} has succeeded. */
  public void abort() {
    lease.close();
  }

  private void storeEncrypted() {
    if (!encrypted.isEmpty()) {
      executor.await(() -> lease.put(encrypted)).forEach(hash -> add(0, hash));
      encrypted.clear();
    }
  }

  private PendingHashes pendingAt(int level) {
    while (levels.size() <= level) {
      levels.add(new PendingHashes());
    }
    return levels.get(level);
  }

  private void add(int level, Digest hash) {
    PendingHashes pending = pendingAt(level);
    pending.hashes.add(hash);
    if (pending.hashes.size() == AttachmentLayout.HASHES_PER_PIECE) {
      storeHashes(level);
    }
  }

  /** Writes the pending hashes of a level as one piece of the next higher level. */
  private void storeHashes(int level) {
    PendingHashes pending = pendingAt(level);
    ByteBuffer piece = ByteBuffer.allocate(pending.hashes.size() * AttachmentLayout.HASH_BYTES);
    pending.hashes.forEach(hash -> piece.put(hash.bytes()));
    pending.hashes.clear();
    byte[] chunk = layout.encrypt(level + 1, pending.pieces++, piece.array());
    add(level + 1, executor.await(() -> lease.put(List.of(chunk))).get(0));
  }

  /** Writes the pending hashes of all levels, and returns the hash of the root chunk. */
  private Digest writeRoot() {
    for (int level = 0; ; level++) {
      PendingHashes pending = pendingAt(level);
      if (pending.pieces == 0 && pending.hashes.size() == 1) {
        return pending.hashes.get(0);
      }
      if (!pending.hashes.isEmpty()) {
        storeHashes(level);
      }
    }
  }
}
