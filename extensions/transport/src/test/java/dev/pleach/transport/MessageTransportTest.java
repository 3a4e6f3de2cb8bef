package dev.pleach.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.PeerId;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the transport in virtual time, with a faulty broker and with restarts. */
class MessageTransportTest {
  private final SimulatedBroker broker = new SimulatedBroker(1);
  private final RecordingPeer alice = broker.start(1);
  private final RecordingPeer bob = broker.start(2);

  @Property(tries = 300, seed = "1")
  void simultaneousDials_faultyBroker_oneConnectionDeliversAllFrames(@ForAll long seed) {
    runWithFaults(seed);
  }

  @Test
  void simulation_sameSeed_sendsTheSameMessages() {
    assertThat(runWithFaults(7).toArray()).isEqualTo(runWithFaults(7).toArray());
  }

  private static List<byte[]> runWithFaults(long seed) {
    SimulatedBroker faulty = new SimulatedBroker(seed);
    faulty.faultRate = 0.1 * faulty.random.nextDouble();
    faulty.jitterMillis = faulty.random.nextInt(400);
    faulty.messageBytesMax = 256 << faulty.random.nextInt(8);
    faulty.deliversToAll = faulty.random.nextBoolean();
    RecordingPeer one = faulty.start(faulty.random.nextInt());
    RecordingPeer other = faulty.start(faulty.random.nextInt());
    var first = one.dial(other);
    faulty.advance(Duration.ofMillis(faulty.random.nextInt(faulty.jitterMillis + 1)));
    var second = other.dial(one);
    faulty.runSeconds(10);
    assertThat(first).isCompleted();
    assertThat(second).isCompleted();
    assertExchange(faulty, one, other, 4);
    assertThat(one.connections).hasSize(1);
    assertThat(other.connections).hasSize(1);
    assertThat(one.connection().isDialler()).isNotEqualTo(other.connection().isDialler());
    return faulty.messages;
  }

  /** Sends random frames in both directions, and returns their length in one direction. */
  private static int assertExchange(
      SimulatedBroker medium, RecordingPeer one, RecordingPeer other, int count) {
    one.frames.clear();
    other.frames.clear();
    byte[][] sent = new byte[count][];
    for (int i = 0; i < count; i++) {
      sent[i] = new byte[1 + medium.random.nextInt(SecureConnection.FRAME_BYTES_MAX)];
      medium.random.nextBytes(sent[i]);
      one.connection().send(sent[i]);
      other.connection().send(sent[i]);
    }
    medium.runUntil(
        () -> one.frames.size() + other.frames.size() >= 2 * count, Duration.ofMinutes(30));
    assertThat(Arrays.deepEquals(one.frames.toArray(), sent)).as("%s", one.closeReasons).isTrue();
    assertThat(Arrays.deepEquals(other.frames.toArray(), sent))
        .as("%s", other.closeReasons)
        .isTrue();
    return Arrays.stream(sent).mapToInt(frame -> frame.length).sum();
  }

  private void connect(RecordingPeer from, RecordingPeer to) {
    var dial = from.dial(to);
    broker.runSeconds(3);
    assertThat(dial).isCompleted();
  }

  private void assertDialFails(RecordingPeer from, RecordingPeer to, String message) {
    var dial = from.dial(to);
    broker.runSeconds(11);
    assertThat(dial).isDone();
    assertThatThrownBy(dial::join).hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(ints = {960, 11_520})
  void transfer_slowLink_usesMostOfTheCapacity(int bytesPerSecond) {
    broker.nanosPerByte = 1_000_000_000L / bytesPerSecond;
    connect(alice, bob);
    long start = broker.nanos();
    double idealNanos = assertExchange(broker, alice, bob, 40) * (double) broker.nanosPerByte;
    assertThat(idealNanos / (broker.nanos() - start)).isGreaterThan(0.75);
  }

  @Test
  void idleConnection_peerAnswers_staysOpen() {
    connect(alice, bob);
    broker.runSeconds(600);
    assertThat(broker.messages.size()).isLessThan(260);
    assertExchange(broker, alice, bob, 1);
  }

  @Test
  void replayedMessages_haveNoEffectAndDoNotPreventTheTimeout() {
    connect(alice, bob);
    assertExchange(broker, alice, bob, 1);
    List<byte[]> recorded = List.copyOf(broker.messages);
    broker.filter = message -> false;
    for (int i = 0; i < 8; i++) {
      recorded.forEach(broker::deliverToAll);
      broker.runSeconds(5);
    }
    assertThat(bob.frames).hasSize(1);
    assertThat(bob.connections).hasSize(1);
    assertThat(bob.closeReasons).containsExactly("the peer acknowledged nothing for 30000 ms");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void peerCrashes_dialsAfterRestart_replacesTheConnection(int number) {
    connect(alice, bob);
    broker.filter = message -> false;
    (number == 1 ? alice : bob).transport.close();
    broker.filter = message -> true;
    List<byte[]> earlier = List.copyOf(broker.messages);
    RecordingPeer survivor = number == 1 ? bob : alice;
    RecordingPeer restarted = broker.start(number);
    connect(restarted, survivor);
    earlier.forEach(broker::deliverToAll);
    assertExchange(broker, restarted, survivor, 2);
    assertThat(survivor.closeReasons).containsExactly("the peer has opened a new connection");
  }

  @Test
  void peerWithoutItsKey_isRejectedAndDoesNotAffectTheConnection() {
    connect(alice, bob);
    PeerId id = bob.transport.self();
    MessageCarrier.Receiver original = broker.receivers.get(id);
    RecordingPeer impostor = broker.start(SimulatedBroker.key(3).withClaimedPublicKey(id.key()));
    assertDialFails(impostor, alice, "did not accept");
    assertDialFails(broker.start(4), impostor, "does not have the key of " + id);
    broker.receivers.put(id, original);
    assertExchange(broker, alice, bob, 1);
  }

  @Test
  void brokerRestarts_carrierIsReopenedAndTheConnectionContinues() {
    connect(alice, bob);
    broker.isAvailable = false;
    broker.receivers.values().forEach(receiver -> receiver.fail(new IOException("reset")));
    assertDialFails(broker.start(3), alice, "the broker is down");
    broker.isAvailable = true;
    assertExchange(broker, alice, bob, 2);
    assertThat(alice.networkChanges).isEqualTo(1);
  }

  @Test
  void blockedSender_consumptionReportIsLost_becomesWritable() {
    connect(alice, bob);
    bob.isConsuming = false;
    IntStream.range(0, 70).forEach(i -> alice.connection().send(new byte[16_384]));
    broker.runSeconds(60);
    assertThat(bob.frames).hasSize(64);
    assertThat(alice.writableCount).isZero();
    broker.filter = message -> false;
    bob.isConsuming = true;
    bob.connection().consumed(64 * 16_384);
    broker.runSeconds(1);
    broker.filter = message -> true;
    broker.runSeconds(3);
    assertThat(bob.frames).hasSize(70);
    assertThat(alice.writableCount).isEqualTo(1);
  }

  @Test
  void close_directlyAfterSend_deliversTheFrame() {
    connect(alice, bob);
    alice.connection().send(new byte[3_000]);
    alice.connection().close("done");
    broker.runSeconds(1);
    assertThat(bob.frames).hasSize(1);
    assertThat(bob.closeReasons).containsExactly("the peer closed the connection");
  }

  @Test
  void setOnline_false_closesTheCarrierUntilTheTransportIsOnline() {
    connect(alice, bob);
    alice.transport.setOnline(false);
    assertDialFails(alice, bob, "offline");
    assertThat(broker.receivers).doesNotContainKey(alice.transport.self());
    assertThat(broker.pendingDelays()).isEmpty();
    alice.transport.setOnline(true);
    connect(bob, alice);
  }

  @Test
  void setOnline_trueDuringBackoff_reopensTheCarrierAtOnce() {
    broker.runSeconds(1);
    broker.isAvailable = false;
    broker.receivers.get(alice.transport.self()).fail(new IOException("reset"));
    broker.runSeconds(60);
    broker.isAvailable = true;

    alice.transport.setOnline(true);
    broker.advance(Duration.ofMillis(1));

    MessageCarrier.Receiver reopened = broker.receivers.get(alice.transport.self());
    assertThat(reopened).isNotNull();
    alice.transport.setOnline(true);
    broker.runSeconds(60);
    assertThat(broker.receivers.get(alice.transport.self())).isSameAs(reopened);
  }

  @Test
  void invalidMessages_areIgnored() {
    connect(alice, bob);
    for (byte[] valid : List.copyOf(broker.messages)) {
      for (int i = 0; i < valid.length; i++) {
        byte[] modified = valid.clone();
        modified[i] ^= (byte) 0x80;
        broker.deliverToAll(modified);
        broker.deliverToAll(Arrays.copyOf(valid, i));
      }
      broker.deliverToAll(Arrays.copyOf(valid, 70_000));
    }
    assertExchange(broker, alice, bob, 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {300, 16_384})
  void transfer_differentMessageLimits_usesTheSmallerLimit(int limit) {
    broker.messageBytesMax = limit;
    RecordingPeer carol = broker.start(3);
    var dial = carol.dial(alice);
    broker.runUntil(dial::isDone, Duration.ofSeconds(3));

    assertExchange(broker, carol, alice, 4);

    assertThat(broker.messages.stream().mapToInt(message -> message.length).max())
        .hasValue(Math.min(limit, 1_024));
  }

  @Test
  void transfer_carrierDropsLongMessages_namesTheSetting() {
    broker.filter = message -> message.length <= 800;
    connect(alice, bob);

    alice.connection().send(new byte[10_000]);
    broker.runSeconds(31);

    assertThat(alice.closeReasons)
        .singleElement()
        .asString()
        .contains("drops messages of 1024 bytes", "messageBytesMax");
  }

  @Test
  void transfer_carrierDropsAllMessages_doesNotBlameTheLength() {
    connect(alice, bob);
    broker.filter = message -> false;

    alice.connection().send(new byte[10_000]);
    broker.runSeconds(31);

    assertThat(alice.closeReasons).containsExactly("the peer acknowledged nothing for 30000 ms");
  }
}
