package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.history.internal.bytes.Column;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Encodes and decodes links to blocks in columns. A link is the distance back to an earlier block
 * of the encoded sequence. External blocks, which are referenced but are not in the sequence, are
 * numbered as if they preceded the first block, in the order of their first reference. The distance
 * 0 introduces a new external block by its digest.
 */
final class Links {
  static final int DIGEST_BYTES = 32;

  private final Columns columns;
  private final List<Block> blocks = new ArrayList<>();
  private final List<Cid> outside = new ArrayList<>();

  /**
   * The index of each block, counting up from 0 for blocks in the sequence and down from -1 for
   * external blocks. Only the writer uses this map.
   */
  private final Map<Cid, Integer> places;

  private final boolean isWriting;
  private int outsideBefore;

  Links(Columns columns, boolean isWriting) {
    this.columns = columns;
    this.isWriting = isWriting;
    this.places = isWriting ? new HashMap<>() : Map.of();
  }

  List<Block> blocks() {
    return blocks;
  }

  /**
   * Finishes a block. Later blocks can refer to this block and to the external blocks that it
   * referenced.
   */
  void add(Block block) {
    if (isWriting) {
      for (int i = outsideBefore; i < outside.size(); i++) {
        places.putIfAbsent(outside.get(i), -1 - i);
      }
      places.put(block.cid(), blocks.size());
    }
    outsideBefore = outside.size();
    blocks.add(block);
  }

  /**
   * Discards the external references of the current block, so that the block can be written again.
   */
  void undo() {
    outside.subList(outsideBefore, outside.size()).clear();
  }

  /** Returns the block with this CID, or empty if it is not in the sequence. */
  Optional<Block> find(Cid cid) {
    Integer place = places.get(cid);
    return place == null || place < 0 ? Optional.empty() : Optional.of(blocks.get(place));
  }

  void write(Cid cid) {
    Integer place = places.get(cid);
    if (place != null) {
      columns.numbers.putNumber((long) blocks.size() - place);
    } else {
      columns.numbers.putNumber(0);
      writeDigest(cid);
    }
  }

  void writeDigest(Cid cid) {
    columns.ids.put(cid.digest().bytes());
  }

  Cid readDigest() {
    return digest(columns.ids);
  }

  Cid read() {
    int distance = readDistance();
    return isInside(distance) ? inside(distance).cid() : outside(distance);
  }

  int readDistance() {
    return columns.numbers.count(blocks.size() + (columns.isRow ? 0 : outside.size()));
  }

  /** Returns true if the block that is being read introduced an external block. */
  boolean hasLeft() {
    return outside.size() > outsideBefore;
  }

  boolean isInside(int distance) {
    return distance > 0 && distance <= blocks.size();
  }

  Block inside(int distance) {
    return blocks.get(blocks.size() - distance);
  }

  Cid outside(int distance) {
    if (distance == 0) {
      outside.add(readDigest());
      return outside.get(outside.size() - 1);
    }
    return outside.get(distance - blocks.size() - 1);
  }

  static Cid digest(Column column) {
    return Cid.ofBlock(Digest.of(column.take(DIGEST_BYTES)));
  }
}
