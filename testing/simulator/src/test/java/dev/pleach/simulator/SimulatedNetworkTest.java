package dev.pleach.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.TransportException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the timing, fault injection and flow control of {@link SimulatedNetwork}. */
class SimulatedNetworkTest {
  private static final Duration RTT = Duration.ofMillis(100);

  private final Timeline timeline = new Timeline();
  private final SimulatedNetwork network =
      new SimulatedNetwork(timeline, SeededRandom.of(5), NetworkConditions.ideal(RTT));
  private final RecordingPeer alice = new RecordingPeer(1);
  private final RecordingPeer bob = new RecordingPeer(2);

  /** A peer that records the events that it receives. */
  private final class RecordingPeer implements ConnectionListener {
    private final PeerId id;
    private final List<String> events = new ArrayList<>();
    private SimulatedTransport transport;
    private Connection connection;
    private int connected;
    private boolean consumes = true;

    RecordingPeer(int seed) {
      id = SimulatedKeys.draw(SeededRandom.of(seed)).peer();
    }

    void start() {
      transport = network.transport(id);
      transport.start(
          opened -> {
            connection = opened;
            connected++;
            recordEvent("up");
            return this;
          });
    }

    private void recordEvent(String event) {
      events.add(event + "@" + timeline.elapsed().toMillis());
    }

    CompletableFuture<PeerId> dial(RecordingPeer other) {
      return transport.dial(SimulatedNetwork.addressOf(other.id)).toCompletableFuture();
    }

    @Override
    public void frame(byte[] frame) {
      recordEvent(Integer.toString(frame[0]));
      if (consumes) {
        connection.consumed(frame.length);
      }
    }

    @Override
    public void writable() {
      recordEvent("writable");
    }

    @Override
    public void closed(String reason) {
      recordEvent("closed");
    }
  }

  private void connect() {
    alice.start();
    bob.start();
    CompletableFuture<PeerId> dial = alice.dial(bob);
    timeline.runFor(Duration.ofMillis(150));
    assertThat(dial).isCompletedWithValue(bob.id);
    alice.events.clear();
    bob.events.clear();
  }

  private void send(RecordingPeer from, int... numbers) {
    for (int number : numbers) {
      from.connection.send(new byte[] {(byte) number});
    }
  }

  @Test
  void dial_takesOneRoundTripForDiallerAndOneAndAHalfForAcceptor() {
    alice.start();
    bob.start();
    CompletableFuture<PeerId> dial = alice.dial(bob);
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(dial).isCompleted();
    assertThat(alice.events).containsExactly("up@100");
    assertThat(bob.events).containsExactly("up@150");
    assertThat(alice.connection.isDialler()).isTrue();
    assertThat(bob.connection.isDialler()).isFalse();
  }

  @Test
  void frames_arriveInOrderAfterTheLatency() {
    connect();
    send(alice, 1, 2, 3);
    timeline.runFor(RTT);
    assertThat(bob.events).containsExactly("1@200", "2@200", "3@200");
    assertThat(network.traffic(alice.id, bob.id)).isEqualTo(new Traffic(3, 6));
  }

  /**
   * Regardless of which peer dials first, an end may have the losing connection open until the end
   * learns of the winning connection.
   */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void bothDial_oneConnectionRemains(boolean isAliceFirst) {
    alice.start();
    bob.start();
    RecordingPeer first = isAliceFirst ? alice : bob;
    RecordingPeer second = isAliceFirst ? bob : alice;
    CompletableFuture<PeerId> one = first.dial(second);
    CompletableFuture<PeerId> other = second.dial(first);
    timeline.runFor(Duration.ofSeconds(30));
    assertThat(one).isCompletedWithValue(second.id);
    assertThat(other).isCompletedWithValue(first.id);
    for (RecordingPeer peer : List.of(alice, bob)) {
      long ended = peer.events.stream().filter(event -> event.startsWith("closed")).count();
      assertThat(peer.connected - ended).isEqualTo(1);
    }
    assertThat(network.isConnected(alice.id, bob.id)).isTrue();
    assertThat(alice.connection.isDialler()).isNotEqualTo(bob.connection.isDialler());
  }

  @Test
  void cut_withDelay_otherEndStaysOpenUntilNotified() {
    connect();
    network.cut(bob.id, alice.id, Duration.ofSeconds(2));
    CompletableFuture<PeerId> redial = alice.dial(bob);
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(redial).isCompletedWithValue(bob.id);
    assertThat(alice.events).isEmpty();
    timeline.runFor(Duration.ofSeconds(2));
    assertThat(bob.events).containsExactly("closed@150");
    assertThat(alice.events).containsExactly("closed@2150");
  }

  @Test
  void dial_noListener_fails() {
    alice.start();
    CompletableFuture<PeerId> dial = alice.dial(bob);
    timeline.runFor(Duration.ofSeconds(1));
    assertThatThrownBy(dial::join).hasCauseInstanceOf(TransportException.class);
  }

  @Test
  void bandwidth_delaysFramesOneAfterTheOther() {
    network.setConditions(network.conditions().withBytesPerSecond(20));
    connect();
    send(alice, 1, 2);
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(bob.events).containsExactly("1@300", "2@400"); // 2 bytes each, with the prefix
  }

  @Test
  void lossDuplicationReordering_occurAtConfiguredRates() {
    connect();
    network.setConditions(
        network
            .conditions()
            .withLoss(0.2)
            .withDuplication(0.1)
            .withReordering(0.3, Duration.ofMillis(10)));
    for (int i = 0; i < 1_000; i++) {
      send(alice, 1);
    }
    timeline.runFor(Duration.ofSeconds(1));
    Faults faults = network.faults();
    assertThat(faults.lost()).isBetween(150L, 250L);
    assertThat(faults.duplicated()).isBetween(50L, 120L);
    assertThat(faults.reordered()).isBetween(180L, 300L);
    assertThat((long) bob.events.size()).isEqualTo(1_000 - faults.lost() + faults.duplicated());
  }

  @Test
  void partition_dropsFramesAndClosesConnectionAfterTimeout() {
    connect();
    network.separate(alice.id, bob.id);
    send(alice, 1);
    timeline.runFor(SimulatedNetwork.SILENCE_MAX.plusMillis(1));
    assertThat(bob.events).containsExactly("closed@15150");
    assertThat(alice.events).containsExactly("closed@15150");
    network.heal();
    CompletableFuture<PeerId> again = bob.dial(alice);
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(again).isCompleted();
  }

  @Test
  void shortPartition_connectionStaysOpen() {
    connect();
    network.separate(alice.id, bob.id);
    timeline.runFor(Duration.ofSeconds(5));
    network.heal();
    send(alice, 1);
    timeline.runFor(Duration.ofSeconds(60));
    assertThat(bob.events).containsExactly("1@5200");
  }

  @Test
  void cut_closesBothEndsAndDropsFramesInFlight() {
    connect();
    send(alice, 1);
    network.cut(alice.id, bob.id);
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(bob.events).containsExactly("closed@150");
    assertThat(alice.events).containsExactly("closed@150");
  }

  @Test
  void close_deliversFramesAlreadySent() {
    connect();
    send(alice, 1);
    alice.connection.close("enough");
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(bob.events).containsExactly("1@200", "closed@200");
    assertThat(alice.events).containsExactly("closed@150");
  }

  @Test
  void crash_notifiesOnlyTheRemoteEnd() {
    connect();
    alice.transport.crash();
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(alice.events).isEmpty();
    assertThat(bob.events).containsExactly("closed@200");
    alice.start();
    CompletableFuture<PeerId> again = alice.dial(bob);
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(again).isCompleted();
  }

  @Test
  void window_blocksUntilTheReceiverHasConsumed() {
    network.setConditions(network.conditions().withWindowBytes(1));
    connect();
    bob.consumes = false;
    assertThat(alice.connection.send(new byte[] {1})).isTrue();
    assertThat(alice.connection.send(new byte[] {2})).isFalse();
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(bob.events).containsExactly("1@200");
    bob.connection.consumed(1);
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(alice.events).containsExactly("writable@1200");
    assertThat(bob.events).containsExactly("1@200", "2@1250");
  }

  @Test
  void window_lostFramesReleaseTheirBytes() {
    connect();
    network.setConditions(network.conditions().withWindowBytes(10).withLoss(0.5));
    for (int i = 0; i < 1_000; i++) {
      send(alice, 1);
    }
    timeline.runFor(Duration.ofMinutes(1));
    assertThat(network.traffic(alice.id, bob.id).frames()).isEqualTo(1_000);
  }

  @Test
  void send_ignoringBackPressure_closesConnection() {
    network.setConditions(network.conditions().withWindowBytes(1));
    connect();
    for (int i = 0; i < 100; i++) {
      alice.connection.send(new byte[SimulatedConnection.FRAME_BYTES_MAX]);
    }
    timeline.runFor(Duration.ofSeconds(1));
    assertThat(alice.events).contains("closed@150");
  }
}
