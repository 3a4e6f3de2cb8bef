package dev.pleach.inspector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import dev.pleach.inspector.internal.text.Json;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the inspector of an application in headless Chromium. The screenshot {@code
 * target/inspector-1100.png} is the picture {@code docs/inspector.png} of the README.
 */
@Tag("interop")
@Timeout(180)
class InspectorPageTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Filter HEDGE = Filter.eq("_id", "hedge");

  @Test
  void page_editsOfASecondDevice_appearWithTheirConflict(@TempDir Path folder) throws Exception {
    InMemNetwork network = InMemNetwork.create();
    try (Pleach ann = InspectorTest.open(network);
        Pleach bob = InspectorTest.open(network);
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("about:blank")) {
      Database garden = ApiBridge.createPrivateDatabase(ann, "Ann").setName("garden");
      Collection todos = garden.createCollection("todos");
      todos.insertOne(Document.of("_id", "hedge", "title", "Trim the hedge", "hours", 2));
      Database joined =
          bob.join(garden.members().invite(InviteTerms.of(Role.WRITE).withName("Bob")));
      Collection bobsTodos = joined.awaitCollection("todos", TIMEOUT);
      joined.awaitInitialSync("todos", TIMEOUT);

      Inspector inspector = Inspector.start(ann);
      navigate(tab, inspector);
      assertThat(tab.evaluateToString("location.href")).doesNotContain(inspector.token());
      assertThat(tab.evaluateToString(text("body")))
          .contains("garden", "Bob")
          .doesNotContain("Invite", "pleach client");
      tab.evaluateToString("document.querySelector('#collections a').click()");
      tab.awaitValue(text("#documents a"), "\"hedge\"");
      tab.evaluateToString("document.querySelector('#documents a').click()");
      bobsTodos.updateOne(HEDGE, Update.inc("hours", 1));
      tab.awaitValue(text("#text") + ".includes('\"hours\" : 3')", "true");

      bob.setOnline(false);
      todos.updateOne(HEDGE, Update.set("day", "Saturday"));
      bobsTodos.updateOne(HEDGE, Update.set("day", "Sunday"));
      bobsTodos.updateOne(HEDGE, Update.set("tool", "shears"));
      bob.setOnline(true);
      tab.awaitValue("document.querySelectorAll('#commits button').length", "5");
      tab.awaitValue(text("#conflicts-title"), "1 conflict");
      assertThat(tab.evaluateToString(text("#conflicts"))).contains("Saturday", "Sunday");
      saveScreenshots(tab);

      tab.evaluateToString("document.querySelector('#commits li:last-child button').click()");
      awaitText(tab, "#when", "After edit 1");
      todos.updateOne(HEDGE, Update.set("title", "Cut"));
      tab.awaitValue("document.querySelectorAll('#commits button').length", "6");
      awaitText(tab, "#text", "Trim the hedge");
      todos.purgeHistory(HEDGE);
      tab.awaitValue(text("#document") + ".includes('Trim the hedge')", "false");
      todos.erase(HEDGE);
      awaitText(tab, "#text", "The document is deleted");

      inspector.close();
      tab.awaitValue(text("#error") + ".includes('does not answer')", "true");
    }
  }

  @Test
  void page_deviceHasPartOfTheData_saysWhichPart(@TempDir Path folder) throws Exception {
    InMemNetwork network = InMemNetwork.create();
    try (Pleach ann = InspectorTest.open(network);
        Pleach bob = InspectorTest.open(network);
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("about:blank")) {
      Database garden =
          ann.privateDatabase("garden", DatabaseOptions.defaults().withMemberName("Ann"));
      garden.createCollection("todos").insertOne(Document.of("_id", "hedge"));
      garden.createCollection("todos").insertOne(Document.of("_id", "lawn"));
      Database joined =
          bob.join(garden.members().invite(InviteTerms.of(Role.WRITE)), "phone", List.of());
      await().atMost(TIMEOUT).until(() -> joined.collectionNames().contains("todos"));
      joined.subscriptions("todos").subscribe("mine", HEDGE);
      bob.join(ann.privateDatabase("diary").members().invite(InviteTerms.of(Role.RELAY)));

      navigate(tab, Inspector.start(bob));

      awaitText(tab, "#collections", "1 document · subscribed documents only");
      awaitText(tab, "#collections", "This device downloads no further collections automatically.");
      awaitText(tab, "#collections", "This device cannot read the database.");
      ann.setOnline(false);
      awaitText(tab, "#pending", "Ann\\nnot connected, which is normal");
      tab.evaluateToString("document.querySelector('#collections li a').click()");
      awaitText(tab, "#collection-state", "only the documents of its subscriptions");
    }
  }

  @Test
  void page_slowResponse_keepsPolling(@TempDir Path folder) throws Exception {
    try (Pleach ann = InspectorTest.open(InMemNetwork.create());
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = browser.open("about:blank")) {
      navigate(tab, Inspector.start(ann));

      // The next request takes 20 seconds by the page's clock, as at a breakpoint.
      tab.evaluate(
          """
          const [realFetch, realTimeout] = [fetch, setTimeout];
          const realNow = performance.now.bind(performance);
          window.fetch = (...args) => {
            window.fetch = realFetch;
            performance.now = () => realNow() + 20000;
            window.setTimeout = (task, millis) => {
              window.pause ??= millis;
              return realTimeout(task, millis);
            };
            return realFetch(...args);
          };
          """);

      tab.awaitValue("'pause' in window", "true");
      assertThat(Double.parseDouble(tab.evaluateToString("pause"))).isLessThanOrEqualTo(4_000);
    }
  }

  private static void navigate(BrowserTab tab, Inspector inspector) throws Exception {
    tab.sendCommand("Page.navigate", Json.node("url", inspector.address().toString()));
    tab.awaitValue(text("#title"), "Pleach inspector");
  }

  private static void awaitText(BrowserTab tab, String selector, String part) throws Exception {
    tab.awaitValue(text(selector) + ".includes('" + part + "')", "true");
  }

  private static String text(String selector) {
    return "(document.querySelector('" + selector + "')?.innerText ?? '')";
  }

  private static void saveScreenshots(BrowserTab tab) throws Exception {
    for (int width : new int[] {375, 1100}) {
      tab.sendCommand(
          "Emulation.setDeviceMetricsOverride",
          Json.node("width", width, "height", 700, "deviceScaleFactor", 1, "mobile", false));
      tab.awaitValue("document.documentElement.scrollWidth <= " + width, "true");
      tab.saveScreenshot(Path.of("target", "inspector-" + width + ".png"));
    }
  }
}
