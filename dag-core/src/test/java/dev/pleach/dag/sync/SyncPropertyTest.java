package dev.pleach.dag.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Cid;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.sync.TestReplica.TestScope;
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

  private static List<TestReplica> replicas(SyncWorld world, int count) {
    List<TestReplica> replicas = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      replicas.add(world.replica(NAMES[i]));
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

  private static void assertEqual(SyncWorld world, List<TestScope> scopes) {
    for (TestScope scope : scopes) {
      assertThat(scope.digest()).isEqualTo(scopes.get(0).digest());
      assertThat(scope.all().stream().map(TestDocument::cids).toList())
          .isEqualTo(scopes.get(0).all().stream().map(TestDocument::cids).toList());
      assertThat(scope.all()).allMatch(document -> document.pendingCount() == 0);
    }
    assertThat(world.faults).isEmpty();
  }

  @Property
  void twoReplicas_withoutLoss_endEqualAndSendEachBlockOnce(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 120) int blocks) {
    SyncWorld world = new SyncWorld(seed);
    RandomHistory history = new RandomHistory(world.random, replicas(world, 2), 3, 6, 0);
    history.write(blocks);
    world.connect("alice", "bob");
    world.drive(5 * SyncWorld.SECOND);
    assertEqual(world, history.scopes());
    assertThat(world.duplicates()).isZero();
  }

  @Property
  void twoReplicas_withForks_endEqualAndSendEachBlockOnce(
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 80) int blocks,
      @ForAll @IntRange(min = 1, max = 4) int authors,
      @ForAll boolean isAliceDialling) {
    SyncWorld world = new SyncWorld(seed);
    RandomHistory history = new RandomHistory(world.random, replicas(world, 2), 2, authors, 0.3);
    history.write(blocks);
    Set<Cid> written = blocks(history.scopes());
    world.connect(isAliceDialling ? "alice" : "bob", isAliceDialling ? "bob" : "alice");
    world.drive(5 * SyncWorld.SECOND);
    assertEqual(world, history.scopes());
    assertThat(blocks(history.scopes().subList(0, 1))).isEqualTo(written);
    assertThat(world.duplicates()).isZero();
  }

  /** A device that was restored from a backup continues to write on two branches. */
  @Property
  void oneAuthorWhoForksWhileWriting_underLoss_losesNothing(
      @ForAll long seed, @ForAll boolean isAliceDialling) {
    SyncWorld world = new SyncWorld(seed);
    world.options = SessionOptions.DEFAULT.withDigestIntervalNanos(5 * SyncWorld.SECOND);
    world.loss = 0.15;
    world.duplication = 0.1;
    world.reordering = 0.3;
    RandomHistory history = new RandomHistory(world.random, replicas(world, 2), 2, 1, 0.5);
    history.write(30);
    Set<Cid> written = blocks(history.scopes());
    world.connect(isAliceDialling ? "alice" : "bob", isAliceDialling ? "bob" : "alice");
    for (int i = 0; i < 5; i++) {
      world.run(world.random.nextInt(1000) * SyncWorld.MILLI);
      history.write(4); // the sessions are not notified
      written.addAll(blocks(history.scopes()));
    }
    for (int i = 0; i < 100 && !isEqual(history); i++) {
      world.run(20 * SyncWorld.SECOND);
    }
    world.faults.clear(); // message loss can look like an unresponsive peer
    assertEqual(world, history.scopes());
    assertThat(blocks(history.scopes().subList(0, 1))).isEqualTo(written);
  }

  @Property
  void replicasThatHaveMet_sayWhatChanged_andSendEachBlockOnce(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 60) int blocks) {
    SyncWorld world = new SyncWorld(seed);
    List<TestReplica> both = replicas(world, 2);
    RandomHistory history = new RandomHistory(world.random, both, 2, 6, 0.1);
    history.write(40);
    for (int i = 0; i < 3; i++) {
      SyncWorld.Link link = world.connect("alice", "bob");
      world.drive(5 * SyncWorld.SECOND);
      assertEqual(world, history.scopes());
      link.cut();
      history.write(blocks);
    }
    world.connect("bob", "alice");
    world.drive(5 * SyncWorld.SECOND);
    assertEqual(world, history.scopes());
    assertThat(world.duplicates()).isZero();
  }

  @Property
  void manyAuthors_areComparedBySketch_andSendEachBlockOnce(
      @ForAll long seed, @ForAll @IntRange(min = 1, max = 60) int blocks) {
    SyncWorld world = new SyncWorld(seed);
    RandomHistory history = new RandomHistory(world.random, replicas(world, 2), 1, 180, 0.01);
    history.write(500);
    SyncWorld.Link link = world.connect("alice", "bob");
    world.drive(5 * SyncWorld.SECOND);
    assertEqual(world, history.scopes());
    link.cut();
    world.log.clear();
    history.write(blocks);
    world.connect("alice", "bob");
    world.drive(5 * SyncWorld.SECOND);
    assertEqual(world, history.scopes());
    assertThat(world.duplicates()).isZero();
    assertThat(openings(world).stream().limit(1)).allMatch(form -> form == Message.FORM_SKETCH);
  }

  @Property
  void manyAuthors_underLoss_endEqual(@ForAll long seed) {
    SyncWorld world = new SyncWorld(seed);
    RandomHistory history = new RandomHistory(world.random, replicas(world, 2), 1, 150, 0.01);
    history.write(300);
    world.loss = 0.1;
    world.duplication = 0.1;
    world.reordering = 0.2;
    world.connect("alice", "bob");
    for (int i = 0; i < 100 && !isEqual(history); i++) {
      world.run(20 * SyncWorld.SECOND);
    }
    world.faults.clear();
    assertEqual(world, history.scopes());
  }

  private static List<Long> openings(SyncWorld world) {
    return world.log.stream()
        .map(SyncWorld.Sent::message)
        .filter(message -> message instanceof Message.DocOpen)
        .map(message -> ((Message.DocOpen) message).body().form())
        .toList();
  }

  @Property
  void threeReplicas_inALine_whileWriting_endEqual(@ForAll long seed) {
    SyncWorld world = new SyncWorld(seed);
    world.storeDelay = 3 * SyncWorld.MILLI;
    RandomHistory history = new RandomHistory(world.random, replicas(world, 3), 3, 6, 0.1);
    history.write(40);
    world.connect("alice", "bob");
    world.connect("carol", "bob");
    for (int i = 0; i < 20; i++) {
      int at = world.random.nextInt(3);
      DocumentName name = history.scopes().get(0).name("doc" + world.random.nextInt(4));
      world.write(NAMES[at], history.scopes().get(at), name, 20);
      world.run(world.random.nextInt(100) * SyncWorld.MILLI);
    }
    world.run(200 * SyncWorld.SECOND);
    world.drive(60 * SyncWorld.SECOND);
    assertEqual(world, history.scopes());
  }

  @Property
  void lossDuplicationReordering_endEqual(@ForAll long seed) {
    SyncWorld world = new SyncWorld(seed);
    world.options = SessionOptions.DEFAULT.withDigestIntervalNanos(5 * SyncWorld.SECOND);
    world.loss = 0.15;
    world.duplication = 0.1;
    world.reordering = 0.3;
    RandomHistory history = new RandomHistory(world.random, replicas(world, 2), 3, 5, 0.1);
    history.write(60);
    world.connect("alice", "bob");
    for (int i = 0; i < 10; i++) {
      int at = world.random.nextInt(2);
      DocumentName name = history.scopes().get(0).name("doc" + world.random.nextInt(4));
      world.write(NAMES[at], history.scopes().get(at), name, 20);
      world.run(world.random.nextInt(1000) * SyncWorld.MILLI);
    }
    for (int i = 0; i < 100 && !isEqual(history); i++) {
      world.run(20 * SyncWorld.SECOND);
    }
    world.faults.clear(); // message loss can look like an unresponsive peer
    assertEqual(world, history.scopes());
  }

  /**
   * Regression test: a repeated request put a block into two segments, and a pack contained it
   * twice.
   */
  @Example
  void aBlockInTwoSegments_leavesItsPackReadable() {
    lossDuplicationReordering_endEqual(22_087);
  }

  private static boolean isEqual(RandomHistory history) {
    return history.scopes().get(0).digest().equals(history.scopes().get(1).digest());
  }

  @Property
  void connectionsCutAtRandom_endEqual(@ForAll long seed) {
    SyncWorld world = new SyncWorld(seed);
    world.options = SessionOptions.DEFAULT.withPackBytesMax(1_024).withFrameBytesMax(1_024);
    world.storeDelay = 2 * SyncWorld.MILLI;
    RandomHistory history = new RandomHistory(world.random, replicas(world, 2), 3, 5, 0.1);
    history.write(80);
    for (int i = 0; i < 6; i++) {
      SyncWorld.Link link = world.connect("alice", "bob");
      world.run(world.random.nextInt(500) * SyncWorld.MILLI);
      link.cut();
    }
    world.connect("bob", "alice");
    world.drive(10 * SyncWorld.SECOND);
    assertEqual(world, history.scopes());
  }

  @Property
  void bothOpenAtOnce_endEqualAndSendEachBlockOnce(@ForAll long seed) {
    SyncWorld world = new SyncWorld(seed);
    RandomHistory history = new RandomHistory(world.random, replicas(world, 2), 1, 4, 0);
    history.write(10);
    SyncWorld.Link link = world.connect("alice", "bob");
    world.drive(5 * SyncWorld.SECOND);
    world.run(5 * SyncWorld.SECOND);
    world.received.clear();
    history.write(10); // the sessions are not notified
    DocumentName name = history.scopes().get(0).name("doc0");
    for (PeerSession session : link.sessions) {
      session.wish(name.documentId(), world.now);
    }
    link.sessions[0].tick(world.now + SyncWorld.SECOND);
    link.sessions[1].tick(world.now + SyncWorld.SECOND);
    link.drain(0);
    link.drain(1);
    world.drive(10 * SyncWorld.SECOND);
    assertEqual(world, history.scopes());
    assertThat(world.duplicates()).isZero();
  }

  /**
   * Regression test: answers to earlier DOC_OPENs arrived while later ones crossed in transit. Each
   * side continued the exchange that the other had abandoned, and both waited.
   */
  @Property
  void openedAgainBeforeTheAnswerIsHeard_doNotWaitForEachOther(@ForAll long seed) {
    SyncWorld world = new SyncWorld(seed);
    world.latency = SyncWorld.MILLI;
    RandomHistory history = new RandomHistory(world.random, replicas(world, 2), 1, 4, 0);
    history.write(10);
    SyncWorld.Link link = world.connect("alice", "bob");
    world.drive(5 * SyncWorld.SECOND);
    world.run(5 * SyncWorld.SECOND);
    history.write(10); // the sessions are not notified
    int opener = world.random.nextInt(2);
    DocumentName name = history.scopes().get(0).name("doc0");
    link.sessions[opener].wish(name.documentId(), world.now - SyncWorld.SECOND);
    link.sessions[opener].tick(world.now);
    world.lateness.put(NAMES[opener], 1_000 * SyncWorld.MILLI + world.random.nextInt(600_000_000));
    link.drain(opener);
    world.run(3 * SyncWorld.SECOND);
    world.lateness.clear();
    world.drive(4 * SyncWorld.SECOND);
    assertEqual(world, history.scopes());
  }

  /**
   * Regression test: the messages that followed a lost HELLO were lost too, and both sides waited
   * for the next anti-entropy round.
   */
  @Property
  void greetingsLostWhileBothWrite_endEqualSoonAfter(@ForAll long seed) {
    SyncWorld world = new SyncWorld(seed);
    RandomHistory history = new RandomHistory(world.random, replicas(world, 2), 1, 4, 0);
    history.write(10);
    world.loss = 0.7;
    world.connect("alice", "bob");
    for (int i = 0; i < 8; i++) {
      int at = world.random.nextInt(2);
      DocumentName name = history.scopes().get(0).name("doc" + world.random.nextInt(4));
      world.write(NAMES[at], history.scopes().get(at), name, 20);
      world.run(world.random.nextInt(2_000) * SyncWorld.MILLI);
    }
    world.loss = 0;
    world.run(30 * SyncWorld.SECOND);
    world.faults.clear(); // message loss can look like an unresponsive peer
    assertEqual(world, history.scopes());
  }
}
