package dev.pleach.node.internal.http;

import static dev.pleach.node.internal.http.NodePageTest.HTML_INJECTION;
import static dev.pleach.node.internal.http.NodePageTest.awaitRefreshed;
import static dev.pleach.node.internal.http.NodePageTest.checkLayout;
import static dev.pleach.node.internal.http.NodePageTest.click;
import static dev.pleach.node.internal.http.NodePageTest.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pleach.adapter.sqlite.SqliteStore;
import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.docdb.UserSettings;
import dev.pleach.docdb.internal.store.UserRecord;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.process.NodeProcess;
import dev.pleach.node.internal.runtime.HostTokens;
import dev.pleach.port.Batch;
import dev.pleach.port.Store;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the management of users on the web page of a host, in headless Chromium. */
@Tag("interop")
@Timeout(180)
@Tag("extended")
class UsersPageTest {
  private static final String SECRET = "a-secret-for-this-test-only-0123";
  private static final String ROWS = "document.querySelectorAll('#user-list tbody tr').length";
  private static final long UNROUNDED_QUOTA = 1_234_567;

  @TempDir private Path folder;

  /** Starts a host with 50,000 users who have settings but no databases. */
  private NodeProcess startHost() {
    Path data = folder.resolve("host");
    List<String> options =
        List.of("--listen", "/ip4/127.0.0.1/tcp/0", "--store", "sqlite", "--host-for", SECRET);
    NodeProcess.start(data, folder.resolve("host.log"), options).close();
    UserSettings settings = UserSettings.DEFAULT.withBytesMax(5_000_000_000L);
    try (Store store = SqliteStore.open(data.resolve("pleach.db"))) {
      store.commit(
          Batch.ofStates(
              IntStream.range(0, 50_000)
                  .mapToObj(i -> new UserRecord("user" + i + "@example.org", settings).toState())
                  .toList()));
    }
    return NodeProcess.start(data, folder.resolve("host.log"), options);
  }

  private static String signUp(NodeProcess device, NodeProcess host, boolean isPrivate) {
    JsonNode created = device.client().call("database/create", Json.node("private", isPrivate));
    String address = created.path("address").asText();
    String token = new HostTokens(List.of(SECRET)).issue(HTML_INJECTION);
    device
        .client()
        .call(
            "database/host",
            Json.node("database", address, "address", host.address(), "hostToken", token));
    return address;
  }

  private static void type(BrowserTab tab, String id, String value) throws Exception {
    tab.evaluateToString(
        "Object.assign(document.getElementById('%s'), {value: '%s'}).dispatchEvent(new Event('input'))"
            .formatted(id, value));
  }

  private static void awaitEnabled(BrowserTab tab) throws Exception {
    tab.awaitValue("document.getElementById('user-actions').disabled", "false");
  }

  private static JsonNode user(NodeProcess host) {
    return host.client().call("user/show", Json.node("user", HTML_INJECTION));
  }

  @Test
  void users_largeHost_areFoundLimitedBlockedAndDeleted() throws Exception {
    try (NodeProcess host = startHost();
        NodeProcess device =
            NodeProcess.start(folder.resolve("device"), folder.resolve("device.log"), List.of());
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("http://" + host.http() + "/#token=" + host.token())) {
      String privateAddress = signUp(device, host, true);
      String publicAddress = signUp(device, host, false);
      host.client()
          .call("user/quota", Json.node("user", HTML_INJECTION, "bytesMax", UNROUNDED_QUOTA));
      awaitRefreshed(tab, "#users-link", "Manage 50,001 users");
      checkLayout(tab, "host");
      click(tab, "#users-link");
      search(tab);

      click(tab, "#user-list button");
      tab.awaitValue(text("user-name"), HTML_INJECTION);
      tab.awaitValue("document.querySelectorAll('#user-databases li').length", "2");
      assertThat(tab.evaluateToString("document.documentElement.outerHTML"))
          .contains(privateAddress)
          .doesNotContain(publicAddress);
      changeLimits(tab, host);
      blockAndDelete(tab, host);

      click(tab, "#user-close");
      tab.awaitValue(text("user-list") + ".includes('blocked')", "true");
      assertThat(tab.evaluateToString("document.querySelectorAll('img').length")).isEqualTo("0");
      assertThat(tab.evaluateToString("document.title")).isEqualTo("Pleach node");
    }
  }

  private static void search(BrowserTab tab) throws Exception {
    tab.awaitValue(ROWS, "50");
    tab.awaitValue(text("more-users") + ".includes('first 50')", "true");
    checkLayout(tab, "users");
    type(tab, "user-search", "user4999");
    tab.awaitValue(ROWS, "11");
    type(tab, "user-search", "nobody");
    tab.awaitValue(text("user-list") + ".includes('No name starts')", "true");
    type(tab, "user-search", "<img");
    tab.awaitValue(ROWS, "1");
  }

  private static void changeLimits(BrowserTab tab, NodeProcess host) throws Exception {
    type(tab, "user-count-max", "3");
    click(tab, "#user-save");
    awaitEnabled(tab);
    assertThat(user(host).path("ownLimits").toString())
        .isEqualTo("{\"bytesMax\":" + UNROUNDED_QUOTA + ",\"databasesMax\":3}");

    type(tab, "user-bytes", "much");
    click(tab, "#user-save");
    tab.awaitValue(text("user-problem") + ".includes('is not a size')", "true");
    type(tab, "user-bytes", "10 GB");
    click(tab, "#user-save");
    tab.awaitValue(text("user-usage") + ".includes('of 10 GB')", "true");
  }

  private static void blockAndDelete(BrowserTab tab, NodeProcess host) throws Exception {
    click(tab, "#user-block");
    tab.awaitValue(text("user-block"), "Unblock");
    click(tab, "#user-delete");
    tab.awaitValue(text("user-warning") + ".includes('2 databases')", "true");
    checkLayout(tab, "user");
    assertThat(user(host).path("addresses")).hasSize(2);

    click(tab, "#user-confirm");
    tab.awaitValue(text("user-usage") + ".includes('in 0 databases')", "true");
    assertThat(user(host).path("addresses")).isEmpty();
    assertThat(user(host).path("blocked").asBoolean()).isTrue();
  }
}
