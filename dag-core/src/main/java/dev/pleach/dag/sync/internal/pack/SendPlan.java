package dev.pleach.dag.sync.internal.pack;

import dev.pleach.dag.Cid;
import dev.pleach.dag.sync.BlockHeader;
import dev.pleach.dag.sync.DocumentView;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * Merges the blocks to send to the peer into one stream in topological order. The plan retains one
 * header for each segment and reads everything else lazily, so sending a million blocks takes no
 * more memory than sending ten.
 *
 * <p>If few blocks are signed, the blocks of many authors may be in transit without a later
 * signature. The receiver buffers such blocks within a limited quota. When there are too many, the
 * plan sends the signed descendants that authenticate them early, one author at a time. These
 * descendants are sent again at their regular position.
 */
public final class SendPlan {
  /**
   * The number of bytes sent since all blocks were last authenticated, above which signed
   * descendants are sent early. This is a quarter of the 16 MiB that the receiver may buffer. The
   * threshold is not lower because blocks that are sent early are sent twice.
   */
  public static final long OPEN_BYTES_MAX = 4 << 20;

  /** The maximum memory use of the retained sent segments. The oldest are evicted first. */
  static final long SENT_BYTES_MAX = 1 << 16;

  private final DocumentView view;

  /** The segments that have been sent, most recent last. Their blocks need not be pushed. */
  private final Deque<ChainSegment> done = new ArrayDeque<>();

  private long sentBytes;
  private final PriorityQueue<Entry> queue =
      new PriorityQueue<>(Comparator.comparing(Entry::header, BlockHeader.TOPOLOGICAL));
  private final Deque<BlockHeader> putBack = new ArrayDeque<>();
  private final Map<Cid, BlockHeader> open = new LinkedHashMap<>();
  private final Deque<BlockHeader> ahead = new ArrayDeque<>();

  /** The blocks that are sent early. The value becomes false once a block has been sent. */
  private final Map<Cid, Boolean> vouched = new HashMap<>();

  private boolean hasVouchers;
  private long openBytes;
  private long bytes;

  private record Entry(BlockHeader header, ChainSegment segment) {}

  public SendPlan(DocumentView view) {
    this.view = view;
  }

  /** Adds a segment. */
  public void add(ChainSegment segment) {
    Optional<Cid> next = segment.peek();
    if (next.isPresent()) {
      queue.add(new Entry(headerOf(next.get()), segment));
      bytes += segment.bytes();
    } else {
      remember(segment);
    }
  }

  private void remember(ChainSegment segment) {
    segment.end();
    done.add(segment);
    sentBytes += segment.bytes();
    while (sentBytes > SENT_BYTES_MAX) {
      sentBytes -= done.remove().bytes();
    }
  }

  /**
   * Adds the signed descendants that authenticate a block. They are higher, so they follow the
   * block.
   */
  private void vouch(BlockHeader header) {
    List<Cid> vouchers = view.vouchers(header.cid());
    if (!vouchers.isEmpty()) {
      hasVouchers = true;
      add(Chains.sorted(view, vouchers));
    }
  }

  private BlockHeader headerOf(Cid cid) {
    return view.header(cid)
        .orElseThrow(
            () -> new IllegalStateException("block " + cid + " is no longer in the document"));
  }

  /**
   * Returns true if the plan contains or contained a signed descendant that lacks a dependency
   * locally. The peer may have that dependency.
   */
  public boolean hasVouchers() {
    return hasVouchers;
  }

  public boolean isEmpty() {
    return putBack.isEmpty() && ahead.isEmpty() && queue.isEmpty();
  }

  /** Removes and returns the next block, or empty at the end. */
  public Optional<BlockHeader> next() {
    if (!putBack.isEmpty()) {
      return Optional.of(putBack.removeFirst());
    }
    while (ahead.isEmpty() && openBytes > OPEN_BYTES_MAX && !open.isEmpty()) {
      vouchAhead();
    }
    if (!ahead.isEmpty()) {
      return Optional.of(ahead.removeFirst());
    }
    Entry entry = queue.poll();
    if (entry == null) {
      return Optional.empty();
    }
    goOn(entry);
    while (!queue.isEmpty() && queue.peek().header().cid().equals(entry.header().cid())) {
      goOn(queue.remove()); // the block is in two segments
    }
    vouch(entry.header());
    return Optional.of(entry.header());
  }

  /** Schedules the signed descendants of the block that has been unauthenticated longest. */
  private void vouchAhead() {
    Iterator<BlockHeader> longest = open.values().iterator();
    BlockHeader end = longest.next();
    longest.remove();
    for (BlockHeader voucher : Chains.vouchers(view, end)) {
      ahead.add(voucher);
      vouched.put(voucher.cid(), true);
    }
  }

  /** Records a block that is included in a sent pack. */
  void sent(BlockHeader header, boolean isSigned, int length) {
    header.back().ifPresent(open::remove);
    Boolean isAhead = vouched.remove(header.cid());
    if (isAhead != null && isAhead) {
      vouched.put(header.cid(), false);
    } else if (isAhead == null && !isSigned) {
      open.put(header.cid(), header);
    }
    openBytes = open.isEmpty() ? 0 : openBytes + length;
  }

  private void goOn(Entry entry) {
    bytes -= entry.segment().bytes();
    entry.segment().advance();
    add(entry.segment());
  }

  /**
   * Returns the approximate memory use of the remaining segments in bytes, which is 0 at the end.
   */
  public long bytes() {
    return bytes;
  }

  /** Puts blocks that were just removed back into the plan, in their original order. */
  void putBack(List<BlockHeader> headers) {
    for (int i = headers.size() - 1; i >= 0; i--) {
      putBack.addFirst(headers.get(i));
    }
  }

  /** Returns true if the block is part of this plan or was recently sent by it. */
  public boolean covers(BlockHeader block) {
    return done.stream().anyMatch(segment -> segment.covers(block))
        || queue.stream().anyMatch(entry -> entry.segment().covers(block));
  }
}
