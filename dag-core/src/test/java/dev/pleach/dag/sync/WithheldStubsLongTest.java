package dev.pleach.dag.sync;

import static dev.pleach.dag.sync.SyncSimulation.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.build.PropertySettings;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.block.Block;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests random histories with forks, in which one side has stubs and the other accepts none. */
@Tag("long")
@Tag("extended")
class WithheldStubsLongTest {
  static IntStream seeds() {
    return IntStream.range(
        0, 150 * PropertySettings.triesPercent(WithheldStubsLongTest.class) / 100);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void sync_randomHistory_withholdsOnlyWherePeerLacksStub(int seed) {
    SyncSimulation simulation = new SyncSimulation(seed);
    TestReplica alice = simulation.replica("alice");
    TestReplica bob = simulation.replica("bob");
    alice.acceptsStubs = true;
    Random random = new Random(seed);
    RandomHistory history =
        new RandomHistory(random, List.of(alice, bob), 3, 4, seed % 3 == 0 ? 0 : 0.08);
    history.write(60);
    Set<Cid> forbidden = new HashSet<>();
    Set<DocumentId> withheld = new HashSet<>();
    for (TestDocument ours : history.scopes().get(0).all()) {
      TestDocument theirs = history.scopes().get(1).document(ours.name());
      for (Block block : blocksOf(ours)) {
        boolean isPurged = random.nextInt(theirs.known(block.cid()) ? 2 : 12) == 0;
        if (isPurged) {
          ours.purge(block.cid());
        }
        if ((isPurged && !theirs.known(block.cid()))
            || block.links().stream().anyMatch(forbidden::contains)) {
          forbidden.add(block.cid());
          withheld.add(ours.id());
        }
      }
    }

    SyncSimulation.Link link =
        seed % 2 == 0 ? simulation.connect("alice", "bob") : simulation.connect("bob", "alice");
    simulation.run(3_600 * SECOND);

    assertThat(simulation.faults).isEmpty();
    assertThat(link.outputs).noneMatch(SessionOutput.ExchangeFailed.class::isInstance);
    assertThat(simulation.received.getOrDefault("bob", Map.of()).keySet())
        .noneMatch(forbidden::contains);
    assertThat(link.session("alice").withheldDocuments())
        .containsExactlyInAnyOrderElementsOf(withheld);
    for (TestDocument theirs : history.scopes().get(1).all()) {
      assertThat(alice.find(theirs.id()).orElseThrow().cids()).containsAll(theirs.cids());
    }
    for (TestDocument ours : history.scopes().get(0).all()) {
      if (!withheld.contains(ours.id())) {
        assertThat(bob.find(ours.id()).orElseThrow().cids()).isEqualTo(ours.cids());
      }
    }
  }

  private static List<Block> blocksOf(TestDocument document) {
    return document.cids().stream()
        .map(cid -> document.block(cid).orElseThrow().block())
        .sorted(Block.TOPOLOGICAL)
        .toList();
  }
}
