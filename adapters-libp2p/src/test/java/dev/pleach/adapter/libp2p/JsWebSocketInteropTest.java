package dev.pleach.adapter.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import dev.pleach.adapter.libp2p.internal.stream.StreamProtocol;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests WebSocket connections with js-libp2p, on Node.js and in a web page. {@link JsInteropTest}
 * covers the protocols above the WebSocket.
 */
@Tag("interop")
@Timeout(300)
@Tag("extended")
class JsWebSocketInteropTest {
  private static final String LISTEN = "/ip4/127.0.0.1/tcp/0/ws";
  private static final int BULK = 16 * 1024 * 1024;

  private static TestNode startNode() {
    TestNode node = TestNode.listening(1, Libp2pOptions.defaults(), LISTEN);
    node.host.registerProtocol(link -> new StreamProtocol(Echo.ID, 64, 0, Echo::new));
    return node;
  }

  @Test
  void jsDialsUs_andSendsInBulk() throws Exception {
    try (TestNode ours = startNode();
        JsPeer js = JsPeer.start(LISTEN)) {
      assertThat(js.run("dial", "addr", JsPeer.quoted(ours.address())))
          .containsEntry("peer", ours.id().toString());
      assertEchoes(js, ours);
    }
  }

  @Test
  void weDialJs_andItSendsInBulk() throws Exception {
    try (TestNode ours = startNode();
        JsPeer js = JsPeer.start(LISTEN)) {
      assertThat(js.address()).contains("/ws/p2p/");
      assertThat(TestNode.get(ours.transport.dial(new PeerAddress(js.address()))))
          .isEqualTo(PeerId.parse(js.id()));
      assertEchoes(js, ours);
      TestNode.RecordedConnection recorded = TestNode.await(ours.connected);
      for (int i = 0; i < 256; i++) { // 16 MiB in each direction.
        if (!recorded.connection.send(new byte[65_533])) {
          TestNode.await(recorded.writable);
        }
      }
      for (int i = 0; i < 256; i++) {
        assertThat(recorded.nextFrame()).hasSize(65_533);
      }
    }
  }

  private static void assertEchoes(JsPeer js, TestNode ours) throws Exception {
    String us = JsPeer.quoted(ours.id());
    js.run("ping", "peer", us);
    // Use chunks as large as the window, so that js-libp2p sends frames that are longer than usual.
    Map<String, Object> result = js.run("echo", "peer", us, "size", "" + BULK, "piece", "262144");
    assertThat(result).containsEntry("same", "true").containsEntry("received", "" + BULK);
    assertThat(ours.faults).isEmpty();
  }

  @Test
  void chromiumPage_dialsUsAndIsEchoed(@TempDir Path folder) throws Exception {
    Optional<String> browser =
        Stream.of("/usr/bin/chromium", "/usr/bin/chromium-browser", "/usr/bin/google-chrome")
            .filter(path -> Files.isExecutable(Path.of(path)))
            .findFirst();
    assumeTrue(browser.isPresent(), "Chromium skipped: it is not installed (Debian: chromium)");
    byte[] script = JsPeer.bundle("page.mjs", folder.resolve("page.js"));
    BlockingQueue<String> pageResults = new LinkedBlockingQueue<>();
    HttpServer web = serve(script, pageResults);
    try (TestNode ours = startNode()) {
      String page = "http://127.0.0.1:" + web.getAddress().getPort() + "/#" + ours.address().text();
      Process process =
          new ProcessBuilder(
                  browser.get(),
                  "--headless=new",
                  "--no-sandbox",
                  "--disable-gpu",
                  "--disable-dev-shm-usage",
                  "--user-data-dir=" + folder.resolve("chromium"),
                  page)
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("chromium.log").toFile())
              .start();
      try {
        assertThat(pageResults.poll(120, TimeUnit.SECONDS))
            .isEqualTo("echoed 1048576 by " + ours.id());
      } finally {
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
        process.waitFor(20, TimeUnit.SECONDS);
      }
    } finally {
      web.stop(0);
    }
  }

  private static HttpServer serve(byte[] script, BlockingQueue<String> pageResults)
      throws IOException {
    HttpServer web = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    web.createContext(
        "/",
        exchange -> {
          try (exchange;
              InputStream in = exchange.getRequestBody()) {
            boolean isScript = exchange.getRequestURI().getPath().equals("/page.js");
            if (exchange.getRequestMethod().equals("POST")) {
              pageResults.add(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
            byte[] page =
                "<!doctype html><script type=module src=/page.js></script>"
                    .getBytes(StandardCharsets.UTF_8);
            byte[] body = isScript ? script : page;
            exchange
                .getResponseHeaders()
                .set("Content-Type", isScript ? "text/javascript" : "text/html");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    web.start();
    return web;
  }
}
