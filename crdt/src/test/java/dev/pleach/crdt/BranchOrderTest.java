package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.internal.graph.BranchOrder;
import dev.pleach.dag.block.Block;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Tests that {@link BranchOrder} orders events causally and processes one branch at a time. */
class BranchOrderTest {
  @Property(tries = 60)
  void forEachRange_randomGraph_listsEachEventOnceAfterItsParents(@ForAll long seed) {
    Random random = new Random(seed);
    EventGraph<Integer> graph = new EventGraph<>();
    List<Block> blocks = EventGraphTest.randomBlocks(random, 120, 4);
    blocks.forEach(block -> graph.append(block, 0));
    int from = random.nextInt(graph.size() + 1);
    int[] order = order(graph, from);
    assertThat(order).hasSize(graph.size() - from);
    BitSet merged = new BitSet();
    merged.set(0, from);
    for (int event : order) {
      assertThat(merged.get(event)).isFalse();
      for (int i = 0; i < graph.parentCount(event); i++) {
        assertThat(merged.get(graph.parent(event, i))).isTrue();
      }
      merged.set(event);
    }
  }

  @Test
  void forEachRange_interleavedBranches_listsOneBranchAtATime() {
    Replica alice = new Replica(1, ContainerType.TEXT);
    Replica bob = new Replica(2, ContainerType.TEXT);
    Replica reader = new Replica(3, ContainerType.TEXT);
    for (int i = 0; i < 50; i++) {
      reader.receive(alice.edit(editor -> editor.insertText(Path.ROOT, 0, "a")));
      reader.receive(bob.edit(editor -> editor.insertText(Path.ROOT, 0, "b")));
    }
    int[] order = order(reader.graph, 0);
    int[] authors = Arrays.stream(order).map(event -> event % 2).toArray();
    assertThat(authors).isSorted();
    assertThat(reader.replayed().canonicalBytes()).isEqualTo(reader.snapshot().canonicalBytes());
  }

  private static int[] order(Events<?> events, int first) {
    IntStream.Builder order = IntStream.builder();
    BranchOrder.forEachRange(events, first, (from, to) -> IntStream.range(from, to).forEach(order));
    return order.build().toArray();
  }
}
