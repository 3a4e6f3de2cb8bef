package dev.pleach.node.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.text.Json;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the web page of a node in headless Chromium. */
@Tag("interop")
@Timeout(180)
class NodePageTest {
  private static final Path SCREENSHOTS =
      Path.of(System.getProperty("pleach.root", "..")).resolve("node/target");
  private static final String HTML_INJECTION = "<img src=x onerror=document.title='run'>";

  @TempDir private Path folder;

  private NodeProcess start(String name, String... more) {
    List<String> options = new ArrayList<>(List.of("--listen", "/ip4/127.0.0.1/tcp/0"));
    options.addAll(List.of(more));
    return NodeProcess.start(folder.resolve(name), folder.resolve(name + ".log"), options);
  }

  private static String text(String id) {
    return "document.getElementById('" + id + "').innerText";
  }

  private static void update(NodeProcess node, String update) {
    node.client()
        .call(
            "doc/update",
            Json.node(
                "collection", "todos",
                "filter", Json.node("_id", HTML_INJECTION),
                "update", Json.parse("an update", update)));
  }

  /**
   * Two nodes write concurrently and merge. The page updates without a reload, and executes no HTML
   * from the documents.
   */
  @Test
  void commitGraph_concurrentEdits_updatesLive() throws Exception {
    try (NodeProcess alice = start("alice");
        NodeProcess bob = start("bob");
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("http://" + alice.http() + "/")) {
      tab.awaitValue(text("state"), "no peer is connected");
      tab.awaitValue("document.querySelectorAll('#collections a').length", "0");
      JsonNode database = alice.client().call("database/create", Json.node());
      alice.client().call("collection/create", Json.node("collection", "todos"));
      alice
          .client()
          .call(
              "doc/insert",
              Json.node(
                  "collection",
                  "todos",
                  "document",
                  Json.node("_id", HTML_INJECTION, "t", HTML_INJECTION)));
      bob.client().call("database/join", Json.node("address", database.path("address")));
      alice.client().call("p2p/replicator/add", Json.node("address", bob.address()));
      tab.awaitValue(text("state"), "1 peer · in sync");
      tab.evaluateToString("document.querySelector('#collections a').click()");
      tab.awaitValue("document.querySelectorAll('#documents a').length", "1");
      tab.evaluateToString("document.querySelector('#documents a').click()");
      tab.awaitValue("document.querySelectorAll('#commits button').length", "1");

      alice.client().call("p2p/replicator/pause", Json.node("address", bob.address()));
      update(alice, "{\"$set\": {\"a\": 1}}");
      update(bob, "{\"$set\": {\"b\": 2}}");
      alice.client().call("p2p/replicator/resume", Json.node("address", bob.address()));
      tab.awaitValue("document.querySelectorAll('#commits button').length", "3");
      tab.awaitValue("document.getElementById('branches').innerText.slice(0, 10)", "2 branches");
      update(alice, "{\"$set\": {\"c\": 3}}");
      // The time of an edit may appear between the two parts, in the browser's own format.
      tab.awaitValue(
          "/^edit 3 · (.* · )?joins 2 branches$/.test("
              + "document.querySelector('#commits small').innerText.trim())",
          "true");
      assertThat(tab.evaluateToString(text("text")))
          .contains("\"a\" : 1", "\"b\" : 2", "\"c\" : 3", HTML_INJECTION);
      tab.evaluateToString("[...document.querySelectorAll('#commits button')].at(-1).click()");
      tab.awaitValue(text("text") + ".includes('\"a\"')", "false");
      assertThat(tab.evaluateToString("document.title")).isEqualTo("Pleach node");
      assertThat(tab.evaluateToString("document.documentElement.outerHTML"))
          .doesNotContain(database.path("address").asText());
      tab.saveScreenshot(SCREENSHOTS.resolve("node-page.png"));
    }
  }

  @Test
  void page_nodeWithToken_requiresToken() throws Exception {
    try (NodeProcess node = start("locked", "--http-token", "open sesame");
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("http://" + node.http() + "/")) {
      tab.awaitValue(text("state"), "locked");
      assertThat(tab.evaluateToString(text("self"))).isEmpty();
      enter(tab, "wrong");
      tab.awaitValue(text("error"), "Wrong token.");
      enter(tab, "open sesame");
      tab.awaitValue(text("self"), node.peerId());
      tab.evaluateToString("location.reload()");
      tab.awaitValue(text("self"), node.peerId());
      assertThat(tab.evaluateToString("location.href")).isEqualTo("http://" + node.http() + "/");
    }
  }

  private static void enter(BrowserTab tab, String token) throws Exception {
    tab.evaluateToString(
        "(document.getElementById('token').value = '"
            + token
            + "', document.getElementById('enter').requestSubmit())");
  }

  /**
   * The status for the page contains neither the address nor the topic, which would allow joining.
   */
  @Test
  void pageStatus_withWebRtcTopic_containsNoSecret() throws Exception {
    assumeTrue(WebRtcTransports.missing().isEmpty(), "WebRTC skipped: it is missing here");
    try (Socket reserved = new Socket()) { // reserves a port on which nothing listens
      reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String signal = "ws://127.0.0.1:" + reserved.getLocalPort();
      try (NodeProcess node = start("alice", "--topic", "tell nobody", "--signal", signal)) {
        JsonNode database = node.client().call("database/create", Json.node());
        JsonNode status = node.client().call("page/status", Json.node());
        assertThat(status.path("pools")).hasSize(1);
        assertThat(status.toString())
            .doesNotContain(database.path("address").asText())
            .doesNotContain("tell nobody");
      }
    }
  }
}
