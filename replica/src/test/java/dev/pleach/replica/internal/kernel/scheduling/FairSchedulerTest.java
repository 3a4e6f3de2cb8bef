package dev.pleach.replica.internal.kernel.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Connection;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ManualScheduler;
import dev.pleach.replica.internal.Thresholds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the order in which {@link FairScheduler} gives peers time slices, on a manually driven
 * scheduler.
 */
class FairSchedulerTest {
  private final ManualScheduler engineThread = new ManualScheduler();
  private final EngineExecutor executor = new EngineExecutor(engineThread, engineThread);
  private final FairScheduler scheduler =
      new FairScheduler(executor, engineThread, Thresholds.DEFAULT);
  private final List<String> log = new ArrayList<>();

  /**
   * A connected peer whose frames each take a fixed time and deliver either new blocks or nothing
   * new.
   */
  private final class Peer implements Inbox.Handler {
    private final PeerId id;
    private final String name;
    private final Duration cost;
    private int added;
    private final TimeSliceResult sliceResult = new TimeSliceResult();
    private final Inbox inbox;
    private PeerBudget budget;
    private long nanos;
    private int frames;
    private boolean batches;
    private Runnable afterFrame = () -> {};

    Peer(String name, Duration cost, int added) {
      this.name = name;
      this.cost = cost;
      this.added = added;
      byte[] seed = new byte[32];
      new Random(name.hashCode()).nextBytes(seed);
      id = new PeerId(SigningKey.ofSeed(seed).publicKey());
      inbox = new Inbox(scheduler, new FakeConnection(id));
    }

    Peer connect() {
      budget = inbox.register();
      inbox.open(() -> this);
      return this;
    }

    Peer sends(int frames) {
      for (int i = 0; i < frames; i++) {
        inbox.frame(new byte[10]);
      }
      return this;
    }

    @Override
    public void frame(byte[] frame) {
      log.add(name);
      engineThread.simulateWork(cost);
      nanos += cost.toNanos();
      frames++;
      sliceResult.recordDelivery(1, added);
      afterFrame.run();
    }

    @Override
    public boolean isBatching(int blocksMax) {
      return batches;
    }

    @Override
    public void endTimeSlice() {
      if (batches) {
        log.add(name + " stores");
      }
    }

    @Override
    public void writable() {
      log.add(name + " writable");
    }

    @Override
    public void closed(String reason) {
      log.add(name + " closed");
    }

    @Override
    public TimeSliceResult sliceResult() {
      return sliceResult;
    }
  }

  private record FakeConnection(PeerId remote) implements Connection {
    @Override
    public boolean isDialler() {
      return true;
    }

    @Override
    public int frameBytesMax() {
      return 65_536;
    }

    @Override
    public boolean send(byte[] frame) {
      return true;
    }

    @Override
    public void consumed(int frameBytes) {}

    @Override
    public void close(String reason) {}
  }

  private Peer honest(String name, int millis) {
    return new Peer(name, Duration.ofMillis(millis), 1).connect();
  }

  private Peer flooder(String name, int millis) {
    return new Peer(name, Duration.ofMillis(millis), 0).connect();
  }

  @Test
  void localTask_manyQueuedFrames_waitsForOneEventAtMost() {
    honest("a", 1).sends(5);
    honest("b", 1).sends(5);
    engineThread.run(() -> log.add("ours"));
    engineThread.runTasks(2);
    assertThat(log).containsExactly("a", "ours");
    engineThread.runUntilIdle();
    assertThat(log).hasSize(11);
  }

  /** Returns a peer that has delivered blocks and whose handler batches frames. */
  private Peer batchingPeer(int millisPerFrame) {
    Peer a = honest("a", millisPerFrame).sends(1);
    engineThread.runUntilIdle();
    a.batches = true;
    log.clear();
    return a;
  }

  /** A disk sync per frame would take longer than all other work for a frame with one block. */
  @Test
  void framesWithBlocks_queuedConsecutively_shareATimeSlice() {
    Peer a = batchingPeer(0);
    a.sends(2).inbox.writable();
    a.sends(1);
    engineThread.run(() -> log.add("ours"));
    engineThread.runUntilIdle();
    assertThat(log).containsExactly("a", "a", "a stores", "ours", "a writable", "a", "a stores");
  }

  @Test
  void framesWithBlocks_manyQueuedByTheOnlyActivePeer_timeSliceEndsAtTheLargeLimit() {
    Peer a = batchingPeer(0);
    engineThread.advance(Duration.ofNanos(FairScheduler.ALONE_NANOS));
    a.sends(2 * Thresholds.DEFAULT.receivedBatchMaxWhenAlone());
    engineThread.runTasks(1);
    assertThat(a.frames).isEqualTo(1 + Thresholds.DEFAULT.receivedBatchMaxWhenAlone());
  }

  @Test
  void framesWithBlocks_manyQueuedAfterALocalCommit_timeSlicesEndAtTheSmallLimit() {
    Peer a = batchingPeer(0);
    engineThread.advance(Duration.ofNanos(FairScheduler.ALONE_NANOS));
    scheduler.recordLocalActivity();
    a.sends(3 * Thresholds.DEFAULT.receivedBatchMax());
    engineThread.runTasks(2);
    assertThat(a.frames).isEqualTo(1 + 2 * Thresholds.DEFAULT.receivedBatchMax());
  }

  /** Returns a peer that is alone, and whose frames take a millisecond each. */
  private Peer slowLonePeer() {
    Peer a = batchingPeer(1);
    engineThread.advance(Duration.ofNanos(FairScheduler.ALONE_NANOS));
    return a;
  }

  /** Queues frames, and returns the number of frames in the first time slice. */
  private int framesOfFirstSlice(Peer peer) {
    log.clear();
    peer.sends(100);
    engineThread.runUntilIdle();
    return (int) log.stream().takeWhile(entry -> !entry.endsWith("stores")).count();
  }

  /** Runs an action on another thread after a number of further frames of a peer. */
  private static void afterFrames(Peer peer, int count, Runnable action) {
    int frames = peer.frames + count;
    peer.afterFrame =
        () -> {
          if (peer.frames == frames) {
            CompletableFuture.runAsync(action).join();
          }
        };
  }

  @Test
  void lonePeer_slowDevice_collectsFramesBeyondTheTimeLimitOfATask() {
    assertThat(framesOfFirstSlice(slowLonePeer())).isEqualTo(40);
  }

  @Test
  void longBatch_callIsQueued_endsAtOnceAndNoLongBatchFollowsForAMinute() {
    Peer a = slowLonePeer();
    afterFrames(a, 12, () -> executor.run(() -> log.add("call")));
    assertThat(framesOfFirstSlice(a)).isEqualTo(12);
    assertThat(log.get(13)).isEqualTo("call");

    engineThread.advance(Duration.ofSeconds(59));
    assertThat(framesOfFirstSlice(a)).isEqualTo(5);
    engineThread.advance(Duration.ofSeconds(1));
    assertThat(framesOfFirstSlice(a)).isEqualTo(40);
  }

  @Test
  void longBatch_otherPeerSendsAFrame_endsAtOnce() {
    Peer b = honest("b", 1);
    Peer a = slowLonePeer();
    afterFrames(a, 12, () -> b.sends(1));
    assertThat(framesOfFirstSlice(a)).isEqualTo(12);
    assertThat(log.get(13)).isEqualTo("b");
  }

  @Test
  void lonePeer_callWithinTheLastSecond_keepsTheTimeLimitOfATask() {
    Peer a = slowLonePeer();
    executor.run(() -> {});
    assertThat(framesOfFirstSlice(a)).isEqualTo(5);
    engineThread.advance(Duration.ofSeconds(1));
    assertThat(framesOfFirstSlice(a)).isEqualTo(40);
  }

  @Test
  void penalizedPeer_batchingFrames_getsOneFramePerTimeSlice() {
    Peer bad = batchingPeer(1);
    bad.added = 0;
    bad.sends(100);
    engineThread.runUntilIdle();
    assertThat(bad.budget.isPenalized()).isTrue();
    int before = bad.frames;
    bad.sends(5);
    engineThread.runTasks(1);
    assertThat(bad.frames).isEqualTo(before + 1);
  }

  /**
   * Regression test: a timeout that ran before the already queued response repeated the request,
   * which caused more work for the peer.
   */
  @Test
  void runAfterQueuedFrames_framesAreQueued_runsAfterThem() {
    Peer a = honest("a", 1).sends(3);
    a.inbox.runAfterQueuedFrames(() -> log.add("due"));
    a.sends(1);
    engineThread.runUntilIdle();
    assertThat(log).containsExactly("a", "a", "a", "due", "a");
  }

  @Test
  void peersWithEqualCost_differentQueueLengths_alternate() {
    honest("a", 1).sends(6);
    honest("b", 1).sends(3);
    engineThread.runUntilIdle();
    assertThat(log).startsWith("a", "b", "a", "b", "a", "b").hasSize(9);
  }

  @Test
  void morePeersThanAreCompared_allRunOnceBeforeAnyRunsThreeTimes() {
    List<Peer> many =
        IntStream.range(0, 5 * FairScheduler.COMPARED_MAX)
            .mapToObj(i -> honest("a" + i, 1).sends(4))
            .toList();

    engineThread.runTasks(2 * many.size());

    assertThat(many).allSatisfy(peer -> assertThat(peer.frames).isBetween(1, 2));
  }

  @Test
  void manyPenalizedPeers_doNotDelayAnHonestPeer() {
    List<Peer> bad =
        IntStream.range(0, 3 * FairScheduler.COMPARED_MAX)
            .mapToObj(i -> flooder("bad" + i, 100).sends(1))
            .toList();
    engineThread.runUntilIdle();
    bad.forEach(peer -> peer.sends(10));
    Peer good = honest("good", 1).sends(10);

    engineThread.runTasks(12);

    assertThat(good.frames).isEqualTo(10);
  }

  /** With many peers, the other peers are never all inactive. */
  @Test
  void penalizedPeer_amongManyPeers_getsTheUnusedTime() {
    List<Peer> others =
        IntStream.rangeClosed(0, FairScheduler.MANY_PEERS_THRESHOLD)
            .mapToObj(i -> honest("a" + i, 1))
            .toList();
    Peer unlucky = flooder("unlucky", 50).sends(1);
    engineThread.runUntilIdle();
    assertThat(unlucky.budget.isPenalized()).isTrue();

    unlucky.sends(5);
    others.get(0).sends(5);
    engineThread.runUntilIdle();

    assertThat(unlucky.frames).isEqualTo(6);
  }

  @Test
  void manyPenalizedPeers_amongManyBusyPeers_getHalfOfTheTime() {
    List<Peer> others =
        IntStream.rangeClosed(0, FairScheduler.MANY_PEERS_THRESHOLD)
            .mapToObj(i -> honest("a" + i, 101))
            .toList();
    List<Peer> unlucky =
        IntStream.range(0, 40).mapToObj(i -> flooder("unlucky" + i, 100).sends(1)).toList();
    engineThread.runUntilIdle();
    unlucky.forEach(peer -> peer.sends(10));
    Peer busy = others.get(0).sends(100);

    engineThread.runTasks(40);

    assertThat(busy.frames).isBetween(19, 22);
  }

  @Test
  void peerWithOneLongSlice_amongManyBusyPeers_runsAgainSoon() {
    List<Peer> others =
        IntStream.rangeClosed(0, FairScheduler.MANY_PEERS_THRESHOLD)
            .mapToObj(i -> honest("a" + i, 1))
            .toList();
    Peer unlucky = honest("unlucky", 1_000).sends(2);
    others.get(0).sends(1_000);

    engineThread.runTasks(20);

    assertThat(unlucky.frames).isEqualTo(2);
  }

  @Test
  void penalizedPeerWithLongSlices_amongManyBusyPeers_pausesOnlyBriefly() {
    List<Peer> others =
        IntStream.rangeClosed(0, FairScheduler.MANY_PEERS_THRESHOLD)
            .mapToObj(i -> honest("a" + i, 10))
            .toList();
    Peer unlucky = flooder("unlucky", 1_000).sends(3);
    others.get(0).sends(1_000);

    engineThread.runTasks(2 * FairScheduler.PENALTY_PAUSE_FACTOR);

    assertThat(unlucky.frames).isEqualTo(3);
  }

  @Test
  void peerWithExpensiveFrames_getsFewerTimeSlices() {
    Peer cheap = honest("cheap", 1).sends(100);
    Peer expensive = honest("dear", 10).sends(100);
    engineThread.runTasks(50);
    assertThat(expensive.frames).isBetween(4, 6);
    assertThat(cheap.frames).isEqualTo(50 - expensive.frames);
  }

  @Test
  void idlePeer_becomesActive_hasNotSavedUpTime() {
    Peer early = honest("early", 1).sends(1_000);
    engineThread.runTasks(500);
    Peer late = honest("late", 1).sends(1_000);
    engineThread.runTasks(100);
    assertThat(late.frames).isBetween(49, 51);
    assertThat(early.frames).isBetween(549, 551);
  }

  @Test
  void peersWithoutProgress_togetherGetASmallShareOfTheTime() {
    Random random = new Random(7);
    List<Peer> flooders = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      flooders.add(flooder("f" + i, 1 + random.nextInt(3)).sends(5_000));
    }
    Peer good = honest("good", 2).sends(5_000);
    engineThread.runTasks(4_000);
    long wasted = flooders.stream().mapToLong(peer -> peer.nanos).sum();
    long tolerated = flooders.size() * PeerBudget.PENALTY_THRESHOLD;
    assertThat((double) (wasted - tolerated)).isLessThan(0.06 * (good.nanos + wasted));
    assertThat(flooders).allMatch(peer -> peer.frames > 0);
  }

  @Test
  void penalizedPeer_betweenFramesOfAnHonestPeer_pausesButIsNotStarved() {
    Peer bad = flooder("bad", 8).sends(3);
    engineThread.runUntilIdle();
    bad.sends(100);
    Peer good = honest("good", 1);
    long before = bad.nanos;
    for (int i = 0; i < 200; i++) {
      good.sends(1);
      engineThread.runUntilIdle();
      engineThread.advance(Duration.ofMillis(5));
    }
    assertThat(good.frames).isEqualTo(200);
    assertThat(bad.nanos - before).isPositive().isLessThan(engineThread.nanos() / 20);
    engineThread.advance(Duration.ofSeconds(2));
    assertThat(bad.frames).isEqualTo(103);
  }

  @Test
  void penalizedPeer_noOtherPeers_runsWithoutPauses() {
    Peer bad = flooder("bad", 8).sends(100);
    engineThread.runUntilIdle();
    assertThat(bad.frames).isEqualTo(100);
  }

  @Test
  void onlyPeer_becomesPenalized_doesNotPause() {
    Peer bad = flooder("bad", 1).sends(100);
    long before = engineThread.nanos();
    engineThread.runUntilIdle();
    assertThat(bad.frames).isEqualTo(100);
    assertThat(engineThread.nanos() - before).isEqualTo(bad.nanos);
  }

  @Test
  void penalizedPeer_deliversNewBlocks_penaltyEnds() {
    Peer peer = flooder("peer", 3).sends(20);
    engineThread.runUntilIdle();
    assertThat(peer.budget.isPenalized()).isTrue();
    TimeSliceResult progress = new TimeSliceResult();
    progress.recordDelivery(1, 1);
    for (int i = 0; i < 20; i++) {
      peer.budget.charge(1_000_000, progress);
    }
    assertThat(peer.budget.isPenalized()).isFalse();
  }

  @Test
  void peerWhosePenaltyEnds_hasNotSavedUpThePausedTime() {
    Peer peer = flooder("peer", 8).sends(2);
    engineThread.runUntilIdle();
    peer.sends(1_000);
    Peer other = honest("other", 1).sends(1_000);
    engineThread.runTasks(500);
    TimeSliceResult progress = new TimeSliceResult();
    progress.recordDelivery(1, 1);
    for (int i = 0; i < 100; i++) {
      peer.budget.charge(0, progress);
    }
    peer.added = 1;
    int before = peer.frames;
    other.sends(1_000);
    engineThread.runTasks(20);
    assertThat(peer.frames - before).isLessThan(5);
  }

  @Test
  void peerWhosePenaltyEnds_isNotChargedForTheTimeItRanAlone() {
    Peer peer = flooder("peer", 8).sends(1_000);
    engineThread.runUntilIdle();
    Peer other = honest("other", 1).sends(20_000);
    peer.sends(1_000);
    engineThread.runTasks(10);
    TimeSliceResult progress = new TimeSliceResult();
    progress.recordDelivery(1, 1);
    while (peer.budget.isPenalized()) {
      peer.budget.charge(0, progress);
    }
    peer.added = 1;
    int before = peer.frames;
    engineThread.runTasks(900);
    assertThat(peer.frames - before)
        .as("of 900 time slices, each eight times as long")
        .isBetween(80, 120);
    assertThat(other.frames).isPositive();
  }

  @Test
  void events_beforeTheInboxIsOpen_waitAndKeepTheirOrder() {
    Peer peer = new Peer("p", Duration.ofMillis(1), 1);
    peer.inbox.frame(new byte[1]);
    peer.inbox.writable();
    peer.inbox.frame(new byte[1]);
    peer.inbox.closed("gone");
    engineThread.runUntilIdle();
    assertThat(log).isEmpty();
    peer.connect();
    engineThread.runUntilIdle();
    assertThat(log).containsExactly("p", "p writable", "p", "p closed");
  }

  @Test
  void discard_queuedAndLaterFrames_deliversOnlyTheCloseEvent() {
    Peer peer = honest("p", 1).sends(3);
    engineThread.runTasks(1);
    peer.inbox.discard();
    peer.sends(3);
    peer.inbox.closed("closed here");
    engineThread.runUntilIdle();
    assertThat(log).containsExactly("p", "p closed");
  }

  @Test
  void penalizedPeer_disconnects_itsQueuedFramesAreDropped() {
    Peer bad = flooder("bad", 8).sends(4);
    engineThread.runUntilIdle();
    log.clear();
    honest("good", 1).sends(1);
    bad.sends(50);
    bad.inbox.closed("gone");
    engineThread.runUntilIdle();
    assertThat(log).containsExactlyInAnyOrder("bad closed", "good");
  }

  @Test
  void penalizedPeer_disconnectsAtOnce_onlyTheFramesOfItsHelloAreHandled() {
    Peer bad = flooder("bad", 8).sends(50);
    bad.inbox.closed("gone");
    engineThread.runUntilIdle();
    assertThat(log).containsExactly("bad", "bad", "bad", "bad", "bad closed");
  }

  @Test
  void penalizedPeer_reconnects_keepsItsPenalty() {
    Peer bad = flooder("bad", 8).sends(3);
    bad.inbox.closed("gone");
    engineThread.runUntilIdle();
    Peer reconnected = flooder("bad", 8);
    assertThat(reconnected.budget).isSameAs(bad.budget);
    assertThat(reconnected.budget.isPenalized()).isTrue();
  }

  @Test
  void event_throws_doesNotStopOtherEvents() {
    Peer peer = honest("p", 1);
    Inbox broken = new Inbox(scheduler, new FakeConnection(peer.id));
    broken.register();
    broken.open(
        () ->
            new Inbox.Handler() {
              @Override
              public void frame(byte[] frame) {
                throw new IllegalStateException("broken");
              }

              @Override
              public void writable() {}

              @Override
              public void closed(String reason) {}

              @Override
              public TimeSliceResult sliceResult() {
                return new TimeSliceResult();
              }
            });
    broken.frame(new byte[1]);
    peer.sends(2);
    assertThatThrownBy(engineThread::runUntilIdle)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("broken");
    engineThread.runUntilIdle();
    assertThat(log).containsExactly("p", "p");
  }
}
