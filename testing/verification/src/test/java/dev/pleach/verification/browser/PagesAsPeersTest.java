package dev.pleach.verification.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.node.internal.demo.PageDemo;
import dev.pleach.node.internal.text.Json;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests web pages that are peers, each in its own Chromium. */
@Tag("interop")
@Timeout(300)
class PagesAsPeersTest {
  private static final Path PACKAGE =
      Path.of(System.getProperty("pleach.root", "..")).resolve("browser/target/npm");

  private static final String TITLES =
      "[...document.querySelectorAll('li textarea')].map(x => x.value).sort().join()";

  private static final String STATE = "document.getElementById('state').textContent";
  private static final String STATE_TITLE = "document.getElementById('state').title";
  private static final String NOTES = "document.getElementById('notes')";

  /**
   * A script that inserts documents continuously through a second handle on the page's peer, as
   * another tab would.
   */
  private static final String WRITE =
      """
      import('./pleach/index.js').then(async ({ open }) => {
        const pleach = await open({ name: 'list' })
        const [list] = await pleach.databases()
        const todos = await list.collection('todos')
        for (window.written = 0; ; window.written++) {
          await todos.insertOne({ title: 'n' + window.written, made: new Date() })
        }
      }).catch(e => { window.written = e.message })
      """;

  @TempDir private Path folder;

  private static void add(BrowserTab tab, String title) throws Exception {
    tab.evaluateToString(
        "(document.getElementById('title').value='"
            + title
            + "', document.getElementById('add').requestSubmit())");
  }

  /** Returns the number of inserts that were acknowledged to the page. */
  private static int written(BrowserTab tab) throws Exception {
    String seen = tab.evaluateToString("window.written");
    assertThat(seen)
        .matches("undefined|\\d+"); // any other value is the error that stopped the script
    return seen.equals("undefined") ? 0 : Integer.parseInt(seen);
  }

  private static void type(BrowserTab tab, int position, String text) throws Exception {
    tab.run("%1$s.focus(); %1$s.setSelectionRange(%2$d, %2$d)".formatted(NOTES, position));
    tab.sendCommand("Input.insertText", Json.node("text", text));
  }

  private static void checkCopyButton(BrowserTab tab) throws Exception {
    tab.run(
        """
        navigator.clipboard.writeText = async text => { window.clipboardText = text }
        for (const id of ['share', 'copy']) document.getElementById(id).click()
        document.getElementById('sharing').close()
        """);
    tab.await("window.clipboardText", tab.run("return location.href"));
  }

  private static void checkOfflineEditing(BrowserTab ann, BrowserTab bob) throws Exception {
    type(ann, 0, "hedge");
    bob.await(NOTES + ".value", "hedge");
    ann.run(NOTES + ".setSelectionRange(1, 5)");
    bob.await("document.querySelector('.layer mark')?.textContent", "edge");

    bob.run("document.getElementById('online').click()");
    bob.await(STATE, "Offline. Edits are saved here.");
    type(ann, 0, "the ");
    type(bob, 5, " grows");
    ann.await(NOTES + ".value", "the hedge");
    bob.await(NOTES + ".value", "hedge grows");
    bob.await(STATE_TITLE, "Some edits are only on this device.");
    bob.run("document.getElementById('online').click()");
    ann.await(NOTES + ".value", "the hedge grows");
    bob.await(NOTES + ".value", "the hedge grows");
    bob.await(STATE_TITLE, "All edits are saved on another device.");
  }

  @Test
  void pages_nodeStoppedAndOnePageKilled_keepSyncingAndLoseNoWrites() throws Exception {
    assumeTrue(Files.exists(PACKAGE.resolve("pleach.wasm")), "skipped: the page is not built");
    try (PageDemo demo =
            new PageDemo(folder.resolve("demo"), InetAddress.getLoopbackAddress(), PACKAGE);
        Chromium one = Chromium.start(Files.createDirectory(folder.resolve("one")));
        BrowserTab ann = one.open(demo.link())) {
      String link = demo.link();
      ann.awaitValue(STATE, "Nobody else is here.");
      int last;
      Path profile = Files.createDirectory(folder.resolve("other"));
      try (Chromium other = Chromium.start(profile);
          BrowserTab bob = other.open(link)) {
        ann.awaitValue("document.getElementById('share').hidden", "false");
        add(ann, "hedge");
        bob.awaitValue(TITLES, "hedge");
        add(bob, "eggs");
        ann.awaitValue(TITLES, "eggs,hedge");
        ann.await(STATE + ".startsWith('Connected to')", "true");
        checkCopyButton(ann);
        checkOfflineEditing(ann, bob);
        ann.run("window.peer = await (await import('./pleach/index.js')).open({ name: 'list' })");
        ann.await("(await peer.status()).peers.length", "2");

        demo.stopNodeAndWebServer();
        add(bob, "milk");
        ann.awaitValue(TITLES, "eggs,hedge,milk");

        bob.evaluateToString("(() => { " + WRITE + " })()");
        await("the page has written 20 documents").until(() -> written(bob) >= 20);
        last = written(bob);
        other.kill();
      }
      try (Chromium again = Chromium.start(profile);
          BrowserTab bob =
              again.open(link)) { // the web server has stopped, so the page loads from its cache
        bob.awaitValue(TITLES + ".includes('milk')", "true");
        String titles = bob.evaluateToString(TITLES);
        for (int i = 0; i < last; i++) {
          assertThat(titles.split(",")).contains("n" + i);
        }
        ann.awaitValue(TITLES, titles);
      }
    }
  }
}
