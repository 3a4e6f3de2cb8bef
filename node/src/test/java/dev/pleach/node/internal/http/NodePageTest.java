package dev.pleach.node.internal.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.adapter.webrtc.WebRtcTransports;
import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.inspector.internal.text.HostPort;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the web page of a node in headless Chromium. */
@Tag("interop")
@Timeout(180)
@Tag("extended")
class NodePageTest {
  private static final Path SCREENSHOTS =
      Path.of(System.getProperty("pleach.root", "..")).resolve("node/target");
  static final String HTML_INJECTION = "<img src=x onerror=document.title='run'>";

  @TempDir private Path folder;

  private NodeProcess start(String name, String... more) {
    List<String> options = new ArrayList<>(List.of("--listen", "/ip4/127.0.0.1/tcp/0"));
    options.addAll(List.of(more));
    return NodeProcess.start(folder.resolve(name), folder.resolve(name + ".log"), options);
  }

  static String text(String id) {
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
        BrowserTab tab = browser.open("http://" + alice.http() + "/#token=" + alice.token())) {
      tab.awaitValue(text("state"), "no peer is connected");
      tab.awaitValue("document.querySelectorAll('#collections a').length", "0");
      JsonNode database = alice.client().call("database/create", Json.node("private", false));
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

      alice
          .client()
          .call("database/create", Json.node("databaseName", "unshared", "private", false));
      alice
          .client()
          .call("collection/create", Json.node("database", "unshared", "collection", "a"));
      awaitRefreshed(tab, "#state", "1 peer · 1 database not in sync");
    }
  }

  @Test
  void diagnosis_unsentWrite_isShownAsTextAndSaved() throws Exception {
    try (NodeProcess node = start("alice");
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("http://" + node.http() + "/#token=" + node.token())) {
      node.client().call("database/create", Json.node("databaseName", "club", "private", false));
      node.client().call("collection/create", Json.node("collection", "todos"));
      node.client()
          .call(
              "doc/insert",
              Json.node("collection", "todos", "document", Json.node("_id", HTML_INJECTION)));
      tab.awaitValue(text("state"), "no peer is connected");
      tab.sendCommand(
          "Page.setDownloadBehavior",
          Json.node("behavior", "allow", "downloadPath", folder.toString()));

      tab.evaluateToString("document.getElementById('diagnose').click()");
      tab.awaitValue("document.getElementById('diagnosis-save').disabled", "false");
      String shown = tab.evaluateToString("document.getElementById('diagnosis-text').textContent");
      assertThat(shown).contains("todos", HTML_INJECTION);
      assertThat(tab.evaluateToString("document.querySelectorAll('#diagnosis img').length"))
          .isEqualTo("0");
      checkLayout(tab, "diagnosis");

      tab.evaluateToString("document.getElementById('diagnosis-save').click()");
      Path saved = folder.resolve("pleach-diagnosis.txt");
      await()
          .untilAsserted(
              () -> assertThat(saved).usingCharset(StandardCharsets.UTF_8).hasContent(shown));
      tab.evaluateToString("document.getElementById('diagnosis-copy').click()");
      tab.awaitValue("/^(Copied|Selected)$/.test(" + text("diagnosis-copy") + ")", "true");
    }
  }

  @Test
  void page_privateDatabase_invitesMemberAndNamesAuthors() throws Exception {
    try (NodeProcess alice = start("alice");
        NodeProcess bob = start("bob");
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("http://" + alice.http() + "/#token=" + alice.token())) {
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
      tab.awaitValue(text("documents") + ".includes('2026-05-01 08:00:00 UTC')", "true");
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
          .hasMessageContaining("'role' must be 'read' or 'write'");
      assertThatThrownBy(() -> requestInvite(bob.client(), "read"))
          .hasMessageContaining("requires 'admin'");
    }
  }

  @Test
  void page_ordersWithPhotos_showsCountColumnsConflictsAndMembers() throws Exception {
    try (NodeProcess alice = start("alice");
        NodeProcess bob = start("bob");
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("http://" + alice.http() + "/#token=" + alice.token())) {
      createOrders(alice.client());
      JsonNode invite =
          alice.client().call("database/invite", Json.node("role", "write", "name", "Bob"));
      alice.client().call("database/invite", Json.node("role", "read", "name", "<i>Eve</i>"));
      bob.client().call("database/join", Json.node("address", invite.path("link")));
      createConflict(alice, bob);
      awaitRefreshed(tab, "#collections li", "6 documents");
      checkLayout(tab, "orders-overview");

      click(tab, "#collections a");
      awaitRefreshed(tab, "#documents .bad", "1 conflict");
      tab.awaitValue(texts("#documents th"), "_id|title|due|hours|status|<i>note</i>|photos");
      tab.awaitValue(text("count"), "1 to 6 of 6 documents");
      tab.awaitValue("document.querySelector('#documents img').naturalWidth", "320");
      assertThat(tab.evaluateToString(text("documents"))).contains(HTML_INJECTION, "1 more");
      checkLayout(tab, "orders");

      click(tab, "#documents td:nth-child(2)");
      tab.awaitValue(texts("#conflicts b"), "status");
      assertThat(tab.evaluateToString(text("conflicts"))).contains("\"done\"", "<i>late</i>");
      assertThat(tab.evaluateToString(text("branches"))).doesNotContain("merged");
      awaitRefreshed(tab, "#attachments", "invalid image");
      tab.awaitValue(
          "[...document.querySelectorAll('#attachments img')].map(i => i.naturalWidth).join()",
          "320");
      assertThat(tab.evaluateToString(text("attachments"))).contains("image/svg+xml", "text/html");
      checkLayout(tab, "order");
      setStatus(alice, "closed");
      awaitRefreshed(tab, "#text", "closed");
      tab.awaitValue("document.getElementById('conflicts').checkVisibility()", "false");

      click(tab, "#path span:nth-child(2) a");
      tab.awaitValue(texts("#members b"), "Alice|Bob|<i>Eve</i>");
      assertThat(tab.evaluateToString(text("members")))
          .containsSubsequence("owner", "write", "1 device", "read", "invited until");
      checkLayout(tab, "members");
      assertThat(tab.evaluateToString("document.querySelectorAll('i').length")).isEqualTo("0");
      assertThat(tab.evaluateToString("document.title")).isEqualTo("Pleach node");
    }
  }

  @Test
  void collection_filterSortAndPages_showTheResultsAndThePlan() throws Exception {
    try (NodeProcess node = start("alice");
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("http://" + node.http() + "/#token=" + node.token())) {
      node.client().call("database/create", Json.node("databaseName", "shop", "private", false));
      node.client().call("collection/create", Json.node("collection", "orders"));
      for (int i = 0; i < 250; i++) {
        insertOrder(node, Json.node("_id", i, "total", i * 7 % 250, "paid", i % 2 == 0));
      }
      awaitRefreshed(tab, ".database .badge.bad", "250 unsent documents");
      assertThat(tab.evaluateToString(text("pending"))).contains("shop", "250 unsent documents");
      checkLayout(tab, "unsent-overview");
      click(tab, "#collections a");
      tab.awaitValue(text("count"), "1 to 100 of 250 documents");
      String firstId = "document.querySelector('#documents tbody a').textContent";

      submitFilter(tab, "{\"paid\": true}");
      tab.awaitValue(text("count"), "matches 1 to 100, among 250 documents");
      assertThat(tab.evaluateToString(text("plan"))).contains("reads all of the documents");
      click(tab, "#after");
      tab.awaitValue(text("count"), "matches 101 to 125, among 250 documents");
      tab.awaitValue(firstId, "200");

      click(tab, "#documents th:nth-child(3) button");
      tab.awaitValue("document.querySelector('[aria-sort=ascending]').textContent", "total");
      click(tab, "[aria-sort] button");
      tab.awaitValue(firstId, "214"); // 214 * 7 % 250 is 248, the highest even total.
      insertOrder(node, Json.node("_id", 999, "total", 999, "paid", true));
      awaitRefreshed(tab, "#documents tbody a", "999");
      node.client()
          .call("index/create", Json.node("collection", "orders", "paths", List.of("total")));
      submitFilter(tab, "{\"total\": {\"$gte\": 245}}");
      awaitRefreshed(tab, "#plan", "reads part of the index on total");
      tab.awaitValue(text("count"), "matches 1 to 6, among 251 documents");
      checkLayout(tab, "query");

      submitFilter(tab, "{\"total\": {\"$<i>\": 1}}");
      awaitRefreshed(tab, "#query-problem", "the filter is invalid");
      assertThat(tab.evaluateToString(text("query-problem"))).contains("$<i>");
      checkLayout(tab, "invalid-query");
      submitFilter(tab, "");
      tab.awaitValue(text("count"), "1 to 100 of 251 documents");
    }
  }

  private static void insertOrder(NodeProcess node, JsonNode order) {
    node.client().call("doc/insert", Json.node("collection", "orders", "document", order));
  }

  private static void submitFilter(BrowserTab tab, String filter) throws Exception {
    tab.evaluateToString("document.getElementById('filter').value = '" + filter + "'");
    click(tab, "#query button");
  }

  @Test
  void overview_manyDatabases_findsOneThatIsNotInMemory() throws Exception {
    try (NodeProcess node = start("alice")) {
      for (int i = 0; i < 150; i++) {
        node.client()
            .call(
                "database/create", Json.node("databaseName", "Customer <i>" + i, "private", false));
      }
      node.client()
          .call("collection/create", Json.node("database", "Customer <i>149", "collection", "a"));
    }
    try (NodeProcess node = start("alice");
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("http://" + node.http() + "/#token=" + node.token())) {
      awaitRefreshed(tab, "#more-databases", "of 150 databases");
      String search =
          "Object.assign(document.getElementById('database-search'), {value: '%s'}).oninput()";

      tab.evaluateToString(search.formatted("customer <i>1"));
      awaitRefreshed(tab, "#more-databases", "20 of 61 matching databases");
      checkLayout(tab, "search");
      tab.evaluateToString(search.formatted("149"));
      tab.awaitValue(texts("#collections h3"), "Customer <i>149");

      click(tab, "#collections a");
      tab.awaitValue(texts("#path span"), "Overview|Customer <i>149|a");
    }
  }

  private static String texts(String selector) {
    return "[...document.querySelectorAll('" + selector + "')].map(e => e.textContent).join('|')";
  }

  /** Inserts nine orders, and deletes the last three. */
  private static void createOrders(AdminClient client) throws IOException {
    client.call(
        "database/create", Json.node("closed", true, "name", "Alice", "databaseName", "service"));
    client.call("collection/create", Json.node("collection", "orders"));
    for (int i = 1; i <= 9; i++) {
      ObjectNode order = Json.node("_id", i, "title", "Repair the boiler in flat " + i);
      order.put("status", "open").put("hours", i * 1.5);
      order.set("due", Json.node("$date", "2026-05-0" + i + "T08:00:00Z"));
      if (i == 1) {
        order.put("<i>note</i>", HTML_INJECTION).putArray("photos").addAll(uploadPhotos(client));
      }
      client.call("doc/insert", Json.node("collection", "orders", "document", order));
      if (i > 6) {
        client.call("doc/delete", Json.node("collection", "orders", "filter", Json.node("_id", i)));
      }
    }
  }

  /** Uploads a PNG image, and an SVG image with a script under three media types. */
  private static List<JsonNode> uploadPhotos(AdminClient client) throws IOException {
    BufferedImage image = new BufferedImage(320, 200, BufferedImage.TYPE_INT_RGB);
    for (int i = 0; i < 320 * 200; i++) {
      image.setRGB(i % 320, i / 320, 0x4090ff - i / 320);
    }
    ByteArrayOutputStream png = new ByteArrayOutputStream();
    ImageIO.write(image, "png", png);
    List<JsonNode> photos = new ArrayList<>();
    photos.add(client.putAttachment(new ByteArrayInputStream(png.toByteArray()), 0, "image/png"));
    byte[] svg =
        "<svg xmlns='http://www.w3.org/2000/svg' onload='top.document.title=1'/>"
            .getBytes(StandardCharsets.UTF_8);
    for (String type : List.of("image/svg+xml", "text/html", "image/png")) {
      photos.add(client.putAttachment(new ByteArrayInputStream(svg), 0, type));
    }
    return photos;
  }

  private static void createConflict(NodeProcess alice, NodeProcess bob) {
    await("Bob can write the order").ignoreExceptions().until(() -> setStatus(bob, "begun"));
    ObjectNode replicator = Json.node("address", bob.address());
    alice.client().call("p2p/replicator/add", replicator);
    alice.client().call("p2p/replicator/pause", replicator);
    setStatus(alice, "done");
    setStatus(bob, "<i>late</i>");
    alice.client().call("p2p/replicator/resume", replicator);
  }

  /** Updates the first order, and returns false if the node lacks the order. */
  private static boolean setStatus(NodeProcess node, String status) {
    ObjectNode request = Json.node("collection", "orders", "filter", Json.node("_id", 1));
    request.set("update", Json.node("$set", Json.node("status", status)));
    return node.client().call("doc/update", request).path("matchedCount").asInt() == 1;
  }

  private static void checkDevices(BrowserTab tab, String bob) throws Exception {
    awaitRefreshed(tab, ".database .badge", "all saved");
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
  static void awaitRefreshed(BrowserTab tab, String selector, String expected) {
    String refreshAndRead =
        "(document.dispatchEvent(new Event('visibilitychange')), document.querySelector('"
            + selector
            + "')?.innerText)";
    await()
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(() -> assertThat(tab.evaluateToString(refreshAndRead)).contains(expected));
  }

  static void click(BrowserTab tab, String selector) throws Exception {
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
  static void checkLayout(BrowserTab tab, String name) throws Exception {
    for (int width : new int[] {375, 1280}) {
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
      authorized.call("database/create", Json.node("private", false));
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
        JsonNode database = node.client().call("database/create", Json.node("private", false));
        JsonNode status = node.client().call("page/status", Json.node());
        assertThat(status.path("pools")).hasSize(1);
        assertThat(status.toString())
            .doesNotContain(database.path("address").asText())
            .doesNotContain("tell nobody", "secret-room");
      }
    }
  }
}
