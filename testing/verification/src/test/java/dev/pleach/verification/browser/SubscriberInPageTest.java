package dev.pleach.verification.browser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.build.browser.BrowserTab;
import dev.pleach.build.browser.Chromium;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Pleach;
import dev.pleach.inspector.internal.text.Json;
import dev.pleach.replica.PeerStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a web page that subscribes at a private host, which is the only peer of the page. */
@Tag("interop")
@Tag("extended")
@Timeout(300)
class SubscriberInPageTest {
  private static final int JOBS = 1_500;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final String SELECT =
      """

      window.subscriptions = database.subscriptions('jobs')
      window.ids = async () =>
        (await database.collection('jobs').find()).map(job => job._id).sort((a, b) => a - b).join()
      window.awaitChecked = async count => {
        for (;;) {
          const progress = await subscriptions.scanProgress()
          if (progress?.checked >= count) return progress
        }
      }
      """;
  private static final String AWAIT_COMPLETE =
      "return subscriptions.awaitComplete({ timeout: 120000 })";

  @TempDir private Path folder;

  @Test
  void subscriber_officeIsOff_getsTheMatchesAndContinuesAfterReloads() throws Exception {
    try (TestSite site = new TestSite(folder);
        Pleach office =
            Pleach.open(
                folder.resolve("office"),
                it -> it.listen("/ip4/127.0.0.1/tcp/0").findsPeers(false));
        Chromium browser = Chromium.start(folder);
        BrowserTab tab = site.openIn(browser)) {
      Database database = hostJobs(office, site.node());
      String invite = database.members().invite(InviteTerms.of(Role.WRITE)).link();
      syncAndGoOffline(office);

      tab.run(TestSite.OPEN);
      tab.run(
          "window.database = await pleach.join('%s', { collections: [] })".formatted(invite)
              + SELECT);
      tab.run(
          """
          await subscriptions.subscribe('mine', { crew: 0 })
          window.progress = await awaitChecked(100)
          await pleach.setOnline(false)
          """);
      assertThat(tab.run("return progress.total === " + JOBS)).isEqualTo("true");
      long checked = Long.parseLong(tab.run("return progress.checked"));

      String first = reload(tab, "return (await awaitChecked(0)).checked");
      assertThat(Long.parseLong(first)).isBetween(checked, JOBS - 1L);
      assertThat(tab.run(AWAIT_COMPLETE)).isEqualTo("complete");
      assertThat(tab.run("return ids()")).isEqualTo("0,250,500,750,1000,1250");
      assertThat(tab.run("return subscriptions.scanProgress()")).isEqualTo("null");
      long bytesOfScan = bytesToPage(site, office);

      tab.run(
          "database.collection('jobs').find().observe(all => { window.shown = all.map(it => it._id) })");
      Collection jobs = database.collection("jobs");
      jobs.updateOne(Document.of("_id", 0), Document.of("$set", Document.of("crew", 1)));
      jobs.updateOne(Document.of("_id", 1), Document.of("$set", Document.of("crew", 0)));
      office.setOnline(true);
      syncAndGoOffline(office);
      tab.await("window.shown?.toSorted((a, b) => a - b).join()", "1,250,500,750,1000,1250");

      assertThat(reload(tab, AWAIT_COMPLETE)).isEqualTo("complete");
      assertThat(tab.run("return ids()")).isEqualTo("1,250,500,750,1000,1250");
      assertThat(bytesToPage(site, office)).isLessThan(bytesOfScan / 20);

      tab.run("await pleach.setScansHosts(false)");
      assertThat(reload(tab, "return pleach.scansHosts()")).isEqualTo("false");
      tab.await("subscriptions.coverage()", "peer_cannot_filter");
    }
  }

  private static Database hostJobs(Pleach office, Pleach host) {
    host.hostFor(
        new HostTerms(
            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), 1 << 24, 1));
    Database database = ApiBridge.createRecoverableDatabase(office, "office").database();
    database
        .createCollection("jobs")
        .insertMany(
            IntStream.range(0, JOBS)
                .mapToObj(id -> Document.of("_id", id, "crew", id % 250))
                .toList());
    database.hostAt(host.replica().listenAddresses().get(0).text(), "office");
    return database;
  }

  private static void syncAndGoOffline(Pleach office) {
    assertThat(office.sync(TIMEOUT).isDelivered()).isTrue();
    office.setOnline(false);
  }

  /** Reloads the page, and runs statements as soon as the database is open again. */
  private static String reload(BrowserTab tab, String statements) throws Exception {
    tab.sendCommand("Page.reload", Json.node());
    tab.awaitValue("typeof pleach + document.readyState", "undefinedcomplete");
    return tab.run(
        TestSite.OPEN + "\nwindow.database = (await pleach.databases())[0]" + SELECT + statements);
  }

  /** Returns the bytes that the host has sent on the current connection of the page. */
  private static long bytesToPage(TestSite site, Pleach office) {
    return site.node().replica().status().toCompletableFuture().join().peers().stream()
        .filter(peer -> !peer.peer().equals(office.replica().peerId()))
        .mapToLong(PeerStatus::bytesOut)
        .findFirst()
        .orElseThrow();
  }
}
