package dev.pleach.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.internal.payload.FieldRunReader;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/**
 * Tests that merging consecutive keystrokes as one group gives the same result as merging them
 * block by block.
 */
class KeystrokeGroupingTest {
  private static final ContainerRef FIELD = ContainerRef.ROOT.child("body", ContainerType.TEXT);
  private static final List<String> CHARACTERS = List.of("a", "b", "c", "d", "e", "é", "😀", "xy");

  /**
   * Returns the blocks of authors who type and who sync up to any character, including the middle
   * of a word.
   */
  private static List<Block> randomTypingHistory(
      Random random, ContainerRef text, int bursts, boolean marks) {
    ContainerType type = text.equals(FIELD) ? ContainerType.MAP : ContainerType.TEXT;
    List<Replica> writers = new ArrayList<>();
    for (int i = random.nextBoolean() ? 2 : 12; i > 0; i--) {
      writers.add(new Replica(i, type));
    }
    for (int burst = 0; burst < bursts; burst++) {
      Replica writer = writers.get(random.nextInt(writers.size()));
      List<Block> received =
          List.copyOf(writers.get(random.nextInt(writers.size())).blocks.values());
      received
          .subList(0, Math.max(0, received.size() - random.nextInt(6)))
          .forEach(writer::receive);
      if (marks && random.nextInt(4) == 0) {
        writer.commit(Op.mark(text, random.nextInt(9), 3, "bold", Value.of(burst)));
      }
      type(random, writer, text, random.nextInt(4 + burst));
    }
    Replica all = new Replica(99, type);
    writers.forEach(all::pull);
    return List.copyOf(all.blocks.values());
  }

  /**
   * Types a burst of keystrokes. Positions may be beyond the end of the text, and deletions may
   * change direction.
   */
  private static void type(Random random, Replica writer, ContainerRef text, int start) {
    int cursor = start;
    int key = random.nextInt(5);
    for (int remaining = 1 + random.nextInt(7); remaining > 0; remaining--) {
      key = random.nextInt(6) == 0 ? random.nextInt(5) : key;
      int length = random.nextInt(6) == 0 ? 2 : 1;
      if (key == 0) {
        writer.commit(Op.delete(OpKind.DELETE, text, cursor, length));
      } else if (key == 1 && cursor >= length) {
        cursor -= length;
        writer.commit(Op.delete(OpKind.DELETE, text, cursor, length));
      } else if (random.nextInt(15) == 0) {
        writer.commit(interruption(random, text, cursor));
      } else {
        Op op = Op.insertText(text, cursor, CHARACTERS.get(random.nextInt(CHARACTERS.size())));
        cursor += op.length();
        writer.commit(op);
      }
    }
  }

  /** Returns the ops of a block that is not a plain keystroke. */
  private static Op[] interruption(Random random, ContainerRef text, int cursor) {
    return switch (random.nextInt(7)) {
      case 0 -> new Op[] {Op.plain(OpKind.CLEAR, text)};
      case 1, 2 -> new Op[] {};
      case 3, 4 -> new Op[] {Op.delete(OpKind.DELETE_BACKWARD, text, cursor, 2)};
      default ->
          new Op[] {
            Op.delete(OpKind.DELETE, text, cursor, 1),
            Op.insertText(text, Math.max(0, cursor - 1), "r")
          };
    };
  }

  /**
   * Merges the blocks in random batches with an average size of {@code batchSize}. Occasionally
   * takes a snapshot or continues with a copy.
   */
  private static DocumentSnapshot merged(
      ContainerType type, List<Block> blocks, Random random, int batchSize) {
    DocumentCrdt crdt = new DocumentCrdt(type);
    EventGraph<Payload> graph = new EventGraph<>();
    DocumentState state = crdt.empty();
    for (Block block : blocks) {
      graph.append(block, Payload.of(block));
      if (random.nextInt(batchSize) == 0) {
        state = crdt.advance(state, graph, state.eventCount());
        state = random.nextInt(20) == 0 ? state.copy() : state;
        graph = random.nextInt(20) == 0 ? graph.copy() : graph;
        if (batchSize == 1 || random.nextBoolean()) {
          state.snapshot();
        }
      }
    }
    return crdt.advance(state, graph, state.eventCount()).snapshot();
  }

  @Property(tries = 150)
  void groupedKeystrokes_withSomeBlocksSkipped_matchTheReference(@ForAll long seed) {
    Random random = new Random(seed);
    boolean skips = random.nextInt(3) == 0;
    EventGraph<Payload> graph = new EventGraph<>();
    for (Block block : randomTypingHistory(random, ContainerRef.ROOT, 24, false)) {
      graph.append(block, Payload.of(block), !skips || random.nextInt(12) > 0);
    }
    assertThat(new DocumentCrdt(ContainerType.TEXT).replay(graph).snapshot().text(Path.ROOT))
        .contains(new NaiveSequence(graph).text());
  }

  @Property(tries = 60)
  void groupedKeystrokes_inAnyBatchesOrPackOrder_matchBlockByBlockMerge(@ForAll long seed) {
    Random random = new Random(seed);
    boolean isField = random.nextBoolean();
    ContainerType type = isField ? ContainerType.MAP : ContainerType.TEXT;
    List<Block> blocks = randomTypingHistory(random, isField ? FIELD : ContainerRef.ROOT, 60, true);
    byte[] singly = merged(type, blocks, random, 1).canonicalBytes();
    List<Block> packed = blocks.stream().sorted(Block.TOPOLOGICAL).toList();
    for (int batchSize : new int[] {2, 20, 10_000}) {
      assertThat(merged(type, blocks, random, batchSize).canonicalBytes()).isEqualTo(singly);
      assertThat(merged(type, packed, random, batchSize).canonicalBytes()).isEqualTo(singly);
    }
  }

  /** The log stores running totals in 17 bits, which these runs exceed several times. */
  @Property(tries = 50)
  void longRuns_withABranchFromAnyBlock_keepTheirPositions(@ForAll long seed) {
    Random random = new Random(seed);
    Replica writer = new Replica(1, ContainerType.TEXT);
    Replica other = new Replica(2, ContainerType.TEXT);
    StringBuilder expected = new StringBuilder("[]");
    writer.commit(Op.insertText(ContainerRef.ROOT, 0, "[]"));
    int branchAt = random.nextInt(12);
    boolean isBackward = random.nextBoolean();
    for (int step = 0; step < 12; step++) {
      int length = Block.OPS_MAX - random.nextInt(2) * random.nextInt(20_000);
      int end = expected.length() - 1;
      if (step < 8) {
        String run = Character.toString('a' + step).repeat(length);
        writer.commit(Op.insertText(ContainerRef.ROOT, end, run));
        expected.insert(end, run);
      } else {
        int start = isBackward ? end - length : 1;
        writer.commit(Op.delete(OpKind.DELETE, ContainerRef.ROOT, start, length));
        expected.delete(start, start + length);
      }
      if (step == branchAt) {
        other
            .pull(writer)
            .commit(Op.delete(OpKind.DELETE, ContainerRef.ROOT, expected.length() - 1, 1));
      }
    }
    String text = expected.substring(0, expected.length() - 1);
    assertThat(writer.pull(other).snapshot().text(Path.ROOT)).contains(text);
    assertThat(other.pull(writer).snapshot().text(Path.ROOT)).contains(text);
    assertThat(writer.replayed().text(Path.ROOT)).contains(text);
  }

  @Property(tries = 3_000)
  void fieldRunReader_mutatedPayloadOfCachedField_matchesFullDecoding(@ForAll long seed) {
    Random random = new Random(seed);
    FieldRunReader reader = new FieldRunReader();
    payload(Payload.of(List.of(Op.insertText(FIELD, 7, "a"))).bytes(), 1).ops(reader);
    int position = random.nextInt(1 << random.nextInt(31));
    Op op =
        random.nextBoolean()
            ? Op.insertText(FIELD, position, CHARACTERS.get(random.nextInt(CHARACTERS.size())))
            : Op.delete(OpKind.DELETE + random.nextInt(2), FIELD, position, 1 + position % 300);
    byte[] bytes = Payload.of(List.of(op)).bytes();
    assertThat(reader.read(bytes, op.opCount())).contains(op);
    for (int changes = random.nextInt(3); changes > 0; changes--) {
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
    }
    int opCount = op.opCount() + random.nextInt(8) / 7;
    assertThat(payload(bytes, opCount).ops(reader)).isEqualTo(payload(bytes, opCount).ops());
  }

  private static Payload payload(byte[] bytes, int opCount) {
    return Payload.of(
        Block.append(
            Replica.map(1).author, Replica.DOCUMENT, Optional.empty(), List.of(), opCount, bytes));
  }
}
