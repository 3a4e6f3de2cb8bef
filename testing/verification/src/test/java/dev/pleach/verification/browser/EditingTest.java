package dev.pleach.verification.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.inspector.internal.text.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the editor bindings and the React hooks in Chromium, with two peers that sync through a
 * node. Most tests are scripts in {@code browser/src/test/js/editing}. The system property {@code
 * pleach.editing.seeds} sets the number of runs of each randomized script.
 */
@Tag("interop")
@Timeout(300)
@Tag("extended")
class EditingTest {
  private static final Path ROOT = Path.of(System.getProperty("pleach.root", ".."));
  private static final Path NODE = ROOT.resolve("target/interop/bin/node");
  private static final Path FIXTURE = ROOT.resolve("browser/src/test/js");
  private static final int SEEDS = Integer.getInteger("pleach.editing.seeds", 1);
  private static final int CONTROL = 2;
  private static final int SHIFT = 8;
  private static final Map<String, Integer> KEY_CODES =
      Map.of("End", 35, "Home", 36, "ArrowLeft", 37, "ArrowRight", 39, "Delete", 46, "z", 90);

  private static final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private static BrowserTab tab;

  @BeforeAll
  static void openPeers(@TempDir Path folder) throws Exception {
    assumeTrue(
        Files.isExecutable(NODE) && Files.isDirectory(FIXTURE.resolve("node_modules/esbuild")),
        "the editors are not installed: run .ci/interop-setup, or build with -Pinterop");
    TestSite site = register(new TestSite(folder));
    tab = register(site.openIn(register(Chromium.start(folder))));
    tab.sendCommand("Emulation.setFocusEmulationEnabled", Json.node("enabled", true));
    tab.evaluate(bundleScripts());
    tab.run(
        """
        const { open } = await import('/index.js')
        window.context = { databases: [], open: (name = 'ann') => open({ name, persist: false }) }
        for (const name of ['ann', 'bob']) {
          const pleach = await context.open(name)
          %s
          context.databases.push(database)
        }
        """
            .formatted(site.join(site.nodePort())));
  }

  @AfterAll
  static void closeResources() throws Exception {
    while (!resources.isEmpty()) {
      resources.pop().close();
    }
  }

  private static <T extends AutoCloseable> T register(T resource) {
    resources.push(resource);
    return resource;
  }

  private static String bundleScripts() throws Exception {
    Process process =
        new ProcessBuilder(NODE.toString(), FIXTURE.resolve("editing/bundle.mjs").toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String script = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).isZero();
    return script;
  }

  @TestFactory
  Stream<DynamicTest> scripts() throws Exception {
    return tab.run("return Object.keys(editing.tests).join('\\n')")
        .lines()
        .flatMap(
            name ->
                IntStream.rangeClosed(1, name.contains("_random") ? SEEDS : 1)
                    .mapToObj(seed -> scriptTest(name, seed)));
  }

  private static DynamicTest scriptTest(String name, int seed) {
    String script = "await editing.run('%s', { ...context, seed: %d })".formatted(name, seed);
    return dynamicTest(name, () -> tab.run(script));
  }

  @Test
  void bindInput_undoKeyAfterRemoteEdit_undoesOwnWords() throws Exception {
    bindTextArea("keys");
    for (char key : "aa bb".toCharArray()) {
      tab.sendCommand("Input.insertText", Json.node("text", String.valueOf(key)));
    }
    tab.await("await text.read()", "aa bb");
    tab.run("await text.insert(1, '!')");
    tab.await("input.value", "a!a bb");

    pressZ(CONTROL);
    tab.await("await text.read()", "a!a ");
    pressZ(CONTROL);
    tab.await("await text.read()", "!");
    pressZ(CONTROL | SHIFT);
    tab.await("await text.read()", "a!a ");
  }

  @Test
  void bindInput_remoteEditDuringComposition_keepsBothEdits() throws Exception {
    bindTextArea("composition");
    compose("k");
    tab.await("await text.read()", "k");
    tab.run("await text.insert(0, '!')");
    compose("か");
    tab.sendCommand("Input.insertText", Json.node("text", "垣"));

    tab.await("[input.value, await text.read()]", "!垣,!垣");
    pressZ(CONTROL);
    tab.await("await text.read()", "!");
  }

  @Test
  void bindInput_userPressesResetButton_keepsText() throws Exception {
    bindTextArea("reset");
    tab.sendCommand("Input.insertText", Json.node("text", "keep"));
    tab.run(
        """
        const form = document.body.appendChild(document.createElement('form'))
        form.innerHTML = '<button type="reset"></button>'
        form.append(input)
        form.onreset = () => {
          input.defaultValue = '' // as when React renders a text area
          window.wasReset = true
        }
        form.firstChild.focus()
        """);
    tab.sendCommand(
        "Input.dispatchKeyEvent", Json.node("type", "keyDown", "key", "Enter", "text", "\r"));
    tab.await("[window.wasReset, input.value]", "true,keep");
    tab.run("input.focus()");
    tab.sendCommand("Input.insertText", Json.node("text", "!"));

    tab.await("await text.read()", "keep!");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tiptap", "codeMirror", "quill", "textArea"})
  void caretKeys_remoteEditBeforeSelectionEvent_moveLikeTwin(String kind) throws Exception {
    // For 200 ms after the focus, ProseMirror undoes a move of the caret to the start.
    List<String> keys =
        List.of(
            "ArrowLeft", "ArrowLeft", "Shift+ArrowLeft", "End", "Control+ArrowLeft", "Shift+Home");
    openEditor(kind, "null");
    List<String> expected = new ArrayList<>();
    for (String key : keys) {
      expected.add(selectionAfter(key, () -> {}));
    }

    openEditor(kind, "todos.text('caret %s', 'text')".formatted(kind));
    List<String> actual = new ArrayList<>();
    for (String key : keys) {
      actual.add(selectionAfter(key, EditingTest::appendRemotely));
    }

    assertThat(actual).isEqualTo(expected);
    assertThat(expected).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(strings = {"tiptap", "codeMirror"})
  void arrowKey_remoteCursorBeforeSelectionEvent_movesCaret(String kind) throws Exception {
    openEditor(kind, "todos.text('cursor %s', 'text')".formatted(kind));
    String script =
        """
        const values = { bob: { name: 'Bob', color: '#000000', anchor: '', head: '' } }
        const topic = JSON.stringify(['cursors', 'todos', 'text', 'cursor %s'])
        context.databases[1].shareValues(topic, values, () => {})
        """;
    String caret = "Boolean(editor.element.querySelector('[data-name=Bob]'))";

    String selection =
        selectionAfter(
            "ArrowLeft",
            () -> {
              tab.run(script.formatted(kind));
              tab.await(caret, "true");
            });

    assertThat(selection).isEqualTo("6,6");
  }

  @Test
  void tiptap_undoAndRedoKeys_restoreSelectionLikeTwin() throws Exception {
    List<List<String>> results = new ArrayList<>();
    for (String text : List.of("null", "todos.text('undo keys', 'text')")) {
      openEditor("tiptap", text);
      List<String> states = new ArrayList<>();
      for (String key :
          "Control+Shift+ArrowLeft Delete Control+z Control+Shift+z Home Control+z Control+Shift+z"
              .split(" ", -1)) {
        states.add(selectionAfter(key, () -> {}) + " " + tab.run("return editor.value()"));
      }
      results.add(states);
    }

    assertThat(results.get(1)).isEqualTo(results.get(0)).contains("7,4 one two");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tiptap", "codeMirror", "quill", "textArea"})
  void typing_beforeRequiredDocumentArrives_isRefused(String kind) throws Exception {
    tab.run(
        """
        document.body.replaceChildren()
        window.id = 'late %1$s'
        window.text = todos.text(id, 'text', { mustExist: true })
        window.editor = editing.createEditor('%1$s', text, '')
        await text.read()
        editor.element.focus()
        """
            .formatted(kind));
    tab.sendCommand("Input.insertText", Json.node("text", "?"));
    tab.await("[editor.isEditable(), editor.value()]", "false,");

    tab.run("await context.databases[0].collection('todos').insertOne({ _id: id, text: 'old' })");
    tab.await("[editor.isEditable(), editor.value()]", "true,old");
    tab.run("editor.focus(3)");
    tab.sendCommand("Input.insertText", Json.node("text", "!"));

    tab.await("(await text.read()).trim()", "old!");
  }

  /**
   * Opens an editor with the caret after "one two". The script "null" for the text opens a twin.
   */
  private static void openEditor(String kind, String text) throws Exception {
    tab.run(
        """
        document.body.replaceChildren()
        window.text = %s
        await text?.insert(0, 'one two')
        const cursors = { database: context.databases[1] }
        window.editor = editing.createEditor('%s', text, text ? '' : 'one two', { cursors })
        """
            .formatted(text, kind));
    tab.await("[editor.isEditable(), editor.value()]", "true,one two");
    tab.run("editor.focus(7)");
  }

  private interface Action {
    void run() throws Exception;
  }

  /** Presses a key, and runs an action before the editor receives the browser's selection event. */
  private static String selectionAfter(String keys, Action action) throws Exception {
    String key = keys.substring(keys.lastIndexOf('+') + 1);
    int modifiers = (keys.contains("Control") ? CONTROL : 0) | (keys.contains("Shift") ? SHIFT : 0);
    tab.run("window.deliverEvents = editing.delaySelectionEvents()");
    for (String type : List.of("rawKeyDown", "keyUp")) {
      tab.sendCommand(
          "Input.dispatchKeyEvent",
          Json.node(
              "type", type,
              "key", key,
              "windowsVirtualKeyCode", Objects.requireNonNull(KEY_CODES.get(key)),
              "modifiers", modifiers));
    }
    action.run();
    return tab.run("deliverEvents(); return String(editor.selection())");
  }

  private static void appendRemotely() throws Exception {
    tab.run(
        "window.expected = editor.value() + '\\nx'; await text.insert(editor.value().length, '\\nx')");
    tab.await("editor.value() === expected", "true");
  }

  private static void bindTextArea(String id) throws Exception {
    tab.run(
        """
        const { bindInput } = await import('/input.js')
        window.text = todos.text('%s', 'text')
        window.input = document.body.appendChild(document.createElement('textarea'))
        bindInput(text, input)
        input.focus()
        """
            .formatted(id));
  }

  private static void compose(String text) throws Exception {
    tab.sendCommand(
        "Input.imeSetComposition", Json.node("text", text, "selectionStart", 1, "selectionEnd", 1));
  }

  private static void pressZ(int modifiers) throws Exception {
    tab.sendCommand(
        "Input.dispatchKeyEvent", Json.node("type", "keyDown", "key", "z", "modifiers", modifiers));
  }
}
