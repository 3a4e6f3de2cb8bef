package dev.pleach.docdb.internal.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChunkUnavailableException;
import dev.pleach.replica.internal.ChunkHold;
import dev.pleach.replica.internal.Chunks;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the content of an attachment sequentially. Chunks that are not stored locally are fetched
 * from peers, with read-ahead, and are stored. Each chunk is stored after its children. Not
 * thread-safe.
 */
public final class AttachmentStream extends InputStream {
  private static final Logger LOG = LoggerFactory.getLogger(AttachmentStream.class);

  /** The number of chunks that are read or fetched in advance, about one megabyte. */
  private static final int READ_AHEAD_CHUNKS = Chunks.TOGETHER;

  /**
   * A chunk that was read from the store or fetched.
   *
   * @param isFromPeer whether the chunk came from a peer
   * @param write the write of a fetched leaf, which starts when the leaf arrives
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are only passed on, never compared.
  private record LoadedChunk(
      byte[] chunk, boolean isFromPeer, Optional<CompletionStage<Void>> write) {}

  /** An inner chunk of the tree whose children are being read. */
  private static final class Node {
    /** The level of the children. */
    private final int level;

    /** The index of the first child within its level. */
    private final long first;

    /** Contains the inner chunk itself if the chunk came from a peer, and is empty otherwise. */
    private final List<byte[]> toStore;

    private final List<Digest> hashes;
    private final Deque<CompletableFuture<LoadedChunk>> ahead = new ArrayDeque<>();
    private int requested;
    private int consumed;

    Node(int level, long first, List<byte[]> toStore, List<Digest> hashes) {
      this.level = level;
      this.first = first;
      this.toStore = toStore;
      this.hashes = hashes;
    }

    boolean isFinished() {
      return consumed == hashes.size();
    }
  }

  private final EngineInvoker executor;
  private final Chunks chunks;
  private final ChunkHold lease;
  private final FetchedChunkWriter writer;
  private final String name;
  private final boolean mustStore;
  private final AttachmentLayout layout;

  /**
   * The inner chunks on the path from the root to the current piece, with the lowest level first.
   */
  private final Deque<Node> path = new ArrayDeque<>();

  private volatile boolean canStore = true;
  private byte[] piece = {};
  private int position;
  private long remaining;

  /**
   * Creates a stream that starts at the beginning of the attachment.
   *
   * @param name the name of the attachment in error messages
   * @param mustStore whether reading fails if the fetched chunks cannot be stored
   */
  public AttachmentStream(
      EngineInvoker executor,
      Chunks chunks,
      ChunkHold lease,
      AttachmentReference reference,
      String name,
      boolean mustStore) {
    this.lease = lease;
    this.writer = new FetchedChunkWriter(lease);
    this.mustStore = mustStore;
    this.executor = executor;
    this.chunks = chunks;
    this.name = name;
    this.layout = new AttachmentLayout(reference.key());
    this.remaining = reference.length();
    int rootLevel = AttachmentLayout.rootLevel(reference.length());
    path.push(new Node(rootLevel, 0, List.of(), List.of(reference.chunk())));
  }

  @Override
  public int read() throws IOException {
    byte[] single = new byte[1];
    return read(single, 0, 1) < 0 ? -1 : single[0] & 0xff;
  }

  @Override
  public int read(byte[] buffer, int from, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    while (position == piece.length) {
      if (path.isEmpty()) {
        lease.close();
        return -1;
      }
      lease.renew();
      nextPiece();
    }
    int count = Math.min(length, piece.length - position);
    System.arraycopy(piece, position, buffer, from, count);
    position += count;
    return count;
  }

  /** Returns the number of bytes that can be read without blocking. */
  @Override
  public int available() {
    return piece.length - position;
  }

  @Override
  public void close() {
    canStore = false; // No lease protects the chunks that arrive later.
    lease.close();
  }

  /** Loads the next piece, or moves one level up or down the tree towards that piece. */
  private void nextPiece() throws IOException {
    Node node = path.element();
    if (node.isFinished()) {
      path.pop();
      if (canStore && !node.toStore.isEmpty()) {
        awaitWrite(writer.store(node.toStore.get(0)));
      }
      validateLength();
      return;
    }
    long number = node.first + node.consumed;
    LoadedChunk found = next(node);
    byte[] plaintext = layout.decrypt(node.level, number, found.chunk());
    if (node.level > 0) {
      long first = number * AttachmentLayout.HASHES_PER_PIECE;
      List<byte[]> parentToStore = found.isFromPeer() ? List.of(found.chunk()) : List.of();
      path.push(new Node(node.level - 1, first, parentToStore, parseHashes(plaintext)));
      return;
    }
    if (canStore && found.write().isPresent()) {
      awaitWrite(found.write().get());
    }
    piece = plaintext;
    position = 0;
    remaining -= plaintext.length;
    validateLength();
  }

  private void validateLength() throws IOException {
    if (remaining < 0 || (path.isEmpty() && remaining > 0)) {
      throw new IOException(
          "the attachment ("
              + name
              + ") does not have its declared length; the document that references the"
              + " attachment is corrupt");
    }
  }

  static List<Digest> parseHashes(byte[] piece) {
    List<Digest> hashes = new ArrayList<>();
    for (int i = 0; i < piece.length; i += AttachmentLayout.HASH_BYTES) {
      hashes.add(Digest.of(Arrays.copyOfRange(piece, i, i + AttachmentLayout.HASH_BYTES)));
    }
    return hashes;
  }

  private CompletableFuture<LoadedChunk> find(Digest name, boolean isLeaf) {
    return chunks
        .find(name)
        .map(
            local ->
                CompletableFuture.completedFuture(new LoadedChunk(local, false, Optional.empty())))
        .orElseGet(
            () ->
                chunks
                    .fetch(name)
                    .thenApply(
                        chunk ->
                            new LoadedChunk(
                                chunk,
                                true,
                                isLeaf && canStore
                                    ? Optional.of(writer.store(chunk))
                                    : Optional.empty()))
                    .toCompletableFuture());
  }

  private LoadedChunk next(Node node) throws IOException {
    int ahead = node.level == 0 ? READ_AHEAD_CHUNKS : 1;
    while (node.ahead.size() < ahead && node.requested < node.hashes.size()) {
      node.ahead.add(find(node.hashes.get(node.requested++), node.level == 0));
    }
    CompletableFuture<LoadedChunk> next = node.ahead.removeFirst();
    node.consumed++;
    try {
      return executor.await(() -> next);
    } catch (ChunkUnavailableException e) {
      throw unavailable(name, e);
    }
  }

  static IOException unavailable(String name, Throwable cause) {
    return new IOException(
        "the attachment ("
            + name
            + ") is neither on this device nor in a remote storage, and none of the connected"
            + " peers has sent all of it; try again when a peer that has the attachment is"
            + " connected",
        cause);
  }

  /**
   * Waits until a fetched chunk is stored. If the store is full, reading continues unless storing
   * is required, and the chunks are fetched again when they are next needed.
   */
  private void awaitWrite(CompletionStage<Void> written) throws IOException {
    try {
      executor.await(() -> written);
    } catch (StoreException e) {
      if (mustStore) {
        throw new IOException(
            "the attachment (" + name + ") cannot be stored on this device: " + e.getMessage(), e);
      }
      canStore = false; // Otherwise, a chunk could be stored without its children.
      LOG.warn("an attachment is being read, but cannot be stored: {}", e.getMessage());
    }
  }
}
