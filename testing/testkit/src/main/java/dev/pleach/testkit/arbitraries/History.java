package dev.pleach.testkit.arbitraries;

import dev.pleach.crdt.EventGraph;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * The blocks of one document, together with their ops. The history is append-only, and every block
 * comes after its ancestors. Not thread-safe.
 *
 * @param <O> the op that a block carries
 */
public final class History<O> {
  private static final DocumentId DOCUMENT = DocumentId.of(new byte[32]);

  private final Map<Cid, Block> blocks = new LinkedHashMap<>();
  private final Map<Cid, O> ops = new LinkedHashMap<>();

  /** Creates an empty history. */
  public History() {}

  /** Returns the author id for a number, which is the same in all histories. */
  public static AuthorId author(int number) {
    byte[] key = new byte[32];
    key[0] = (byte) (number + 1);
    return AuthorId.of(key);
  }

  /** Returns the blocks, ancestors first. */
  public List<Block> blocks() {
    return List.copyOf(blocks.values());
  }

  /** Returns the op that the block carries. */
  public O op(Block block) {
    O op = ops.get(block.cid());
    if (op == null) {
      throw new IllegalArgumentException(block + " is not in this history");
    }
    return op;
  }

  /**
   * Appends a block by the given author.
   *
   * @param back the author's previous block
   * @param parents the other blocks that the author has seen
   */
  public Block write(
      int author,
      Optional<Block> back,
      Collection<Block> parents,
      O op,
      int opCount,
      byte[] bytes) {
    Block block = Block.append(author(author), DOCUMENT, back, heads(parents), opCount, bytes);
    add(block, op);
    return block;
  }

  /**
   * Returns the given blocks that no other given block links to, up to the maximum number of links
   * in a block.
   */
  private static List<Block> heads(Collection<Block> candidates) {
    Set<Cid> linked = new LinkedHashSet<>();
    candidates.forEach(block -> linked.addAll(block.links()));
    return candidates.stream()
        .filter(block -> !linked.contains(block.cid()))
        .limit(Block.LINKS_MAX)
        .toList();
  }

  private void add(Block block, O op) {
    blocks.putIfAbsent(block.cid(), block);
    ops.putIfAbsent(block.cid(), op);
  }

  /** Adds all blocks of another history that this history lacks. */
  public void pull(History<O> other) {
    other.blocks().forEach(block -> add(block, other.op(block)));
  }

  /** Returns the event graph of all blocks, in the order of this history. */
  public EventGraph<O> graph() {
    return graph(blocks());
  }

  /**
   * Returns the event graph of the given blocks, in the given order. Duplicate blocks are ignored.
   */
  public EventGraph<O> graph(List<Block> order) {
    EventGraph<O> graph = new EventGraph<>();
    order.forEach(block -> graph.append(block, op(block)));
    return graph;
  }

  /**
   * Returns the blocks in a random topological order (ancestors first), with some blocks
   * duplicated.
   */
  public List<Block> shuffled(Random random) {
    List<Block> waiting = new ArrayList<>(blocks.values());
    Set<Cid> emitted = new LinkedHashSet<>();
    List<Block> order = new ArrayList<>();
    while (!waiting.isEmpty()) {
      Block next = waiting.get(random.nextInt(waiting.size()));
      if (emitted.containsAll(next.links())) {
        waiting.remove(next);
        emitted.add(next.cid());
        order.add(next);
        if (random.nextInt(4) == 0) {
          order.add(order.get(random.nextInt(order.size())));
        }
      }
    }
    return order;
  }

  @Override
  public String toString() {
    StringBuilder lines = new StringBuilder("History of " + blocks.size() + " blocks");
    Map<Cid, Integer> numbers = new LinkedHashMap<>();
    for (Block block : blocks.values()) {
      numbers.put(block.cid(), numbers.size());
      List<Integer> links = block.links().stream().map(numbers::get).toList();
      int author = block.author().bytes()[0] - 1;
      lines.append(
          "\n  " + numbers.get(block.cid()) + " by author " + author + " with links " + links);
      lines.append(": " + op(block));
    }
    return lines.toString();
  }
}
