package dev.pleach.verification.browser;

import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.docdb.Document;
import dev.pleach.node.internal.process.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the figures for web pages in docs/reference/benchmarks.md. The class runs only if it is
 * selected explicitly.
 */
@Timeout(900)
class PageFigures {
  private static final int DOCUMENTS = 10_000;
  private static final int RUNS = Integer.getInteger("pleach.runs", 5);

  /** Longer than the pause that a page interprets as a system sleep. */
  private static final int ASLEEP_MILLIS = 6_000;

  @TempDir private Path folder;

  private interface Work {
    void run() throws Exception;
  }

  private static void measure(String label, Chromium browser, Work work) throws Exception {
    long cpu = browser.cpuMillis();
    long begin = System.nanoTime();
    work.run();
    long millis = (System.nanoTime() - begin) / 1_000_000;
    System.out.printf(
        "%s: %d ms, %d ms of processor time%n", label, millis, browser.cpuMillis() - cpu);
  }

  /** Waits until the browser has finished its own startup work. */
  private static void awaitIdle(Chromium browser) {
    long before;
    do {
      before = browser.cpuMillis();
      Pause.millis(1_000);
    } while (browser.cpuMillis() - before > 50);
  }

  private Chromium start(int run) throws IOException {
    return Chromium.start(Files.createDirectory(folder.resolve("run" + run)));
  }

  /** Returns a document of about 270 bytes of JSON. */
  private static Document todo(int n) {
    return Document.of(
        "title", "todo " + n, "n", n, "done", n % 2 == 0, "notes", "%020d".formatted(n).repeat(10));
  }

  @Test
  void firstSync() throws Exception {
    try (TestSite site = new TestSite(folder)) {
      for (int n = 0; n < DOCUMENTS; n += 500) {
        site.todos().insertMany(IntStream.range(n, n + 500).mapToObj(PageFigures::todo).toList());
      }
      for (int run = 0; run < RUNS; run++) {
        try (Chromium browser = start(run);
            BrowserTab tab = site.openIn(browser)) {
          awaitIdle(browser);
          measure("open(), first visit", browser, () -> tab.run(TestSite.OPEN));
          measure(
              DOCUMENTS + " documents",
              browser,
              () -> {
                tab.run(site.join(site.nodePort()) + "await pleach.awaitInSync({ timeout: 1e5 })");
                tab.await("todos.countDocuments()", String.valueOf(DOCUMENTS));
              });
          tab.run("pleach.close()");
          try (BrowserTab again = site.openIn(browser)) {
            awaitIdle(browser);
            measure("open(), with the documents", browser, () -> again.run(TestSite.OPEN));
          }
        }
      }
    }
  }

  /**
   * Each run uses a new browser, because a browser that redials could reach the node without
   * passing the router.
   */
  @Test
  void wakingUp() throws Exception {
    try (TestSite site = new TestSite(folder);
        Forwarder router = new Forwarder(site.nodePort())) {
      for (int run = 0; run < 2 * RUNS; run++) {
        try (Chromium browser = start(run);
            BrowserTab tab = site.openIn(browser)) {
          tab.run(TestSite.OPEN);
          tab.run(site.join(router.port()));
          awaitIdle(browser);
          router.dropSilently();
          site.todos().insertOne(todo(run));
          if (run % 2 == 0) {
            browser.signal("STOP");
            Pause.millis(ASLEEP_MILLIS);
            browser.signal("CONT");
            measure("up to date after a sleep", browser, () -> awaitAll(site, tab));
          } else {
            measure(
                "up to date in another network",
                browser,
                () -> {
                  tab.run("dispatchEvent(new Event('online'))");
                  awaitAll(site, tab);
                });
          }
        }
      }
    }
  }

  private static void awaitAll(TestSite site, BrowserTab tab) throws Exception {
    tab.await("todos.countDocuments()", String.valueOf(site.todos().countDocuments()));
  }
}
