package dev.pleach.verification.laws;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Cid;
import dev.pleach.dag.block.Block;
import dev.pleach.testkit.arbitraries.Change;
import dev.pleach.testkit.arbitraries.Edit;
import dev.pleach.testkit.arbitraries.Histories;
import dev.pleach.testkit.arbitraries.History;
import dev.pleach.testkit.arbitraries.Payloads;
import dev.pleach.testkit.arbitraries.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

/** Tests the merge laws for documents in which some blocks are skipped and have no effect. */
class SkippedLawsTest {
  private static final int TRIES = 400;

  /** A history with its root type. */
  record Case(DocumentCrdt documents, History<Payload> history) {
    byte[] bytes(EventGraph<Payload> graph) {
      return documents.canonicalBytes(documents.replay(graph));
    }

    EventGraph<Payload> graph(List<Block> order, Set<Cid> skipped) {
      EventGraph<Payload> graph = new EventGraph<>();
      order.forEach(
          block -> graph.append(block, history.op(block), !skipped.contains(block.cid())));
      return graph;
    }

    /** Selects either random blocks, or all blocks of one author from a random block onwards. */
    Set<Cid> randomBlocks(Random random) {
      Set<Cid> selected = new HashSet<>();
      boolean isOneAuthor = random.nextBoolean();
      int author = random.nextInt(Histories.REPLICAS_MAX);
      int share = 2 + random.nextInt(8);
      boolean hasStarted = false;
      for (Block block : history.blocks()) {
        hasStarted |= random.nextInt(share) == 0;
        boolean isByAuthor = block.author().equals(History.author(author));
        if (isOneAuthor ? isByAuthor && hasStarted : random.nextInt(share) == 0) {
          selected.add(block.cid());
        }
      }
      return selected;
    }
  }

  @Provide
  Arbitrary<Case> cases() {
    return Arbitraries.frequencyOf(
            Tuple.of(8, Arbitraries.just(ContainerType.MAP)),
            Tuple.of(3, Arbitraries.of(ContainerType.LIST, ContainerType.TEXT)),
            Tuple.of(1, Arbitraries.of(ContainerType.class)))
        .flatMap(
            root -> {
              DocumentCrdt documents = new DocumentCrdt(root);
              return Histories.scripts(changes(root), 40).map(script -> play(documents, script));
            });
  }

  private static Arbitrary<Change<DocumentState, Payload>> changes(ContainerType root) {
    Arbitrary<Change<DocumentState, Payload>> raw =
        Payloads.payloads(Payloads.ops(Payloads.containers()), 4).map(Change::of);
    return Arbitraries.frequencyOf(Tuple.of(4, Edit.edits(root)), Tuple.of(1, raw));
  }

  private static Case play(DocumentCrdt documents, List<Step<DocumentState, Payload>> script) {
    History<Payload> history = new History<>();
    Histories.play(documents, script, Payload::opCount, Payload::bytes).forEach(history::pull);
    return new Case(documents, history);
  }

  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void state_isIndependentOfOrderAndBatching(@ForAll("cases") Case testCase, @ForAll long seed) {
    Random random = new Random(seed);
    Set<Cid> skipped = testCase.randomBlocks(random);
    byte[] expected = testCase.bytes(testCase.graph(testCase.history().blocks(), skipped));
    List<Block> order = testCase.history().shuffled(random);
    assertThat(testCase.bytes(testCase.graph(order, skipped))).isEqualTo(expected);

    EventGraph<Payload> graph = new EventGraph<>();
    DocumentState state = testCase.documents().empty();
    int from = 0;
    for (Block block : order) {
      graph.append(block, testCase.history().op(block), !skipped.contains(block.cid()));
      if (random.nextInt(3) > 0) {
        state = testCase.documents().advance(state, graph, from);
        from = graph.size();
        if (random.nextInt(3) == 0) {
          assertThat(testCase.documents().canonicalBytes(state)).isEqualTo(testCase.bytes(graph));
        }
        state = random.nextInt(8) == 0 ? state.copy() : state;
      }
    }
    state = testCase.documents().advance(state, graph, from);
    assertThat(testCase.documents().canonicalBytes(state)).isEqualTo(expected);
  }

  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void skippedBlocksWithoutEffectiveDescendants_equalAbsentBlocks(
      @ForAll("cases") Case testCase, @ForAll long seed) {
    Set<Cid> skipped = new HashSet<>(testCase.randomBlocks(new Random(seed)));
    for (Block block : testCase.history().blocks()) {
      if (block.links().stream().anyMatch(skipped::contains)) {
        skipped.add(block.cid());
      }
    }
    List<Block> others =
        testCase.history().blocks().stream()
            .filter(block -> !skipped.contains(block.cid()))
            .toList();
    assertThat(testCase.bytes(testCase.graph(testCase.history().blocks(), skipped)))
        .isEqualTo(testCase.bytes(testCase.history().graph(others)));
  }

  @Property(tries = TRIES / 4, edgeCases = EdgeCasesMode.NONE)
  void allBlocksSkipped_documentIsEmpty(@ForAll("cases") Case testCase) {
    Set<Cid> all = new HashSet<>();
    testCase.history().blocks().forEach(block -> all.add(block.cid()));
    DocumentState state =
        testCase.documents().replay(testCase.graph(testCase.history().blocks(), all));
    assertThat(state.snapshot().exists()).isFalse();
    assertThat(testCase.documents().canonicalBytes(state))
        .isEqualTo(testCase.documents().canonicalBytes(testCase.documents().empty()));
  }
}
