package dev.pleach.node.signal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.node.signal.SignalOptions.Limit;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the limits on sockets that have not completed the WebSocket handshake. */
class HandshakeLimiterTest {
  private static final SignalOptions OPTIONS =
      SignalOptions.on(new InetSocketAddress("127.0.0.1", 0))
          .withLimit(Limit.UPGRADING_MAX, 3)
          .withLimit(Limit.CONNECTIONS_PER_IP_MAX, 2);

  private static EmbeddedChannel connect(HandshakeLimiter limiter, String addressKey) {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    channel.pipeline().addLast("guard", limiter.guard(addressKey));
    channel.runPendingTasks();
    return channel;
  }

  @Test
  void socket_sendsBytesSlowly_isClosedAtDeadline() {
    EmbeddedChannel slow = connect(new HandshakeLimiter(OPTIONS), "a");
    for (int i = 0; i < 4; i++) {
      slow.advanceTimeBy(2_400, TimeUnit.MILLISECONDS);
      slow.writeInbound(Unpooled.wrappedBuffer(new byte[1]));
      slow.runScheduledPendingTasks();
      assertThat(slow.isOpen()).isTrue();
    }
    slow.advanceTimeBy(500, TimeUnit.MILLISECONDS);
    slow.runScheduledPendingTasks();
    assertThat(slow.isOpen()).isFalse();
    slow.releaseInbound();
  }

  @Test
  void socket_handshakeComplete_staysOpen() {
    EmbeddedChannel client = connect(new HandshakeLimiter(OPTIONS), "a");
    client.pipeline().remove("guard");
    client.advanceTimeBy(60, TimeUnit.SECONDS);
    client.runScheduledPendingTasks();
    assertThat(client.isOpen()).isTrue();
  }

  @Test
  void sockets_fromAccept_areLimitedInTotalAndPerAddress() {
    HandshakeLimiter limiter = new HandshakeLimiter(OPTIONS);
    EmbeddedChannel first = connect(limiter, "a");
    EmbeddedChannel second = connect(limiter, "a");
    assertThat(connect(limiter, "a").isOpen()).as("limit per address").isFalse();
    EmbeddedChannel third = connect(limiter, "b");
    assertThat(connect(limiter, "c").isOpen()).as("total limit").isFalse();
    assertThat(first.isOpen() && second.isOpen() && third.isOpen()).isTrue();

    first.pipeline().remove("guard");
    assertThat(connect(limiter, "c").isOpen()).isTrue();
    var _ = second.close();
    assertThat(connect(limiter, "a").isOpen()).isTrue();
    assertThat(connect(limiter, "a").isOpen()).isFalse();
  }
}
