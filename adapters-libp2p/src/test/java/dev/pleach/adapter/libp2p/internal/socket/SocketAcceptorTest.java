package dev.pleach.adapter.libp2p.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class SocketAcceptorTest {
  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  @Test
  void start_portInUse_throwsUntilTheOtherAcceptorHasClosed() throws IOException {
    SocketAcceptor current = SocketAcceptor.start(loopback(0), socket -> {});
    InetSocketAddress address = loopback(current.port());
    assertThatThrownBy(() -> SocketAcceptor.start(address, socket -> {}))
        .isInstanceOf(BindException.class);

    for (int i = 0; i < 50; i++) {
      current.close();
      current = SocketAcceptor.start(address, socket -> {});
    }
    current.close();
  }

  @Test
  void close_onAnInterruptedThread_awaitsTheAcceptingThreadAndKeepsTheFlag() throws Exception {
    for (int i = 0; i < 50; i++) {
      BlockingQueue<Thread> accepting = new LinkedBlockingQueue<>();
      SocketAcceptor acceptor =
          SocketAcceptor.start(loopback(0), socket -> accepting.add(Thread.currentThread()));
      new Socket(InetAddress.getLoopbackAddress(), acceptor.port()).close();
      Thread thread = accepting.take();

      Thread.currentThread().interrupt();
      acceptor.close();

      boolean isAlive = thread.isAlive();
      assertThat(Thread.interrupted()).isTrue();
      assertThat(isAlive).isFalse();
    }
  }

  @Test
  void accept_actionFailsOnce_closesThatSocketAndAcceptsTheNext() throws Exception {
    AtomicBoolean hasFailed = new AtomicBoolean();
    BlockingQueue<SocketChannel> accepted = new LinkedBlockingQueue<>();
    SocketAcceptor acceptor =
        SocketAcceptor.start(
            loopback(0),
            socket -> {
              if (!hasFailed.getAndSet(true)) {
                throw new IllegalStateException("too many open files");
              }
              accepted.add(socket);
            });
    try (Socket first = new Socket(InetAddress.getLoopbackAddress(), acceptor.port());
        Socket second = new Socket(InetAddress.getLoopbackAddress(), acceptor.port());
        SocketChannel served = accepted.take()) {
      assertThat(first.getInputStream().read()).isEqualTo(-1);
      assertThat(served.getRemoteAddress()).isEqualTo(second.getLocalSocketAddress());
    } finally {
      acceptor.close();
    }
  }
}
