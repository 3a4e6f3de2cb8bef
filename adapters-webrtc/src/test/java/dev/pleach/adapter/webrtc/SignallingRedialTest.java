package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.webrtc.internal.eventloop.TransportLoop;
import dev.pleach.adapter.webrtc.internal.room.DataChannelTransport;
import dev.pleach.adapter.webrtc.internal.signal.WebSocketFactory;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Transport;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that {@link Transport#setOnline} ends the backoff of a signalling server. */
class SignallingRedialTest {
  private final ManualLoop loop = new ManualLoop();
  private final List<WebSocketFactory.Listener> dials = new ArrayList<>();
  private final Transport transport =
      DataChannelTransport.create(
          SigningKey.ofSeed(new byte[32]),
          WebRtcOptions.defaults()
              .withServers(URI.create("ws://memory"))
              .withListen(new PeerAddress("/pleach-room/the-room")),
          loop,
          new InMemPeerConnectionProvider(loop),
          (server, listener) -> {
            dials.add(listener);
            return new SilentSocket();
          },
          bytes -> {},
          () -> 0,
          fault -> {});

  @BeforeEach
  void start() {
    transport.start(
        connection -> {
          throw new AssertionError("no peer exists");
        });
    loop.runTasks();
  }

  @Test
  void setOnline_duringBackoff_dialsOnceAndResetsTheDelay() {
    Timer first = failDial();
    first.task().run();
    Timer second = failDial();
    assertThat(second.millis()).isGreaterThan(first.millis());

    transport.setOnline(true);
    loop.runTasks();

    assertThat(dials).hasSize(3);
    assertThat(failDial().millis()).isEqualTo(first.millis());
    second.task().run();
    assertThat(dials).as("the dials after the replaced timer has expired").hasSize(3);
  }

  @Test
  void setOnline_socketIsOpen_opensNoSecondSocket() {
    transport.setOnline(true);
    loop.runTasks();

    assertThat(dials).hasSize(1);
  }

  /** Fails the latest dial, and returns the timer of the next dial. */
  private Timer failDial() {
    dials.get(dials.size() - 1).ended("refused");
    return loop.timers.get(loop.timers.size() - 1);
  }

  private record Timer(int millis, Runnable task) {}

  private static final class ManualLoop implements TransportLoop {
    final Queue<Runnable> tasks = new ArrayDeque<>();
    final List<Timer> timers = new ArrayList<>();

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public void after(int millis, Runnable task) {
      timers.add(new Timer(millis, task));
    }

    void runTasks() {
      while (!tasks.isEmpty()) {
        tasks.remove().run();
      }
    }
  }

  private static final class SilentSocket implements WebSocketFactory.Socket {
    @Override
    public void send(String text, Runnable onSent) {}

    @Override
    public void close() {}
  }
}
