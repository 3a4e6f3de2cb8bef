package dev.pleach.dag.history.internal.columns;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import java.util.List;

/** The blocks that precede the current block of a sequence, which its links refer to. */
public interface EarlierBlocks {
  void add(Block block);

  Block get(int index);

  /** Returns the CID of a block, which may be faster than reading the block. */
  default Cid cid(int index) {
    return get(index).cid();
  }

  /** Returns a view that keeps the blocks in a list. */
  static EarlierBlocks in(List<Block> blocks) {
    return new EarlierBlocks() {
      @Override
      public void add(Block block) {
        blocks.add(block);
      }

      @Override
      public Block get(int index) {
        return blocks.get(index);
      }
    };
  }
}
