package dev.pleach.verification.browser;

import static dev.pleach.verification.browser.TabLifecycleContract.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the lifecycle of a page in WebKitGTK, which caches a page that holds a Web Lock.
 *
 * <p>The tests need the built npm package, and the Debian packages webkit2gtk-driver, xvfb and
 * xauth.
 */
@Tag("soak")
@Timeout(600)
class WebKitLifecycleTest {
  private static final String OPEN = "(await import('/index.js')).open()";

  /** Replaces the private file system, which WebKitGTK lacks, with files in memory. */
  private static final String MEMORY_FILES =
      """
      const createFile = (bytes = new Int8Array()) => ({
        getSize: () => bytes.length,
        truncate (size) {
          const old = bytes
          bytes = new Int8Array(size)
          bytes.set(old.subarray(0, size))
        },
        read (into, { at }) {
          const part = bytes.subarray(at, at + into.length)
          into.set(part)
          return part.length
        },
        write (from, { at }) {
          if (at + from.length > bytes.length) this.truncate(at + from.length)
          bytes.set(from, at)
          return from.length
        },
        flush () {}
      })
      openFiles = async (name, names) =>
        ({ keys: createFile(), data: names.map(() => createFile()), exists: async () => true })
      """;

  @TempDir private Path folder;

  @Test
  void backForwardCache_nextPageOpens_andRestoredPageContinues() throws Exception {
    try (WebKit tab = new WebKit(folder);
        TestSite site = new TestSite(folder)) {
      site.replaceFile(
          "storage.js", Files.readString(TestSite.PACKAGE.resolve("storage.js")) + MEMORY_FILES);
      String write =
          "return (await (await pleach.publicDatabase('garden')).collection('a').insertOne({ _id: 1 })).insertedId";
      for (String page : new String[] {"first", "second"}) {
        tab.navigate(site.origin() + "/" + page);
        tab.run("window.page = '" + page + "'; " + TestSite.OPEN);
        assertThat(tab.run(write)).isEqualTo("1");
      }
      tab.back();

      tab.await("window.page", "first");
      assertThat(tab.run(write)).isEqualTo("1");
    }
  }

  @Test
  void open_withoutWorkerOrFileSystem_namesRemedy() throws Exception {
    try (WebKit tab = new WebKit(folder);
        TestSite site = new TestSite(folder)) {
      tab.navigate(site.origin());
      site.replaceFile("worker.js", "");
      assertThat(failureOf(tab, OPEN)).startsWith("LoadFailed: ").contains("worker.js");

      site.restoreFiles();
      assertThat(failureOf(tab, OPEN)).startsWith("Unsupported: ").contains("memory: true");
    }
  }
}
