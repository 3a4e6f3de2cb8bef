package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the cost in bytes and round trips of one document exchange over an open connection. */
@Tag("long")
class ExchangeCostTest {
  private static final int[] DOCUMENT_MESSAGE_TYPES = {16, 17, 19, 20, 21, 22, 23, 24};
  private static final long RTT = 100 * SyncSimulation.MILLI;

  private final SyncSimulation simulation = new SyncSimulation(2);
  private final TestReplica alice = simulation.replica("alice");
  private final TestReplica bob = simulation.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");
  private final DocumentName doc = atAlice.name("doc");
  private final List<SigningKey> authors = new ArrayList<>();
  private SyncSimulation.Link link;

  @BeforeEach
  void shareHistory() {
    for (int i = 0; i < 5; i++) {
      authors.add(TestReplica.keyOf("author" + i));
    }
    for (int i = 0; i < 50; i++) {
      bob.store(atBob, doc, alice.write(atAlice, doc, authors.get(i % 5), 20));
    }
    link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(SyncSimulation.SECOND);
    simulation.log.clear();
    simulation.received.clear();
  }

  private void write(TestReplica at, TestScope scope, int blocks, int from, int to) {
    for (int i = 0; i < blocks; i++) {
      at.write(scope, doc, authors.get(from + i % (to - from)), 20);
    }
  }

  /**
   * Opens the exchange on one side, runs it to the end, and returns the time until both sides had
   * all blocks.
   */
  private long open(int side) {
    long begin = simulation.now;
    link.sessions[side].wish(doc.documentId(), simulation.now - SyncSimulation.SECOND);
    link.sessions[side].tick(simulation.now);
    link.drain(side);
    while (!atAlice.digest().equals(atBob.digest())) {
      simulation.run(SyncSimulation.MILLI);
      assertThat(simulation.now - begin).isLessThan(60 * SyncSimulation.SECOND);
    }
    long equalAt = simulation.now;
    simulation.runUntilIdle(10 * SyncSimulation.SECOND);
    assertThat(simulation.faults).isEmpty();
    assertThat(simulation.duplicates()).isZero();
    return equalAt - begin;
  }

  /**
   * Returns the bytes sent, excluding the blocks, their lengths and the signatures that any
   * transfer needs.
   */
  private long overhead() {
    long blocks = 0;
    for (SyncSimulation.Sent sent : simulation.log) {
      if (sent.message() instanceof Message.Pack pack) {
        blocks += pack.body().length + pack.signatures().length;
      }
    }
    return simulation.bytesOf(DOCUMENT_MESSAGE_TYPES) - blocks;
  }

  private List<Integer> documentMessageTypes() {
    return simulation.typesSent().stream().filter(type -> type >= 16).toList();
  }

  @Test
  void exchange_nothingChanged_sendsOnlyOpenAndDone() {
    open(0);
    assertThat(documentMessageTypes()).containsExactly(16, 24, 24);
    assertThat(simulation.bytesOf(DOCUMENT_MESSAGE_TYPES)).isLessThanOrEqualTo(210);
  }

  @Test
  void exchange_initiatorBehind_takesOneRoundTrip() {
    write(bob, atBob, 250, 0, 5);
    assertThat(open(0)).isLessThanOrEqualTo(RTT + 2 * SyncSimulation.MILLI);
    assertThat(documentMessageTypes()).containsExactly(16, 21, 24, 24);
    assertThat(overhead()).isLessThanOrEqualTo(240);
  }

  @Test
  void exchange_initiatorAhead_takesOneAndAHalfRoundTrips() {
    write(alice, atAlice, 250, 0, 5);
    assertThat(open(0)).isLessThanOrEqualTo(RTT * 3 / 2 + 2 * SyncSimulation.MILLI);
    assertThat(documentMessageTypes()).containsExactly(16, 20, 24, 21, 24);
    assertThat(overhead()).isLessThanOrEqualTo(400);
  }

  @Test
  void exchange_bothWrote_takesOneAndAHalfRoundTrips() {
    write(alice, atAlice, 200, 0, 2);
    write(bob, atBob, 200, 2, 5);
    assertThat(open(0)).isLessThanOrEqualTo(RTT * 3 / 2 + 2 * SyncSimulation.MILLI);
    assertThat(documentMessageTypes()).doesNotContain(23);
    assertThat(overhead()).isLessThanOrEqualTo(360);
  }

  /** Writes concurrently on both replicas while they are disconnected, and then syncs them. */
  private void writeConcurrentlyAndSync(int authorCount, int blocks) {
    link.disconnect();
    for (int i = authors.size(); i < authorCount; i++) {
      authors.add(TestReplica.keyOf("author" + i));
      bob.store(atBob, doc, alice.write(atAlice, doc, authors.get(i), 20));
    }
    write(alice, atAlice, blocks, 0, authors.size() / 2);
    write(bob, atBob, blocks, authors.size() / 2, authors.size());
    simulation.log.clear();
    link = simulation.connect("bob", "alice");
    simulation.runUntilIdle(SyncSimulation.SECOND);
    assertThat(simulation.faults).isEmpty();
    assertThat(simulation.duplicates()).isZero();
    assertThat(atAlice.digest()).isEqualTo(atBob.digest());
  }

  @Test
  void exchange_manyAuthors_comparesBySketch() {
    writeConcurrentlyAndSync(600, 4);
    assertThat(documentMessageTypes()).containsExactly(16, 20, 21, 21, 24, 24);
    assertThat(overhead()).isLessThanOrEqualTo(1_500);
  }

  @Test
  void sketch_tooShort_isExtendedOnce() {
    writeConcurrentlyAndSync(1_200, 40);
    assertThat(documentMessageTypes()).containsExactly(16, 17, 18, 20, 21, 21, 24, 24);
  }

  @Test
  void sketch_almostAllTipsDiffer_fallsBackToList() {
    writeConcurrentlyAndSync(160, 80);
    assertThat(documentMessageTypes()).containsAnyOf(19, 17).containsOnlyOnce(20);
  }

  @Test
  void scopes_afterExchange_areInSyncWithoutDigestMessage() {
    link.disconnect();
    write(alice, atAlice, 20, 0, 2);
    write(bob, atBob, 20, 2, 5);
    link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(SyncSimulation.SECOND);
    assertThat(atAlice.digest()).isEqualTo(atBob.digest());
    assertThat(simulation.typesSent()).doesNotContain(1);
    assertThat(link.outputs)
        .filteredOn(output -> output instanceof SessionOutput.ScopeInSync)
        .hasSize(2);
  }

  @Test
  void exchange_forkedAuthor_takesTwoAndAHalfRoundTrips() {
    SigningKey forker = authors.get(0);
    SignedBlock base =
        alice
            .find(doc.documentId())
            .flatMap(document -> document.block(document.tips().get(0).cid()))
            .orElseThrow();
    SigningKey key =
        authors.stream()
            .filter(author -> author.publicKey().equals(base.block().author().key()))
            .findFirst()
            .orElse(forker);
    alice.writeOn(atAlice, doc, key, java.util.Optional.of(base.block()), List.of(), 21);
    alice.write(atAlice, doc, 20);
    bob.writeOn(atBob, doc, key, java.util.Optional.of(base.block()), List.of(), 22);
    bob.write(atBob, doc, 20);
    assertThat(open(0)).isLessThanOrEqualTo(RTT * 5 / 2 + 2 * SyncSimulation.MILLI);
  }

  @Test
  void exchange_bothOpenAtOnce_oneIsSuperseded() {
    write(alice, atAlice, 20, 0, 2);
    write(bob, atBob, 20, 2, 5);
    link.sessions[1].wish(doc.documentId(), simulation.now - SyncSimulation.SECOND);
    link.sessions[1].tick(simulation.now);
    link.drain(1);
    open(0);
    assertThat(simulation.typesSent()).filteredOn(type -> type == 16).hasSize(2);
    List<Message> resets =
        simulation.log.stream()
            .map(SyncSimulation.Sent::message)
            .filter(m -> m.type() == 4)
            .toList();
    assertThat(resets).hasSize(1);
    assertThat(((Message.Reset) resets.get(0)).code()).isEqualTo(ErrorCode.SUPERSEDED.number());
  }

  @Test
  void exchange_slowStore_throttlesSender() {
    simulation.storeDelay = 3 * SyncSimulation.SECOND;
    for (int i = 0; i < 100; i++) {
      bob.write(atBob, doc, authors.get(0), 20_000);
    }
    open(0);
    long packs = simulation.typesSent().stream().filter(type -> type == 21).count();
    assertThat(packs).isBetween(7L, 12L);
  }
}
