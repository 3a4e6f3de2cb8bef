package dev.pleach.crdt;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Stores the blocks of a local document in segments, by event number. Not thread-safe. */
final class BlockHistory {
  private static final int SEGMENT_BLOCKS_MAX = 1_024;
  private static final int SEGMENT_BYTES_MAX = 320 << 10;

  /**
   * Merges mostly read recent blocks, so this many segments are retained, and as many are cached.
   */
  private static final int DECODED_SEGMENTS = 4;

  private final DocumentId document;
  private final List<HistorySegment> segments = new ArrayList<>();
  private final List<Block> recent = new ArrayList<>();

  /** The decoded segments, with the least recently used segment first. */
  private final Map<HistorySegment, List<Block>> cache = new LinkedHashMap<>(1, 1, true);

  private final Set<HistorySegment> decodedBefore = new HashSet<>();
  private long hitsSinceMiss;
  private int firstRecent;
  private int recentBytes;

  BlockHistory(DocumentId document) {
    this.document = document;
  }

  /** Continues a result of {@link #segments}. */
  BlockHistory(DocumentId document, List<HistorySegment> all) {
    this(document);
    segments.addAll(all);
    HistorySegment last = segments.remove(all.size() - 1);
    firstRecent = last.firstEvent;
    last.blocks().forEach(this::add);
  }

  BlockHistory copy() {
    return new BlockHistory(document, segments());
  }

  /** Returns all blocks. Only the last segment is new at each call. */
  List<HistorySegment> segments() {
    List<HistorySegment> all = new ArrayList<>(segments);
    all.add(new HistorySegment(document, firstRecent, recent));
    return all;
  }

  void add(Block block) {
    if (recent.size() == SEGMENT_BLOCKS_MAX || recentBytes > SEGMENT_BYTES_MAX) {
      segments.add(new HistorySegment(document, firstRecent, recent));
      firstRecent += recent.size();
      recent.clear();
      recentBytes = 0;
      evictOne();
      if (segments.size() > DECODED_SEGMENTS) {
        segments.get(segments.size() - 1 - DECODED_SEGMENTS).release();
      }
    }
    recent.add(block);
    recentBytes += block.length();
  }

  /** Offers a {@linkplain HistorySegment#reusePack pack} to the last complete segment. */
  void reusePack(HistorySegment stored) {
    if (!segments.isEmpty()) {
      segments.get(segments.size() - 1).reusePack(stored);
    }
  }

  Block get(int event) {
    if (event >= firstRecent) {
      return recent.get(event - firstRecent);
    }
    HistorySegment segment = segmentOf(segments, event);
    List<Block> blocks = cache.get(segment);
    hitsSinceMiss++;
    if (blocks == null) {
      blocks = segment.blocks();
      cache.put(segment, blocks);
      // The cache grows while links alternate between more segments than the cache holds.
      if (decodedBefore.add(segment) || hitsSinceMiss >= segment.count / 2) {
        evictOne();
      }
      hitsSinceMiss = 0;
    }
    return blocks.get(event - segment.firstEvent);
  }

  private void evictOne() {
    if (cache.size() > DECODED_SEGMENTS) {
      cache.remove(cache.keySet().iterator().next());
    }
  }

  void clearCache() {
    cache.clear();
    decodedBefore.clear();
  }

  static HistorySegment segmentOf(List<HistorySegment> segments, int event) {
    int low = 0;
    for (int high = segments.size() - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (segments.get(middle).firstEvent <= event) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return segments.get(low);
  }

  /** Returns the event of a block, or -1. The first search in a segment decodes the segment. */
  static int eventOf(List<HistorySegment> segments, Cid cid) {
    int event = -1;
    for (int i = segments.size() - 1; i >= 0 && event < 0; i--) {
      event = segments.get(i).eventOf(cid);
    }
    return event;
  }
}
