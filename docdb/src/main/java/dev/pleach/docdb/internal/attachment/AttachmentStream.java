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
 * The bytes of an attachment, in order. Chunks that are not here come from peers, some ahead, and
 * are kept: each chunk after those that it names. For one thread.
 */
public final class AttachmentStream extends InputStream {
  private static final Logger LOG = LoggerFactory.getLogger(AttachmentStream.class);

  /** Chunks that are read or fetched ahead: a megabyte. */
  private static final int AHEAD = 16;

  /**
   * A chunk.
   *
   * @param isNews whether it came from a peer
   */
  @SuppressWarnings("ArrayRecordComponent") // handed on, never compared
  private record Found(byte[] chunk, boolean isNews) {}

  /** A chunk that names others, while these are read. */
  private static final class Node {
    /** The level of the chunks that it names. */
    private final int level;

    /** The place of the first of them on their level. */
    private final long first;

    /** The chunk itself if it came from a peer, else nothing. */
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

  /** Chunks on the way from the topmost to the piece that is read, the lowest first. */
  private final Deque<Node> path = new ArrayDeque<>();

  private final List<byte[]> toKeep = new ArrayList<>();
  private boolean isKept = true;
  private byte[] piece = {};
  private int at;
  private long left;

  /**
   * Begins to read.
   *
   * @param name what messages call the attachment
   * @param isForKeeping whether it is of no use to read on where nothing can be kept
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

  /** Returns what can be read without waiting. */
  @Override
  public int available() {
    return piece.length - at;
  }

  @Override
  public void close() {
    hold.close();
  }

  /** Takes the next piece, or goes a step towards it. */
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
          "the attachment (" + name + ") has another length; its document is damaged");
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
            + ") is neither here nor in a storage, and none of the connected peers has all of it;"
            + " try again when one that has it is connected",
        cause);
  }

  /** Whoever reads goes on where there is no room: what is not kept is fetched again. */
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
            "the attachment (" + name + ") cannot be kept here: " + e.getMessage(), e);
      }
      isKept = false; // or a chunk would be here without those that it names
      LOG.warn("an attachment is read and not kept: {}", e.getMessage());
    }
  }
}
