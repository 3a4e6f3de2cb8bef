package dev.pleach.verification.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a subscriber at a private host, while one device runs a real build without scans. */
@Tag("integration")
@Tag("long")
class EarlierBuildHostScanTest {
  private static final Build WITHOUT_SCANS = Build.SINGLE_REMOVAL;

  /** A scan needs several pages for these documents. */
  private static final List<Document> JOBS =
      IntStream.range(0, 300).mapToObj(i -> job("j" + i, i % 100 == 0)).toList();

  private static final List<Document> MATCHES =
      List.of(job("j0", true), job("j100", true), job("j200", true));
  private static final Document ASSIGN = Document.of("$set", Document.of("mine", true));

  @TempDir private Path folder;

  @ParameterizedTest(name = "host {0}, subscriber {1}")
  @CsvSource({"SINGLE_REMOVAL, CURRENT", "CURRENT, SINGLE_REMOVAL"})
  void subscriber_oneSideLacksScans_cannotFilterButFetchesAndWrites(Build ofHost, Build ofPhone)
      throws IOException {
    try (PeerProcess host = start(ofHost, "host");
        PeerProcess office = start(Build.CURRENT, "office");
        PeerProcess phone = start(ofPhone, "phone")) {
      phone.request("joinAndSubscribe", uploadAndGoOffline(office, host));
      awaitCoverage(phone, "PEER_CANNOT_FILTER");
      assertThat(phone.documents()).isEmpty();

      assertThat(phone.request("fetch", "j100")).isEqualTo("COMPLETE");
      phone.insert(List.of(job("new", true)));
      phone.update("j1", ASSIGN);

      // A sync that waits for its timeout has the outcome TIMED_OUT.
      assertThat(phone.request("syncResult"))
          .contains("outcome=PARTIAL", "isDelivered=true", "isCurrent=false");
      assertThat(phone.request("coverage")).isEqualTo("PEER_CANNOT_FILTER");
      phone.awaitDocuments(List.of(job("j100", true), job("new", true), job("j1", true)));
      phone.setOnline(false);
      office.setOnline(true);
      await()
          .untilAsserted(
              () -> assertThat(office.documents()).contains(job("new", true), job("j1", true)));
    }
  }

  @Test
  @Tag("extended")
  void subscriber_besideAnEarlierFullMember_isCompleteWithAndWithoutTheMember() throws IOException {
    try (PeerProcess host = start(Build.CURRENT, "host");
        PeerProcess office = start(WITHOUT_SCANS, "office");
        PeerProcess phone = start(Build.CURRENT, "phone")) {
      phone.request("joinAndSubscribe", upload(office, host));
      await().until(() -> phone.request("peerCount").equals("2"));
      assertCompleteWith(phone, MATCHES);

      phone.setOnline(false);
      office.update("j0", Document.of("$set", Document.of("mine", false)));
      office.update("j1", ASSIGN);
      assertThat(office.sync()).startsWith("COMPLETE");
      office.setOnline(false);
      phone.setOnline(true);
      assertCompleteWith(phone, List.of(job("j1", true), job("j100", true), job("j200", true)));
    }
  }

  @Test
  @Tag("extended")
  void subscriber_afterAnUpgrade_scansOnce() throws IOException {
    try (PeerProcess host = start(Build.CURRENT, "host");
        PeerProcess office = start(Build.CURRENT, "office")) {
      try (PeerProcess phone = start(WITHOUT_SCANS, "phone")) {
        phone.request("joinAndSubscribe", upload(office, host));
        assertCompleteWith(phone, MATCHES);
      }
      office.update("j1", ASSIGN);
      assertThat(office.sync()).startsWith("COMPLETE");
      office.setOnline(false);
      List<Document> expected =
          List.of(job("j0", true), job("j1", true), job("j100", true), job("j200", true));

      try (PeerProcess phone = start(Build.CURRENT, "phone")) {
        assertCompleteWith(phone, expected);
        // Each job has one block, except j1. The store has the three earlier matches.
        assertThat(blocksIn(phone)).isEqualTo(JOBS.size() + 1 - MATCHES.size());
      }
      try (PeerProcess phone = start(Build.CURRENT, "phone")) {
        assertCompleteWith(phone, expected);
        assertThat(blocksIn(phone)).isZero();
      }
    }
  }

  /** Stores the jobs at the host, and returns an invite. */
  private static String upload(PeerProcess office, PeerProcess host) throws IOException {
    office.createDatabase(true);
    office.insert(JOBS);
    office.request("hostAt", host.request("host"));
    String invite = office.invite();
    assertThat(office.sync()).startsWith("COMPLETE");
    return invite;
  }

  private static String uploadAndGoOffline(PeerProcess office, PeerProcess host)
      throws IOException {
    String invite = upload(office, host);
    office.setOnline(false);
    return invite;
  }

  private static void assertCompleteWith(PeerProcess phone, List<Document> expected)
      throws IOException {
    assertThat(phone.request("awaitComplete")).isEqualTo("COMPLETE");
    assertThat(phone.documents()).containsAll(expected);
    assertThat(phone.request("syncResult")).contains("isCurrent=true");
    assertThat(phone.documents()).containsExactlyInAnyOrderElementsOf(expected);
  }

  private static void awaitCoverage(PeerProcess phone, String expected) {
    await().untilAsserted(() -> assertThat(phone.request("coverage")).isEqualTo(expected));
  }

  private static long blocksIn(PeerProcess phone) throws IOException {
    return Long.parseLong(phone.request("blocksIn"));
  }

  private static Document job(String id, boolean isMine) {
    return Document.of("_id", id, "mine", isMine);
  }

  private PeerProcess start(Build build, String name) throws IOException {
    return new PeerProcess(build, folder.resolve(name));
  }
}
