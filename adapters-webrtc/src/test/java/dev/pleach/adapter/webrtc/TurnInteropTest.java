package dev.pleach.adapter.webrtc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.adapter.webrtc.WebRtcOptions.IceServer;
import dev.pleach.adapter.webrtc.internal.room.PeerNegotiation;
import dev.pleach.port.Connection;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests connections whose only path between two peers is coturn, a third-party TURN server. */
@Tag("interop")
@Timeout(400)
class TurnInteropTest {
  private static final Path PROGRAM = Path.of("/usr/bin/turnserver");
  private static final int FRAMES = 200;

  @TempDir private Path folder;
  private final FakeSignallingServer hub = new FakeSignallingServer();
  private final SignalRecorder recorder = new SignalRecorder();
  private Optional<Process> server = Optional.empty();
  private int port;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    assumeTrue(Files.isExecutable(PROGRAM), "TURN skipped: coturn is missing (Debian: coturn)");
    WebRtcAssumptions.assumeAvailable();
    hub.tamper(recorder);
    try (DatagramSocket free = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
      port = free.getLocalPort();
    }
    startServer();
  }

  private void startServer() throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                PROGRAM.toString(),
                "-n",
                "--listening-ip=127.0.0.1",
                "--relay-ip=127.0.0.1",
                "--listening-port=" + port,
                "--lt-cred-mech",
                "--user=pleach:hedge",
                "--realm=pleach.example",
                "--no-tls",
                "--no-dtls",
                "--no-cli",
                "--allow-loopback-peers",
                "--log-file=stdout",
                "--userdb=" + folder.resolve("turndb"),
                "--pidfile=" + folder.resolve("pid"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("turn.log").toFile()))
            .start();
    server = Optional.of(process);
    await("coturn answers")
        .failFast("coturn has exited", () -> !process.isAlive())
        .until(() -> FakeStunServer.isResponding(new InetSocketAddress("127.0.0.1", port)));
  }

  private void kill() throws InterruptedException {
    if (server.isPresent()) {
      server.get().destroyForcibly().waitFor(30, TimeUnit.SECONDS);
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    kill();
  }

  private WebRtcOptions relayed(String password) {
    IceServer turn =
        new IceServer(
            List.of("turn:127.0.0.1:" + port + "?transport=udp"),
            "pleach",
            password,
            Optional.empty());
    return WebRtcOptions.defaults().withIceServers(turn).withRelayOnly(true);
  }

  @Test
  void relayOnly_everyPathGoesOverTheRelay() throws Exception {
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), relayed("hedge"));
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), relayed("hedge"))) {
      alice.connect(bob);
      HostileSignalsTest.exchange(alice, bob);
      // Neither side offered any other candidate, so no other path can have been selected.
      assertThat(recorder.candidates())
          .isNotEmpty()
          .allMatch(line -> line.contains(" typ relay "), "a relay");
    }
  }

  @Test
  void wrongPassword_dialFails() {
    WebRtcOptions wrong =
        relayed("hedgehog").withLimit(WebRtcOptions.Limit.SET_UP_MILLIS_MAX, 5_000);
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), wrong);
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), wrong)) {
      assertThatThrownBy(alice.dial(bob)::join).hasMessageContaining("not set up");
      assertThat(recorder.candidates()).isEmpty();
    }
  }

  /** The relay is killed and loses all allocations. A new relay process replaces it. */
  @Test
  void relayRestarted_connectionRecoversWithoutLosingFrames() throws Exception {
    try (RecordingPeer alice = new RecordingPeer(1, List.of(hub), relayed("hedge"));
        RecordingPeer bob = new RecordingPeer(2, List.of(hub), relayed("hedge"))) {
      Connection connection = alice.connect(bob);
      kill();
      List<byte[]> sent = new ArrayList<>();
      for (int i = 0; i < FRAMES; i++) {
        byte[] frame = ByteBuffer.allocate(1_000).putInt(i).array();
        sent.add(frame);
        connection.send(frame.clone());
      }
      startServer();
      recorder.await("a second offer", seen -> seen.count(PeerNegotiation.OFFER) > 1);
      bob.await("all frames", () -> bob.frames.size() == FRAMES);
      assertThat(bob.frames).containsExactlyElementsOf(sent);
      assertThat(alice.closed + bob.closed).isZero();
    }
  }
}
