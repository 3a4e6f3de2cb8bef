package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the sync of two replicas through {@link PeerSession} over a simulated network. */
class PeerSessionTest {
  private final SyncSimulation simulation = new SyncSimulation(1);
  private final TestReplica alice = simulation.replica("alice");
  private final TestReplica bob = simulation.replica("bob");
  private final TestScope atAlice = alice.join("tasks");
  private final TestScope atBob = bob.join("tasks");
  private final DocumentName doc = atAlice.name("doc");

  private void assertEqual() {
    assertThat(atBob.digest()).isEqualTo(atAlice.digest());
    assertThat(atBob.all().stream().map(d -> d.cids()).toList())
        .isEqualTo(atAlice.all().stream().map(d -> d.cids()).toList());
    assertThat(simulation.faults).isEmpty();
  }

  private void sharedHistory(int blocks) {
    for (int i = 0; i < blocks; i++) {
      SignedBlock signed = alice.write(atAlice, doc, 20);
      bob.store(atBob, doc, signed);
    }
  }

  @Test
  void connect_nothingChanged_reportsInSyncAfterHandshake() {
    sharedHistory(10);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(SyncSimulation.SECOND);
    assertThat(simulation.typesSent()).containsExactly(0, 0);
    assertThat(link.outputs).contains(new SessionOutput.ScopeInSync(atAlice.id())).hasSize(4);
  }

  @Test
  void connect_emptyReplica_receivesEverything() {
    for (int d = 0; d < 20; d++) {
      for (int i = 0; i < 5; i++) {
        alice.write(atAlice, atAlice.name("doc" + d), 50);
      }
    }
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(2 * SyncSimulation.SECOND);
    assertEqual();
    assertThat(atBob.documentCount()).isEqualTo(20);
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void connect_bothWrote_exchangesEachBlockOnce() {
    sharedHistory(10);
    for (int i = 0; i < 5; i++) {
      alice.write(atAlice, doc, 20);
      bob.write(atBob, doc, 20);
      bob.write(atBob, atBob.name("other"), 20);
      alice.write(atAlice, atAlice.name("third"), 20);
    }
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(2 * SyncSimulation.SECOND);
    assertEqual();
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void connect_largeDocument_streamsUnderCredit() {
    for (int i = 0; i < 300; i++) {
      alice.write(atAlice, doc, 10_000);
    }
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(10 * SyncSimulation.SECOND);
    assertEqual();
    assertThat(simulation.duplicates()).isZero();
    assertThat(link.outputs).contains(new SessionOutput.Progress(doc.documentId(), 300, 0));
  }

  @Test
  void appended_blockIsPushedAndConfirmed() {
    sharedHistory(3);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(SyncSimulation.SECOND);
    simulation.log.clear();
    simulation.write("alice", atAlice, doc, 20);
    simulation.runUntilIdle(SyncSimulation.SECOND);
    assertEqual();
    assertThat(simulation.typesSent()).containsExactly(32);
    link.outputs.clear();
    simulation.run(4 * SyncSimulation.SECOND);
    assertThat(simulation.typesSent()).containsExactly(32, 1, 1);
    assertThat(link.outputs).contains(new SessionOutput.ScopeInSync(atAlice.id()));
  }

  @Test
  void connect_forkedAuthor_converges() {
    sharedHistory(3);
    SigningKey mallory = TestReplica.keyOf("mallory");
    SignedBlock base = alice.write(atAlice, doc, mallory, 10);
    bob.store(atBob, doc, base);
    Optional<Block> back = Optional.of(base.block());
    alice.writeOn(atAlice, doc, mallory, back, List.of(), 11);
    alice.write(atAlice, doc, 10);
    bob.writeOn(atBob, doc, mallory, back, List.of(), 12);
    bob.write(atBob, doc, 10);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(3 * SyncSimulation.SECOND);
    assertEqual();
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void largePush_peerOpensSameDocumentMeanwhile_finishesWithoutTimeout() {
    for (String pusher : List.of("alice", "bob")) {
      String other = pusher.equals("alice") ? "bob" : "alice";
      TestScope atPusher = pusher.equals("alice") ? atAlice : atBob;
      TestScope atOther = pusher.equals("alice") ? atBob : atAlice;
      DocumentName name = atPusher.name("large of " + pusher);
      for (int i = 0; i < 100; i++) {
        simulation.replica(pusher).write(atPusher, name, 10_000);
      }
      SyncSimulation.Link link = simulation.connect("alice", "bob");
      simulation.run(simulation.latency);
      while (simulation.typesSent().stream().noneMatch(type -> type == 21)) {
        simulation.run(SyncSimulation.MILLI);
      }
      simulation.replica(other).write(atOther, name, 20); // the sessions are not notified
      link.session(other).wish(name.documentId(), simulation.now - SyncSimulation.SECOND);
      link.session(other).tick(simulation.now);
      link.drain(other.equals("alice") ? 0 : 1);
      long began = simulation.now;
      simulation.runUntilIdle(20 * SyncSimulation.SECOND);
      assertEqual();
      assertThat(simulation.now - began).isLessThan(4 * SyncSimulation.SECOND);
      link.disconnect();
      simulation.log.clear();
    }
  }

  @Test
  @Tag("long")
  void docOpen_stillQueuedAtSlowPeer_isNotRepeated() {
    for (int d = 0; d < 200; d++) {
      DocumentName name = atAlice.name("doc" + d);
      bob.store(atBob, name, alice.write(atAlice, name, 20));
      alice.write(atAlice, name, 20);
      bob.write(atBob, name, 20);
    }
    simulation.frameCosts.put("bob", 20 * SyncSimulation.MILLI);
    simulation.frameCosts.put("alice", 5 * SyncSimulation.MILLI);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(30 * SyncSimulation.SECOND);
    assertEqual();
    assertThat(simulation.typesSent()).filteredOn(type -> type == 16).hasSize(200);
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void connect_emptyReplicaWithHighLatency_receivesEachBlockOnce() {
    for (int d = 0; d < 50; d++) {
      alice.write(atAlice, atAlice.name("doc" + d), 50);
    }
    simulation.latency = 700 * SyncSimulation.MILLI;
    simulation.connect("alice", "bob");
    simulation.run(20 * SyncSimulation.SECOND);
    assertEqual();
    assertThat(simulation.duplicates()).isZero();
  }

  @Test
  void docOpen_highLatency_isNotRepeatedOnceRttIsKnown() {
    sharedHistory(1);
    simulation.latency = 700 * SyncSimulation.MILLI;
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    List<Long> openCounts = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      simulation.log.clear();
      bob.write(atBob, doc, 10); // the sessions are not notified
      link.session("bob").wish(doc.documentId(), simulation.now);
      link.drain(1);
      simulation.run(10 * SyncSimulation.SECOND);
      openCounts.add(
          simulation.log.stream()
              .filter(sent -> sent.from().equals("bob") && sent.message().type() == 16)
              .count());
    }
    assertEqual();
    assertThat(openCounts).endsWith(1L);
  }

  @Test
  void hello_veryHighLatency_isNotRepeatedEndlessly() {
    sharedHistory(1);
    simulation.latency = 1_500 * SyncSimulation.MILLI;
    simulation.connect("alice", "bob");
    simulation.run(100 * SyncSimulation.SECOND);
    assertThat(simulation.log.stream().filter(sent -> sent.message().type() == 0))
        .hasSizeLessThan(9);
  }

  @Test
  void retry_afterLostFragment_isNotBlocked() {
    sharedHistory(1);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(SyncSimulation.SECOND);
    link.session("bob")
        .frame(FrameCodec.cut(new byte[100_000], 999, 65_536).get(0), simulation.now);
    bob.write(atBob, doc, 10); // the sessions are not notified
    simulation.loss = 1;
    link.session("bob").wish(doc.documentId(), simulation.now);
    link.drain(1);
    simulation.run(SyncSimulation.SECOND / 2);
    simulation.loss = 0;
    for (int i = 0; i < 10; i++) {
      simulation.write("alice", atAlice, atAlice.name("chat" + i), 10);
      simulation.run(SyncSimulation.SECOND / 2);
    }
    assertThat(alice.find(doc.documentId()).orElseThrow().blockCount()).isEqualTo(2);
  }

  @Test
  void wakeUps_peerReadsNothing_areRare() {
    sharedHistory(1);
    PeerSession session = simulation.connect("alice", "bob").sessions[0];
    simulation.runUntilIdle(SyncSimulation.SECOND);
    session.blocked();
    long end = simulation.now + 3_600 * SyncSimulation.SECOND;
    int wakes = 0;
    for (long now = simulation.now; now < end && wakes < 10_000; wakes++) {
      session.tick(now);
      now = lastWakeOf(session);
    }
    assertThat(wakes).as("in an hour").isLessThan(500);
  }

  private static long lastWakeOf(PeerSession session) {
    long wakeAt = Long.MAX_VALUE;
    for (Optional<SessionOutput> next = session.poll(); next.isPresent(); next = session.poll()) {
      wakeAt = next.get() instanceof SessionOutput.WakeAt wake ? wake.nanos() : wakeAt;
    }
    return wakeAt;
  }

  @Test
  void scopeJoinedLater_isSyncedOverTheOpenConnection() {
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(SyncSimulation.SECOND);
    TestScope noteAtAlice = alice.join("notes");
    alice.write(noteAtAlice, noteAtAlice.name("note"), 10);
    link.sessions[0].scopesChanged(simulation.now);
    link.drain(0);
    simulation.runUntilIdle(SyncSimulation.SECOND);
    TestScope noteAtBob = bob.join("notes");
    link.sessions[1].scopesChanged(simulation.now);
    link.drain(1);
    simulation.runUntilIdle(2 * SyncSimulation.SECOND);
    assertThat(noteAtBob.digest()).isEqualTo(noteAtAlice.digest()).isNotEqualTo(Sum128.ZERO);
    assertThat(link.sessions[0].sharedScopes()).contains(noteAtAlice.id());
    assertThat(simulation.faults).isEmpty();
  }

  @Test
  void scope_leftDuringSync_endsItsExchanges() {
    for (int i = 0; i < 100; i++) {
      alice.write(atAlice, doc, 20_000);
    }
    bob.write(atBob, atBob.name("other"), 10);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(220 * SyncSimulation.MILLI);
    alice.leave("tasks");
    link.sessions[0].scopesChanged(simulation.now);
    link.drain(0);
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);
    assertThat(link.sessions[0].sharedScopes()).isEmpty();
    assertThat(simulation.faults).isEmpty();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void largeScope_isListedInGroups() {
    List<DocumentName> names = new ArrayList<>();
    for (int i = 0; i < 66_000; i++) {
      names.add(atAlice.name("doc" + i));
    }
    SigningKey author = TestReplica.keyOf("one");
    for (DocumentName name : names) {
      Block block =
          Block.append(
              dev.pleach.dag.AuthorId.of(author.publicKey()),
              name.documentId(),
              Optional.empty(),
              List.of(),
              0,
              new byte[0]);
      SignedBlock unsigned = new SignedBlock(block, Optional.empty());
      alice.store(atAlice, name, unsigned);
      bob.store(atBob, name, unsigned);
    }
    for (int i = 0; i < 22_001; i++) { // a third more, so a list is used
      alice.write(atAlice, atAlice.name("more" + i), 1);
    }
    alice.write(atAlice, names.get(7), 10);
    bob.write(atBob, names.get(9), 10);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(10 * SyncSimulation.SECOND);
    assertThat(atBob.digest()).isEqualTo(atAlice.digest());
    long listed = simulation.bytesOf(11);
    assertThat(listed).isBetween(66_000L * 14, 66_000L * 15 + 70_000);
    assertThat(simulation.bytesOf(16, 20, 24)).isLessThan(3_000);
  }

  @Test
  void rounds_severalEqualScopes_sendOnlySumsAndStillFindAnUnreportedWrite() {
    for (int i = 0; i < 5; i++) {
      alice.join("more" + i);
      bob.join("more" + i);
    }
    alice.join("unshared");
    sharedHistory(3);
    simulation.connect("alice", "bob");
    simulation.run(300 * SyncSimulation.SECOND);
    assertThat(simulation.log.subList(2, simulation.log.size()))
        .isNotEmpty()
        .allMatch(
            sent ->
                sent.message() instanceof Message.ScopeDigests digests
                    && digests.form() == Message.FORM_SUM
                    && digests.scopes().size() == 1);
    alice.write(atAlice, doc, 20);
    simulation.run(100 * SyncSimulation.SECOND);
    assertEqual();
  }

  @Test
  void rounds_peerHasLeftOneScope_stillSumTheOthers() {
    for (int i = 0; i < 5; i++) {
      alice.join("more" + i);
      bob.join("more" + i);
    }
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.run(SyncSimulation.SECOND);
    bob.leave("tasks");
    link.session("bob").scopesChanged(simulation.now);
    simulation.run(300 * SyncSimulation.SECOND);
    simulation.log.clear();
    link.outputs.clear();
    simulation.run(300 * SyncSimulation.SECOND);
    assertThat(simulation.log)
        .isNotEmpty()
        .allMatch(
            sent ->
                sent.message() instanceof Message.ScopeDigests digests
                    && digests.scopes().size() == 1);
    assertThat(link.outputs).doesNotContain(new SessionOutput.ScopeInSync(atAlice.id()));
  }
}
