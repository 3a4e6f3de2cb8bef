package dev.pleach.verification.browser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.build.browser.ScriptRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that every call ends while tabs open, navigate and close. A subclass supplies the browser.
 *
 * @param <T> the type of the browser's tabs
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class TabLifecycleContract<T extends ScriptRunner> {
  static final String INCREMENT = "todos.updateOne({ _id: 1 }, { $inc: { n: 1 } })";
  static final String COUNTER = "(await todos.findOne({ _id: 1 })).n";

  /** Makes a worker drop its results on request, as if the tab closed right after a commit. */
  private static final String DROP_RESULTS =
      """
      const control = new BroadcastChannel('test')
      control.onmessage = () => {
        const post = BroadcastChannel.prototype.postMessage
        control.postMessage('armed')
        BroadcastChannel.prototype.postMessage = function (data) {
          if (data.answer) post.call(control, 'dropped')
          else post.call(this, data)
        }
      }
      """;

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<T> tabs = new ArrayList<>();
  private UUID name = UUID.randomUUID();
  TestSite site;

  abstract AutoCloseable startBrowser(Path folder) throws Exception;

  abstract T createTab() throws Exception;

  abstract void destroyTab(T tab) throws Exception;

  /** Clears the site's data as a user does. */
  abstract void clearSiteData(T tab) throws Exception;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    resources.add(startBrowser(folder));
    site = new TestSite(folder);
    resources.add(site);
  }

  @AfterEach
  void reset() throws Exception {
    site.restoreFiles();
    name = UUID.randomUUID();
    for (T tab : List.copyOf(tabs)) {
      close(tab);
    }
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  T emptyTab() throws Exception {
    T tab = createTab();
    tabs.add(tab);
    return tab;
  }

  void close(T tab) throws Exception {
    tabs.remove(tab);
    destroyTab(tab);
  }

  String openExpression() {
    return "(await import('/index.js')).open({ name: '%s', persist: false })".formatted(name);
  }

  /** Opens the peer in a tab. The first tab also creates a document with a counter. */
  T openPeer(T tab) throws Exception {
    tab.run(
        """
        window.pleach = await %s
        const [known] = await pleach.databases()
        window.todos = (known ?? await pleach.publicDatabase('home')).collection('todos')
        if (!known) await todos.insertOne({ _id: 1, n: 0 })
        """
            .formatted(openExpression()));
    return tab;
  }

  static String failureOf(ScriptRunner tab, String promise) throws Exception {
    return tab.run(
        "return " + promise + ".then(() => 'no failure', e => `${e.kind}: ${e.message}`)");
  }

  void appendToWorker(String script) throws IOException {
    site.replaceFile("worker.js", Files.readString(TestSite.PACKAGE.resolve("worker.js")) + script);
  }

  void stopServingWorker() {
    site.replaceFile("worker.js", "");
    site.replaceFile("pleach.wasm", "");
  }

  @Test
  void leaderClosesOfflineAfterCommit_writeIsAppliedOnceAndReturnsResult() throws Exception {
    appendToWorker(DROP_RESULTS);
    T leader = openPeer(emptyTab());
    site.restoreFiles();
    T other = openPeer(emptyTab());
    stopServingWorker();
    other.run(
        """
        const control = new BroadcastChannel('test')
        const reply = () => new Promise(resolve => { control.onmessage = resolve })
        control.postMessage('arm')
        await reply()
        window.write = %s
        await reply()
        """
            .formatted(INCREMENT));
    close(leader);

    assertThat(other.run("return (await write).modifiedCount")).isEqualTo("1");
    assertThat(other.run("return " + COUNTER)).isEqualTo("1");
  }

  @Test
  void handlesCloseDuringWrite_engineRestartsAndAppliesWriteOnce() throws Exception {
    appendToWorker(
        """
        const control = new BroadcastChannel('test')
        control.onmessage = () => {
          const { flush } = FileSystemSyncAccessHandle.prototype
          FileSystemSyncAccessHandle.prototype.flush = function () {
            this.close()
            flush.call(this)
          }
          control.postMessage('armed')
        }
        """);
    T tab = openPeer(emptyTab());
    tab.run(
        """
        const control = new BroadcastChannel('test')
        control.postMessage('arm')
        await new Promise(resolve => { control.onmessage = resolve })
        """);

    assertThat(tab.run("return (await " + INCREMENT + ").modifiedCount")).isEqualTo("1");
    assertThat(tab.run("return " + COUNTER)).isEqualTo("1");
  }

  @Test
  void open_filesCannotLoad_namesFile() throws Exception {
    T tab = emptyTab();
    for (String file : List.of("pleach.wasm", "worker.js")) {
      for (String text : List.of("", "<!doctype html>")) {
        site.replaceFile(file, text);
        assertThat(failureOf(tab, openExpression())).startsWith("LoadFailed: ").contains(file);
      }
    }
    site.restoreFiles();
    tab.run(
        """
        const policy = { httpEquiv: 'Content-Security-Policy', content: "worker-src 'none'" }
        document.head.append(Object.assign(document.createElement('meta'), policy))
        """);
    assertThat(failureOf(tab, openExpression())).startsWith("LoadFailed: ").contains("worker-src");
  }

  @Test
  void open_workerCannotLoadButLeaderRuns_usesLeader() throws Exception {
    T tab = openPeer(emptyTab());
    stopServingWorker();

    assertThat(openPeer(tab).run("return " + COUNTER)).isEqualTo("0");
  }

  @Test
  void pageShow_workerCannotLoad_failsCallsAndRecovers() throws Exception {
    T tab = openPeer(emptyTab());
    tab.run("todos.find().observe(([todo]) => { window.observed = todo.n })");
    tab.await("window.observed", "0");
    stopServingWorker();
    tab.run(
        """
        for (const type of ['pagehide', 'pageshow']) {
          dispatchEvent(new PageTransitionEvent(type, { persisted: true }))
        }
        """);
    assertThat(failureOf(tab, INCREMENT)).startsWith("LoadFailed: ");

    site.restoreFiles();
    tab.run("dispatchEvent(new Event('online')); await " + INCREMENT);
    tab.await("observed", "1");
  }

  @Test
  void siteDataCleared_writesFailUntilReopened() throws Exception {
    T tab = openPeer(emptyTab());
    tab.run("todos.find().observe(() => {}, e => { window.failure = e.kind })");
    clearSiteData(tab);

    assertThat(failureOf(tab, INCREMENT)).startsWith("Cleared: ").contains("open()");
    tab.await("window.failure", "Cleared");
    assertThat(openPeer(tab).run("return " + COUNTER)).isEqualTo("0");
  }

  @Test
  void privateDatabase_tabsLeaveWhileLinkIsShown_storesOnlyTheLastLink() throws Exception {
    String create =
        """
        window.links = []
        const onRecoveryLink = link => new Promise(resolve => {
          window.save = resolve
          links.push(link)
        })
        window.created = pleach.privateDatabase('garden', { onRecoveryLink })
          .then(database => database.address, e => e.kind)
        """;
    T leader = openPeer(emptyTab());
    T other = openPeer(emptyTab());
    leader.run(create);
    leader.await("links.length", "1");
    other.run(create);
    other.await(
        "(await navigator.locks.query()).pending.some(one => one.name.includes('garden'))", "true");
    leader.run("dispatchEvent(new PageTransitionEvent('pagehide', { persisted: true }))");
    assertThat(leader.run("save(); return created")).isEqualTo("Interrupted");
    other.await("links.length", "1");

    assertThat(other.run("save(); return created"))
        .isEqualTo(other.run("return (await pleach.join(links[0])).address"));
    assertThat(other.run("return (await pleach.databases()).length")).isEqualTo("2");
  }

  @Test
  void close_endsCallsAndReleasesLocks() throws Exception {
    T tab = openPeer(emptyTab());
    assertThat(tab.run("return pleach.isPersistent()")).isEqualTo("false");

    assertThat(failureOf(tab, "[" + INCREMENT + ", pleach.close()][0]"))
        .startsWith("Interrupted: ");
    assertThat(failureOf(tab, INCREMENT)).startsWith("Closed: ");
    tab.await("(await navigator.locks.query()).held.length", "0");
  }
}
