package dev.pleach.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.SigningKey;
import dev.pleach.transport.noise.NoiseException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits on the input of peers and on the arguments of the application. */
@Tag("long")
class LimitsTest {
  private static final SigningKey KEY = SimulatedBroker.key(0);

  private final SimulatedBroker broker = new SimulatedBroker(1);
  private final RecordingPeer server = broker.start(1);

  private Handshake sendHello() {
    Handshake handshake =
        Handshake.initiate(KEY, server.transport.self(), broker.random::nextBytes);
    broker.deliverToAll(handshake.firstPacket().encode());
    return handshake;
  }

  /** Completes the handshake that the server has answered first. */
  private PacketCipher confirm(Handshake handshake) throws NoiseException {
    broker.runSeconds(1);
    var confirmation = handshake.readReply(Packet.decode(broker.messages.get(0)).orElseThrow());
    broker.deliverToAll(confirmation.packet().encode());
    broker.runSeconds(1);
    return confirmation.cipher();
  }

  private void sendFrame(PacketCipher cipher, long sequence, int length) {
    byte[] segment = ByteBuffer.allocate(3 + length).putChar((char) length).array();
    Acknowledgement nothing = new Acknowledgement(-1, 0, 0, 0);
    // The decoder reports an empty frame when the next byte arrives.
    byte[] sent = length == 0 ? segment : Arrays.copyOf(segment, 2 + length);
    broker.deliverToAll(cipher.encrypt(nothing, sequence, sent).encode());
    broker.advance(Duration.ofMillis(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, SecureConnection.FRAME_BYTES_MAX + 1})
  void frame_invalidLength_closesTheConnection(int length) throws NoiseException {
    sendFrame(confirm(sendHello()), 0, length);
    assertThat(server.closeReasons)
        .containsExactly("the peer sent a frame of " + length + " bytes");
  }

  @Test
  void frames_aboveTheFlowControlLimit_closeTheConnection() throws NoiseException {
    server.isConsuming = false;
    PacketCipher cipher = confirm(sendHello());
    IntStream.range(0, 70).forEach(i -> sendFrame(cipher, i, 16_384));
    assertThat(server.frames).hasSize(64);
    assertThat(server.closeReasons).containsExactly("the peer ignored flow control");
  }

  @Test
  void segments_outsideTheWindow_areDropped() throws NoiseException {
    PacketCipher cipher = confirm(sendHello());
    IntStream.rangeClosed(0, 100).forEach(i -> sendFrame(cipher, 100 - i, 1));
    assertThat(server.frames).hasSize(SendWindow.SEGMENTS_MAX);
  }

  @Test
  void inboundQueue_full_dropsMessages() {
    for (int i = 0; i < CarrierDriver.QUEUE_BYTES_MAX / 256; i++) {
      broker.deliverToAll(new byte[Packet.HEADER_BYTES]);
    }
    sendHello();
    broker.runSeconds(1);
    sendHello();
    broker.runSeconds(1);
    assertThat(broker.messages).hasSize(1);
  }

  @Test
  void handshake_olderThanTheDialTimeout_isRejected() throws NoiseException {
    Handshake handshake = sendHello();
    broker.runSeconds(10);
    confirm(handshake);
    assertThat(server.connections).isEmpty();
  }

  @Test
  void handshakes_aboveTheLimits_areIgnoredOrEvicted() throws NoiseException {
    Handshake oldest = sendHello();
    for (int second = 1; second <= 6; second++) {
      IntStream.rangeClosed(0, InboundHandshakes.PER_SECOND_MAX).forEach(i -> sendHello());
      broker.runSeconds(1);
      assertThat(broker.messages.size()).isEqualTo(second * InboundHandshakes.PER_SECOND_MAX);
    }
    confirm(oldest);
    assertThat(server.connections).isEmpty();
  }

  @Test
  void connections_aboveTheLimit_areNotAccepted() {
    for (int i = 0; i <= Endpoint.CONNECTIONS_MAX; i++) {
      var _ = broker.start(2 + i).dial(server);
      broker.advance(Duration.ofMillis(5));
    }
    broker.runSeconds(2);
    assertThat(server.connections).hasSize(Endpoint.CONNECTIONS_MAX);
  }

  @Test
  void arguments_outOfRange_areRejected() {
    broker.messageBytesMax = 255;
    assertThatThrownBy(() -> broker.start(2)).hasMessageContaining("got 255");
    MessageCarrier carrier =
        StreamCarrier.of(
            () -> {
              throw new IOException("unavailable");
            });
    assertThatThrownBy(() -> MessageTransport.over("a/b", KEY, carrier))
        .hasMessageContaining("'a/b'");
    assertThatThrownBy(() -> MessageTransportOptions.defaults().withIdleTimeout(Duration.ZERO))
        .hasMessageContaining("idleTimeout");
  }
}
