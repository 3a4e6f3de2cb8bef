package dev.pleach.verification.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.node.internal.demo.PageDemo;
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
  private static final String SAVED = "document.getElementById('saved').textContent";
  private static final String NOTES = "document.getElementById('notes')";

  /** The blocks of the notes with their tags, without the names at the cursors. */
  private static final String BLOCKS =
      """
      [...document.getElementById('notes').cloneNode(true).children].map(block => {
        for (const caret of block.querySelectorAll('.pleach-remote-caret')) caret.remove()
        return `${block.localName}: ${block.textContent}`
      }).join()
      """;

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

  /** Types at the start ({@code backward}) or the end ({@code forward}) of the notes. */
  private static void type(BrowserTab tab, String direction, String text) throws Exception {
    tab.await(NOTES + ".isContentEditable", "true");
    tab.sendCommand("Emulation.setFocusEmulationEnabled", Json.node("enabled", true));
    tab.run(NOTES + ".focus()");
    // ProseMirror reverts a selection that it has not read yet, and a move to the start just after
    // the focus.
    tab.await(
        """
        (getSelection().modify('move', '%1$s', 'documentboundary'),
          document.dispatchEvent(new Event('selectionchange')),
          '%1$s' === 'forward' || getSelection().anchorOffset === 0)
        """
            .formatted(direction),
        "true");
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
    type(ann, "forward", "hedge");
    bob.await(BLOCKS, "p: hedge");
    ann.run(
        """
        for (let i = 0; i < 4; i++) getSelection().modify('extend', 'backward', 'character')
        document.dispatchEvent(new Event('selectionchange'))
        """);
    bob.await("document.querySelector('.pleach-remote-selection')?.textContent", "edge");
    bob.await(SAVED, "All saved");

    bob.run("document.getElementById('online').click()");
    bob.await(STATE, "Offline");
    type(ann, "backward", "the ");
    ann.run("document.querySelector('[name=Heading]').click()");
    bob.run(
        """
        window.states = []
        new MutationObserver(() => states.push(%s))
          .observe(document.getElementById('saved'), { childList: true })
        """
            .formatted(SAVED));
    type(bob, "forward", " grows");
    assertThat(bob.run("return " + SAVED)).isNotEqualTo("All saved");
    ann.await(BLOCKS, "h2: the hedge");
    bob.await(BLOCKS, "p: hedge grows");
    bob.await(SAVED, "Saved only on this device");
    assertThat(bob.run("return states.slice(states.indexOf('Saving…')).join()"))
        .startsWith("Saving…")
        .doesNotContain("All saved");
    bob.run("document.getElementById('online').click()");
    ann.await(BLOCKS, "h2: the hedge grows");
    bob.await(BLOCKS, "h2: the hedge grows");
    bob.await(SAVED, "All saved");
  }

  private static void checkTableButton(BrowserTab ann, BrowserTab bob) throws Exception {
    String toggle = "document.querySelector('[name=Table]').click()";
    ann.run(toggle);
    ann.sendCommand("Input.insertText", Json.node("text", "beech"));
    bob.await(BLOCKS, "h2: the hedge grows,table: beech,p: ");
    bob.await(NOTES + ".querySelectorAll('th, td').length", "6");
    ann.run(toggle);
    bob.await(BLOCKS, "h2: the hedge grows,p: beech,p: ");
  }

  private static void checkRefusedWrite(BrowserTab tab) throws Exception {
    String title = "const title = document.querySelector('li textarea'); ";
    // Every string of a moderate length can be stored, so the element returns an invalid date.
    tab.run(
        title
            + "Object.defineProperty(title, 'value', { value: new Date(NaN), configurable: true });"
            + " title.oninput(); delete title.value");
    tab.await(SAVED, "Not saved");
    tab.run(title + "title.value = 'hedge'; title.oninput()");
    tab.await(SAVED, "All saved");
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
        checkRefusedWrite(ann);
        assertThat(ann.run("return (await fetch('licenses.txt')).text()"))
            .contains("# prosemirror-view", "Permission is hereby granted");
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
        bob.await(BLOCKS, "h2: the hedge grows");
        String titles = bob.evaluateToString(TITLES);
        for (int i = 0; i < last; i++) {
          assertThat(titles.split(",")).contains("n" + i);
        }
        ann.awaitValue(TITLES, titles);
        checkTableButton(ann, bob);
      }
    }
  }
}
