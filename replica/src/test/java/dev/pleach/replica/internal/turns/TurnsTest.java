package dev.pleach.replica.internal.turns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.Connection;
import dev.pleach.port.PeerId;
import dev.pleach.replica.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the order in which {@link Turns} gives peers time slices, on a manually driven scheduler.
 */
class TurnsTest {
  private final ManualScheduler lane = new ManualScheduler();
  private final Turns turns = new Turns(lane, lane);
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
    private final TurnResult turnResult = new TurnResult();
    private final Inbox inbox;
    private PeerAccount account;
    private long nanos;
    private int frames;
    private boolean gathers;

    Peer(String name, Duration cost, int added) {
      this.name = name;
      this.cost = cost;
      this.added = added;
      byte[] seed = new byte[32];
      new Random(name.hashCode()).nextBytes(seed);
      id = new PeerId(SigningKey.ofSeed(seed).publicKey());
      inbox = new Inbox(turns, new Wire(id));
    }

    Peer connect() {
      account = inbox.begin();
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
      lane.simulateWork(cost);
      nanos += cost.toNanos();
      frames++;
      turnResult.delivered(1, added);
    }

    @Override
    public boolean isGathering() {
      return gathers;
    }

    @Override
    public void turnEnds() {
      if (gathers) {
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
    public TurnResult turnResult() {
      return turnResult;
    }
  }

  private record Wire(PeerId remote) implements Connection {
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
  void whatIsOurs_waitsForOneEventAtMost() {
    honest("a", 1).sends(5);
    honest("b", 1).sends(5);
    lane.run(() -> log.add("ours"));
    lane.runTasks(2);
    assertThat(log).containsExactly("a", "ours");
    lane.runUntilIdle();
    assertThat(log).hasSize(11);
  }

  /** Returns a peer that has delivered blocks and whose handler batches frames. */
  private Peer gatherer() {
    Peer a = honest("a", 1).sends(1);
    lane.runUntilIdle();
    a.gathers = true;
    log.clear();
    return a;
  }

  /** A disk sync per frame would take longer than all other work for a frame with one block. */
  @Test
  void framesThatBringBlocks_shareATurn_asFarAsTheyHaveCome() {
    Peer a = gatherer();
    a.sends(2).inbox.writable();
    a.sends(1);
    lane.run(() -> log.add("ours"));
    lane.runUntilIdle();
    assertThat(log).containsExactly("a", "a", "a stores", "ours", "a writable", "a", "a stores");
  }

  @Test
  void framesThatBringBlocks_keepOthersWaitingForSoManyAtMost() {
    Peer a = gatherer().sends(2 * Turns.FRAMES_MAX);
    lane.runTasks(1);
    assertThat(a.frames).isEqualTo(1 + Turns.FRAMES_MAX);
  }

  @Test
  void peerInDebt_hasOneFrameATurn_whateverItBrings() {
    Peer bad = gatherer();
    bad.added = 0;
    bad.sends(100);
    lane.runUntilIdle();
    assertThat(bad.account.isInDebt()).isTrue();
    int before = bad.frames;
    bad.sends(5);
    lane.runTasks(1);
    assertThat(bad.frames).isEqualTo(before + 1);
  }

  /**
   * Regression test: a timeout that ran before the already queued response repeated the request,
   * which caused more work for the peer.
   */
  @Test
  void whatIsDueInTime_comesBehindWhatThePeerHasSaid() {
    Peer a = honest("a", 1).sends(3);
    a.inbox.runBehind(() -> log.add("due"));
    a.sends(1);
    lane.runUntilIdle();
    assertThat(log).containsExactly("a", "a", "a", "due", "a");
  }

  @Test
  void peersThatCostTheSame_takeTurns_whoeverSentMoreBefore() {
    honest("a", 1).sends(6);
    honest("b", 1).sends(3);
    lane.runUntilIdle();
    assertThat(log).startsWith("a", "b", "a", "b", "a", "b").hasSize(9);
  }

  @Test
  void moreWhoWaitThanAreCompared_allHaveATurn_beforeAnyHasAThird() {
    List<Peer> many =
        IntStream.range(0, 5 * Turns.COMPARED_MAX)
            .mapToObj(i -> honest("a" + i, 1).sends(4))
            .toList();

    lane.runTasks(2 * many.size());

    assertThat(many).allSatisfy(peer -> assertThat(peer.frames).isBetween(1, 2));
  }

  @Test
  void manyInDebt_keepNobodyWaitingBehindThem() {
    List<Peer> bad =
        IntStream.range(0, 3 * Turns.COMPARED_MAX)
            .mapToObj(i -> flooder("bad" + i, 100).sends(1))
            .toList();
    lane.runUntilIdle();
    bad.forEach(peer -> peer.sends(10));
    Peer good = honest("good", 1).sends(10);

    lane.runTasks(12);

    assertThat(good.frames).isEqualTo(10);
  }

  /** With many peers, the other peers are never all inactive. */
  @Test
  void peerInDebt_inACrowd_hasTheTimeThatOthersLeave() {
    List<Peer> crowd =
        IntStream.rangeClosed(0, Turns.FEW_MAX).mapToObj(i -> honest("a" + i, 1)).toList();
    Peer unlucky = flooder("unlucky", 50).sends(1);
    lane.runUntilIdle();
    assertThat(unlucky.account.isInDebt()).isTrue();

    unlucky.sends(5);
    crowd.get(0).sends(5);
    lane.runUntilIdle();

    assertThat(unlucky.frames).isEqualTo(6);
  }

  @Test
  void manyInDebt_inABusyCrowd_haveHalfOfTheTime() {
    List<Peer> crowd =
        IntStream.rangeClosed(0, Turns.FEW_MAX).mapToObj(i -> honest("a" + i, 101)).toList();
    List<Peer> unlucky =
        IntStream.range(0, 40).mapToObj(i -> flooder("unlucky" + i, 100).sends(1)).toList();
    lane.runUntilIdle();
    unlucky.forEach(peer -> peer.sends(10));
    Peer busy = crowd.get(0).sends(100);

    lane.runTasks(40);

    assertThat(busy.frames).isBetween(19, 22);
  }

  @Test
  void peerWithOneLongTurn_inABusyCrowd_soonHasTheNext() {
    List<Peer> crowd =
        IntStream.rangeClosed(0, Turns.FEW_MAX).mapToObj(i -> honest("a" + i, 1)).toList();
    Peer unlucky = honest("unlucky", 1_000).sends(2);
    crowd.get(0).sends(1_000);

    lane.runTasks(20);

    assertThat(unlucky.frames).isEqualTo(2);
  }

  @Test
  void peerInDebtWithLongTurns_inABusyCrowd_restsForAMoment() {
    List<Peer> crowd =
        IntStream.rangeClosed(0, Turns.FEW_MAX).mapToObj(i -> honest("a" + i, 10)).toList();
    Peer unlucky = flooder("unlucky", 1_000).sends(3);
    crowd.get(0).sends(1_000);

    lane.runTasks(2 * Turns.REST_TIMES);

    assertThat(unlucky.frames).isEqualTo(3);
  }

  @Test
  void peerWhoseFramesCostMore_hasFewerTurns() {
    Peer cheap = honest("cheap", 1).sends(100);
    Peer dear = honest("dear", 10).sends(100);
    lane.runTasks(50);
    assertThat(dear.frames).isBetween(4, 6);
    assertThat(cheap.frames).isEqualTo(50 - dear.frames);
  }

  @Test
  void peerThatHadNothing_doesNotHaveItsTimeLater() {
    Peer early = honest("early", 1).sends(1_000);
    lane.runTasks(500);
    Peer late = honest("late", 1).sends(1_000);
    lane.runTasks(100);
    assertThat(late.frames).isBetween(49, 51);
    assertThat(early.frames).isBetween(549, 551);
  }

  @Test
  void peersWhoBringNothing_haveASmallPartOfTheTimeInAll() {
    Random chance = new Random(7);
    List<Peer> flooders = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      flooders.add(flooder("f" + i, 1 + chance.nextInt(3)).sends(5_000));
    }
    Peer good = honest("good", 2).sends(5_000);
    lane.runTasks(4_000);
    long wasted = flooders.stream().mapToLong(peer -> peer.nanos).sum();
    long owedFreely = flooders.size() * PeerAccount.DEBT_FREE;
    assertThat((double) (wasted - owedFreely)).isLessThan(0.06 * (good.nanos + wasted));
    assertThat(flooders).allMatch(peer -> peer.frames > 0);
  }

  @Test
  void betweenTwoFramesOfAnHonestPeer_peersInDebtRest_butNotForEver() {
    Peer bad = flooder("bad", 8).sends(3);
    lane.runUntilIdle();
    bad.sends(100);
    Peer good = honest("good", 1);
    long before = bad.nanos;
    for (int i = 0; i < 200; i++) {
      good.sends(1);
      lane.runUntilIdle();
      lane.advance(Duration.ofMillis(5));
    }
    assertThat(good.frames).isEqualTo(200);
    assertThat(bad.nanos - before).isPositive().isLessThan(lane.nanos() / 20);
    lane.advance(Duration.ofSeconds(2));
    assertThat(bad.frames).isEqualTo(103);
  }

  @Test
  void peerInDebtAlone_isServedWithoutRest() {
    Peer bad = flooder("bad", 8).sends(100);
    lane.runUntilIdle();
    assertThat(bad.frames).isEqualTo(100);
  }

  @Test
  void peerThatComesIntoDebtAlone_doesNotWaitForItself() {
    Peer bad = flooder("bad", 1).sends(100);
    long before = lane.nanos();
    lane.runUntilIdle();
    assertThat(bad.frames).isEqualTo(100);
    assertThat(lane.nanos() - before).isEqualTo(bad.nanos);
  }

  @Test
  void peerInDebt_comesOutOfIt_byWhatItBrings() {
    Peer peer = flooder("peer", 3).sends(20);
    lane.runUntilIdle();
    assertThat(peer.account.isInDebt()).isTrue();
    TurnResult gain = new TurnResult();
    gain.delivered(1, 1);
    for (int i = 0; i < 20; i++) {
      peer.account.charge(1_000_000, gain);
    }
    assertThat(peer.account.isInDebt()).isFalse();
  }

  @Test
  void peerThatComesOutOfDebt_doesNotHaveTheTimeThatItRested() {
    Peer peer = flooder("peer", 8).sends(2);
    lane.runUntilIdle();
    peer.sends(1_000);
    Peer other = honest("other", 1).sends(1_000);
    lane.runTasks(500);
    TurnResult gain = new TurnResult();
    gain.delivered(1, 1);
    for (int i = 0; i < 100; i++) {
      peer.account.charge(0, gain);
    }
    peer.added = 1;
    int before = peer.frames;
    other.sends(1_000);
    lane.runTasks(20);
    assertThat(peer.frames - before).isLessThan(5);
  }

  @Test
  void peerThatComesOutOfDebt_doesNotOweTheTimeThatItHadAlone() {
    Peer peer = flooder("peer", 8).sends(1_000);
    lane.runUntilIdle();
    Peer other = honest("other", 1).sends(20_000);
    peer.sends(1_000);
    lane.runTasks(10);
    TurnResult gain = new TurnResult();
    gain.delivered(1, 1);
    while (peer.account.isInDebt()) {
      peer.account.charge(0, gain);
    }
    peer.added = 1;
    int before = peer.frames;
    lane.runTasks(900);
    assertThat(peer.frames - before)
        .as("of 900 time slices, each eight times as long")
        .isBetween(80, 120);
    assertThat(other.frames).isPositive();
  }

  @Test
  void eventsOfAConnection_keepTheirOrder_andWaitUntilItIsKnown() {
    Peer peer = new Peer("p", Duration.ofMillis(1), 1);
    peer.inbox.frame(new byte[1]);
    peer.inbox.writable();
    peer.inbox.frame(new byte[1]);
    peer.inbox.closed("gone");
    lane.runUntilIdle();
    assertThat(log).isEmpty();
    peer.connect();
    lane.runUntilIdle();
    assertThat(log).containsExactly("p", "p writable", "p", "p closed");
  }

  @Test
  void connectionThatWasEndedHere_isNotHeardAnyMore() {
    Peer peer = honest("p", 1).sends(3);
    lane.runTasks(1);
    peer.inbox.discard();
    peer.sends(3);
    peer.inbox.closed("closed here");
    lane.runUntilIdle();
    assertThat(log).containsExactly("p", "p closed");
  }

  @Test
  void whatAPeerInDebtLeavesBehind_isDropped_whileOthersAreServed() {
    Peer bad = flooder("bad", 8).sends(3);
    lane.runUntilIdle();
    log.clear();
    honest("good", 1).sends(1);
    bad.sends(50);
    bad.inbox.closed("gone");
    lane.runUntilIdle();
    assertThat(log).containsExactlyInAnyOrder("bad closed", "good");
  }

  @Test
  void whoComesBack_owesWhatItOwed() {
    Peer bad = flooder("bad", 8).sends(3);
    bad.inbox.closed("gone");
    lane.runUntilIdle();
    Peer again = flooder("bad", 8);
    assertThat(again.account).isSameAs(bad.account);
    assertThat(again.account.isInDebt()).isTrue();
  }

  @Test
  void eventThatThrows_doesNotStopTheOthers() {
    Peer peer = honest("p", 1);
    Inbox broken = new Inbox(turns, new Wire(peer.id));
    broken.begin();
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
              public TurnResult turnResult() {
                return new TurnResult();
              }
            });
    broken.frame(new byte[1]);
    peer.sends(2);
    assertThatThrownBy(lane::runUntilIdle)
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("broken");
    lane.runUntilIdle();
    assertThat(log).containsExactly("p", "p");
  }
}
