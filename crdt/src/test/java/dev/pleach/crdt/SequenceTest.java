package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests the element order of texts and lists against the reference implementation, on random
 * histories.
 */
class SequenceTest {

  private static Op randomOp(Random random, String characters) {
    int position = random.nextInt(12);
    return switch (random.nextInt(8)) {
      case 0, 1, 2, 3 ->
          Op.insertText(
              ContainerRef.ROOT,
              position,
              characters.substring(0, characters.offsetByCodePoints(0, 1 + random.nextInt(4))));
      case 4, 5 -> Op.delete(OpKind.DELETE, ContainerRef.ROOT, position, 1 + random.nextInt(3));
      case 6 ->
          Op.delete(OpKind.DELETE_BACKWARD, ContainerRef.ROOT, position, 1 + random.nextInt(3));
      default ->
          random.nextInt(6) == 0
              ? Op.plain(OpKind.CLEAR, ContainerRef.ROOT)
              : Op.insertText(ContainerRef.ROOT, 0, characters);
    };
  }

  private static Op asListOp(Op op) {
    if (op.kind() != OpKind.INSERT_TEXT) {
      return op;
    }
    List<Value> values =
        op.text().codePoints().mapToObj(c -> Value.of(Character.toString(c))).toList();
    return Op.insert(ContainerRef.ROOT, op.position(), values);
  }

  private static List<Replica> randomHistory(Random random, ContainerType type, int steps) {
    List<Replica> replicas = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      replicas.add(new Replica(i + 1, type));
    }
    for (int step = 0; step < steps; step++) {
      Replica replica = replicas.get(random.nextInt(4));
      if (random.nextInt(3) == 0) {
        replica.pull(replicas.get(random.nextInt(4)));
      } else {
        List<Op> ops = new ArrayList<>();
        for (int i = 0; i < 1 + random.nextInt(3); i++) {
          char character = (char) ('a' + random.nextInt(26));
          Op op = randomOp(random, "" + character + Character.toUpperCase(character) + "é😀");
          ops.add(type == ContainerType.TEXT ? op : asListOp(op));
        }
        replica.commit(Payload.of(ops));
      }
    }
    return replicas;
  }

  @Property(tries = 400)
  @Tag("long")
  void text_randomHistory_matchesTheReference(@ForAll long seed) {
    Random random = new Random(seed);
    List<Replica> replicas = randomHistory(random, ContainerType.TEXT, 30);
    for (Replica replica : replicas) {
      String expected = new NaiveSequence(replica.graph).text();
      assertThat(replica.snapshot().text(Path.ROOT)).contains(expected);
    }
    Replica first = replicas.get(0);
    replicas.forEach(first::pull);
    String expected = new NaiveSequence(first.graph).text();
    assertThat(first.snapshot().text(Path.ROOT)).contains(expected);
    assertThat(first.replayed().text(Path.ROOT)).contains(expected);
    Replica last = replicas.get(3);
    last.pull(first);
    assertThat(last.snapshot().text(Path.ROOT)).contains(expected);
  }

  /** Skipped characters anchor the positions of the other characters, but are never visible. */
  @Property(tries = 400)
  void text_withSkippedEvents_matchesTheReference(@ForAll long seed) {
    Random random = new Random(seed);
    List<Replica> replicas = randomHistory(random, ContainerType.TEXT, 30);
    replicas.forEach(replicas.get(0)::pull);
    int share = 1 + random.nextInt(8);
    EventGraph<Payload> graph = new EventGraph<>();
    DocumentCrdt texts = new DocumentCrdt(ContainerType.TEXT);
    DocumentState state = texts.empty();
    for (Block block : replicas.get(0).blocks.values()) {
      int event = graph.append(block, Payload.of(block), random.nextInt(share + 1) > 0);
      state = texts.advance(state, graph, event);
    }
    String expected = new NaiveSequence(graph).text();
    assertThat(state.snapshot().text(Path.ROOT)).contains(expected);
    assertThat(texts.replay(graph).snapshot().text(Path.ROOT)).contains(expected);
  }

  @Property(tries = 200)
  void list_sameHistoryAsText_hasTheSameLength(@ForAll long seed) {
    List<Replica> texts = randomHistory(new Random(seed), ContainerType.TEXT, 30);
    List<Replica> lists = randomHistory(new Random(seed), ContainerType.LIST, 30);
    for (int i = 0; i < 4; i++) {
      StringBuilder joined = new StringBuilder();
      Value.ListValue list = (Value.ListValue) lists.get(i).value();
      list.values().forEach(value -> joined.append(((Value.Text) value).value()));
      // The digests differ, so ties may be broken differently. Without ties, the texts are equal.
      assertThat(joined.length()).isEqualTo(texts.get(i).snapshot().text(Path.ROOT).get().length());
      assertThat(lists.get(i).replayed().toValue()).isEqualTo(list);
    }
  }

  @Property(tries = 100)
  void text_blocksInAnyCausalOrder_converges(@ForAll long seed) {
    Random random = new Random(seed);
    List<Replica> replicas = randomHistory(random, ContainerType.TEXT, 40);
    Replica all = replicas.get(0);
    replicas.forEach(all::pull);
    Replica other = new Replica(9, ContainerType.TEXT);
    List<Block> waiting = new ArrayList<>(all.blocks.values());
    while (!waiting.isEmpty()) {
      Block block = waiting.get(random.nextInt(waiting.size()));
      if (other.blocks.keySet().containsAll(block.links())) {
        other.receive(block);
        waiting.remove(block);
      }
    }
    assertThat(other.snapshot().text(Path.ROOT)).isEqualTo(all.snapshot().text(Path.ROOT));
  }

  /**
   * There may be more writers than a walker retains prepare versions for, and the writers sync
   * occasionally.
   */
  @Property(tries = 15)
  @Tag("long")
  void interleavedBranches_incrementalMergeEqualsReplay(@ForAll long seed) {
    Random random = new Random(seed);
    ContainerType type = random.nextBoolean() ? ContainerType.TEXT : ContainerType.LIST;
    Replica all = new Replica(99, type);
    List<Replica> writers = new ArrayList<>();
    int count = 2 + random.nextInt(10);
    for (int i = 0; i < count; i++) {
      writers.add(new Replica(i, type));
    }
    for (int round = 0; round < 60; round++) {
      for (Replica writer : writers) {
        if (random.nextInt(100) == 0) {
          writer.pull(writers.get(random.nextInt(count)));
        }
        Op op = randomOp(random, "" + (char) ('a' + random.nextInt(26)) + "é😀z");
        Block block = writer.commit(type == ContainerType.TEXT ? op : asListOp(op));
        all.pull(writer);
        assertThat(all.blocks).containsKey(block.cid());
      }
    }
    assertThat(all.snapshot().toValue()).isEqualTo(all.replayed().toValue());
    if (type == ContainerType.TEXT) {
      assertThat(all.snapshot().text(Path.ROOT)).contains(new NaiveSequence(all.graph).text());
    }
  }
}
