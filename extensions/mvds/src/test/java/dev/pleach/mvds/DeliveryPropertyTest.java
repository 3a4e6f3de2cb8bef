package dev.pleach.mvds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.port.PeerId;
import dev.pleach.port.StoreException;
import dev.pleach.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Tests that every peer eventually receives every message exactly once and that all traffic then
 * stops. The scenarios lose and duplicate frames, break connections, crash peers and temporarily
 * remove members.
 */
@PropertyDefaults(tries = 150, shrinking = ShrinkingMode.OFF)
@Tag("long")
class DeliveryPropertyTest {
  private static final int STEPS = 60;

  @Property
  void randomFaults_everyPeerEventuallyReceivesEveryMessageOnce(
      @ForAll long seed, @ForAll Order order) {
    new Scenario(new Random(seed), order).run();
  }

  private static final class Scenario {
    private final Random random;
    private final Order order;
    private final VirtualScheduler time = VirtualPeer.newScheduler();
    private final VirtualNetwork network = new VirtualNetwork(time);
    private final List<VirtualPeer> peers = new ArrayList<>();
    private final Set<String> sent = new HashSet<>();
    private boolean areCrashesDisabled = true;

    Scenario(Random random, Order order) {
      this.random = random;
      this.order = order;
    }

    void run() {
      setUp();
      for (int step = 0; step < STEPS; step++) {
        step(step);
      }
      areCrashesDisabled = true;
      network.setDeliveryCount(frame -> 1);
      for (VirtualPeer peer : peers) {
        network.goOnline(peer.id());
        reopenIfStopped(peer);
        join(peer, peers);
      }
      time.advance(Duration.ofMinutes(30));

      peers.forEach(this::assertReceivedEverythingOnce);
      assertThat(time.isIdle()).isTrue();
    }

    private void setUp() {
      int count = 2 + random.nextInt(3);
      for (int i = 0; i < count; i++) {
        Random crashRandom = new Random(random.nextLong());
        CrashingStore store =
            new CrashingStore(
                () ->
                    areCrashesDisabled || crashRandom.nextInt(20) > 0
                        ? 0
                        : 1 + crashRandom.nextInt(2));
        peers.add(new VirtualPeer(time, network, random.nextLong(), store));
      }
      for (VirtualPeer peer : peers) {
        peer.join(order, peers.stream().map(VirtualPeer::id).toArray(PeerId[]::new));
      }
      peers.forEach(this::dialOthers);
      areCrashesDisabled = false;
      network.setDeliveryCount(frame -> random.nextInt(4) == 0 ? random.nextInt(3) : 1);
    }

    private void dialOthers(VirtualPeer peer) {
      for (VirtualPeer other : peers) {
        if (other != peer) {
          peer.messenger().dial(VirtualNetwork.address(other.id()));
        }
      }
    }

    private void step(int number) {
      VirtualPeer peer = peers.get(random.nextInt(peers.size()));
      switch (random.nextInt(8)) {
        case 0 -> network.goOffline(peer.id());
        case 1 -> network.goOnline(peer.id());
        case 2 -> {
          peer.close();
          reopenIfStopped(peer);
        }
        case 3 -> {
          reopenIfStopped(peer);
          join(peer, peers.stream().filter(other -> random.nextInt(3) > 0).toList());
        }
        default -> {
          reopenIfStopped(peer);
          send(peer, "message " + number, Mode.values()[random.nextInt(2)]);
        }
      }
      time.advance(Duration.ofMillis(random.nextInt(5) == 0 ? 20_000 : random.nextInt(400)));
    }

    private void reopenIfStopped(VirtualPeer peer) {
      try {
        peer.group().members();
      } catch (IllegalStateException e) {
        peer.open();
        dialOthers(peer);
      }
    }

    private void join(VirtualPeer peer, List<VirtualPeer> members) {
      Set<PeerId> ids = members.stream().map(VirtualPeer::id).collect(Collectors.toSet());
      try {
        peer.messenger().join(VirtualPeer.GROUP, ids, order);
      } catch (StoreException e) {
        // The messenger is reopened before its next operation.
      }
    }

    private void send(VirtualPeer peer, String text, Mode mode) {
      try {
        peer.group().send(VirtualPeer.bytes(text), mode);
        sent.add(text);
      } catch (StoreException e) {
        // The send was not confirmed, so the message may or may not be stored.
      }
    }

    private void assertReceivedEverythingOnce(VirtualPeer peer) {
      assertThat(peer.texts()).doesNotHaveDuplicates().containsAll(sent);
      assertThat(peer.texts()).containsExactlyInAnyOrderElementsOf(peers.get(0).texts());
      Set<Digest> before = new HashSet<>();
      long number = 1;
      for (Message message : peer.received) {
        assertThat(message.number()).isEqualTo(number++);
        if (order == Order.CAUSAL) {
          assertThat(before).containsAll(message.parents());
        }
        before.add(message.id());
      }
      assertThat(peer.group().unacknowledged()).isEmpty();
    }
  }
}
