package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Patch;
import dev.pleach.benchmark.peers.History.Transaction;
import dev.pleach.benchmark.support.BlockGenerator;
import dev.pleach.crdt.ContainerRef;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.Op;
import dev.pleach.crdt.OpKind;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.history.internal.BlockColumns;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts a history into unsigned, hash-linked blocks, one per transaction. */
final class HistoryBlocks {
  private static final DocumentId DOCUMENT =
      new DocumentName(
              ScopeId.of(new byte[32]), ContainerType.TEXT.number(), Digest.of(new byte[32]))
          .documentId();

  private final Map<Integer, AuthorId> authors = new HashMap<>();
  private final Map<Integer, Block> tips = new HashMap<>();
  private final List<Block> blocks = new ArrayList<>();

  static List<Block> of(History history) {
    HistoryBlocks converter = new HistoryBlocks();
    history.transactions().forEach(converter::add);
    return converter.blocks;
  }

  /** Creates the block of the next transaction. */
  private void add(Transaction transaction) {
    int writer = transaction.writer();
    Payload payload = Payload.of(ops(transaction.patches()));
    List<Block> parents = new ArrayList<>(transaction.parents().size());
    for (int parent : transaction.parents()) {
      parents.add(blocks.get(parent));
    }
    Block block =
        Block.append(
            authors.computeIfAbsent(writer, BlockGenerator::author),
            DOCUMENT,
            Optional.ofNullable(tips.get(writer)),
            parents,
            payload.opCount(),
            payload.bytes());
    tips.put(writer, block);
    blocks.add(block);
  }

  private static List<Op> ops(List<Patch> patches) {
    List<Op> ops = new ArrayList<>(patches.size());
    for (Patch patch : patches) {
      if (patch.deleted() > 0) {
        ops.add(Op.delete(OpKind.DELETE, ContainerRef.ROOT, patch.position(), patch.deleted()));
      }
      if (!patch.inserted().isEmpty()) {
        ops.add(Op.insertText(ContainerRef.ROOT, patch.position(), patch.inserted()));
      }
    }
    return ops;
  }

  /**
   * Encodes all blocks in the columnar format, including enough signatures to authenticate every
   * block.
   */
  static byte[] encode(List<Block> blocks) {
    Map<AuthorId, SigningKey> keys = new HashMap<>();
    Map<AuthorId, Block> tips = new HashMap<>();
    blocks.forEach(block -> tips.put(block.author(), block));
    for (int writer = 0; keys.size() < tips.size(); writer++) {
      keys.put(BlockGenerator.author(writer), BlockGenerator.key(writer));
    }
    List<SignedBlock> stored = new ArrayList<>(blocks.size());
    for (Block block : blocks) {
      boolean isSigned =
          block.equals(tips.get(block.author())) || block.seq() % SignedBlock.UNSIGNED_MAX == 0;
      stored.add(
          isSigned
              ? SignedBlock.sign(block, keys.get(block.author()))
              : new SignedBlock(block, Optional.empty()));
    }
    return BlockColumns.write(stored);
  }

  /** Rebuilds and hashes the blocks that {@link #encode} has encoded. */
  static List<SignedBlock> decode(byte[] columns) {
    return BlockColumns.read(DOCUMENT, columns);
  }

  /** Returns the length of the result of {@link #encode}. */
  static long storedBytes(List<Block> blocks) {
    return encode(blocks).length;
  }
}
