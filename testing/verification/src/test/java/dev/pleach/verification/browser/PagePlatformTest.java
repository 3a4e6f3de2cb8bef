package dev.pleach.verification.browser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.docdb.Document;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests encrypted peers and peers in memory. The site has a strict Content-Security-Policy, and
 * defines {@code process} in the page and in the worker, as Next.js does.
 */
@Tag("interop")
@Timeout(300)
@Tag("extended")
class PagePlatformTest {
  private static final String POLICY =
      "default-src 'none'; script-src 'self' 'wasm-unsafe-eval'; connect-src 'self' ws:";
  private static final String KEY = "encryptionKey: new Uint8Array(32).fill(1)";
  private static final String OTHER_KEY = "encryptionKey: new Uint8Array(32).fill(2)";

  /** Opens a peer, and returns "opened" or the error. */
  private static String open(BrowserTab tab, String options) throws Exception {
    return tab.run(
        """
        try {
          window.pleach = await (await import('/index.js')).open({ persist: false, %s })
          window.todos = (await pleach.databases())[0]?.collection('todos')
          return 'opened'
        } catch (e) {
          return `${e.kind}: ${e.message}`
        }
        """
            .formatted(options));
  }

  @Test
  void open_strictPolicyAndProcessDefined_syncsAndChecksKeyInEveryTab(@TempDir Path folder)
      throws Exception {
    try (TestSite site = new TestSite(folder);
        Chromium browser = Chromium.start(folder)) {
      site.addHeader("Content-Security-Policy", POLICY);
      // Both the page and the worker import this file before the runtime.
      String script = Files.readString(TestSite.PACKAGE.resolve("error.js"));
      site.replaceFile("error.js", "globalThis.process = { env: {} };\n" + script);
      site.todos().insertOne(Document.of("title", "eggs"));
      try (BrowserTab first = site.openIn(browser);
          BrowserTab second = site.openIn(browser)) {
        assertThat(open(first, KEY)).isEqualTo("opened");
        first.run(site.join(site.nodePort()));
        first.await(TestSite.TITLES, "eggs");
        site.stopNode();

        assertThat(open(second, "")).startsWith("WrongKey: ").contains("is encrypted: pass");
        assertThat(open(second, OTHER_KEY)).startsWith("WrongKey: ").contains("another key");
        assertThat(open(second, KEY)).isEqualTo("opened");
        second.run("await todos.insertOne({ title: 'milk' })");
        first.run("pleach.close()");
        second.await(TestSite.TITLES, "eggs,milk");

        assertThat(open(first, "memory: true")).isEqualTo("opened");
        first.run("await pleach.publicDatabase('garden')");
        assertThat(first.run("return (await pleach.databases()).length")).isEqualTo("1");
        second.run("pleach.close()");
        assertThat(open(second, OTHER_KEY)).startsWith("WrongKey: ").contains("another key");
      }
    }
  }
}
