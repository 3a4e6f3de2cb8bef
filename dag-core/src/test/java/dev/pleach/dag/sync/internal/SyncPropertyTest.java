package dev.pleach.dag.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.sync.internal.TestReplica.TestScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.constraints.IntRange;

/**
 * Tests that replicas with random histories converge, including under forks, message loss and
 * disconnections.
 */
@PropertyDefaults(tries = 25, shrinking = ShrinkingMode.OFF)
class SyncPropertyTest {
  private static final String[] NAMES = {"alice", "bob", "carol"};

  private static List<TestReplica> replicas(SyncSimulation simulation, int count) {
    List<TestReplica> replicas = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      replicas.add(simulation.replica(NAMES[i]));
    }
    return replicas;
  }

  /** Returns all blocks of all documents at all replicas. */
  private static Set<Cid> blocks(List<TestScope> scopes) {
    return scopes.stream()
        .flatMap(scope -> scope.all().stream())
        .flatMap(document -> document.cids().stream())
        .collect(Collectors.toSet());
  }

  private static void assertEqual(SyncSimulation simulation, List<TestScope> scopes) {
    for (TestScope scope : scopes) {
      assertThat(scope.digest()).isEqualTo(scopes.get(0).digest());
      assertThat(scope.all().stream().map(TestDocument::cids).toList())
          .isEqualTo(scopes.get(0).all().stream().map(TestDocument::cids).toList());
      assertThat(scope.all()).allMatch(document -> document.pendingCount() == 0);
    }
    assertThat(simulation.faults).isEmpty();
  }

  @Property
  void twoReplicas_withoutLoss_convergeAndSendEachBlockOnce(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 120) int blocks) {
    SyncSimulation simulation = new SyncSimulation(seed);
    RandomHistory history = new RandomHistory(simulation.random, replicas(simulation, 2), 3, 6, 0);
    history.write(blocks);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);
    assertEqual(simulation, history.scopes());
    assertThat(simulation.duplicates()).isZero();
  }

  @Property
  void twoReplicas_withForks_convergeAndSendEachBlockOnce(
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 80) int blocks,
      @ForAll @IntRange(min = 1, max = 4) int authors,
      @ForAll boolean isAliceDialling) {
    SyncSimulation simulation = new SyncSimulation(seed);
    RandomHistory history =
        new RandomHistory(simulation.random, replicas(simulation, 2), 2, authors, 0.3);
    history.write(blocks);
    Set<Cid> written = blocks(history.scopes());
    simulation.connect(isAliceDialling ? "alice" : "bob", isAliceDialling ? "bob" : "alice");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);
    assertEqual(simulation, history.scopes());
    assertThat(blocks(history.scopes().subList(0, 1))).isEqualTo(written);
    assertThat(simulation.duplicates()).isZero();
  }

  /** A device that was restored from a backup continues to write on two branches. */
  @Property
  void forkingAuthor_withMessageLoss_losesNoBlock(
      @ForAll long seed, @ForAll boolean isAliceDialling) {
    SyncSimulation simulation = new SyncSimulation(seed);
    simulation.options = SessionOptions.DEFAULT.withDigestIntervalNanos(5 * SyncSimulation.SECOND);
    simulation.loss = 0.15;
    simulation.duplication = 0.1;
    simulation.reordering = 0.3;
    RandomHistory history =
        new RandomHistory(simulation.random, replicas(simulation, 2), 2, 1, 0.5);
    history.write(30);
    Set<Cid> written = blocks(history.scopes());
    simulation.connect(isAliceDialling ? "alice" : "bob", isAliceDialling ? "bob" : "alice");
    for (int i = 0; i < 5; i++) {
      simulation.run(simulation.random.nextInt(1000) * SyncSimulation.MILLI);
      history.write(4); // the sessions are not notified
      written.addAll(blocks(history.scopes()));
    }
    for (int i = 0; i < 100 && !isEqual(history); i++) {
      simulation.run(20 * SyncSimulation.SECOND);
    }
    simulation.faults.clear(); // message loss can look like an unresponsive peer
    assertEqual(simulation, history.scopes());
    assertThat(blocks(history.scopes().subList(0, 1))).isEqualTo(written);
  }

  @Property
  void twoReplicas_reconnectingAfterWrites_convergeAndSendEachBlockOnce(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 60) int blocks) {
    SyncSimulation simulation = new SyncSimulation(seed);
    List<TestReplica> both = replicas(simulation, 2);
    RandomHistory history = new RandomHistory(simulation.random, both, 2, 6, 0.1);
    history.write(40);
    for (int i = 0; i < 3; i++) {
      SyncSimulation.Link link = simulation.connect("alice", "bob");
      simulation.runUntilIdle(5 * SyncSimulation.SECOND);
      assertEqual(simulation, history.scopes());
      link.disconnect();
      history.write(blocks);
    }
    simulation.connect("bob", "alice");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);
    assertEqual(simulation, history.scopes());
    assertThat(simulation.duplicates()).isZero();
  }

  @Property
  void manyAuthors_areComparedBySketch_andSendEachBlockOnce(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 60) int blocks) {
    SyncSimulation simulation = new SyncSimulation(seed);
    RandomHistory history =
        new RandomHistory(simulation.random, replicas(simulation, 2), 1, 180, 0.01);
    history.write(500);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);
    assertEqual(simulation, history.scopes());
    link.disconnect();
    simulation.log.clear();
    history.write(blocks);
    simulation.connect("alice", "bob");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);
    assertEqual(simulation, history.scopes());
    assertThat(simulation.duplicates()).isZero();
    assertThat(docOpenForms(simulation).stream().limit(1))
        .allMatch(form -> form == Message.FORM_SKETCH);
  }

  @Property
  void manyAuthors_withMessageLoss_converge(@ForAll long seed) {
    SyncSimulation simulation = new SyncSimulation(seed);
    RandomHistory history =
        new RandomHistory(simulation.random, replicas(simulation, 2), 1, 150, 0.01);
    history.write(300);
    simulation.loss = 0.1;
    simulation.duplication = 0.1;
    simulation.reordering = 0.2;
    simulation.connect("alice", "bob");
    for (int i = 0; i < 100 && !isEqual(history); i++) {
      simulation.run(20 * SyncSimulation.SECOND);
    }
    simulation.faults.clear();
    assertEqual(simulation, history.scopes());
  }

  private static List<Long> docOpenForms(SyncSimulation simulation) {
    return simulation.log.stream()
        .map(SyncSimulation.Sent::message)
        .filter(message -> message instanceof Message.DocOpen)
        .map(message -> ((Message.DocOpen) message).body().form())
        .toList();
  }

  @Property
  void threeReplicas_inALineWhileWriting_converge(@ForAll long seed) {
    SyncSimulation simulation = new SyncSimulation(seed);
    simulation.storeDelay = 3 * SyncSimulation.MILLI;
    RandomHistory history =
        new RandomHistory(simulation.random, replicas(simulation, 3), 3, 6, 0.1);
    history.write(40);
    simulation.connect("alice", "bob");
    simulation.connect("carol", "bob");
    for (int i = 0; i < 20; i++) {
      int at = simulation.random.nextInt(3);
      DocumentName name = history.scopes().get(0).name("doc" + simulation.random.nextInt(4));
      simulation.write(NAMES[at], history.scopes().get(at), name, 20);
      simulation.run(simulation.random.nextInt(100) * SyncSimulation.MILLI);
    }
    simulation.run(200 * SyncSimulation.SECOND);
    simulation.runUntilIdle(60 * SyncSimulation.SECOND);
    assertEqual(simulation, history.scopes());
  }

  @Property
  void twoReplicas_withLossDuplicationAndReordering_converge(@ForAll long seed) {
    SyncSimulation simulation = new SyncSimulation(seed);
    simulation.options = SessionOptions.DEFAULT.withDigestIntervalNanos(5 * SyncSimulation.SECOND);
    simulation.loss = 0.15;
    simulation.duplication = 0.1;
    simulation.reordering = 0.3;
    RandomHistory history =
        new RandomHistory(simulation.random, replicas(simulation, 2), 3, 5, 0.1);
    history.write(60);
    simulation.connect("alice", "bob");
    for (int i = 0; i < 10; i++) {
      int at = simulation.random.nextInt(2);
      DocumentName name = history.scopes().get(0).name("doc" + simulation.random.nextInt(4));
      simulation.write(NAMES[at], history.scopes().get(at), name, 20);
      simulation.run(simulation.random.nextInt(1000) * SyncSimulation.MILLI);
    }
    for (int i = 0; i < 100 && !isEqual(history); i++) {
      simulation.run(20 * SyncSimulation.SECOND);
    }
    simulation.faults.clear(); // message loss can look like an unresponsive peer
    assertEqual(simulation, history.scopes());
  }

  /**
   * Regression test: a repeated request put a block into two segments, and a pack contained it
   * twice.
   */
  @Example
  void pack_blockInTwoSegments_isReadable() {
    twoReplicas_withLossDuplicationAndReordering_converge(22_087);
  }

  private static boolean isEqual(RandomHistory history) {
    return history.scopes().get(0).digest().equals(history.scopes().get(1).digest());
  }

  @Property
  void twoReplicas_withRandomDisconnections_converge(@ForAll long seed) {
    SyncSimulation simulation = new SyncSimulation(seed);
    simulation.options = SessionOptions.DEFAULT.withPackBytesMax(1_024).withFrameBytesMax(1_024);
    simulation.storeDelay = 2 * SyncSimulation.MILLI;
    RandomHistory history =
        new RandomHistory(simulation.random, replicas(simulation, 2), 3, 5, 0.1);
    history.write(80);
    for (int i = 0; i < 6; i++) {
      SyncSimulation.Link link = simulation.connect("alice", "bob");
      simulation.run(simulation.random.nextInt(500) * SyncSimulation.MILLI);
      link.disconnect();
    }
    simulation.connect("bob", "alice");
    simulation.runUntilIdle(10 * SyncSimulation.SECOND);
    assertEqual(simulation, history.scopes());
  }

  @Property
  void twoReplicas_openingAtOnce_convergeAndSendEachBlockOnce(@ForAll long seed) {
    SyncSimulation simulation = new SyncSimulation(seed);
    RandomHistory history = new RandomHistory(simulation.random, replicas(simulation, 2), 1, 4, 0);
    history.write(10);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);
    simulation.run(5 * SyncSimulation.SECOND);
    simulation.received.clear();
    history.write(10); // the sessions are not notified
    DocumentName name = history.scopes().get(0).name("doc0");
    for (PeerSession session : link.sessions) {
      session.wish(name.documentId(), simulation.now);
    }
    link.sessions[0].tick(simulation.now + SyncSimulation.SECOND);
    link.sessions[1].tick(simulation.now + SyncSimulation.SECOND);
    link.drain(0);
    link.drain(1);
    simulation.runUntilIdle(10 * SyncSimulation.SECOND);
    assertEqual(simulation, history.scopes());
    assertThat(simulation.duplicates()).isZero();
  }

  /**
   * Regression test: answers to earlier DOC_OPENs arrived while later ones crossed in transit. Each
   * side continued the exchange that the other had abandoned, and both waited.
   */
  @Property
  void exchange_reopenedBeforeAnswerArrives_doesNotDeadlock(@ForAll long seed) {
    SyncSimulation simulation = new SyncSimulation(seed);
    simulation.latency = SyncSimulation.MILLI;
    RandomHistory history = new RandomHistory(simulation.random, replicas(simulation, 2), 1, 4, 0);
    history.write(10);
    SyncSimulation.Link link = simulation.connect("alice", "bob");
    simulation.runUntilIdle(5 * SyncSimulation.SECOND);
    simulation.run(5 * SyncSimulation.SECOND);
    history.write(10); // the sessions are not notified
    int initiator = simulation.random.nextInt(2);
    DocumentName name = history.scopes().get(0).name("doc0");
    link.sessions[initiator].wish(name.documentId(), simulation.now - SyncSimulation.SECOND);
    link.sessions[initiator].tick(simulation.now);
    simulation.extraDelays.put(
        NAMES[initiator], 1_000 * SyncSimulation.MILLI + simulation.random.nextInt(600_000_000));
    link.drain(initiator);
    simulation.run(3 * SyncSimulation.SECOND);
    simulation.extraDelays.clear();
    simulation.runUntilIdle(4 * SyncSimulation.SECOND);
    assertEqual(simulation, history.scopes());
  }

  /**
   * Regression test: the messages that followed a lost HELLO were lost too, and both sides waited
   * for the next anti-entropy round.
   */
  @Property
  void twoReplicas_hellosLostWhileWriting_convergeSoonAfter(@ForAll long seed) {
    SyncSimulation simulation = new SyncSimulation(seed);
    RandomHistory history = new RandomHistory(simulation.random, replicas(simulation, 2), 1, 4, 0);
    history.write(10);
    simulation.loss = 0.7;
    simulation.connect("alice", "bob");
    for (int i = 0; i < 8; i++) {
      int at = simulation.random.nextInt(2);
      DocumentName name = history.scopes().get(0).name("doc" + simulation.random.nextInt(4));
      simulation.write(NAMES[at], history.scopes().get(at), name, 20);
      simulation.run(simulation.random.nextInt(2_000) * SyncSimulation.MILLI);
    }
    simulation.loss = 0;
    simulation.run(30 * SyncSimulation.SECOND);
    simulation.faults.clear(); // message loss can look like an unresponsive peer
    assertEqual(simulation, history.scopes());
  }
}
