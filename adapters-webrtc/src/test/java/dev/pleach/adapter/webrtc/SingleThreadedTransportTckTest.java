package dev.pleach.adapter.webrtc;

import dev.pleach.adapter.webrtc.internal.eventloop.TransportLoop;
import dev.pleach.adapter.webrtc.internal.room.DataChannelTransport;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.TransportTck;
import java.net.URI;
import java.security.SecureRandom;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;

/**
 * Tests the transport contract under the conditions of a web page. Each transport and its listeners
 * run on one thread, without the native library or a network.
 */
@Tag("integration")
@Tag("extended")
class SingleThreadedTransportTckTest extends TransportTck {
  private final InMemSignallingServer server = new InMemSignallingServer();

  @Override
  protected Transport create(SigningKey key) {
    TransportLoop loop = new SingleThreadLoop();
    return DataChannelTransport.create(
        key,
        WebRtcOptions.defaults()
            .withServers(URI.create("ws://memory"))
            .withListen(new PeerAddress("/pleach-room/contract")),
        loop,
        new InMemPeerConnectionProvider(loop),
        server.sockets(loop),
        new SecureRandom()::nextBytes,
        System::nanoTime,
        fault -> {});
  }

  /** An event loop whose thread ends after being idle for a while. */
  private static final class SingleThreadLoop implements TransportLoop {
    private final ScheduledThreadPoolExecutor thread =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread created = new Thread(task, "page");
              created.setDaemon(true);
              return created;
            });

    SingleThreadLoop() {
      thread.setKeepAliveTime(1, TimeUnit.SECONDS);
      thread.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
      after(0, task);
    }

    @Override
    public void after(int millis, Runnable task) {
      var _ = thread.schedule(task, millis, TimeUnit.MILLISECONDS);
    }
  }
}
