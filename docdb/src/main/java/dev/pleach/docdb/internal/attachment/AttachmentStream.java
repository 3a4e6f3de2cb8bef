package dev.pleach.docdb.internal.attachment;

import dev.pleach.dag.Digest;
import dev.pleach.docdb.internal.lane.EngineLane;
import dev.pleach.port.StoreException;
import dev.pleach.replica.ChunkHold;
import dev.pleach.replica.ChunkUnavailableException;
import dev.pleach.replica.Chunks;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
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
  private static final int AHEAD = 16;

  /**
   * A chunk that was read from the store or fetched.
   *
   * @param isNews whether the chunk came from a peer
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are only passed on, never compared.
  private record Found(byte[] chunk, boolean isNews) {}

  /** An inner chunk of the tree whose children are being read. */
  private static final class Node {
    /** The level of the children. */
    private final int level;

    /** The index of the first child within its level. */
    private final long first;

    /** Contains the inner chunk itself if the chunk came from a peer, and is empty otherwise. */
    private final List<byte[]> toKeep;

    private final List<Digest> names;
    private final Deque<CompletableFuture<Found>> ahead = new ArrayDeque<>();
    private int asked;
    private int taken;

    Node(int level, long first, List<byte[]> toKeep, List<Digest> names) {
      this.level = level;
      this.first = first;
      this.toKeep = toKeep;
      this.names = names;
    }

    boolean isOver() {
      return taken == names.size();
    }
  }

  private final EngineLane lane;
  private final Chunks chunks;
  private final ChunkHold hold;
  private final String name;
  private final boolean isForKeeping;
  private final AttachmentLayout layout;

  /**
   * The inner chunks on the path from the root to the current piece, with the lowest level first.
   */
  private final Deque<Node> path = new ArrayDeque<>();

  private final List<byte[]> toKeep = new ArrayList<>();
  private boolean isKept = true;
  private byte[] piece = {};
  private int at;
  private long left;

  /**
   * Creates a stream that starts at the beginning of the attachment.
   *
   * @param name the name of the attachment in error messages
   * @param isForKeeping whether reading fails if the fetched chunks cannot be stored
   */
  public AttachmentStream(
      EngineLane lane,
      Chunks chunks,
      ChunkHold hold,
      StoredBytes stored,
      String name,
      boolean isForKeeping) {
    this.hold = hold;
    this.isForKeeping = isForKeeping;
    this.lane = lane;
    this.chunks = chunks;
    this.name = name;
    this.layout = new AttachmentLayout(stored.key());
    this.left = stored.length();
    int top = AttachmentLayout.levels(stored.length());
    path.push(new Node(top, 0, List.of(), List.of(stored.chunk())));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    while (at == piece.length) {
      if (path.isEmpty()) {
        hold.close();
        return -1;
      }
      hold.renew();
      nextPiece();
    }
    int count = Math.min(length, piece.length - at);
    System.arraycopy(piece, at, into, from, count);
    at += count;
    return count;
  }

  /** Returns the number of bytes that can be read without blocking. */
  @Override
  public int available() {
    return piece.length - at;
  }

  @Override
  public void close() {
    hold.close();
  }

  /** Loads the next piece, or moves one level up or down the tree towards that piece. */
  private void nextPiece() throws IOException {
    Node node = path.element();
    if (node.isOver()) {
      path.pop();
      toKeep.addAll(node.toKeep);
      if (!node.toKeep.isEmpty() || path.isEmpty()) {
        keep();
      }
      requireWhole();
      return;
    }
    long number = node.first + node.taken;
    Found found = next(node);
    byte[] opened = layout.open(node.level, number, found.chunk());
    if (node.level > 0) {
      long first = number * AttachmentLayout.NAMES;
      List<byte[]> own = found.isNews() ? List.of(found.chunk()) : List.of();
      path.push(new Node(node.level - 1, first, own, names(opened)));
      return;
    }
    if (found.isNews()) {
      toKeep.add(found.chunk());
      if (toKeep.size() == Chunks.TOGETHER) {
        keep();
      }
    }
    piece = opened;
    at = 0;
    left -= opened.length;
    requireWhole();
  }

  private void requireWhole() throws IOException {
    if (left < 0 || (path.isEmpty() && left > 0)) {
      throw new IOException(
          "the attachment ("
              + name
              + ") does not have its declared length; the document that references the"
              + " attachment is corrupt");
    }
  }

  static List<Digest> names(byte[] piece) {
    List<Digest> names = new ArrayList<>();
    for (int i = 0; i < piece.length; i += AttachmentLayout.NAME_BYTES) {
      names.add(Digest.of(Arrays.copyOfRange(piece, i, i + AttachmentLayout.NAME_BYTES)));
    }
    return names;
  }

  private CompletableFuture<Found> find(Digest name) {
    return chunks
        .find(name)
        .map(here -> CompletableFuture.completedFuture(new Found(here, false)))
        .orElseGet(
            () ->
                chunks
                    .fetch(name)
                    .thenApply(chunk -> new Found(chunk, true))
                    .toCompletableFuture());
  }

  private Found next(Node node) throws IOException {
    int ahead = node.level == 0 ? AHEAD : 1;
    while (node.ahead.size() < ahead && node.asked < node.names.size()) {
      node.ahead.add(find(node.names.get(node.asked++)));
    }
    CompletableFuture<Found> next = node.ahead.removeFirst();
    node.taken++;
    try {
      return lane.await(() -> next);
    } catch (ChunkUnavailableException e) {
      throw unavailable(name, e);
    }
  }

  static IOException unavailable(String name, Throwable cause) {
    return new IOException(
        "the attachment ("
            + name
            + ") is neither on this device nor in a remote storage, and none of the connected"
            + " peers has all of it; try again when a peer that has the attachment is"
            + " connected",
        cause);
  }

  /**
   * Stores the fetched chunks. If the store is full, reading continues unless storing is required,
   * and the chunks are fetched again when they are next needed.
   */
  private void keep() throws IOException {
    if (toKeep.isEmpty() || !isKept) {
      toKeep.clear();
      return;
    }
    List<byte[]> together = List.copyOf(toKeep);
    toKeep.clear();
    try {
      CompletionStage<List<Digest>> kept = hold.put(together);
      lane.await(() -> kept);
    } catch (StoreException e) {
      if (isForKeeping) {
        throw new IOException(
            "the attachment (" + name + ") cannot be stored on this device: " + e.getMessage(), e);
      }
      isKept = false; // Otherwise, a chunk could be stored without its children.
      LOG.warn("an attachment is being read, but cannot be stored: {}", e.getMessage());
    }
  }
}
