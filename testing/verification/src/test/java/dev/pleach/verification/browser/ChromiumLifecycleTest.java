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

/** Tests the lifecycle of tabs in Chromium, which can also freeze a tab. */
@Tag("interop")
@Tag("extended")
class ChromiumLifecycleTest extends TabLifecycleContract<BrowserTab> {
  private Chromium browser;

  @Override
  AutoCloseable startBrowser(Path folder) throws Exception {
    browser = Chromium.start(folder);
    return browser;
  }

  @Override
  BrowserTab createTab() throws Exception {
    return site.openIn(browser);
  }

  @Override
  void destroyTab(BrowserTab tab) throws Exception {
    tab.sendCommand("Page.close", Json.node());
    tab.close();
  }

  @Override
  void clearSiteData(BrowserTab tab) throws Exception {
    tab.sendCommand(
        "Storage.clearDataForOrigin", Json.node("origin", site.origin(), "storageTypes", "all"));
  }

  private static void setState(BrowserTab tab, String state) throws Exception {
    tab.sendCommand("Page.setWebLifecycleState", Json.node("state", state));
  }

  @Test
  void leaderFreezes_otherTabTakesOver_andLeaderRejoins() throws Exception {
    BrowserTab leader = openPeer(emptyTab());
    BrowserTab other = openPeer(emptyTab());
    setState(leader, "frozen");
    other.run("await " + INCREMENT);

    setState(leader, "active");
    close(other);
    assertThat(leader.run("return " + COUNTER)).isEqualTo("1");
  }

  @Test
  void leaderIsSuspendedWithoutEvent_callsFailUntilLeaderResumes() throws Exception {
    BrowserTab leader = emptyTab();
    leader.run("document.addEventListener('freeze', event => event.stopImmediatePropagation())");
    openPeer(leader);
    BrowserTab other = emptyTab();
    other.run( // Lets the test shorten the timeout.
        """
        const original = setInterval
        window.setInterval = (task, millis, ticks = 0) => original(() => {
          if (window.isFast || ++ticks % 10 === 0) task()
        }, millis / 10)
        """);
    openPeer(other);
    setState(leader, "frozen");
    other.run("window.isFast = true");
    other.await("todos.countDocuments().catch(e => e.kind)", "Unresponsive");

    other.run("window.isFast = false");
    setState(leader, "active");
    assertThat(other.run("return " + COUNTER)).isEqualTo("0");
  }

  @Test
  void phoneWithoutFreezeEvent_visibleTabTakesOver() throws Exception {
    BrowserTab hidden = emptyTab();
    hidden.run(
        """
        delete Document.prototype.onfreeze
        window.matchMedia = () => ({ matches: true })
        Object.defineProperty(document, 'hidden', { value: true })
        const { terminate } = Worker.prototype
        Worker.prototype.terminate = function () {
          window.hasTerminated = true
          terminate.call(this)
        }
        """);
    openPeer(hidden);
    openPeer(emptyTab()).run("await " + INCREMENT);

    hidden.await("window.hasTerminated", "true");
    assertThat(hidden.run("return " + COUNTER)).isEqualTo("1");
  }

  @Test
  void logWriteFails_changeReachesNoPeer_andEngineRestarts() throws Exception {
    appendToWorker(
        """
        const { write } = FileSystemSyncAccessHandle.prototype
        FileSystemSyncAccessHandle.prototype.write = function (bytes, options) {
          if (new TextDecoder().decode(bytes.slice()).includes('"unsaved"')) throw new Error('EIO')
          return write.call(this, bytes, options)
        }
        """);
    BrowserTab tab = openPeer(emptyTab());
    tab.run(site.join(site.nodePort()) + "await pleach.awaitInSync({ timeout: 120000 })");

    assertThat(failureOf(tab, "todos.text(1, 'title').mergeChanges('', 'unsaved')"))
        .startsWith("Store: this change was not saved");
    tab.run("await todos.insertOne({ title: 'saved' })");
    await("the node has the later write")
        .atMost(Duration.ofMinutes(2))
        .until(() -> site.todos().countDocuments(Document.of("title", "saved")) == 1);
    assertThat(site.todos().countDocuments()).isEqualTo(1);
  }

  @Test
  void open_inWorker_succeeds() throws Exception {
    site.replaceFile(
        "app.js",
        """
        import { open } from './index.js'
        open().then(pleach => pleach.isPersistent()).catch(String).then(postMessage)
        """);
    String script =
        """
        window.worker = new Worker('/app.js', { type: 'module' })
        return (await new Promise(resolve => { worker.onmessage = resolve })).data
        """;
    assertThat(emptyTab().run(script)).isEqualTo("false");
  }
}
