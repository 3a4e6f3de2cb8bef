package dev.pleach.verification.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.docdb.Pleach;
import dev.pleach.node.signal.SignalOptions;
import dev.pleach.node.signal.SignalServer;
import dev.pleach.port.Entropy;
import dev.pleach.port.Topic;
import dev.pleach.replica.PoolOptions;
import dev.pleach.replica.ReplicationPool;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of docs/how-to/operate/webrtc.md. */
@Tag("long")
class WebRtcGuideTest {
  @Test
  void replicate_webRtcTransport_joinsSignallingRoom(@TempDir Path folder) {
    assumeTrue(WebRtcTransports.missing().isEmpty(), "the WebRTC library is missing");
    try (SignalServer server = startServer()) {
      URI signalUrl = URI.create(server.url());

      WebRtcOptions webRtc = WebRtcOptions.defaults().withServers(signalUrl);
      Pleach pleach =
          Pleach.open(
              folder, options -> options.transport(key -> WebRtcTransports.create(key, webRtc)));
      ReplicationPool pool =
          pleach.replica().replicate(new Topic("our hedge"), PoolOptions.defaults());

      try (pleach;
          pool) {
        await("the peer joins the room of the topic")
            .until(() -> metrics(server), text -> text.contains("pleach_signal_rooms 1\n"));
      }
    }
  }

  private static SignalServer startServer() {
    InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return SignalServer.start(
        SignalOptions.on(loopback).withMetrics(loopback),
        Entropy.system(),
        () -> Instant.now().getEpochSecond());
  }

  private static String metrics(SignalServer server) throws IOException {
    try (InputStream body = URI.create(server.metricsUrl().orElseThrow()).toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
