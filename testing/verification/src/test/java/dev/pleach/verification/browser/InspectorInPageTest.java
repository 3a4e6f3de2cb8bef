package dev.pleach.verification.browser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.inspector.internal.text.Json;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the inspector of the npm package in a tab that does not run the engine. The screenshots are
 * in {@code target/screenshots}.
 */
@Tag("interop")
@Timeout(300)
class InspectorInPageTest {
  private static final String MARKUP = "<img src=x onerror=top.injected=true>";

  private static final String HELPERS =
      """
      window.panel = () => document.querySelector('pleach-inspector')?.shadowRoot
      window.frame = () => panel().querySelector('iframe')
      window.all = selector =>
        [...frame().contentDocument.querySelectorAll(selector)].filter(one => one.checkVisibility())
      window.texts = selector => all(selector).map(one => one.textContent).join('|')
      window.press = label =>
        [...panel().querySelectorAll('button')].find(one => one.textContent === label).click()
      window.openInspector = (await import('/inspector.js')).openInspector
      """;

  private static final String IDS = "texts('#documents td:first-child a')";
  private static final String TITLES = "texts('#documents td:nth-child(2)')";
  private static final String PANELS = "document.querySelectorAll('pleach-inspector').length";

  @TempDir private Path folder;
  private TestSite site;
  private Chromium browser;
  private BrowserTab leader;
  private BrowserTab tab;

  @BeforeEach
  void openTwoTabs() throws Exception {
    site = new TestSite(folder);
    site.addHeader(
        "Content-Security-Policy",
        "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; connect-src 'self' ws:");
    browser = Chromium.start(folder);
    leader = site.openIn(browser);
    leader.run(TestSite.OPEN);
    tab = site.openIn(browser);
    tab.run(TestSite.OPEN);
    tab.run(HELPERS);
  }

  @AfterEach
  void closeAll() throws Exception {
    try (TestSite closedSite = site;
        Chromium closedBrowser = browser;
        BrowserTab closedLeader = leader;
        BrowserTab closedTab = tab) {
      // The statement closes the resources that the setup has opened.
    }
  }

  @Test
  void views_editsOfTwoPeers_showDocumentsConflictsAndHistory() throws Exception {
    site.todos().insertOne(Document.of("_id", "hedge", "title", "Cut", "hours", 3));
    site.todos().insertOne(Document.of("_id", "pond", "title", MARKUP, "hours", 1));
    tab.run(site.join(site.nodePort()));
    tab.run("await database.setName('%s'); location.hash = '#app'".formatted(MARKUP));
    String application = "[location.href, history.length, document.body.outerHTML].join()";
    String applicationBefore = tab.run("return " + application);
    tab.run("openInspector(pleach); press('Maximize')");

    tab.await("texts('.database h3, .database li')", MARKUP + "|todos2 documents");
    tab.await("texts('#state')", "1 peer · in sync");
    assertThat(tab.run("return texts('.database button')")).isEmpty();
    saveScreenshots("overview");

    click(".database li a");
    tab.await(TITLES, "Cut|" + MARKUP);
    site.todos().insertOne(Document.of("_id", 7, "title", "Mow", "hours", 2));
    tab.await(TITLES, "Mow|Cut|" + MARKUP);

    query("{\"hours\": {\"$gt\": 1}}", "{\"hours\": -1}");
    tab.await(IDS, "\"hedge\"|7");
    assertThat(tab.run("return texts('#plan')")).startsWith("The query ").endsWith(".");
    saveScreenshots("collection");
    query("{\"hours\": {\"$nearly\": 1}}", "");
    tab.await("texts('#query-problem').includes('$nearly')", "true");
    query("{hours", "");
    tab.await("texts('#query-problem').startsWith('the filter is invalid')", "true");
    query("{\"_id\": \"hedge\"}", "");
    tab.await(IDS, "\"hedge\"");

    tab.run("await pleach.setOnline(false)");
    tab.run("await todos.updateOne({ _id: 'hedge' }, { $set: { title: 'Trim' } })");
    site.todos().updateOne(Filter.eq("_id", "hedge"), Update.set("title", MARKUP));
    tab.run("await pleach.setOnline(true)");
    tab.await("texts('#documents .badge')", "1 conflict");
    click("#documents a");
    tab.await("texts('#conflicts pre').split('|').sort().join()", "\"" + MARKUP + "\",\"Trim\"");
    assertThat(tab.run("return all('#lines circle').length + ' ' + all('#lines path').length"))
        .isEqualTo("3 2");
    assertThat(tab.run("return texts('#commits .id')").split("\\|"))
        .containsExactlyInAnyOrder(
            "title = \"Trim\"", "title = \"" + MARKUP + "\"", "hours = 3, title = \"Cut\"");
    saveScreenshots("document");
    click("#commits li:last-child button");
    tab.await("JSON.parse(texts('#text')).title", "Cut");

    assertThat(tab.run("return all('img').length + typeof injected")).isEqualTo("0undefined");
    assertThat(tab.run("return " + application)).isEqualTo(applicationBefore);
  }

  @Test
  @Tag("extended")
  void views_privateDatabaseWithManyDocuments_showMembersPagesAndTypes() throws Exception {
    tab.run(
        """
        const { Decimal } = await import('/index.js')
        const database = await pleach.privateDatabase('garden', { memberName: 'Alice' })
        await database.invite({ role: 'read', name: 'Bob' })
        const seeds = database.collection('seeds')
        await seeds.insertMany(
          Array.from({ length: 600 }, (_, _id) => ({ _id, name: `seed ${_id}` })))
        await seeds.insertOne({ _id: 2n ** 60n, name: 'typed', at: new Date(0),
          price: new Decimal('1.50'),
          photo: await pleach.putAttachment('bytes', { type: 'image/png' }) })
        openInspector(pleach)
        """);
    tab.await("texts('.database').includes('role of this device: owner')", "true");
    click(".sync a");
    tab.await("texts('#members td:nth-child(2)')", "owner|read");
    click("#path a");
    click(".database li a");
    tab.await("texts('#count')", "1 to 100 of 601 documents");
    click("#after");
    tab.await("texts('#count')", "101 to 200 of 601 documents");

    tab.run("all('#sought')[0].value = 'TYPED'; all('#sought')[0].oninput()");
    tab.await(
        "texts('#documents .value, #documents .attachment')",
        "1152921504606846976|typed|1970-01-01 00:00:00 UTC||image/png · 5 bytes|1.50");
    click("#documents a");
    tab.await("texts('#text').includes('\"$numberDecimal\": \"1.50\"')", "true");

    click("#path a");
    click("#diagnose");
    tab.await("texts('#diagnosis-text').includes('garden')", "true");
  }

  @Test
  void collectionView_collectionIsNotLocal_neitherCreatesNorDownloads() throws Exception {
    site.todos().insertOne(Document.of("_id", "hedge"));
    tab.run(
        """
        window.database = await pleach.join('%s', { collections: [] })
        await pleach.addPeer('/ip4/127.0.0.1/tcp/%d/ws')
        await database.collection('drafts').insertOne({ _id: 'first' })
        window.names = async () =>
          (await database.collections()).map(one => one.collectionName).join()
        """
            .formatted(site.node().databases().get(0).address(), site.nodePort()));
    tab.await("names()", "drafts,todos");
    tab.run("openInspector(pleach)");
    tab.await("texts('.database li a')", "drafts");
    click(".database li a");
    tab.await(IDS, "\"first\"");

    tab.run("await database.eraseCollection('drafts')");
    tab.await("texts('#error')", "the collection 'drafts' is not on this device");
    assertThat(tab.run("return " + IDS)).isEmpty();
    tab.run(
        "frame().contentWindow.location.hash = frame().contentWindow.location.hash.replace('drafts', 'todos')");
    tab.await("texts('#error')", "the collection 'todos' is not on this device");

    click("#path a");
    tab.await(
        "texts('.database li')", "This device downloads no further collections automatically.");
    assertThat(tab.run("return names()")).isEqualTo("todos");
  }

  @Test
  @Tag("extended")
  void close_ofInspectorOrPeer_removesThePanel() throws Exception {
    tab.run(
        """
        const { open } = await import('/index.js')
        window.other = await open({ name: 'other' })
        openInspector(other)
        window.inspector = openInspector(pleach)
        """);
    assertThat(tab.run("return " + PANELS)).isEqualTo("1");
    tab.await("texts('#state')", "no peer is connected");
    tab.run("window.polling = frame().contentWindow; inspector.close(); inspector.close()");
    assertThat(tab.run("return polling.closed + ' ' + " + PANELS)).isEqualTo("true 0");

    tab.run("openInspector(pleach); press('Close')");
    assertThat(tab.run("return " + PANELS)).isEqualTo("0");

    tab.run("openInspector(pleach, { folderUrl: '/inspector' })");
    tab.await("texts('#state')", "no peer is connected");
    leader.run("pleach.close()");
    tab.run("await pleach.publicDatabase('after the takeover')");
    tab.await("texts('.database h3')", "after the takeover");
    tab.run("press('Minimize'); pleach.close()");
    tab.await(PANELS, "0");
  }

  @Test
  void search_databasesAndQuotedText_findsTheExactMatches() throws Exception {
    tab.run(
        """
        for (const name of ['a team', 'b team', 'c team', 'd team', 'team two']) {
          await pleach.privateDatabase(name)
        }
        const notes = (await pleach.privateDatabase('team')).collection('notes')
        await notes.insertMany([{ _id: 1, title: 'say "hi"' }, { _id: 2, title: 'say hi' }])
        openInspector(pleach)
        """);

    type("#database-search", "team");
    tab.await("texts('.database h3')", "team|team two|a team|b team|c team|d team");
    click(".database li a");
    type("#sought", "say \"hi\"");
    tab.await(IDS, "1");
  }

  private void type(String selector, String text) throws Exception {
    click(selector);
    tab.run("all('%s')[0].value = '%s'; all('%1$s')[0].oninput()".formatted(selector, text));
  }

  private void click(String selector) throws Exception {
    tab.await("all('%s').length > 0".formatted(selector), "true");
    tab.run("all('%s')[0].click()".formatted(selector));
  }

  private void query(String filter, String sort) throws Exception {
    tab.run("all('#filter')[0].value = '%s'; all('#sort')[0].value = '%s'".formatted(filter, sort));
    click("#query button");
  }

  /** Also checks that the view fits each width. */
  private void saveScreenshots(String view) throws Exception {
    for (int width : new int[] {375, 1200}) {
      tab.sendCommand(
          "Emulation.setDeviceMetricsOverride",
          Json.node("width", width, "height", 800, "deviceScaleFactor", 1, "mobile", false));
      tab.await("frame().contentWindow.innerWidth", String.valueOf(width));
      assertThat(tab.run("return all('html')[0].scrollWidth <= " + width)).isEqualTo("true");
      tab.saveScreenshot(Path.of("target/screenshots/inspector-" + view + "-" + width + ".png"));
    }
  }
}
