package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the temporary ban of a peer that is disconnected for a protocol violation and then
 * reconnects.
 */
class PeerBanTest {
  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Transport mallory = network.transport(id(keys(2)));
  private final RecordingListener listener = new RecordingListener();
  private Replica replica;
  private Connection connection;

  /** Records the frames and close events that Mallory receives. */
  private final class RecordingListener implements ConnectionListener {
    private final List<byte[]> frames = new ArrayList<>();
    private int closeCount;

    @Override
    public void frame(byte[] frame) {
      frames.add(frame);
      connection.consumed(frame.length);
    }

    @Override
    public void writable() {}

    @Override
    public void closed(String reason) {
      closeCount++;
    }
  }

  private static KeyStore keys(int number) {
    return InMemKeyStore.create(new Random(number)::nextBytes);
  }

  private static PeerId id(KeyStore keys) {
    return new PeerId(keys.peerKey().publicKey());
  }

  @BeforeEach
  void open() {
    KeyStore keys = keys(1);
    replica =
        Replica.open(
            scheduler.ports(keys, 3, network.transport(id(keys))), ReplicaOptions.defaults());
    mallory.start(
        opened -> {
          connection = opened;
          return listener;
        });
  }

  @AfterEach
  void close() {
    scheduler.await(replica.closeAsync());
  }

  private void dial() {
    listener.frames.clear();
    var _ = mallory.dial(replica.listenAddresses().get(0));
    scheduler.runUntilIdle();
  }

  private void sendGarbage() {
    for (int i = 0; i < 3; i++) {
      connection.send(new byte[] {(byte) 0xff, 1, 2, 3});
    }
    scheduler.runUntilIdle();
  }

  @Test
  void reconnect_afterProtocolViolation_isAcceptedAfterIncreasingDelay() {
    int closeCount = 0;
    for (Duration wait : List.of(Duration.ofSeconds(1), Duration.ofSeconds(2))) {
      dial();
      assertThat(listener.frames).as("a handshake is sent").isNotEmpty();
      sendGarbage();
      assertThat(listener.closeCount).isEqualTo(closeCount + 1);
      scheduler.advance(wait.minusMillis(10));
      dial();
      assertThat(listener.frames).as("no handshake is sent").isEmpty();
      assertThat(listener.closeCount).isEqualTo(closeCount + 2);
      assertThat(scheduler.await(replica.status()).peers()).isEmpty();
      scheduler.advance(Duration.ofMillis(20));
      closeCount += 2;
    }
    dial();
    assertThat(listener.frames).isNotEmpty();
    assertThat(scheduler.await(replica.status()).peers()).hasSize(1);
  }

  @Test
  void reconnect_afterNormalClose_isAcceptedImmediately() {
    for (int i = 0; i < 5; i++) {
      dial();
      assertThat(listener.frames).isNotEmpty();
      connection.close("bye");
      scheduler.runUntilIdle();
    }
  }
}
