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
    Set<Cid> some(Random random) {
      Set<Cid> some = new HashSet<>();
      boolean isOneAuthor = random.nextBoolean();
      int author = random.nextInt(Histories.REPLICAS_MAX);
      int share = 2 + random.nextInt(8);
      boolean hasBegun = false;
      for (Block block : history.blocks()) {
        hasBegun |= random.nextInt(share) == 0;
        boolean isOf = block.author().equals(History.author(author));
        if (isOneAuthor ? isOf && hasBegun : random.nextInt(share) == 0) {
          some.add(block.cid());
        }
      }
      return some;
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
              return Histories.scripts(changes(root), 40).map(script -> played(documents, script));
            });
  }

  private static Arbitrary<Change<DocumentState, Payload>> changes(ContainerType root) {
    Arbitrary<Change<DocumentState, Payload>> raw =
        Payloads.payloads(Payloads.ops(Payloads.containers()), 4).map(Change::of);
    return Arbitraries.frequencyOf(Tuple.of(4, Edit.edits(root)), Tuple.of(1, raw));
  }

  private static Case played(DocumentCrdt documents, List<Step<DocumentState, Payload>> script) {
    History<Payload> history = new History<>();
    Histories.play(documents, script, Payload::opCount, Payload::bytes).forEach(history::pull);
    return new Case(documents, history);
  }

  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void neitherNumbersNorBatchesMatter(@ForAll("cases") Case drawn, @ForAll long seed) {
    Random random = new Random(seed);
    Set<Cid> skipped = drawn.some(random);
    byte[] expected = drawn.bytes(drawn.graph(drawn.history().blocks(), skipped));
    List<Block> order = drawn.history().shuffled(random);
    assertThat(drawn.bytes(drawn.graph(order, skipped))).isEqualTo(expected);

    EventGraph<Payload> graph = new EventGraph<>();
    DocumentState state = drawn.documents().empty();
    int from = 0;
    for (Block block : order) {
      graph.append(block, drawn.history().op(block), !skipped.contains(block.cid()));
      if (random.nextInt(3) > 0) {
        state = drawn.documents().advance(state, graph, from);
        from = graph.size();
        if (random.nextInt(3) == 0) {
          assertThat(drawn.documents().canonicalBytes(state)).isEqualTo(drawn.bytes(graph));
        }
        state = random.nextInt(8) == 0 ? state.copy() : state;
      }
    }
    state = drawn.documents().advance(state, graph, from);
    assertThat(drawn.documents().canonicalBytes(state)).isEqualTo(expected);
  }

  @Property(tries = TRIES, edgeCases = EdgeCasesMode.NONE)
  void whatNobodyBuiltOn_isAsIfItHadNeverBeen(@ForAll("cases") Case drawn, @ForAll long seed) {
    Set<Cid> skipped = new HashSet<>(drawn.some(new Random(seed)));
    for (Block block : drawn.history().blocks()) {
      if (block.links().stream().anyMatch(skipped::contains)) {
        skipped.add(block.cid());
      }
    }
    List<Block> others =
        drawn.history().blocks().stream().filter(block -> !skipped.contains(block.cid())).toList();
    assertThat(drawn.bytes(drawn.graph(drawn.history().blocks(), skipped)))
        .isEqualTo(drawn.bytes(drawn.history().graph(others)));
  }

  @Property(tries = TRIES / 4, edgeCases = EdgeCasesMode.NONE)
  void whereNothingCounts_thereIsNothing(@ForAll("cases") Case drawn) {
    Set<Cid> all = new HashSet<>();
    drawn.history().blocks().forEach(block -> all.add(block.cid()));
    DocumentState state = drawn.documents().replay(drawn.graph(drawn.history().blocks(), all));
    assertThat(state.snapshot().exists()).isFalse();
    assertThat(drawn.documents().canonicalBytes(state))
        .isEqualTo(drawn.documents().canonicalBytes(drawn.documents().empty()));
  }
}
