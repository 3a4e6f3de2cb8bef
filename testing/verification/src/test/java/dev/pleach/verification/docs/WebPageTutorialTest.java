package dev.pleach.verification.docs;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.build.manual.CodeBlocks;
import dev.pleach.build.manual.Shell;
import dev.pleach.build.manual.ShellJob;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Update;
import dev.pleach.replica.SyncReason;
import dev.pleach.verification.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Follows the tutorial for web pages with Vite, which the test downloads, and two browsers. */
@Tag("interop")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "the printed commands need a POSIX shell")
@Tag("extended")
class WebPageTutorialTest {
  private static final String PAGE = "tutorial/web-page.md";

  /** npm ignores later releases, so that a new release cannot fail an unchanged commit. */
  private static final String LATEST_RELEASE_DATE = "2026-12-30";

  private static final String TITLES =
      "[...document.querySelectorAll('li')].map(item => item.textContent).sort().join()";

  private static final String STATUS = "document.querySelector('output')?.textContent";
  private static final String NOTES = "document.querySelector('textarea').value";

  private static final String NOTES_ARE_INERT = "document.querySelector('textarea')?.inert";

  private static final String TYPE_A_NOTE =
      "document.querySelector('textarea').focus(); document.execCommand('insertText', false, 'typed')";

  private static final String INSPECTED_COLLECTION =
      "document.querySelector('pleach-inspector').shadowRoot.querySelector('iframe')"
          + ".contentDocument.querySelector('.database li').textContent";

  @TempDir private Path folder;

  @BeforeEach
  void linkPackages() throws IOException {
    Path browser = Repository.root().resolve("browser");
    assumeTrue(Files.exists(browser.resolve("target/npm/pleach.wasm")), "the page is not built");
    Path modules = browser.resolve("src/test/js/node_modules");
    assumeTrue(Files.exists(modules), "create-vite is missing: run .ci/interop-setup");
    Files.createSymbolicLink(folder.resolve("browser"), browser);
    Files.createSymbolicLink(folder.resolve("node_modules"), modules);
  }

  @Test
  void tutorial_todosAddedOnlineAndOffline_appearInBothPages() throws Exception {
    List<String> nodeCommands = CodeBlocks.read(PAGE, "Start a node");
    String start = nodeCommands.get(0).replace("127.0.0.1:8001", "127.0.0.1:0");
    try (Shell shell = new Shell(folder);
        Chromium first = Chromium.start(Files.createDirectory(folder.resolve("first")));
        Chromium second = Chromium.start(Files.createDirectory(folder.resolve("second")))) {
      ShellJob node = shell.start(start.replace("8801", "0"));
      shell.export("PLEACH_HTTP", node.awaitField("http"));
      String nodePort = node.awaitMatch("/tcp/(\\d+)/ws");
      createPage(shell, shell.start(nodeCommands.get(1)).awaitField("link"));
      String url = shell.start("cd list && npm run dev").awaitMatch("(http://localhost:\\d+/)");
      BrowserTab ann = open(first, url);
      BrowserTab bob = open(second, url);

      add(ann, "online");
      bob.await(TITLES, "online");
      assertThat(shell.run(CodeBlocks.read(PAGE, "Sync two pages").get(0))).contains("online");

      node.stop();
      add(ann, "ann offline");
      add(bob, "bob offline");
      shell.start(start.replace("8801", nodePort));

      ann.await(TITLES, "ann offline,bob offline,online");
      bob.await(TITLES, "ann offline,bob offline,online");

      addEditor();
      for (BrowserTab tab : List.of(ann, bob)) {
        tab.awaitValue(STATUS, "All saved");
        tab.awaitValue(NOTES_ARE_INERT, "false");
      }
      ann.run(TYPE_A_NOTE);
      bob.await(NOTES, "typed");
    }
  }

  @Test
  void tutorial_firstVisitToJavaApplication_bindsListTextAndStatus() throws Exception {
    try (Pleach application =
            Pleach.open(
                folder.resolve("application"),
                options -> options.listen("/ip4/127.0.0.1/tcp/0/ws"));
        Shell shell = new Shell(folder);
        Chromium browser = Chromium.start(Files.createDirectory(folder.resolve("first")));
        Chromium second = Chromium.start(Files.createDirectory(folder.resolve("second")))) {
      Database database = application.privateDatabase("garden");
      Collection todos = database.createCollection("todos");
      todos.insertOne(Document.of("_id", "hedge", "title", "from Java"));
      database.members().addRecoveryLink(_ -> {});
      createPage(shell, database.members().inviteOwnDevice(Optional.of(Duration.ofDays(7))).link());
      addEditor();
      String url = shell.start("cd list && npm run dev").awaitMatch("(http://localhost:\\d+/)");
      BrowserTab page = open(browser, url);

      page.await(TITLES, "from Java");
      page.await(STATUS, "All saved");
      todos.updateOne(Filter.eq("_id", "hedge"), Update.set("notes", "cut"));
      page.await(NOTES, "cut");
      add(page, "from the page");
      await().until(() -> todos.countDocuments(Filter.eq("title", "from the page")) == 1);

      BrowserTab laterVisit = open(browser, url);
      laterVisit.await(TITLES, "from Java,from the page");
      laterVisit.await(NOTES, "cut");
      laterVisit.awaitValue(NOTES_ARE_INERT, "false");

      BrowserTab withUsedLink = second.open(url);
      withUsedLink.awaitValue(
          "document.querySelector('p')?.textContent", SyncReason.INVITE_USED.remedy());
      withUsedLink.awaitValue(STATUS, "Not synced yet");
      withUsedLink.awaitValue(NOTES_ARE_INERT, "true");
    }
  }

  @Test
  void tutorial_inspector_opensInDevelopmentAndIsOmittedFromTheBuild() throws Exception {
    try (Pleach application =
            Pleach.open(
                folder.resolve("application"),
                options -> options.listen("/ip4/127.0.0.1/tcp/0/ws"));
        Shell shell = new Shell(folder);
        Chromium browser = Chromium.start(Files.createDirectory(folder.resolve("first")))) {
      Database database = ApiBridge.createDatabase(application);
      database.createCollection("todos").insertOne(Document.of("title", "from Java"));
      createPage(shell, database.invite().link());
      Files.writeString(
          folder.resolve("list/src/main.js"),
          "\n" + CodeBlocks.read(PAGE, "Inspect the data").get(0),
          APPEND);
      String url = shell.start("cd list && npm run dev").awaitMatch("(http://localhost:\\d+/)");

      open(browser, url).awaitValue(INSPECTED_COLLECTION, "todos1 document");

      shell.run("cd list && npm run build");
      try (Stream<Path> files = Files.list(folder.resolve("list/dist/assets"))) {
        assertThat(files.filter(file -> !file.toString().endsWith(".wasm")))
            .isNotEmpty()
            .allSatisfy(file -> assertThat(file).content().doesNotContainIgnoringCase("inspector"));
      }
    }
  }

  /** Vite reloads the pages after each change. */
  private void addEditor() throws IOException {
    String elements = "<textarea inert></textarea> <output></output>";
    assertThat(Files.readString(Repository.root().resolve("docs/" + PAGE))).contains(elements);
    Files.writeString(folder.resolve("list/index.html"), elements, APPEND);
    Files.writeString(
        folder.resolve("list/src/main.js"),
        "\n" + CodeBlocks.read(PAGE, "Edit a text, and show the status").get(0),
        APPEND);
  }

  private void createPage(Shell shell, String link) throws IOException {
    List<String> blocks = CodeBlocks.read(PAGE, "Create the page");
    shell.prependToPath(Repository.root().resolve("target/interop/bin"));
    shell.export("npm_config_before", LATEST_RELEASE_DATE);
    shell.export("NO_COLOR", "1");
    // Without a version, npm runs the installed create-vite instead of asking for a download.
    shell.run(blocks.get(0).replace("vite@latest", "vite"));
    Files.writeString(folder.resolve("list/index.html"), blocks.get(1));
    Files.writeString(folder.resolve("list/src/main.js"), blocks.get(2).replace("pleach:…", link));
  }

  private static BrowserTab open(Chromium browser, String url) throws Exception {
    BrowserTab tab = browser.open(url);
    tab.awaitValue("document.querySelector('form')?.inert", "false");
    return tab;
  }

  /** Submits the form, and waits until the page has stored the todo. */
  private static void add(BrowserTab tab, String title) throws Exception {
    tab.run("document.querySelector('input').value = '" + title + "'");
    tab.run("document.querySelector('button').click()");
    tab.await("document.querySelector('input').value", "");
  }
}
