package dev.pleach.mvds;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.port.PeerId;
import dev.pleach.testkit.time.VirtualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the traffic overhead between peers that are rarely online. Each peer is online a tenth of
 * the time, for a few minutes at a time and independently of the others, and writes to the group
 * whether or not it is online. The traffic is compared with the minimum on a reliable network: each
 * message once to each peer, plus one acknowledgement.
 */
@Tag("long")
@Tag("extended")
class RarelyOnlineTest {
  private static final double ONLINE_MINUTES = 3;
  private static final double OFFLINE_MINUTES = 27;
  private static final int MESSAGES = 300;
  private static final int ACK_BYTES = 36;

  private final Random random = new Random(1);
  private final VirtualScheduler time = VirtualPeer.newScheduler();
  private final VirtualNetwork network = new VirtualNetwork(time);
  private final List<VirtualPeer> peers = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({"2, 100, 1.1", "2, 10000, 1.1", "4, 100, 1.5", "4, 10000, 1.1"})
  void traffic_rarelyOnlinePeers_staysCloseToMinimum(int count, int bodyBytes, double ratioMax) {
    IntStream.range(0, count).forEach(number -> peers.add(new VirtualPeer(time, network, number)));
    PeerId[] all = peers.stream().map(VirtualPeer::id).toArray(PeerId[]::new);
    for (VirtualPeer peer : peers) {
      peer.join(Order.CAUSAL, all);
      peers.stream()
          .filter(other -> other != peer)
          .forEach(other -> peer.messenger().dial(VirtualNetwork.address(other.id())));
      goOffline(peer);
    }
    for (int i = 0; i < MESSAGES; i++) {
      byte[] body = new byte[bodyBytes];
      random.nextBytes(body);
      time.advance(minutes(10));
      peers.get(random.nextInt(count)).group().send(body);
    }
    for (int days = 0; days < 60 && !isDone(); days++) {
      time.advance(Duration.ofDays(1));
    }

    long needed = 0;
    for (Message message : peers.get(0).received) {
      needed += (count - 1) * (long) (size(message) + ACK_BYTES);
    }
    for (VirtualPeer peer : peers) {
      assertThat(peer.received).hasSize(MESSAGES);
      assertThat(peer.group().unacknowledged()).isEmpty();
    }
    double ratio = network.bytes() / (double) needed;
    System.out.printf(
        Locale.ROOT,
        "%d peers, bodies of %d bytes: sent %d, needed %d, ratio %.3f%n",
        count,
        bodyBytes,
        network.bytes(),
        needed,
        ratio);
    assertThat(ratio).isLessThan(ratioMax);
  }

  private boolean isDone() {
    return peers.stream().allMatch(peer -> peer.group().unacknowledged().isEmpty());
  }

  /**
   * Returns the encoded size of a message in a payload: group, timestamp, body, parents and author.
   */
  private static int size(Message message) {
    int parents = 34 * message.parents().size();
    int metadata = parents == 0 ? 0 : fieldSize(parents);
    return fieldSize(
        fieldSize(32) + 12 + fieldSize(message.body().length) + metadata + fieldSize(96));
  }

  /** Returns the encoded size of a field: a three-byte tag, the length, and the content. */
  private static int fieldSize(int length) {
    return 3 + (length < 128 ? 1 : 2) + length;
  }

  private Duration minutes(double mean) {
    return Duration.ofMillis((long) (-Math.log(1 - random.nextDouble()) * mean * 60_000));
  }

  private void goOffline(VirtualPeer peer) {
    network.goOffline(peer.id());
    time.runAfter(minutes(OFFLINE_MINUTES), () -> goOnline(peer));
  }

  private void goOnline(VirtualPeer peer) {
    network.goOnline(peer.id());
    time.runAfter(minutes(ONLINE_MINUTES), () -> goOffline(peer));
  }
}
