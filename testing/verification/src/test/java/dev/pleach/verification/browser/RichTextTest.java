package dev.pleach.verification.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.port.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests one note that a Java node and two Chromium pages with Tiptap edit. Each page is a peer. */
@Tag("interop")
@Timeout(300)
@Tag("extended")
class RichTextTest {
  private static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));
  private static final Path NODE = ROOT.resolve("target/interop/bin/node");
  private static final Path FIXTURE = ROOT.resolve("browser/src/test/js");
  private static final int CONTROL = 2;
  private static final String TITLE = "editor.state.doc.firstChild.textContent";
  private static final String IMAGE_WIDTH =
      "document.querySelector('img[data-state]')?.naturalWidth";

  @Test
  void note_editedByTwoPagesAndJava_convergesAndSurvivesReload(@TempDir Path folder)
      throws Exception {
    String bundle = bundleEditor();
    Settings relay = Settings.NONE.with("RELAY", "true"); // Only a relay forwards cursors.
    try (TestSite site = new TestSite(folder, relay);
        Chromium browser = Chromium.start(folder);
        BrowserTab ann = site.openIn(browser);
        BrowserTab bob = site.openIn(browser)) {
      site.replaceFile("editor.js", bundle);
      writeNote(site.todos());
      openEditor(ann, "Ann", site.join(site.nodePort()));
      openEditor(bob, "Bob", site.join(site.nodePort()));
      for (BrowserTab tab : List.of(ann, bob)) {
        tab.await(
            "editor.getHTML()",
            "<h2>Plan</h2><ul><li><p><strong>Cut</strong></p></li></ul><p></p>");
      }

      composeDuringRemoteEdit(ann, bob);
      bob.run("editor.commands.setTextSelection(editor.state.doc.content.size - 1)");
      type(bob, "# Tools");
      press(bob, "Enter", 0);
      pasteImage(bob);
      ann.await(IMAGE_WIDTH, "3");
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(
              () -> assertThat(readHeadings(site.todos())).containsExactly("My Plan垣", "Tools"));

      ann.await("editor.getHTML()", bob.run("return editor.getHTML()"));
      // The node lacks an offline edit, so only the page's own storage can restore the edit.
      ann.run("await peer.setOnline(false)");
      placeCaret(ann, 1);
      type(ann, "?");
      ann.await(TITLE, "?My Plan垣");
      String html = ann.run("return editor.getHTML()");
      ann.await("document.querySelector('output').textContent", "Saved");
      assertThat(ann.run("return errors") + bob.run("return errors")).isEmpty();
      ann.sendCommand("Page.reload", Json.node());
      ann.awaitValue("typeof editor + document.readyState", "undefinedcomplete");
      openEditor(ann, "Ann", site.join(site.nodePort()));
      ann.await("editor.getHTML()", html);
      ann.await(IMAGE_WIDTH, "3");
      placeCaret(ann, 1);
      type(ann, "!");
      bob.await(TITLE, "!?My Plan垣");
      assertThat(ann.run("return errors") + bob.run("return errors")).isEmpty();
    }
  }

  private static void writeNote(Collection notes) {
    Document heading = Document.of("type", "heading", "attrs", Map.of("level", 2));
    List<Document> item =
        List.of(Document.of("type", "bulletList"), Document.of("type", "listItem", "start", true));
    List<Document> edits =
        List.of(
            Document.of("insert", "\n", "attributes", Map.of("pm:block", heading)),
            Document.of("insert", "Plan"),
            Document.of("insert", "\n", "attributes", Map.of("pm:path", item)),
            Document.of("insert", "Cut", "attributes", Map.of("bold", true)));
    notes.insertOne(Document.of("_id", "note"));
    notes.updateOne(Filter.eq("_id", "note"), Update.editText("body", edits));
  }

  private static List<String> readHeadings(Collection notes) {
    List<StringBuilder> headings = new ArrayList<>();
    StringBuilder block = new StringBuilder();
    for (Document span : notes.spans("note", "body")) {
      for (char character : span.text("insert").orElseThrow().toCharArray()) {
        if (character == '\n') {
          block = new StringBuilder();
          if (span.text("attributes.pm:block.type").orElse("").equals("heading")) {
            headings.add(block);
          }
        } else if (character != '\ufffc') {
          block.append(character);
        }
      }
    }
    return headings.stream().map(StringBuilder::toString).toList();
  }

  private static void composeDuringRemoteEdit(BrowserTab ann, BrowserTab bob) throws Exception {
    placeCaret(ann, 5);
    bob.await("document.querySelector('h2 .pleach-remote-caret')?.dataset.name", "Ann");
    placeCaret(bob, 5);
    ann.await("document.querySelector('h2 .pleach-remote-caret')?.dataset.name", "Bob");
    compose(ann, "k");
    bob.await(TITLE, "Plank");
    placeCaret(bob, 1);
    type(bob, "My ");
    ann.await("await todos.text('note', 'body').read()", "\nMy Plank\nCut");
    compose(ann, "か");
    type(ann, "垣");
    ann.await(TITLE, "My Plan垣");
    bob.await(TITLE, "My Plan垣");
    press(ann, "z", CONTROL);
    bob.await(TITLE, "My Plan");
    press(ann, "y", CONTROL);
    bob.await(TITLE, "My Plan垣");
  }

  private static String bundleEditor() throws Exception {
    assumeTrue(
        Files.isExecutable(NODE) && Files.isDirectory(FIXTURE.resolve("node_modules/@tiptap")),
        "the editors are not installed: run .ci/interop-setup, or build with -Pinterop");
    assumeTrue(Files.isDirectory(TestSite.PACKAGE), "skipped: the page is not built");
    Process process =
        new ProcessBuilder(NODE.toString(), FIXTURE.resolve("rich-text/bundle.mjs").toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String script = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).isZero();
    return script;
  }

  private static void openEditor(BrowserTab tab, String name, String join) throws Exception {
    tab.sendCommand("Emulation.setFocusEmulationEnabled", Json.node("enabled", true));
    tab.run(
        """
        window.errors = []
        window.onerror = message => { errors.push(message) }
        window.onunhandledrejection = ({ reason }) => errors.push(reason)
        const name = '%s'
        const pleach = await (await import('/index.js')).open({ name, persist: false })
        window.peer = pleach
        %s
        const { openEditor } = await import('/editor.js')
        window.editor = openEditor({ pleach, database, notes: todos, id: 'note', name })
        """
            .formatted(name, join));
  }

  private static void pasteImage(BrowserTab tab) throws Exception {
    tab.run(
        """
        const blob = await new OffscreenCanvas(3, 3).getContext('2d').canvas.convertToBlob()
        const clipboardData = new DataTransfer()
        clipboardData.items.add(new File([blob], 'shears.png', { type: blob.type }))
        editor.view.dom.dispatchEvent(new ClipboardEvent('paste', { clipboardData }))
        """);
  }

  private static void placeCaret(BrowserTab tab, int position) throws Exception {
    tab.run("editor.commands.setTextSelection(%d); editor.view.focus()".formatted(position));
  }

  private static void type(BrowserTab tab, String text) throws Exception {
    for (char key : text.toCharArray()) {
      tab.sendCommand("Input.insertText", Json.node("text", String.valueOf(key)));
    }
  }

  private static void compose(BrowserTab tab, String text) throws Exception {
    tab.sendCommand(
        "Input.imeSetComposition", Json.node("text", text, "selectionStart", 1, "selectionEnd", 1));
  }

  private static void press(BrowserTab tab, String key, int modifiers) throws Exception {
    tab.sendCommand(
        "Input.dispatchKeyEvent", Json.node("type", "keyDown", "key", key, "modifiers", modifiers));
  }
}
