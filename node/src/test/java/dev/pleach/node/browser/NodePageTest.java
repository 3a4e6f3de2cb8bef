package dev.pleach.node.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.node.internal.http.AdminClient;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.text.HostPort;
import dev.pleach.node.internal.text.Json;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
      String bobKey = bob.client().call("page/status", Json.node()).path("author").asText();
      assertThat(tab.evaluateToString(text("commits")))
          .contains("this node", "Author " + bobKey.substring(0, 8));
      checkLayout(tab, "graph");

      alice.client().call("database/create", Json.node("databaseName", "unshared"));
      alice
          .client()
          .call("collection/create", Json.node("database", "unshared", "collection", "a"));
      awaitRefreshed(tab, "#state", "1 peer · 1 database not in sync");
    }
  }

  @Test
  void page_privateDatabase_invitesMemberAndNamesAuthors() throws Exception {
    try (NodeProcess alice = start("alice");
        NodeProcess bob = start("bob");
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("http://" + alice.http() + "/")) {
      createPrivateTodos(alice.client());
      awaitRefreshed(tab, "#collections a", "todos");
      tab.awaitValue("document.querySelector('#addresses span').innerText", alice.address());
      click(tab, "#collections button");
      tab.evaluateToString("document.getElementById('invite-role').value = 'write'");
      tab.evaluateToString("document.getElementById('invite-name').value = '<i>Bob</i>'");
      checkLayout(tab, "invite-form");
      assertThat(memberRoles(alice)).containsExactly("owner");
      bob.client().call("database/join", Json.node("address", createLink(tab)));
      assertThat(memberRoles(alice)).containsExactlyInAnyOrder("owner", "write");
      checkLayout(tab, "invite-link");
      click(tab, "#invite-close");
      awaitRefreshed(tab, "#peers b", "<i>Bob</i>");
      checkLayout(tab, "overview");
      checkDevices(tab, bob.peerId());

      click(tab, "#collections a");
      tab.awaitValue(text("documents") + ".includes('due: 2026-05-01 08:00:00 UTC')", "true");
      tab.awaitValue("getComputedStyle(document.getElementById('after')).opacity < 1", "true");
      checkLayout(tab, "collection");

      click(tab, "#documents a");
      type(alice, 0, "Buy milk");
      await("Bob has the text")
          .ignoreExceptions()
          .until(
              () ->
                  bob.client()
                      .call("doc/find", Json.node("collection", "todos"))
                      .path("note")
                      .asText()
                      .equals("Buy milk"));
      type(bob, 8, " <i>now");
      awaitRefreshed(tab, "#commits", "<i>Bob</i> edits 1–7");
      assertThat(tab.evaluateToString(text("commits")))
          .containsSubsequence(
              "note: inserted \" <i>now\"",
              "Alice (this node) edits 2–9",
              "note: inserted \"Buy milk\"");
      click(tab, "#commits li:nth-child(2) button");
      tab.awaitValue("JSON.parse(" + text("text") + ").note", "Buy milk");
      assertThat(tab.evaluateToString("document.querySelectorAll('i, img').length")).isEqualTo("0");
      checkLayout(tab, "history");

      assertThatThrownBy(() -> requestInvite(alice.client(), "owner"))
          .hasMessageContaining("cannot grant the role 'owner'");
      assertThatThrownBy(() -> requestInvite(bob.client(), "read"))
          .hasMessageContaining("requires 'admin'");
    }
  }

  private static void checkDevices(BrowserTab tab, String bob) throws Exception {
    awaitRefreshed(tab, ".sync", "all saved");
    click(tab, ".sync a");
    awaitRefreshed(tab, "#devices", "connected · lacks no documents");
    assertThat(tab.evaluateToString(text("database"))).contains("garden", "<i>Bob</i>", bob);
    checkLayout(tab, "devices");
    click(tab, "#path a");
  }

  private static void createPrivateTodos(AdminClient client) {
    client.call(
        "database/create", Json.node("closed", true, "name", "Alice", "databaseName", "garden"));
    client.call("collection/create", Json.node("collection", "todos"));
    JsonNode due = Json.node("$date", "2026-05-01T08:00:00Z");
    JsonNode todo = Json.node("_id", HTML_INJECTION, "note", "", "due", due);
    client.call("doc/insert", Json.node("collection", "todos", "document", todo));
  }

  private static List<String> memberRoles(NodeProcess node) {
    List<String> roles = new ArrayList<>();
    node.client().stream(
        "database/members", Json.node(), one -> roles.add(one.path("role").asText()));
    return roles;
  }

  private static void requestInvite(AdminClient client, String role) {
    JsonNode key = client.call("page/status", Json.node()).at("/databases/0/key");
    client.call("page-invite", Json.node("database", key, "role", role));
  }

  /** Inserts a text into the note, with one commit for each character. */
  private static void type(NodeProcess node, int position, String text) {
    for (int i = 0; i < text.length(); i++) {
      JsonNode edit = Json.node("$at", position + i, "$insert", text.substring(i, i + 1));
      update(node, Json.object("$editText", Json.node("note", edit)));
    }
  }

  /**
   * Refreshes the data until an element contains a text, because the page rarely polls a busy node.
   */
  private static void awaitRefreshed(BrowserTab tab, String selector, String expected) {
    String refreshAndRead =
        "(document.dispatchEvent(new Event('visibilitychange')), document.querySelector('"
            + selector
            + "')?.innerText)";
    await()
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(tab.evaluateToString(refreshAndRead)).contains(expected));
  }

  private static void click(BrowserTab tab, String selector) throws Exception {
    String element = "document.querySelector('" + selector + "')";
    tab.awaitValue(element + ".checkVisibility()", "true");
    tab.evaluateToString(element + ".click()");
  }

  private static String createLink(BrowserTab tab) throws Exception {
    click(tab, "#invite-create");
    tab.awaitValue(text("invite-link") + ".startsWith('pleach:')", "true");
    return tab.evaluateToString(text("invite-link"));
  }

  /** Asserts that the page fits the width of a phone and of a desktop, and saves screenshots. */
  private static void checkLayout(BrowserTab tab, String name) throws Exception {
    for (int width : new int[] {375, 1100}) {
      tab.sendCommand(
          "Emulation.setDeviceMetricsOverride",
          Json.node("width", width, "height", 760, "deviceScaleFactor", 1, "mobile", false));
      tab.awaitValue("document.documentElement.scrollWidth <= " + width, "true");
      tab.saveScreenshot(SCREENSHOTS.resolve("node-page-" + name + "-" + width + ".png"));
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

      AdminClient authorized =
          new AdminClient(HostPort.parse(node.http()), Optional.of("open sesame"));
      authorized.call("database/create", Json.node());
      JsonNode key = authorized.call("page/status", Json.node()).at("/databases/0/key");
      assertThatThrownBy(() -> node.client().call("page-invite", Json.node("database", key)))
          .hasMessageContaining("the token is missing or wrong");
      assertThatThrownBy(() -> requestInvite(authorized, "read"))
          .hasMessageContaining("omit 'role'");
      String link = authorized.call("database/share", Json.node()).path("link").asText();
      awaitRefreshed(tab, "#collections", "public");
      String containsLink = "document.documentElement.outerHTML.includes('pleach:')";
      click(tab, "#collections button");
      assertThat(tab.evaluateToString(containsLink)).isEqualTo("false");
      assertThat(createLink(tab)).isEqualTo(link);
      assertThat(tab.evaluateToString(text("invite-problem"))).contains("only this machine");
      tab.sendCommand("Emulation.setFocusEmulationEnabled", Json.node("enabled", true));
      tab.sendCommand(
          "Browser.grantPermissions",
          Json.node("permissions", List.of("clipboardReadWrite", "clipboardSanitizedWrite")));
      click(tab, "#invite-copy");
      tab.awaitValue(text("invite-copy"), "Copied");
      assertThat(tab.evaluate("navigator.clipboard.readText()")).isEqualTo(link);
      click(tab, "#invite-close");
      tab.awaitValue(containsLink, "false");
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
      try (NodeProcess node =
          start(
              "alice",
              "--topic",
              "tell nobody",
              "--signal",
              signal,
              "--listen",
              "/pleach-room/secret-room")) {
        JsonNode database = node.client().call("database/create", Json.node());
        JsonNode status = node.client().call("page/status", Json.node());
        assertThat(status.path("pools")).hasSize(1);
        assertThat(status.toString())
            .doesNotContain(database.path("address").asText())
            .doesNotContain("tell nobody", "secret-room");
      }
    }
  }
}
