package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the comparison of scopes by sketches (level 2 of the protocol). */
@Tag("long")
@net.jqwik.api.Tag("long")
class ScopeSketchSyncTest {
  private static final int SKETCH = 8;
  private static final int MORE = 9;
  private static final int DIFF = 10;
  private static final int LIST = 11;
  private static final SigningKey AUTHOR = TestReplica.keyOf("one");

  private SyncSimulation simulation = new SyncSimulation(1);

  private TestScope at(String name, String scope) {
    return simulation.replica(name).join(scope);
  }

  /** Creates documents of one block each on both replicas. */
  private void share(String scope, int documents) {
    for (int i = 0; i < documents; i++) {
      DocumentName name = at("alice", scope).name("doc" + i);
      Block block =
          Block.append(
              AuthorId.of(AUTHOR.publicKey()),
              name.documentId(),
              Optional.empty(),
              List.of(),
              0,
              new byte[0]);
      SignedBlock shared = new SignedBlock(block, Optional.empty());
      simulation.replica("alice").store(at("alice", scope), name, shared);
      simulation.replica("bob").store(at("bob", scope), name, shared);
    }
  }

  private void change(String replica, String scope, int from, int to) {
    for (int i = from; i < to; i++) {
      TestScope docs = at(replica, scope);
      simulation.replica(replica).write(docs, docs.name("doc" + i), 10);
    }
  }

  private void assertEqual(String scope) {
    assertThat(at("bob", scope).digest()).isEqualTo(at("alice", scope).digest());
    assertThat(simulation.faults).isEmpty();
  }

  @Test
  void connect_fewOfManyChanged_takesTwoRoundTripsAndOneSymbolBatch() {
    share("tasks", 2_000);
    change("alice", "tasks", 0, 5);
    change("bob", "tasks", 5, 10);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(2 * SyncSimulation.SECOND);

    assertEqual("tasks");
    assertThat(simulation.typesSent()).contains(SKETCH, DIFF).doesNotContain(MORE, LIST);
    assertThat(simulation.bytesOf(SKETCH)).isBetween(64 * 25L, 64 * 26L + 60);
    long lastPack =
        simulation.log.stream()
            .filter(sent -> sent.message().type() == 21)
            .mapToLong(SyncSimulation.Sent::at)
            .max()
            .orElseThrow();
    long took = lastPack + simulation.latency - simulation.log.get(0).at();
    assertThat(took).isLessThanOrEqualTo(4 * simulation.latency);
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void unsettledDocuments_peerHasReportedMore_countsDocumentsThatAreNotYetListed() {
    change("alice", "tasks", 0, 1_000);
    TestScope received = at("bob", "tasks");
    PeerSession receiver = simulation.connect("alice", "bob").sessions[1];
    for (int i = 0; i < 1_000 && receiver.unsettledDocuments() == 0; i++) {
      simulation.run(SyncSimulation.MILLI);
    }

    assertThat(receiver.unsettledDocuments()).isEqualTo(1_000);
    simulation.runUntilIdle(30 * SyncSimulation.SECOND);
    assertThat(received.digest()).isEqualTo(at("alice", "tasks").digest());
    assertThat(receiver.unsettledDocuments()).isZero();
  }

  @Test
  void connect_manyChanged_requestsMoreSymbols() {
    share("tasks", 6_000);
    change("alice", "tasks", 0, 400);
    change("bob", "tasks", 400, 800);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);

    assertEqual("tasks");
    assertThat(simulation.typesSent()).contains(MORE).doesNotContain(LIST);
    assertThat(simulation.bytesOf(SKETCH)).isLessThan(2 * 1_600 * 27 + 64 * 27);
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void connect_halfChanged_isListed() {
    share("tasks", 1_000);
    change("alice", "tasks", 0, 500);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);

    assertEqual("tasks");
    assertThat(simulation.typesSent()).contains(LIST);
  }

  @Test
  void connect_newDocumentsOnBothSides_arePushed() {
    share("tasks", 500);
    for (int i = 0; i < 10; i++) {
      simulation
          .replica("alice")
          .write(at("alice", "tasks"), at("alice", "tasks").name("a" + i), 5);
      simulation.replica("bob").write(at("bob", "tasks"), at("bob", "tasks").name("b" + i), 5);
    }
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(2 * SyncSimulation.SECOND);

    assertEqual("tasks");
    assertThat(simulation.typesSent()).contains(SKETCH).doesNotContain(LIST);
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void connect_sameDocumentsChangedOnBothSides_areExchanged() {
    share("tasks", 500);
    change("alice", "tasks", 0, 10);
    change("bob", "tasks", 0, 10);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(2 * SyncSimulation.SECOND);

    assertEqual("tasks");
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void connect_severalScopes_shareOneStream() {
    for (int s = 0; s < 10; s++) {
      share("scope" + s, 200);
      change("alice", "scope" + s, 0, 2);
      change("bob", "scope" + s, 1, 3);
    }
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);

    for (int s = 0; s < 10; s++) {
      assertEqual("scope" + s);
    }
    Set<Long> streams = new HashSet<>();
    simulation.log.stream()
        .filter(sent -> sent.message().type() == SKETCH)
        .forEach(sent -> streams.add(sent.message().xid()));
    assertThat(streams).hasSize(1);
  }

  @Test
  void change_whileSymbolsAreInTransit_stillConverges() {
    share("tasks", 6_000);
    change("alice", "tasks", 0, 300);
    simulation.connect("alice", "bob");
    simulation.run(3 * simulation.latency / 2);
    change("alice", "tasks", 1_000, 1_001);
    change("bob", "tasks", 1_001, 1_002);
    simulation.run(SyncSimulation.SECOND);
    change("bob", "tasks", 1_002, 1_003);
    simulation.run(200 * SyncSimulation.SECOND);

    assertEqual("tasks");
  }

  @Test
  void write_duringLargeComparison_doesNotInvalidateSketch() {
    share("tasks", 20_000);
    change("alice", "tasks", 0, 1_700); // needs more symbols than the first batch has
    simulation.connect("alice", "bob");
    for (int i = 0; i < 20; i++) {
      simulation.run(simulation.latency / 2);
      simulation.write("bob", at("bob", "tasks"), at("bob", "tasks").name("new" + i), 10);
    }
    simulation.runUntilIdle(10 * SyncSimulation.SECOND);

    assertEqual("tasks");
    assertThat(simulation.typesSent()).contains(MORE).doesNotContain(LIST);
    assertThat(
            simulation.log.stream().filter(sent -> sent.message() instanceof Message.ScopeSketch))
        .allMatch(sent -> ((Message.ScopeSketch) sent.message()).key().isEmpty());
  }

  @Test
  void connect_manyScopes_sendsClaimSketchInHello() {
    for (int s = 0; s < 200; s++) {
      share("scope" + s, 2);
      change(s % 2 == 0 ? "alice" : "bob", "scope" + s, 0, s < 10 ? 1 : 0);
    }
    at("alice", "hers");
    at("bob", "his");
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);

    for (int s = 0; s < 200; s++) {
      assertEqual("scope" + s);
    }
    assertThat(simulation.bytesOf(0)).isLessThan(2 * 2_000);
    assertThat(link.sessions[0].sharedScopes()).hasSize(200);
    assertThat(link.sessions[1].sharedScopes()).hasSize(200);
  }

  @Test
  void connect_manyScopesThatAllDiffer_converges() {
    for (int s = 0; s < 200; s++) {
      share("scope" + s, 1);
      change(s % 2 == 0 ? "alice" : "bob", "scope" + s, 0, 1);
    }
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(10 * SyncSimulation.SECOND);

    for (int s = 0; s < 200; s++) {
      assertEqual("scope" + s);
    }
  }

  @Test
  void connect_undecodableClaimSketch_stillFindsSharedScope() {
    share("scope0", 1);
    for (int s = 1; s < 150; s++) {
      change("bob", "scope" + s, 0, 1);
    }
    for (String dialler : List.of("alice", "bob")) {
      SyncSimulation.Link link =
          simulation.connect(dialler, dialler.equals("alice") ? "bob" : "alice");
      simulation.runUntilIdle(3 * SyncSimulation.SECOND);

      assertThat(link.session("alice").sharedScopes()).containsExactly(at("alice", "scope0").id());
      link.disconnect();
    }
  }

  @Test
  void connect_smallestPackSize_sketchComparisonCompletes() {
    simulation.options = SessionOptions.DEFAULT.withPackBytesMax(1_024);
    share("tasks", 300);
    change("alice", "tasks", 0, 5);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);

    assertEqual("tasks");
    assertThat(simulation.typesSent()).contains(SKETCH).hasSizeLessThan(100);
  }

  @Test
  void join_scopeFromPeersClaimSketch_isShared() {
    for (int s = 0; s < 70; s++) {
      share("scope" + s, 1);
    }
    at("bob", "his");
    simulation.replica("bob").write(at("bob", "his"), at("bob", "his").name("doc"), 5);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);
    at("alice", "his");
    link.session("alice").scopesChanged(simulation.now);
    link.drain(0);
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);

    assertEqual("his");
  }

  @Test
  void join_amongManyScopes_sendsNoClaimsForOthers() {
    for (int s = 0; s < 60; s++) {
      share("scope" + s, 1);
    }
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);
    simulation.log.clear();
    for (String side : List.of("alice", "bob")) {
      at(side, "new");
      link.session(side).scopesChanged(simulation.now);
      link.drain(side.equals("alice") ? 0 : 1);
      simulation.runUntilIdle(SyncSimulation.SECOND);
    }

    assertThat(link.session("alice").sharedScopes()).hasSize(61);
    assertThat(simulation.log).hasSizeLessThan(5).allMatch(sent -> sent.bytes() < 100);
  }

  /**
   * There are more claims than fit into the outbox's control queue, and more than a peer retains.
   */
  @Test
  void connect_peerWithThousandsOfScopes_answersOnlyForSharedOnes() {
    for (int s = 0; s < 9_000; s++) {
      at("bob", "scope" + s);
    }
    for (int s = 0; s < 100; s++) {
      at("alice", "scope" + 90 * s);
      change(s % 2 == 0 ? "alice" : "bob", "scope" + 90 * s, 0, s < 10 ? 1 : 0);
    }
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);
    assertThat(link.session("alice").sharedScopes()).hasSize(100);

    change("alice", "scope8999", 0, 1);
    link.session("alice").scopeChanged(at("alice", "scope8999").id(), simulation.now);
    link.drain(0);
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);

    assertEqual("scope8999");
    for (int s = 0; s < 100; s++) {
      assertEqual("scope" + 90 * s);
    }
    assertThat(simulation.bytesOf(1)).as("bytes of DIGESTs").isLessThan(20_000);
  }

  @Test
  void connect_tooManyDifferingScopesForSketch_findsAllSharedScopes() {
    for (int s = 0; s < 4_000; s++) {
      at("alice", s < 3_000 ? "both" + s : "hers" + s);
      at("bob", s < 3_000 ? "both" + s : "his" + s);
    }
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);

    assertThat(link.session("alice").sharedScopes()).hasSize(3_000);
    assertThat(link.session("bob").sharedScopes()).hasSize(3_000);
  }

  @Test
  void audit_forgedDigest_findsHiddenDifference() {
    share("tasks", 200);
    change("alice", "tasks", 0, 3);
    at("alice", "tasks").forgeDigest(Sum128.ZERO);
    at("bob", "tasks").forgeDigest(Sum128.ZERO);
    simulation.connect("alice", "bob");
    simulation.run(30 * 60 * SyncSimulation.SECOND);
    assertThat(simulation.typesSent()).doesNotContain(SKETCH);
    simulation.run(60 * 60 * SyncSimulation.SECOND);

    assertThat(simulation.typesSent()).contains(SKETCH);
    assertThat(at("bob", "tasks").all().stream().map(d -> d.cids()).toList())
        .isEqualTo(at("alice", "tasks").all().stream().map(d -> d.cids()).toList());
    assertThat(simulation.faults).isEmpty();
  }

  @Test
  void sketch_undecodable_retriesWithFreshKeyAndThenLists() {
    share("tasks", 3_000);
    change("alice", "tasks", 0, 20);
    change("bob", "tasks", 10, 40);
    at("alice", "tasks").corruptSymbols();
    SyncSimulation.Link link = simulation.connect("bob", "alice");
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);

    assertEqual("tasks");
    assertThat(simulation.typesSent()).contains(SKETCH).doesNotContain(LIST);

    simulation.log.clear();
    change("alice", "tasks", 100, 200);
    change("bob", "tasks", 150, 250);
    simulation.replica("bob").write(at("bob", "tasks"), at("bob", "tasks").name("new"), 5);
    link.session("bob").compare(simulation.now);
    link.drain(0);
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);

    assertEqual("tasks");
    assertThat(simulation.typesSent()).contains(SKETCH, LIST);
  }

  @Test
  void reconnect_afterChanges_sendsLargeEnoughSketchWithHello() {
    share("tasks", 5_000);
    simulation.memories.put("alice", new MapScopeMemory());
    simulation.memories.put("bob", new MapScopeMemory());
    simulation.connect("alice", "bob").disconnect();
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(SyncSimulation.SECOND);
    assertThat(simulation.typesSent()).doesNotContain(SKETCH);
    List.copyOf(simulation.links).forEach(SyncSimulation.Link::disconnect);
    change("alice", "tasks", 0, 150);
    change("bob", "tasks", 150, 300);
    simulation.log.clear();
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);

    assertEqual("tasks");
    assertThat(simulation.log.get(1).message().type()).isEqualTo(SKETCH);
    assertThat(simulation.typesSent()).doesNotContain(MORE, LIST);
    long took =
        simulation.log.stream()
            .filter(sent -> sent.message().type() == 21)
            .mapToLong(sent -> sent.at() - simulation.log.get(0).at())
            .max()
            .orElseThrow();
    assertThat(took + simulation.latency).isLessThanOrEqualTo(3 * simulation.latency);
  }

  private static final class MapScopeMemory implements ScopeMemory {
    private final Map<ScopeId, ScopeAgreement> agreements = new HashMap<>();

    @Override
    public Optional<ScopeAgreement> recall(ScopeId scope) {
      return Optional.ofNullable(agreements.get(scope));
    }

    @Override
    public void remember(ScopeId scope, ScopeAgreement agreement) {
      agreements.put(scope, agreement);
    }
  }

  @Property(tries = 30)
  void connect_lossyNetwork_converges(
      @ForAll @IntRange(max = 1_000) int seed,
      @ForAll @IntRange(min = 101, max = 600) int documents,
      @ForAll @IntRange(max = 100) int changed) {
    simulation = new SyncSimulation(seed);
    simulation.loss = 0.1;
    simulation.duplication = 0.1;
    share("tasks", documents);
    Random random = new Random(seed);
    for (int i = 0; i < changed; i++) {
      int document = random.nextInt(documents + 20);
      change(random.nextBoolean() ? "alice" : "bob", "tasks", document, document + 1);
    }
    simulation.connect("alice", "bob");
    simulation.run(600 * SyncSimulation.SECOND);

    assertThat(at("bob", "tasks").digest()).isEqualTo(at("alice", "tasks").digest());
  }
}
