package dev.pleach.inspector;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import dev.pleach.inspector.internal.text.Json;
import java.nio.file.Path;
import java.time.Duration;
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
      Database garden = ann.createPrivateDatabase("Ann").setName("garden");
      Collection todos = garden.createCollection("todos");
      todos.insertOne(Document.of("_id", "hedge", "title", "Trim the hedge", "hours", 2));
      Database joined =
          bob.join(garden.members().invite(InviteTerms.of(Role.WRITE).withName("Bob")));
      Collection bobsTodos = joined.awaitCollection("todos", TIMEOUT);
      joined.awaitInitialSync("todos", TIMEOUT);

      Inspector inspector = Inspector.start(ann);
      tab.sendCommand("Page.navigate", Json.node("url", inspector.address().toString()));
      tab.awaitValue(text("#title"), "Pleach inspector");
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

      inspector.close();
      tab.awaitValue(text("#error") + ".includes('does not answer')", "true");
    }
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
