package dev.pleach.verification.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.docdb.Document;
import dev.pleach.inspector.internal.text.Json;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the behaviour of the npm package that needs a real browser: files, sockets, locks and
 * events.
 */
@Tag("interop")
@Timeout(300)
@Tag("extended")
class PackageInBrowsersTest {
  private static final String REOPEN =
      TestSite.OPEN + "\nwindow.todos = (await pleach.databases())[0].collection('todos')";

  /**
   * A script that inserts documents until an insert fails. {@code written} counts the acknowledged
   * inserts.
   */
  private static final String FILL =
      """
      for (window.written = 0; written < 1000; written++) {
        const bytes = crypto.getRandomValues(new Uint8Array(50000))
        try {
          await todos.insertOne({ _id: written, bytes })
        } catch (e) {
          return `${e.kind}: ${e.message}`
        }
      }
      """;

  @TempDir private Path folder;

  private static void awaitAtNode(TestSite site, long documents) {
    await("the documents arrive at the node")
        .atMost(Duration.ofMinutes(5))
        .until(() -> site.todos().countDocuments() >= documents);
  }

  private static void setQuota(BrowserTab tab, TestSite site, int bytes) throws Exception {
    tab.sendCommand(
        "Storage.overrideQuotaForOrigin", Json.node("origin", site.origin(), "quotaSize", bytes));
  }

  @Test
  void firefox_syncsWithNode_andKeepsDocumentsAcrossTabsAndReloads() throws Exception {
    try (TestSite site = new TestSite(folder);
        Firefox browser = new Firefox(folder)) {
      site.todos().insertOne(Document.of("title", "eggs"));
      Firefox.Page first = browser.open(site.origin());
      first.run(TestSite.OPEN);
      first.run(site.join(site.nodePort()));
      first.await(TestSite.TITLES, "eggs");

      Firefox.Page second = browser.open(site.origin());
      second.run(REOPEN);
      second.run("await todos.insertOne({ title: 'hedge' })");
      assertThat(first.run("return " + TestSite.TITLES)).isEqualTo("eggs,hedge");
      awaitAtNode(site, 2);

      site.stopNode(); // from now on, the data comes from the browser's files
      first.close();
      second.await(TestSite.TITLES, "eggs,hedge");
      second.run("await todos.insertOne({ title: 'milk' })");
      second.reload();
      second.run(REOPEN);
      assertThat(second.run("return " + TestSite.TITLES)).isEqualTo("eggs,hedge,milk");
    }
  }

  @Test
  void quotaExceeded_isReported_losesNoData_andWritesResume() throws Exception {
    try (TestSite site = new TestSite(folder);
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = site.openIn(browser)) {
      setQuota(tab, site, 1_000);
      assertThat(
              tab.run(
                  "try { " + TestSite.OPEN + " } catch (e) { return `${e.kind}: ${e.message}` }"))
          .startsWith("Store: ")
          .contains("storage quota", "free up space");

      setQuota(tab, site, 6 << 20);
      tab.run(TestSite.OPEN);
      tab.run(site.join(site.nodePort()));

      assertThat(tab.run(FILL)).startsWith("Store: ").contains("storage quota", "free up space");
      int written = Integer.parseInt(tab.run("return written"));
      assertThat(written).isPositive();
      assertThat(tab.run("return todos.countDocuments()")).isEqualTo(String.valueOf(written));
      awaitAtNode(site, written);
      site.todos().insertOne(Document.of("title", "eggs", "bytes", new byte[200_000]));

      setQuota(tab, site, 100 << 20);
      tab.run("await todos.insertOne({ _id: written })");
      String all = String.valueOf(written + 2);
      tab.await("todos.countDocuments()", all);
      awaitAtNode(site, written + 2);

      tab.run("pleach.close()");
      tab.run(REOPEN);
      assertThat(tab.run("return (await todos.find()).length")).isEqualTo(all);
    }
  }

  /** The attachment is larger than one file write, and larger than the store's log. */
  @Test
  void largeAttachment_afterReopen_isUnchanged() throws Exception {
    try (TestSite site = new TestSite(folder);
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = site.openIn(browser)) {
      tab.run(TestSite.OPEN);
      tab.run(
          """
          window.bytes = new Uint8Array(3000001).map(() => 256 * Math.random())
          window.photo = await pleach.putAttachment(bytes)
          pleach.close()
          """);
      tab.run(TestSite.OPEN);
      String same =
          """
          const again = new Uint8Array(await (await pleach.getAttachment(photo)).arrayBuffer())
          return again.length === bytes.length && again.every((one, at) => one === bytes[at])
          """;
      assertThat(tab.run(same)).isEqualTo("true");
    }
  }

  /** The values have a higher compression ratio than a peer accepts. */
  @Test
  void sync_highlyCompressibleValues_worksInBothDirections() throws Exception {
    try (TestSite site = new TestSite(folder);
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = site.openIn(browser)) {
      site.todos().insertOne(Document.of("bytes", new byte[100_001]));
      tab.run(TestSite.OPEN);
      tab.run(site.join(site.nodePort()));
      tab.run("await todos.insertOne({ bytes: new Uint8Array(100000) })");
      tab.await("(await todos.find()).map(one => one.bytes.length).sort().join()", "100000,100001");
      awaitAtNode(site, 2);
    }
  }

  /**
   * The reader starts before the node knows the database. The node is the reader's only route to
   * the owner.
   */
  @Test
  void privateDatabaseOfPage_afterNodeJoins_reachesReader() throws Exception {
    try (TestSite site = new TestSite(folder);
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = site.openIn(browser)) {
      String link =
          tab.run(
              """
              const { open } = await import('/index.js')
              const { bindInput } = await import('/input.js')
              const owner = await open({ name: 'owner', peers: ['/ip4/127.0.0.1/tcp/%d/ws'] })
              const made = await owner.privateDatabase('made')
              window.todos = made.collection('todos')
              const egg = await owner.putAttachment('egg')
              await todos.insertOne({ _id: 1, title: 'eggs', photo: egg })

              const reader = await open({ name: 'reader' })
              const joined = await reader.join(await made.invite({ role: 'read' }))
              const seen = joined.collection('todos')
              window.failures = []
              window.photo = ''
              const fail = e => failures.push(e.kind)
              seen.find().observe(([todo]) => todo && reader
                .getAttachment(todo.photo, { timeout: 120000 })
                .then(async blob => { photo = await blob.text() }, fail), fail)
              window.input = document.createElement('input')
              bindInput(seen.text(1, 'title'), input, fail)
              return made.invite({ role: 'read' })
              """
                  .formatted(site.nodePort()));
      site.joinAtNode(link);
      tab.await("`${input.value},${photo},${failures}`", "eggs,egg,");

      tab.run("input.value = 'typed'; input.dispatchEvent(new Event('input'))");
      tab.await("`${input.value},${failures}`", "eggs,NotAllowed");

      tab.run("await todos.forgetHistory({}); await todos.text(1, 'title').insert(0, 'ten ')");
      tab.await("input.value", "ten eggs");
    }
  }

  @Test
  void page_onlineEvent_replacesDeadConnection() throws Exception {
    try (TestSite site = new TestSite(folder);
        Forwarder router = new Forwarder(site.nodePort());
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = site.openIn(browser)) {
      tab.run(TestSite.OPEN);
      tab.run(site.join(router.port()));

      router.dropSilently();
      site.todos().insertOne(Document.of("title", "eggs"));
      tab.run("await todos.insertOne({ title: 'hedge' })");
      tab.run("dispatchEvent(new Event('online'))");

      tab.await(TestSite.TITLES, "eggs,hedge");
      awaitAtNode(site, 2);
    }
  }
}
