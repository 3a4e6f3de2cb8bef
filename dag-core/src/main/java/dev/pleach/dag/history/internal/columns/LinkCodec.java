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
final class LinkCodec {
  static final int DIGEST_BYTES = 32;

  private final Columns columns;
  private final List<Block> blocks = new ArrayList<>();
  private final List<Cid> external = new ArrayList<>();

  /**
   * The index of each block, counting up from 0 for blocks in the sequence and down from -1 for
   * external blocks. Only the writer uses this map.
   */
  private final Map<Cid, Integer> indexes;

  private final boolean isWriting;
  private int externalCountBefore;

  LinkCodec(Columns columns, boolean isWriting) {
    this.columns = columns;
    this.isWriting = isWriting;
    this.indexes = isWriting ? new HashMap<>() : Map.of();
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
      for (int i = externalCountBefore; i < external.size(); i++) {
        indexes.putIfAbsent(external.get(i), -1 - i);
      }
      indexes.put(block.cid(), blocks.size());
    }
    externalCountBefore = external.size();
    blocks.add(block);
  }

  /**
   * Discards the external references of the current block, so that the block can be written again.
   */
  void undo() {
    external.subList(externalCountBefore, external.size()).clear();
  }

  /** Returns the block with this CID, or empty if it is not in the sequence. */
  Optional<Block> find(Cid cid) {
    Integer index = indexes.get(cid);
    return index == null || index < 0 ? Optional.empty() : Optional.of(blocks.get(index));
  }

  void write(Cid cid) {
    Integer index = indexes.get(cid);
    if (index != null) {
      columns.numbers.putNumber((long) blocks.size() - index);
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
    return isInternal(distance) ? internalBlock(distance).cid() : externalCid(distance);
  }

  int readDistance() {
    return columns.numbers.count(blocks.size() + (columns.isRowLayout ? 0 : external.size()));
  }

  /** Returns true if the block that is being read introduced an external block. */
  boolean hasNewExternalLink() {
    return external.size() > externalCountBefore;
  }

  boolean isInternal(int distance) {
    return distance > 0 && distance <= blocks.size();
  }

  Block internalBlock(int distance) {
    return blocks.get(blocks.size() - distance);
  }

  Cid externalCid(int distance) {
    if (distance == 0) {
      external.add(readDigest());
      return external.get(external.size() - 1);
    }
    return external.get(distance - blocks.size() - 1);
  }

  static Cid digest(Column column) {
    return Cid.ofBlock(Digest.of(column.take(DIGEST_BYTES)));
  }
}
