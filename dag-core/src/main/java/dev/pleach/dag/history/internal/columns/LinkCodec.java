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
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes links to blocks in columns. A link is the distance back to an earlier block
 * of the encoded sequence. External blocks, which are referenced but are not in the sequence, are
 * numbered as if they preceded the first block, in the order of their first reference. The distance
 * 0 introduces a new external block by its digest.
 */
final class LinkCodec {
  static final int DIGEST_BYTES = 32;

  /** Most links lead to one of the last blocks, and need no index. */
  private static final int SCANNED_BLOCKS = 4;

  private final Columns columns;
  private final EarlierBlocks blocks;
  private int size;
  private final List<Cid> external = new ArrayList<>();

  /**
   * The index of each block, counting up from 0 for blocks in the sequence and down from -1 for
   * external blocks. Only the writer uses this map.
   */
  private final Map<Cid, Integer> indexes = new HashMap<>();

  private int indexedBlocks;
  private int indexedExternal;
  private int externalCountBefore;

  LinkCodec(Columns columns, EarlierBlocks blocks) {
    this.columns = columns;
    this.blocks = blocks;
  }

  int size() {
    return size;
  }

  private @Nullable Integer indexOf(Cid cid) {
    for (int i = size - 1; i >= Math.max(indexedBlocks, size - SCANNED_BLOCKS); i--) {
      if (blocks.cid(i).equals(cid)) {
        return i;
      }
    }
    for (; indexedExternal < externalCountBefore; indexedExternal++) {
      indexes.putIfAbsent(external.get(indexedExternal), -1 - indexedExternal);
    }
    for (; indexedBlocks < size; indexedBlocks++) {
      indexes.put(blocks.cid(indexedBlocks), indexedBlocks);
    }
    return indexes.get(cid);
  }

  /**
   * Finishes a block. Later blocks can refer to this block and to the external blocks that it
   * referenced.
   */
  void add(Block block) {

    externalCountBefore = external.size();
    blocks.add(block);
    size++;
  }

  /**
   * Discards the external references of the current block, so that the block can be written again.
   */
  void undo() {
    external.subList(externalCountBefore, external.size()).clear();
  }

  /** Returns the block with this CID, or empty if it is not in the sequence. */
  Optional<Block> find(Cid cid) {
    Integer index = indexOf(cid);
    return index == null || index < 0 ? Optional.empty() : Optional.of(blocks.get(index));
  }

  void write(Cid cid) {
    Integer index = indexOf(cid);
    if (index != null) {
      columns.numbers.putNumber((long) size - index);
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
    return isInternal(distance) ? blocks.cid(size - distance) : externalCid(distance);
  }

  int readDistance() {
    return columns.numbers.count(size + (columns.isRowLayout ? 0 : external.size()));
  }

  /** Returns true if the block that is being read introduced an external block. */
  boolean hasNewExternalLink() {
    return external.size() > externalCountBefore;
  }

  boolean isInternal(int distance) {
    return distance > 0 && distance <= size;
  }

  Block internalBlock(int distance) {
    return blocks.get(size - distance);
  }

  Cid externalCid(int distance) {
    if (distance == 0) {
      external.add(readDigest());
      return external.get(external.size() - 1);
    }
    return external.get(distance - size - 1);
  }

  static Cid digest(Column column) {
    return Cid.ofBlock(Digest.of(column.take(DIGEST_BYTES)));
  }
}
