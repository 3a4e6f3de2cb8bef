package dev.pleach.node.signal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import dev.pleach.adapter.webrtc.WebRtcOptions;
import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests third-party WebRTC implementations with the signalling server: a page in headless Chromium,
 * and werift on Node. Both run {@code pleach-peer.mjs}, which is based only on
 * docs/spec/signalling.md.
 */
@Tag("interop")
@Timeout(400)
@Tag("extended")
class WebRtcInteropTest implements ConnectionListener {
  private static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));
  private static final Path FIXTURE = ROOT.resolve("adapters-webrtc/src/test/js");
  private static final Path NODE = ROOT.resolve("target/interop/bin/node");
  private static final String ROOM = "interop-room";

  /** The timeout is long, because a browser can be slow on a loaded machine. */
  private static final int TIMEOUT_MILLIS = 90_000;

  @TempDir private Path folder;

  /**
   * The lines that the remote peer reports. The queues below contain the events of the local
   * transport.
   */
  private final BlockingQueue<String> reports = new LinkedBlockingQueue<>();

  private final BlockingQueue<byte[]> frames = new LinkedBlockingQueue<>();
  private final BlockingQueue<Connection> connections = new LinkedBlockingQueue<>();
  private volatile String closeReason = "none";
  private final List<Process> processes = new ArrayList<>();

  /**
   * Delays the responses to the page's reports until the latch is released, as can happen on a
   * loaded machine.
   */
  private final CountDownLatch responsesReleased = new CountDownLatch(1);

  private final ExecutorService pool = Executors.newCachedThreadPool();
  private final SecureRandom random = new SecureRandom();
  private Optional<Connection> current = Optional.empty();
  private SignalServer server;
  private HttpServer web;
  private Transport transport;

  @BeforeEach
  void start() throws IOException {
    Optional<String> missing = WebRtcTransports.missing();
    assumeTrue(missing.isEmpty(), () -> "WebRTC skipped: " + missing.orElse(""));
    server =
        SignalServer.start(
            SignalOptions.on(new InetSocketAddress("127.0.0.1", 0)), random::nextBytes, () -> 0);
    byte[] seed = new byte[32];
    random.nextBytes(seed);
    transport =
        WebRtcTransports.create(
            SigningKey.ofSeed(seed),
            WebRtcOptions.defaults()
                .withServers(URI.create(server.url()))
                .withListen(new PeerAddress("/pleach-room/" + ROOM))
                .withLimit(WebRtcOptions.Limit.FIND_MILLIS_MAX, TIMEOUT_MILLIS)
                .withLimit(WebRtcOptions.Limit.SET_UP_MILLIS_MAX, TIMEOUT_MILLIS),
            random::nextBytes,
            System::nanoTime);
    transport.start(
        connection -> {
          current = Optional.of(connection);
          connections.add(connection);
          return this;
        });
    web = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    web.setExecutor(pool);
    web.createContext("/", this::serve);
    web.start();
  }

  private void serve(com.sun.net.httpserver.HttpExchange exchange) throws IOException {
    try (exchange;
        InputStream in = exchange.getRequestBody()) {
      String path = exchange.getRequestURI().getPath();
      if (path.equals("/tell")) {
        reports.add(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        responsesReleased.await();
        exchange.sendResponseHeaders(204, -1);
      } else if (List.of("/page.html", "/pleach-peer.mjs").contains(path)) {
        byte[] file = Files.readAllBytes(FIXTURE.resolve(path.substring(1)));
        exchange
            .getResponseHeaders()
            .set("Content-Type", path.endsWith("mjs") ? "text/javascript" : "text/html");
        exchange.sendResponseHeaders(200, file.length);
        exchange.getResponseBody().write(file);
      } else {
        exchange.sendResponseHeaders(404, -1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (server == null) {
      return;
    }
    responsesReleased.countDown();
    transport.close();
    for (Process process : processes) {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
      process.waitFor(10, TimeUnit.SECONDS);
    }
    web.stop(0);
    pool.shutdown();
    server.close();
  }

  @Override
  public void frame(byte[] frame) {
    frames.add(frame);
    current.orElseThrow().consumed(frame.length);
  }

  @Override
  public void writable() {}

  @Override
  public void closed(String reason) {
    closeReason = reason;
    frames.add(new byte[0]);
  }

  private void chromium(String query) throws IOException {
    Optional<String> program =
        Stream.of("/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome")
            .filter(path -> Files.isExecutable(Path.of(path)))
            .findFirst();
    assumeTrue(program.isPresent(), "Chromium skipped: it is not installed (Debian: chromium)");
    String page =
        "http://127.0.0.1:"
            + web.getAddress().getPort()
            + "/page.html?room="
            + ROOM
            + "&url="
            + server.url()
            + query;
    processes.add(
        new ProcessBuilder(
                program.get(),
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--user-data-dir=" + folder.resolve("chromium"),
                page)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("chromium.log").toFile())
            .start());
  }

  private void werift(String... more) throws IOException {
    assumeTrue(
        Files.isExecutable(NODE) && Files.isDirectory(FIXTURE.resolve("node_modules")),
        "werift skipped: run .ci/interop-setup, or build with -Pinterop");
    List<String> command =
        new ArrayList<>(List.of(NODE.toAbsolutePath().toString(), "echo.mjs", server.url(), ROOM));
    command.addAll(List.of(more));
    Process process =
        new ProcessBuilder(command).directory(FIXTURE.toFile()).redirectErrorStream(true).start();
    processes.add(process);
    Thread reader =
        new Thread(
            () -> {
              try (BufferedReader out = process.inputReader()) {
                out.lines().forEach(reports::add);
              } catch (IOException | java.io.UncheckedIOException e) {
                reports.add("ended");
              }
            },
            "werift");
    reader.setDaemon(true);
    reader.start();
  }

  private String awaitReport(String prefix) throws InterruptedException {
    while (true) {
      String next = reports.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      assertThat(next).as("waiting for '" + prefix + "'").isNotNull().doesNotStartWith("fault");
      if (next.startsWith(prefix)) {
        return next.substring(prefix.length()).strip();
      }
    }
  }

  private Connection awaitConnection() throws InterruptedException {
    Connection connection = connections.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    assertThat(connection).as("an authenticated connection").isNotNull();
    return connection;
  }

  private PeerAddress addressOf(String peer) {
    return new PeerAddress("/pleach-room/" + ROOM + "/p2p/" + peer);
  }

  private void assertEchoes(Connection connection) throws InterruptedException {
    for (int length : List.of(1, 100, 16_383, 16_384, 65_532)) {
      byte[] frame = new byte[length];
      random.nextBytes(frame);
      connection.send(frame.clone());
      assertThat(frames.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
          .as("%d bytes; close reason: %s; reports: %s", length, closeReason, reports)
          .isEqualTo(frame);
    }
  }

  @Test
  void chromiumPage_dialled_authenticatesAndEchoes() throws Exception {
    chromium("");
    assertPageIsDialledAndEchoes();
  }

  @Test
  void chromiumPage_dropsEarlyMessages_authenticatesAndEchoes() throws Exception {
    chromium("&drop=1");
    assertPageIsDialledAndEchoes();
  }

  private void assertPageIsDialledAndEchoes() throws Exception {
    String peer = awaitReport("peer");
    PeerId reached =
        transport
            .dial(addressOf(peer))
            .toCompletableFuture()
            .get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    assertThat(reached).isEqualTo(PeerId.parse(peer));
    assertThat(awaitReport("proven")).isEqualTo(transport.self().toString());
    assertEchoes(awaitConnection());
  }

  @Test
  void chromiumPage_dialsTransport_sendsBulkData() throws Exception {
    responsesReleased.countDown();
    chromium("&dial=1&bulk=32");
    Connection connection = awaitConnection();
    assertThat(connection.isDialler()).isFalse();
    long bytes = 0;
    while (bytes < 2 * 32L * 16 * 65_532) {
      byte[] frame = frames.poll(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
      assertThat(frame).isNotNull();
      bytes += frame.length;
    }
    for (int i = 0; i < 2; i++) {
      System.out.println("Chromium to JVM, message bytes and MiB/s: " + awaitReport("bulk"));
    }
  }

  @Test
  void werift_dialled_authenticatesAndEchoes() throws Exception {
    werift();
    String peer = awaitReport("peer");
    transport
        .dial(addressOf(peer))
        .toCompletableFuture()
        .get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    assertThat(awaitReport("proven")).isEqualTo(transport.self().toString());
    Connection connection = awaitConnection();
    assertEchoes(connection);
    connection.close("done");
    awaitReport("closed");
  }

  @Test
  void werift_dialsTransport_echoes() throws Exception {
    werift("dial");
    Connection connection = awaitConnection();
    assertThat(connection.isDialler()).isFalse();
    assertEchoes(connection);
  }
}
