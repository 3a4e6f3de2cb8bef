package dev.pleach.browser.store;

import dev.pleach.port.CorruptDataException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Reads and writes segments in a file that is divided into slots of equal size. Each slot is free
 * or belongs to one segment. A segment whose single entry is larger than a slot occupies several
 * consecutive slots.
 */
final class SegmentFile {
  /**
   * The number of reserved slots, which merges need to turn tombstones into free slots when the
   * disk is full.
   */
  private static final int SPARE_SLOTS = 4;

  private final DiskFile file;
  private final Limits limits;
  private final FileCipher cipher;
  private final BlockCache cache;
  private BitSet usedSlots = new BitSet();

  SegmentFile(DiskFile file, Limits limits, FileCipher cipher) {
    this.file = file;
    this.limits = limits;
    this.cipher = cipher;
    cache = new BlockCache(limits.cacheBytes());
  }

  /** Frees all slots except those of the given runs. */
  void retainOnly(List<SortedRun> runs) {
    usedSlots = new BitSet();
    runs.forEach(run -> run.segments().forEach(this::markUsed));
  }

  /**
   * Resizes the file, so that it has space for its segments and for merges, and at most a few slots
   * more.
   */
  void resize() {
    long needed = (long) (usedSlots.length() + SPARE_SLOTS) * limits.slotBytes();
    long excess = file.size() - needed;
    if (excess < 0 || excess > (long) SPARE_SLOTS * limits.slotBytes()) {
      file.truncate(needed);
    }
  }

  /** Returns true if more than half of the slots are free. */
  boolean isSparse() {
    return usedSlots.length() > 2 * usedSlots.cardinality() + SPARE_SLOTS;
  }

  /** Returns true if no other segment follows this segment in the file. */
  boolean isLast(Segment segment) {
    return segment.slot() + slotCount(segment) == usedSlots.length();
  }

  SegmentWriter newWriter() {
    return new SegmentWriter(limits, cipher);
  }

  /** Writes a segment into free slots. The segment is durable after {@link #flush}. */
  Segment write(SegmentWriter writer) {
    Segment segment = writer.finish();
    return write(segment, writer.bytes(), findFreeSlots(slotCount(segment)));
  }

  /** Moves a segment to earlier free slots, if there are any. */
  Segment moveDown(Segment segment) {
    int slot = findFreeSlots(slotCount(segment));
    return slot < segment.slot()
        ? write(segment, read(segment, 0, segment.bytes()), slot)
        : segment;
  }

  private Segment write(Segment segment, byte[] bytes, int slot) {
    file.write(bytes, 0, segment.bytes(), (long) slot * limits.slotBytes());
    Segment written = segment.at(slot);
    markUsed(written);
    return written;
  }

  private void markUsed(Segment segment) {
    usedSlots.set(segment.slot(), segment.slot() + slotCount(segment));
  }

  private int slotCount(Segment segment) {
    return (segment.bytes() + limits.slotBytes() - 1) / limits.slotBytes();
  }

  /** Returns the first of {@code count} consecutive free slots. */
  private int findFreeSlots(int count) {
    int free = usedSlots.nextClearBit(0);
    int end = usedSlots.nextSetBit(free);
    while (end >= 0 && end - free < count) {
      free = usedSlots.nextClearBit(end);
      end = usedSlots.nextSetBit(free);
    }
    return free;
  }

  /**
   * Overwrites the bytes of a slot that belong to no segment of the given runs. The runs must be
   * the retained runs. The change is durable after {@link #flush}. Returns false if the file ends
   * before the slot.
   */
  boolean clear(int slot, List<SortedRun> runs) {
    long needed = (long) (usedSlots.length() + SPARE_SLOTS) * limits.slotBytes();
    if (file.size() > needed) {
      file.truncate(needed);
    }
    long begin = (long) slot * limits.slotBytes();
    long free = begin;
    for (SortedRun run : runs) {
      for (Segment segment : run.segments()) {
        if (segment.slot() <= slot) {
          free = Math.max(free, (long) segment.slot() * limits.slotBytes() + segment.bytes());
        }
      }
    }
    ZeroFiller.fill(file, free, begin + limits.slotBytes());
    return begin < file.size();
  }

  /** Returns the number of leading segments that fit into one slot together. */
  int countFittingInSlot(List<Segment> segments) {
    int count = 0;
    long left = limits.slotBytes();
    while (count < segments.size() && segments.get(count).bytes() <= left) {
      left -= segments.get(count++).bytes();
    }
    return count;
  }

  /** Returns true if a segment contains no obsolete entries before its first key. */
  boolean hasNoObsoletePrefix(Segment segment) {
    Entry first = index(segment).get(0);
    int checksum = ByteBuffer.wrap(first.value()).getInt(Integer.BYTES);
    byte[] least = entries(segment, 0, end(first), checksum, false).get(0).key();
    return Keys.compare(least, segment.first()) == 0;
  }

  void flush() {
    file.flush();
  }

  void close() {
    file.close();
  }

  long memoryBytes() {
    return cache.bytes();
  }

  Optional<Entry> find(SortedRun run, byte[] key) {
    int at = run.floor(key);
    if (at < 0) {
      return Optional.empty();
    }
    Segment segment = run.segments().get(at);
    List<Entry> entries = block(segment, blockOf(segment, key), true);
    int found = Keys.ceiling(entries, key);
    return found < entries.size() && Keys.compare(entries.get(found).key(), key) == 0
        ? Optional.of(entries.get(found))
        : Optional.empty();
  }

  int blockCount(Segment segment) {
    return index(segment).size();
  }

  /** Returns the number of the first block that contains live entries. */
  int firstBlock(Segment segment) {
    return blockOf(segment, segment.first());
  }

  /** Returns the number of the only block that can contain a key. */
  int blockOf(Segment segment, byte[] key) {
    return Keys.floor(index(segment), key);
  }

  /** Returns the live entries of a block, and caches the block if requested. */
  List<Entry> block(Segment segment, int number, boolean shouldCache) {
    List<Entry> index = index(segment);
    int from = number == 0 ? 0 : end(index.get(number - 1));
    int to = end(index.get(number));
    int checksum = ByteBuffer.wrap(index.get(number).value()).getInt(Integer.BYTES);
    List<Entry> entries = entries(segment, from, to, checksum, shouldCache);
    return number == firstBlock(segment)
        ? entries.subList(Keys.ceiling(entries, segment.first()), entries.size())
        : entries;
  }

  private static int end(Entry indexEntry) {
    return ByteBuffer.wrap(indexEntry.value()).getInt();
  }

  private List<Entry> index(Segment segment) {
    int from = segment.dataBytes();
    return entries(segment, from, from + segment.indexBytes(), segment.checksum(), true);
  }

  private List<Entry> entries(
      Segment segment, int from, int to, int checksum, boolean shouldCache) {
    BlockCache.Key cacheKey = new BlockCache.Key(segment.slot(), from, checksum);
    return cache
        .get(cacheKey)
        .orElseGet(
            () -> {
              byte[] bytes = read(segment, from, to);
              if (EntryBuffer.checksum(bytes, 0, bytes.length) != checksum) {
                throw new CorruptDataException(
                    "segment "
                        + segment.slot()
                        + " is corrupt between bytes "
                        + from
                        + " and "
                        + to);
              }
              byte[] plain = cipher.decrypt(SegmentWriter.location(from), bytes);
              List<Entry> entries = EntryBuffer.decode(plain, 0, plain.length);
              return shouldCache ? cache.put(cacheKey, entries) : entries;
            });
  }

  private byte[] read(Segment segment, int from, int to) {
    byte[] bytes = new byte[to - from];
    long position = (long) segment.slot() * limits.slotBytes() + from;
    if (file.read(bytes, 0, bytes.length, position) < bytes.length) {
      throw new CorruptDataException(
          "segment " + segment.slot() + " is corrupt: the file ends inside the segment");
    }
    return bytes;
  }
}
