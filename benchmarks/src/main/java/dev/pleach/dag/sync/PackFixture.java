package dev.pleach.dag.sync;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.BlockStructure;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.pack.PackBody;
import dev.pleach.dag.sync.internal.pack.PackContent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Builds a pack in its wire format, and runs the steps that a receiver performs before storing any
 * block.
 */
public final class PackFixture {
  private final DocumentId document;
  private final PackBody body;
  private final List<Block> externalBlocks;

  private PackFixture(DocumentId document, PackBody body, List<Block> externalBlocks) {
    this.document = document;
    this.body = body;
    this.externalBlocks = externalBlocks;
  }

  /**
   * Packs blocks, and includes the signature of each author's last block.
   *
   * @param blocks blocks of one document, in topological order
   * @param externalBlocks the blocks outside the pack that the packed blocks depend on, if any
   */
  public static PackFixture of(List<SignedBlock> blocks, List<Block> externalBlocks) {
    PackContent records = new PackContent();
    boolean[] isSigned = new boolean[blocks.size()];
    Set<Cid> authenticated = new HashSet<>();
    for (int i = isSigned.length - 1; i >= 0; i--) {
      isSigned[i] = !authenticated.contains(blocks.get(i).block().cid());
      blocks.get(i).block().back().ifPresent(authenticated::add);
    }
    for (SignedBlock block : blocks) {
      if (!records.tryAdd(block, 1 << 20)) {
        throw new IllegalArgumentException("too many blocks for a pack");
      }
    }
    return new PackFixture(
        blocks.get(0).block().document(), records.toBody(isSigned).deflated(), externalBlocks);
  }

  /** Returns the size of the pack on the wire, in bytes. */
  public int length() {
    return body.body().length + body.signatures().length;
  }

  /** Inflates the pack, rebuilds and hashes its blocks, and returns their number. */
  public int unpack() {
    return body.read(document).orThrow().size();
  }

  /**
   * Unpacks the blocks, validates the structure of each block, and returns the number of blocks
   * that the signatures authenticate.
   */
  public int verify() {
    List<PackRecord> records = body.read(document).orThrow();
    Map<Cid, Block> knownBlocks = new HashMap<>(2 * records.size());
    externalBlocks.forEach(block -> knownBlocks.put(block.cid(), block));
    List<SignedBlock> blocks = new ArrayList<>(records.size());
    for (PackRecord record : records) {
      Block block = record.block().orThrow();
      if (!knownBlocks.keySet().containsAll(block.links())
          || BlockStructure.check(block, knownBlocks::get).isPresent()) {
        throw new IllegalStateException("invalid structure of " + block);
      }
      knownBlocks.put(block.cid(), block);
      blocks.add(new SignedBlock(block, record.signature()));
    }
    return SegmentSignatures.judge(blocks).authenticated().size();
  }
}
