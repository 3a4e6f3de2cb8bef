package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.webrtc.internal.room.DataChannelTransport;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that listeners run on the thread of the native library, and that senders never have to wait
 * for them.
 */
@Timeout(120)
@Tag("integration")
class NativeThreadTest {
  private static final int FRAMES = 3_000;

  private final FakeSignallingServer hub = new FakeSignallingServer();
  private final Object lock = new Object();
  private final Semaphore echoed = new Semaphore(0);
  private final Set<String> threads = ConcurrentHashMap.newKeySet();
  private DataChannelTransport alice;
  private DataChannelTransport bob;
  private volatile Connection sender;

  @BeforeEach
  void connect() {
    WebRtcAssumptions.assumeAvailable();
    alice = transport(1);
    bob = transport(2);
    alice.start(
        connection -> {
          sender = connection;
          return listener(connection, false);
        });
    bob.start(connection -> listener(connection, true));
    alice.dial(bob.listenAddresses().get(0)).toCompletableFuture().join();
  }

  @AfterEach
  void close() {
    if (bob != null) {
      alice.close();
      bob.close();
    }
  }

  private DataChannelTransport transport(int number) {
    return RecordingPeer.transport(
        RecordingPeer.key(number),
        WebRtcOptions.defaults().withListen(new PeerAddress("/pleach-room/native-thread")),
        List.of(hub),
        fault -> {});
  }

  private ConnectionListener listener(Connection connection, boolean answers) {
    return new ConnectionListener() {
      @Override
      public void frame(byte[] frame) {
        threads.add(Thread.currentThread().getName());
        synchronized (lock) {
          connection.consumed(frame.length);
          if (answers) {
            connection.send(frame);
          } else {
            echoed.release();
          }
        }
      }

      @Override
      public void writable() {}

      @Override
      public void closed(String reason) {}
    };
  }

  @Test
  void send_holdingLockThatListenerNeeds_doesNotDeadlock() throws InterruptedException {
    for (int i = 0; i < FRAMES; i++) {
      synchronized (lock) {
        sender.send(new byte[64]);
      }
    }
    assertThat(echoed.tryAcquire(FRAMES, 60, TimeUnit.SECONDS)).isTrue();
  }

  /**
   * The first frame blocks the thread of the library briefly, and the second frame blocks its
   * listener indefinitely.
   */
  @Test
  void slowListener_delaysOnlyItsOwnPeer() throws InterruptedException {
    Semaphore slow = new Semaphore(0);
    Semaphore never = new Semaphore(0);
    Semaphore began = new Semaphore(0);
    DataChannelTransport carol = transport(3);
    DataChannelTransport dave = transport(4);
    try {
      Connection[] sender = new Connection[1];
      carol.start(connection -> listener(sender[0] = connection, false));
      dave.start(
          connection ->
              new ConnectionListener() {
                @Override
                public void frame(byte[] frame) {
                  began.release();
                  try {
                    boolean _ =
                        frame.length == 1
                            ? slow.tryAcquire(100, TimeUnit.MILLISECONDS)
                            : never.tryAcquire(60, TimeUnit.SECONDS);
                  } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                  }
                }

                @Override
                public void writable() {}

                @Override
                public void closed(String reason) {}
              });
      carol.dial(dave.listenAddresses().get(0)).toCompletableFuture().join();
      sender[0].send(new byte[1]);
      sender[0].send(new byte[2]);
      assertThat(began.tryAcquire(2, 60, TimeUnit.SECONDS)).isTrue();
      this.sender.send(new byte[64]);
      assertThat(echoed.tryAcquire(30, TimeUnit.SECONDS)).as("other peers make progress").isTrue();
    } finally {
      never.release();
      carol.close();
      dave.close();
    }
  }

  @Test
  void replyToSingleFrame_isSentWithoutThreadSwitch() throws InterruptedException {
    for (int i = 0; i < 100; i++) {
      sender.send(new byte[64]);
      assertThat(echoed.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
    }
    assertThat(threads).anyMatch(name -> !name.startsWith("pleach"));
  }
}
