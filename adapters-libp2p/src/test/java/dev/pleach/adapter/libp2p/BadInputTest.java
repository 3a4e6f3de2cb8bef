package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.libp2p.Libp2pOptions.Limit;
import dev.pleach.adapter.libp2p.internal.address.Multiaddr;
import dev.pleach.adapter.libp2p.internal.address.PeerIds;
import dev.pleach.adapter.libp2p.internal.address.TcpTarget;
import dev.pleach.adapter.libp2p.internal.bytes.Varint;
import dev.pleach.adapter.libp2p.internal.host.Switch;
import dev.pleach.adapter.libp2p.internal.host.SyncStream;
import dev.pleach.adapter.libp2p.internal.identify.Identify;
import dev.pleach.adapter.libp2p.internal.identify.Ping;
import dev.pleach.adapter.libp2p.internal.stream.Link;
import dev.pleach.port.PeerAddress;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that a listening node rejects invalid input from untrusted peers while two honest peers
 * continue to communicate.
 */
@Timeout(120)
@Tag("integration")
class BadInputTest {
  private static final Libp2pOptions SHORT_TIMEOUT =
      Libp2pOptions.defaults().withLimit(Limit.SET_UP_MILLIS_MAX, 1_000);

  private TestNode alice;
  private TestNode bob;
  private TestNode.RecordedConnection atAlice;
  private TestNode.RecordedConnection atBob;

  @BeforeEach
  void connect() throws Exception {
    alice = TestNode.started(1);
    bob = TestNode.started(2, SHORT_TIMEOUT);
    atAlice = alice.dial(bob);
    atBob = TestNode.await(bob.connected);
  }

  /**
   * Verifies after each test that the honest connection works and that no connection of the
   * untrusted peer remains.
   */
  @AfterEach
  void assertHonestPeersUnaffected() throws Exception {
    try (TestNode first = alice;
        TestNode second = bob) {
      await().until(() -> second.host.connectionsBeingSetUp() == 0);
      await().until(() -> second.host.connections() == 1);
      atAlice.connection.send(new byte[] {1});
      assertThat(atBob.nextFrame()).containsExactly(1);
      assertThat(first.open).hasSize(1);
    }
  }

  @Test
  void randomBytes_logOneLineAndCloseConnection() throws Exception {
    byte[] garbage = new byte[100_000];
    new Random(1).nextBytes(garbage);
    try (Socket client = connectRawSocket()) {
      sendAll(client, garbage);
      assertClosedByPeer(client);
    }
    assertThat(TestNode.await(bob.faultQueue))
        .startsWith("closed the connection with an unauthenticated peer at /127.0.0.1:")
        .contains("multistream");
    assertThat(bob.faultQueue).isEmpty();
  }

  @Test
  void httpRequest_isLoggedAndClosesConnection() throws Exception {
    try (Socket client = connectRawSocket()) {
      sendAll(client, "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      assertClosedByPeer(client);
    }
    assertThat(TestNode.await(bob.faultQueue)).contains("closed the connection");
  }

  /** A half-open handshake is closed at the set-up timeout, which is one second here. */
  @Test
  void halfOpenHandshake_isClosedAtTimeout() throws Exception {
    try (Socket client = connectRawSocket()) {
      sendAll(client, multistream("/multistream/1.0.0", "/noise"));
      assertClosedByPeer(client);
    }
    assertThat(TestNode.await(bob.faultQueue))
        .contains("connection set-up took longer than 1000 ms");
  }

  @Test
  void oversizedHandshakeMessage_isRejectedAtItsPrefix() throws Exception {
    try (Socket client = connectRawSocket()) {
      sendAll(client, multistream("/multistream/1.0.0", "/noise"));
      sendAll(client, new byte[] {0x10, 0x01}); // 4,097
      assertClosedByPeer(client);
    }
    assertThat(TestNode.await(bob.faultQueue))
        .contains("noise message 4097 is above the limit of 4096");
  }

  @Test
  void tooManyProposals_areRejected() throws Exception {
    try (Socket client = connectRawSocket()) {
      sendAll(client, multistream("/multistream/1.0.0"));
      for (int i = 0; i < 17; i++) {
        sendAll(client, multistream("/none"));
      }
      assertClosedByPeer(client);
    }
    assertThat(TestNode.await(bob.faultQueue)).contains("more than 16 multistream proposals");
  }

  /**
   * There are more silent connections than the limit allows, and an honest peer connects from the
   * same address.
   */
  @Test
  void silentConnections_doNotBlockHonestPeer() throws Exception {
    List<Socket> clients = new ArrayList<>();
    try (TestNode host =
            TestNode.started(
                3, Libp2pOptions.defaults().withLimit(Limit.SET_UP_CONNECTIONS_MAX, 4));
        TestNode carol = TestNode.started(4)) {
      for (int i = 1; i <= 4; i++) {
        clients.add(connectRawSocket(host));
        int expectedCount = i;
        await().until(() -> host.host.connectionsBeingSetUp() == expectedCount);
      }
      clients.add(connectRawSocket(host));
      assertClosedByPeer(clients.get(0));
      assertThat(TestNode.await(host.faultQueue))
          .contains("4 are being set up", "raise SET_UP_CONNECTIONS_MAX");
      assertThat(host.host.connectionsBeingSetUp()).isEqualTo(4);
      carol.dial(host);
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  @Test
  void connectionAboveLimit_isRejectedAndRemedyIsLogged() throws Exception {
    try (TestNode host =
            TestNode.started(3, Libp2pOptions.defaults().withLimit(Limit.CONNECTIONS_MAX, 1));
        TestNode carol = TestNode.started(4);
        TestNode dave = TestNode.started(5)) {
      carol.dial(host);

      assertThatThrownBy(() -> dave.dial(host)).hasMessageContaining("cannot dial");
      assertThat(TestNode.await(host.faultQueue)).contains("1 are open", "raise CONNECTIONS_MAX");
      assertThat(host.host.link(carol.id())).isPresent();
    }
  }

  @Test
  void dial_wrongPeerAtAddress_errorContainsExpectedPeer() {
    String wrong = bob.address().text().replaceAll("/p2p/.*", "/p2p/" + alice.id());
    try (TestNode carol = TestNode.started(3)) {
      assertThatThrownBy(() -> TestNode.get(carol.transport.dial(new PeerAddress(wrong))))
          .hasMessageContaining("expected peer " + alice.id());
    }
  }

  /** The server accepts the connection and sends nothing, so the dial must time out. */
  @Test
  void dial_silentServer_timesOut() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        TestNode carol = TestNode.started(3, SHORT_TIMEOUT)) {
      PeerAddress address =
          new PeerAddress("/ip4/127.0.0.1/tcp/" + silent.getLocalPort() + "/p2p/" + alice.id());
      assertThatThrownBy(() -> TestNode.get(carol.transport.dial(address)))
          .hasMessageContaining("connection set-up took longer than 1000 ms");
      assertThat(carol.host.connections()).isZero();
    }
  }

  @Test
  void dial_serverWithOtherProtocol_fails() throws Exception {
    try (ServerSocket ssh = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        TestNode carol = TestNode.started(3)) {
      Thread server = new Thread(() -> sendSshBanner(ssh));
      server.start();
      PeerAddress address = new PeerAddress("/ip4/127.0.0.1/tcp/" + ssh.getLocalPort());
      assertThatThrownBy(() -> TestNode.get(carol.transport.dial(address)))
          .hasMessageContaining("multistream");
      server.join();
    }
  }

  private static void sendSshBanner(ServerSocket server) {
    try (Socket client = server.accept()) {
      client.getOutputStream().write("SSH-2.0-OpenSSH_9.2\r\n".getBytes(StandardCharsets.UTF_8));
      while (client.getInputStream().read() >= 0) {
        // Read until the client closes the connection.
      }
    } catch (IOException closed) {
      // The client is expected to close the connection.
    }
  }

  // ---- authenticated peers that misbehave, simulated by a switch without a transport

  /** A frame above the size limit is rejected as soon as its prefix arrives. */
  @Test
  void b5_oversizedFrame_isRefusedAtItsPrefix() throws Exception {
    try (TestNode mallory = mallory()) {
      Link link = link(mallory);
      byte[] prefix = ByteBuffer.allocate(3).put(new byte[] {(byte) 0xfe, (byte) 0xff, 3}).array();
      sendOnNewStream(link, SyncStream.ID, prefix); // 65,534 + 3
      assertThat(TestNode.await(bob.faultQueue))
          .contains("frame size 65537 is above the limit of 65536");
      await().until(() -> mallory.host.connections() == 0);
    }
  }

  @Test
  void emptyFrame_isRefused() throws Exception {
    try (TestNode mallory = mallory()) {
      sendOnNewStream(link(mallory), SyncStream.ID, new byte[] {0});
      assertThat(TestNode.await(bob.faultQueue)).contains("empty frame");
    }
  }

  @Test
  void unknownProtocol_failsOnlyTheStream() throws Exception {
    try (TestNode mallory = mallory()) {
      Link link = link(mallory);
      StreamRecorder collector = sendOnNewStream(link, "/none/1", new byte[10]);
      await().until(() -> collector.ended.isPresent());
      assertThat(collector.ended).contains("the peer does not support /none/1");
      assertThat(TestNode.get(mallory.ping(bob.id()))).isPositive();
    }
  }

  @Test
  void secondSyncStream_isRefused() throws Exception {
    try (TestNode mallory = mallory()) {
      Link link = link(mallory);
      sendOnNewStream(link, SyncStream.ID, new byte[] {1, 7});
      TestNode.RecordedConnection atBobNow = TestNode.await(bob.connected);
      assertThat(atBobNow.nextFrame()).containsExactly(7);
      sendOnNewStream(link, SyncStream.ID, new byte[] {1, 8});
      assertThat(TestNode.await(bob.faultQueue))
          .contains("more than 1 streams of " + SyncStream.ID);
      sendOnNewStream(link, "/ignored", new byte[0]);
      assertThat(atBobNow.frames).isEmpty();
    }
  }

  /** Unused streams are capped at the limit, and the connection stays open. */
  @Test
  void streamFlood_isLimited() throws Exception {
    try (TestNode mallory = mallory()) {
      Link link = link(mallory);
      List<StreamRecorder> flood = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        flood.add(sendOnNewStream(link, Ping.ID, new byte[0]));
      }
      await().until(() -> flood.stream().filter(c -> c.ended.isPresent()).count() >= 38);
      assertThat(bob.host.link(mallory.id()).orElseThrow().openStreams()).isLessThanOrEqualTo(16);
    }
  }

  @Test
  void oversizedIdentifyPush_failsOnlyTheStream() throws Exception {
    try (TestNode mallory = mallory()) {
      Link link = link(mallory);
      sendOnNewStream(link, Identify.PUSH_ID, Varint.prefixed(new byte[9_000]));
      assertThat(TestNode.await(bob.faultQueue))
          .contains("identify message size 9002 is above the limit of 8192");
      assertThat(TestNode.get(mallory.ping(bob.id()))).isPositive();
    }
  }

  @Test
  void pushFlood_isRefused() throws Exception {
    try (TestNode mallory = mallory()) {
      Link link = link(mallory);
      byte[] push = Varint.prefixed(Identify.EMPTY.encode());
      sendOnNewStream(link, Identify.PUSH_ID, push);
      sendOnNewStream(link, Identify.PUSH_ID, push);
      assertThat(TestNode.await(bob.faultQueue)).contains("identify pushes in 5000 ms");
      assertThat(TestNode.get(mallory.ping(bob.id()))).isPositive();
    }
  }

  /**
   * Creates a node that uses only its switch, so that a test can send arbitrary bytes on streams.
   */
  private static TestNode mallory() {
    TestNode mallory = new TestNode(66, Libp2pOptions.defaults());
    mallory.host.start(
        new Switch.Listener() {
          @Override
          public void onLinkOpened(Link link) {}

          @Override
          public void onLinkClosed(Link link, String reason) {}
        });
    return mallory;
  }

  private Link link(TestNode mallory) throws Exception {
    Multiaddr address = Multiaddr.parse(bob.address().text());
    return TestNode.get(mallory.host.dial(address, java.util.Optional.of(bob.id())));
  }

  private static StreamRecorder sendOnNewStream(Link link, String protocol, byte[] bytes)
      throws Exception {
    StreamRecorder collector = new StreamRecorder();
    CompletableFuture<Boolean> opened = new CompletableFuture<>();
    link.execute(
        () ->
            opened.complete(
                link.open(
                    List.of(protocol), false, stream -> collector.sendAndStayOpen(stream, bytes))));
    assertThat(TestNode.get(opened)).isTrue();
    return collector;
  }

  private Socket connectRawSocket() throws IOException {
    return connectRawSocket(bob);
  }

  private static Socket connectRawSocket(TestNode to) throws IOException {
    TcpTarget target = to.host.listening().get(0).tcpTarget().orElseThrow();
    Socket socket = new Socket(target.host(), target.port());
    socket.setSoTimeout(30_000);
    return socket;
  }

  private static void sendAll(Socket socket, byte[] bytes) {
    try {
      OutputStream out = socket.getOutputStream();
      out.write(bytes);
      out.flush();
    } catch (IOException closedAlready) {
      // The other side may close the connection while the test is still sending.
    }
  }

  /** Asserts that the other side closes the connection. Any data before the close is ignored. */
  private static void assertClosedByPeer(Socket socket) {
    try {
      while (socket.getInputStream().read() >= 0) {
        // Discard the final bytes.
      }
    } catch (java.net.SocketTimeoutException e) {
      throw new AssertionError("the connection was not closed", e);
    } catch (IOException reset) {
      // The other side closed the connection without reading all bytes.
    }
  }

  private static byte[] multistream(String... messages) {
    byte[] all = new byte[0];
    for (String message : messages) {
      all = PeerIds.concat(all, Varint.prefixed((message + "\n").getBytes(StandardCharsets.UTF_8)));
    }
    return all;
  }
}
