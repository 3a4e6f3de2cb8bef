package dev.pleach.node.internal.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.node.internal.monitor.Monitor;
import dev.pleach.node.internal.runtime.Counters;
import dev.pleach.port.Ticker;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@code /health} does not depend on the threads of the HTTP API. */
@Tag("integration")
class MetricsServerTest {
  private volatile boolean isAnswered;

  @Test
  void health_allCarrierThreadsAreBusy_isAnswered() throws Exception {
    int carriers = Runtime.getRuntime().availableProcessors();
    CountDownLatch started = new CountDownLatch(carriers);
    try (Monitor monitor = new Monitor(new Counters(), Ticker.system());
        MetricsServer server = MetricsServer.start(HostPort.parse("127.0.0.1:0"), monitor);
        Socket client = new Socket(InetAddress.getLoopbackAddress(), server.address().port())) {
      for (int i = 0; i < carriers; i++) {
        Thread.startVirtualThread(() -> compute(started));
      }
      started.await();

      client.setSoTimeout(30_000);
      client.getOutputStream().write("GET /health HTTP/1.0\r\n\r\n".getBytes(UTF_8));

      assertThat(client.getInputStream()).asString(UTF_8).contains("starting");
    } finally {
      isAnswered = true;
    }
  }

  private void compute(CountDownLatch started) {
    started.countDown();
    while (!isAnswered) {
      Thread.onSpinWait();
    }
  }
}
