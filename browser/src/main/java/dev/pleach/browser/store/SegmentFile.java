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
  private static final int PLACES_SPARE = 4;

  private final DiskFile file;
  private final Limits limits;
  private final BlockCache cache;
  private BitSet taken = new BitSet();

  SegmentFile(DiskFile file, Limits limits) {
    this.file = file;
    this.limits = limits;
    cache = new BlockCache(limits.cacheBytes());
  }

  /** Frees all slots except those of the given runs. */
  void keep(List<Run> runs) {
    taken = new BitSet();
    runs.forEach(run -> run.segments().forEach(this::take));
  }

  /**
   * Resizes the file, so that it has space for its segments and for merges, and at most a few slots
   * more.
   */
  void fit() {
    long needed = (long) (taken.length() + PLACES_SPARE) * limits.placeBytes();
    long excess = file.size() - needed;
    if (excess < 0 || excess > (long) PLACES_SPARE * limits.placeBytes()) {
      file.truncate(needed);
    }
  }

  /** Returns true if more than half of the slots are free. */
  boolean isSparse() {
    return taken.length() > 2 * taken.cardinality() + PLACES_SPARE;
  }

  /** Returns true if no other segment follows this segment in the file. */
  boolean isLast(Segment segment) {
    return segment.place() + places(segment) == taken.length();
  }

  /** Writes a segment into free slots. The segment is durable after {@link #flush}. */
  Segment write(SegmentWriter writer) {
    Segment segment = writer.end();
    return write(segment, writer.bytes(), freePlace(places(segment)));
  }

  /** Moves a segment to earlier free slots, if there are any. */
  Segment moveDown(Segment segment) {
    int place = freePlace(places(segment));
    return place < segment.place()
        ? write(segment, read(segment, 0, segment.bytes()), place)
        : segment;
  }

  private Segment write(Segment segment, byte[] bytes, int place) {
    file.write(bytes, 0, segment.bytes(), (long) place * limits.placeBytes());
    Segment written = segment.at(place);
    take(written);
    return written;
  }

  private void take(Segment segment) {
    taken.set(segment.place(), segment.place() + places(segment));
  }

  private int places(Segment segment) {
    return (segment.bytes() + limits.placeBytes() - 1) / limits.placeBytes();
  }

  /** Returns the first of {@code count} consecutive free slots. */
  private int freePlace(int count) {
    int free = taken.nextClearBit(0);
    int end = taken.nextSetBit(free);
    while (end >= 0 && end - free < count) {
      free = taken.nextClearBit(end);
      end = taken.nextSetBit(free);
    }
    return free;
  }

  /**
   * Overwrites the bytes of a slot that belong to no segment of the given runs. The runs must be
   * the retained runs. The change is durable after {@link #flush}. Returns false if the file ends
   * before the slot.
   */
  boolean clear(int place, List<Run> runs) {
    long needed = (long) (taken.length() + PLACES_SPARE) * limits.placeBytes();
    if (file.size() > needed) {
      file.truncate(needed);
    }
    long begin = (long) place * limits.placeBytes();
    long free = begin;
    for (Run run : runs) {
      for (Segment one : run.segments()) {
        if (one.place() <= place) {
          free = Math.max(free, (long) one.place() * limits.placeBytes() + one.bytes());
        }
      }
    }
    Zeros.fill(file, free, begin + limits.placeBytes());
    return begin < file.size();
  }

  /** Returns the number of leading segments that fit into one slot together. */
  int fitting(List<Segment> segments) {
    int count = 0;
    long left = limits.placeBytes();
    while (count < segments.size() && segments.get(count).bytes() <= left) {
      left -= segments.get(count++).bytes();
    }
    return count;
  }

  /** Returns true if a segment contains no obsolete entries before its first key. */
  boolean countsWholly(Segment segment) {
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

  Optional<Entry> find(Run run, byte[] key) {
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
  List<Entry> block(Segment segment, int number, boolean isKept) {
    List<Entry> index = index(segment);
    int from = number == 0 ? 0 : end(index.get(number - 1));
    int to = end(index.get(number));
    int checksum = ByteBuffer.wrap(index.get(number).value()).getInt(Integer.BYTES);
    List<Entry> entries = entries(segment, from, to, checksum, isKept);
    return number == firstBlock(segment)
        ? entries.subList(Keys.ceiling(entries, segment.first()), entries.size())
        : entries;
  }

  private static int end(Entry ofIndex) {
    return ByteBuffer.wrap(ofIndex.value()).getInt();
  }

  private List<Entry> index(Segment segment) {
    int from = segment.dataBytes();
    return entries(segment, from, from + segment.indexBytes(), segment.checksum(), true);
  }

  private List<Entry> entries(Segment segment, int from, int to, int checksum, boolean isKept) {
    BlockCache.Name name = new BlockCache.Name(segment.place(), from, checksum);
    return cache
        .get(name)
        .orElseGet(
            () -> {
              byte[] bytes = read(segment, from, to);
              if (EntryBuffer.checksum(bytes, 0, bytes.length) != checksum) {
                throw new CorruptDataException(
                    "segment "
                        + segment.place()
                        + " is corrupt between bytes "
                        + from
                        + " and "
                        + to);
              }
              List<Entry> entries = EntryBuffer.entries(bytes, 0, bytes.length);
              return isKept ? cache.put(name, entries) : entries;
            });
  }

  private byte[] read(Segment segment, int from, int to) {
    byte[] bytes = new byte[to - from];
    long position = (long) segment.place() * limits.placeBytes() + from;
    if (file.read(bytes, 0, bytes.length, position) < bytes.length) {
      throw new CorruptDataException(
          "segment " + segment.place() + " is corrupt: the file ends inside the segment");
    }
    return bytes;
  }
}
