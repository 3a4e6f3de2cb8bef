package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.peers.History.Transaction;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Decodes the ops of blocks and merges the blocks, either one by one or all at once. */
final class MergeWork implements PleachPeer.Work {
  private static final DocumentCrdt TEXT = new DocumentCrdt(ContainerType.TEXT);

  private final int count;

  /**
   * Supplies, for each run, a function that returns the blocks by index. The function is called in
   * index order.
   */
  private final Supplier<IntFunction<Block>> blocks;

  private final boolean isOneByOne;

  private MergeWork(int count, Supplier<IntFunction<Block>> blocks, boolean isOneByOne) {
    this.count = count;
    this.blocks = blocks;
    this.isOneByOne = isOneByOne;
  }

  private MergeWork(List<Block> all, boolean isOneByOne) {
    this(all.size(), () -> all::get, isOneByOne);
  }

  /** Creates a task that merges blocks that were built in advance. */
  MergeWork(History history, boolean isOneByOne) {
    this(HistoryBlocks.of(history), isOneByOne);
  }

  /**
   * Returns a task that creates a hash-linked block for each transaction and merges the block
   * before creating the next one.
   */
  static MergeWork creatingBlocks(History history) {
    List<Transaction> transactions = history.transactions();
    return new MergeWork(
        transactions.size(),
        () -> {
          HistoryBlocks converter = new HistoryBlocks();
          return number -> converter.add(transactions.get(number));
        },
        true);
  }

  /**
   * Returns a task that starts with the compressed history. The task rebuilds and hashes every
   * block, and merges all blocks at once. Signatures are not verified.
   */
  static MergeWork decodingBlocks(History history) {
    byte[] columns = HistoryBlocks.encode(HistoryBlocks.of(history));
    return new MergeWork(
        history.transactions().size(),
        () -> {
          List<SignedBlock> decoded = HistoryBlocks.decode(columns);
          return number -> decoded.get(number).block();
        },
        false);
  }

  @Override
  public long storedBytes() {
    return HistoryBlocks.storedBytes(IntStream.range(0, count).mapToObj(blocks.get()).toList());
  }

  @Override
  public String run() {
    EventGraph<Payload> graph = new EventGraph<>();
    DocumentState state = TEXT.empty();
    IntFunction<Block> next = blocks.get();
    for (int from = 0; from < count; from++) {
      Block block = next.apply(from);
      graph.append(block, Payload.of(block));
      if (isOneByOne) {
        state = TEXT.advance(state, graph, from);
      }
    }
    if (!isOneByOne) {
      state = TEXT.replay(graph);
    }
    return state.snapshot().text(Path.ROOT).orElse("");
  }
}
