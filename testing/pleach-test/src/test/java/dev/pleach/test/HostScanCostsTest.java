package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.ScanProgress;
import dev.pleach.replica.SyncResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the traffic, the storage and the control of a subscriber that scans a host. */
@Tag("long")
class HostScanCostsTest extends HostScanFixture {
  /** About a quarter more than the scan of one job costs. */
  private static final long BYTES_PER_JOB = 550;

  private static byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    new Random(count).nextBytes(bytes);
    return bytes;
  }

  private void subscribeToOneOfManyJobs() {
    addOthers(200);
    jobs(office).insertOne(job("a", "bob"));
    subscribe(MINE);
  }

  @Test
  void scan_reconnectionRestartOrInvite_startsNoNewScan() {
    subscribeToOneOfManyJobs();
    assertThat(assertScanFinds("a")).isGreaterThan(FEW_BYTES);
    assertThat(storedDocuments()).isLessThan(10);

    host.restart();
    phone.restart();
    member("desk", Role.WRITE);

    assertThat(assertScanFinds("a")).isLessThan(FEW_BYTES);
  }

  @Test
  void subscribe_changedBound_scansAgainOnlyForAWiderFilter() {
    addOthers(200);
    subscribe(Filter.gte("day", 198));
    assertScanFinds("other198", "other199");

    subscriptions().subscribe("mine", Filter.gte("day", 199));
    phone.restart();
    assertThat(assertScanFinds("other199")).isLessThan(FEW_BYTES);

    subscriptions().subscribe("mine", Filter.gte("day", 198));
    assertScanFinds("other198", "other199");
  }

  @Test
  void scan_memberHasServedTheSameDocuments_downloadsNoOtherDocument() {
    subscribeToOneOfManyJobs();
    connectOnly(phone, office);
    phone.pleach().sync(TIMEOUT);
    connectOnly(phone, office, host);
    assertThat(phone.pleach().sync(TIMEOUT).isCurrent()).isTrue();
    network.disconnectAll();

    assertScanFinds("a");

    assertThat(traffic()).isLessThan(FEW_BYTES);
  }

  @Test
  void scan_memberAndHostReceiveAWriteEachSecond_downloadsNoOtherDocument() {
    subscribeToOneOfManyJobs();
    connectOnly(phone, office);
    phone.pleach().sync(TIMEOUT);
    network.setFrameDelay(Duration.ofMillis(80), Duration.ofMillis(80));
    connectOnly(phone, office, host);
    long before = traffic();

    for (int i = 0; i < 200; i++) {
      addOthers(1);
      network.pass(Duration.ofSeconds(1));
    }

    assertThat(subscriptions().coverage()).isEqualTo(Coverage.COMPLETE);
    assertThat(traffic() - before).isLessThan(FEW_BYTES);
  }

  @Test
  void scan_twoHosts_downloadsTheDocumentsOnce() {
    TestDevice second = newHost("second host");
    network.heal();
    database(office).hostAt(second.address().text(), "token");
    addOthers(400);
    jobs(office).insertOne(job("a", "bob"));
    office.pleach().sync(TIMEOUT);
    subscribe(MINE);
    DeviceSnapshot unsynced = phone.snapshot();
    long oneScan = assertScanFinds("a");
    phone.restore(unsynced);
    phone.start();
    long before = traffic();

    connectOnly(phone, host, second);
    assertThat(phone.pleach().sync(TIMEOUT).isCurrent()).isTrue();
    for (TestDevice one : List.of(host, second)) {
      connectOnly(phone, one);
      assertThat(phone.pleach().sync(TIMEOUT).isCurrent()).isTrue();
    }

    assertThat(shownJobs()).containsExactly("a");
    assertThat(traffic() - before).isLessThan(oneScan * 3 / 2);
  }

  @Test
  void setScansHosts_false_downloadsNothingAndKeepsTheCursor() {
    subscribeToOneOfManyJobs();
    assertScanFinds("a");
    jobs(office).insertOne(job("b", "bob"));
    upload(office);
    Pleach pleach = phone.pleach();

    pleach.setScansHosts(false); // durable, and for all databases

    phone.restart();
    connectOnly(phone, host);
    assertThat(phone.pleach().scansHosts()).isFalse();
    assertThat(subscriptions().awaitComplete(TIMEOUT)).isEqualTo(Coverage.PEER_CANNOT_FILTER);
    assertThat(shownJobs()).containsExactly("a");
    phone.pleach().setScansHosts(true);
    assertThat(assertScanFinds("a", "b")).isLessThan(FEW_BYTES);
  }

  @Test
  void setScansHosts_falseWhileConnected_endsTheDownloads() {
    subscribeToOneOfManyJobs();
    connectOnly(phone, host, office);
    disconnect(phone, office);
    assertThat(subscriptions().awaitComplete(TIMEOUT)).isEqualTo(Coverage.COMPLETE);

    phone.pleach().setScansHosts(false);
    network.pass(Duration.ofSeconds(10));
    long before = traffic();
    addOthers(200);
    network.pass(Duration.ofMinutes(1));

    assertThat(traffic() - before).isLessThan(1_000);
    assertThat(subscriptions().coverage()).isEqualTo(Coverage.PEER_CANNOT_FILTER);
    assertThat(storedDocuments()).isLessThan(10);
  }

  @Test
  void setStoragePeers_omitsTheHost_startsNoScan() {
    subscribeToOneOfManyJobs();
    phone.pleach().setStoragePeers(Set.of(office.peerId()));
    connectOnly(phone, host);

    assertThat(subscriptions().awaitComplete(TIMEOUT)).isEqualTo(Coverage.PEER_CANNOT_FILTER);
    assertThat(traffic()).isLessThan(FEW_BYTES);
  }

  private Optional<ScanProgress> scanUntil(long checked) {
    Subscriptions subscriptions = subscriptions();
    for (int i = 0; i < 2_000; i++) {
      Optional<ScanProgress> progress = subscriptions.scanProgress();
      if (progress.filter(one -> one.checked() >= checked).isPresent()) {
        return progress;
      }
      network.pass(Duration.ofMillis(20));
    }
    return Optional.empty();
  }

  @Test
  void scanProgress_killDuringTheScan_continuesAtTheLastPage() {
    addOthers(600);
    subscribe(MINE);
    assertThat(subscriptions().scanProgress()).isEmpty();
    network.setFrameDelay(Duration.ofMillis(50), Duration.ofMillis(50));
    connectOnly(phone, host);
    assertThat(scanUntil(0)).contains(new ScanProgress(0, 600));
    ScanProgress reached = scanUntil(200).orElseThrow();
    assertThat(subscriptions().coverage()).isEqualTo(Coverage.SYNCING);

    phone.crash();
    phone.start();

    assertThat(scanUntil(0).orElseThrow().checked()).isCloseTo(reached.checked(), within(30L));
    assertThat(subscriptions().awaitComplete(TIMEOUT)).isEqualTo(Coverage.COMPLETE);
    assertThat(subscriptions().scanProgress()).isEmpty();
  }

  private void useSlowLink() {
    network.limitBandwidth(20_000);
    network.setFrameDelay(Duration.ofMillis(100), Duration.ofMillis(150));
  }

  @Test
  void awaitComplete_calledEachSecondOnASlowLink_downloadsEachDocumentOnce() {
    addOthers(500);
    subscribe(MINE);
    useSlowLink();
    connectOnly(phone, host);

    for (int calls = 0;
        !subscriptions().awaitComplete(Duration.ofSeconds(1)).isComplete();
        calls++) {
      assertThat(calls).isLessThan(100);
    }

    assertThat(traffic()).isLessThan(500 * BYTES_PER_JOB);
  }

  @Test
  void sync_shortCallsOnASlowLink_repeatLittle() {
    addOthers(1_000);
    subscribe(MINE);
    useSlowLink();
    connectOnly(phone, host);

    for (int calls = 0; !phone.pleach().sync(Duration.ofSeconds(12)).isCurrent(); calls++) {
      assertThat(calls).isLessThan(10);
      phone.restart();
    }

    assertThat(traffic()).isLessThan(1_000 * BYTES_PER_JOB * 3 / 2);
  }

  @Test
  void scan_anotherSubscriberIsConnected_isNotAskedAboutTheScannedDocuments() {
    TestDevice other = network.device("other phone");
    other
        .pleach()
        .join(invite("dan", Role.WRITE), "phone", List.of())
        .subscriptions("jobs")
        .subscribe("mine", Filter.eq("who", "dan"));
    addOthers(400);
    subscribe(MINE);

    connectOnly(phone, host, other);
    network.pass(Duration.ofMinutes(1));

    assertThat(subscriptions().coverage()).isEqualTo(Coverage.COMPLETE);
    assertThat(network.environment().network().traffic(phone.peerId(), other.peerId()).bytes())
        .isLessThan(FEW_BYTES / 2);
  }

  /** Starts a scan of about a minute, and adds a job with a photo on the phone. */
  private void takePhotoDuringALongScan(int photoBytes) throws IOException {
    subscribeToOneOfManyJobs();
    assertScanFinds("a");
    addOthers(1_000);
    upload(office);
    network.limitBandwidth(10_000);
    connectOnly(phone, host);
    assertThat(subscriptions().awaitComplete(Duration.ofSeconds(20))).isEqualTo(Coverage.SYNCING);
    Attachment photo =
        phone
            .pleach()
            .attachments()
            .put(new ByteArrayInputStream(randomBytes(photoBytes)), "image/png");
    jobs(phone).insertOne(job("b", "bob").with("photo", photo));
  }

  @Test
  void sync_timeoutDuringTheScanAndAnUpload_isNotDelivered() throws IOException {
    takePhotoDuringALongScan(500_000);

    assertThat(phone.pleach().sync(Duration.ofSeconds(15)).isDelivered()).isFalse();
  }

  @Test
  void scan_phoneHasAnUnsentPhoto_uploadsThePhotoMeanwhile() throws IOException {
    takePhotoDuringALongScan(5_000);

    network.pass(Duration.ofSeconds(8));

    assertThat(subscriptions().scanProgress()).isPresent();
    assertThat(database(phone).syncState().isSaved()).isTrue();
  }

  @Test
  void signOutAfterSync_duringALongScan_isSynced() throws IOException {
    takePhotoDuringALongScan(5_000);

    assertThat(database(phone).members().signOutAfterSync(Members.SYNC_TIMEOUT).wasSynced())
        .isTrue();
  }

  @Test
  void sync_timeoutDuringTheScanBesideACutOffMember_deliversTheWork() {
    TestDevice desk = member("desk", Role.WRITE);
    addOthers(1_000);
    subscribe(MINE);
    network.limitBandwidth(10_000);
    connectOnly(phone, host, desk);
    disconnect(desk, host);
    assertThat(scanUntil(100)).isPresent();
    jobs(phone).insertOne(job("b", "bob"));

    SyncResult result = phone.pleach().sync(Duration.ofSeconds(15));

    assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.TIMED_OUT);
    assertThat(result.isDelivered()).isTrue();
  }

  @Test
  void coverage_memberAddsAHiddenDocumentOfThePhoneToItsSubset_needsNoRetry() {
    subscribeToOneOfManyJobs();
    assertScanFinds("a");
    assign(phone, "a", "cat");
    upload(phone);
    upload(office);

    NetworkInspector.connect(network, phone, office);
    network.pass(Duration.ofMillis(500));

    assertThat(subscriptions().coverage()).isEqualTo(Coverage.COMPLETE);
  }

  @Test
  void sync_officeEditsAJobAllTheTime_needsFewRoundTrips() {
    subscribeToOneOfManyJobs();
    connectOnly(phone, office, host);
    network.pass(Duration.ofMinutes(1));
    network.setFrameDelay(Duration.ofMillis(100), Duration.ofMillis(150));

    var sync = phone.pleach().replica().internal().syncOnce(TIMEOUT).toCompletableFuture();
    for (int edits = 0; !sync.isDone(); edits++) {
      assertThat(edits).isLessThan(8);
      jobs(office).updateOne(Filter.eq("_id", "a"), Update.inc("count", 1));
      network.pass(Duration.ofMillis(500));
    }

    assertThat(sync.join().isCurrent()).isTrue();
  }

  @Test
  void sync_timeoutDuringTheScan_deliversTheWork() throws IOException {
    takePhotoDuringALongScan(5_000);

    SyncResult result = phone.pleach().sync(Duration.ofSeconds(15));

    assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.TIMED_OUT);
    assertThat(result.isCurrent()).isFalse();
    assertThat(result.isDelivered()).isTrue();
    assertThat(database(phone).syncState().isSaved()).isTrue();
  }

  @Test
  void scan_manyChangesWhileConnected_storesAboutTwoPages() {
    NetworkInspector.useSmallThresholds(network);
    host.restart();
    subscribe(MINE);
    connectOnly(phone, host, office);
    disconnect(phone, office);
    assertThat(subscriptions().awaitComplete(TIMEOUT)).isEqualTo(Coverage.COMPLETE);
    int[] peak = {storedDocuments()};
    int before = peak[0];
    phone.disk().watch(batch -> peak[0] = Math.max(peak[0], storedDocuments()));

    addOthers(60);
    jobs(office).insertOne(job("a", "bob"));
    network.pass(Duration.ofMinutes(2));

    assertThat(shownJobs()).containsExactly("a");
    assertThat(peak[0] - before).isLessThanOrEqualTo(12);
    assertThat(storedDocuments() - before).isOne();
  }

  @Test
  void scan_manyOtherDocuments_areInvisibleAndDisplaceNoUndoHistory() {
    jobs(office).insertOne(job("a", "bob"));
    subscribe(MINE);
    subscriptions().setCacheSize(100);
    assertScanFinds("a");
    UndoManager undo = database(phone).undoManager("jobs");
    jobs(phone).updateOne(Filter.eq("_id", "a"), Update.set("open", false));
    assertScanFinds();
    List<Object> events = new ArrayList<>();
    jobs(phone).watch(events::add);

    addOthers(300);
    upload(office);
    assertScanFinds();

    assertThat(events).isEmpty();
    assertThat(undo.undo()).isTrue();
    assertThat(shownJobs()).containsExactly("a");
  }

  @Test
  void scan_otherDocumentHasAnAttachment_downloadsNoAttachment() throws IOException {
    options = builder -> builder.keepsAttachments(true);
    phone.restart();
    Attachment photo =
        office
            .pleach()
            .attachments()
            .put(new ByteArrayInputStream(randomBytes(200_000)), "image/png");
    jobs(office).insertOne(job("x", "cat").with("photo", photo));
    subscribe(MINE);

    assertThat(assertScanFinds()).isLessThan(FEW_BYTES);
  }

  @Test
  void scan_largeDocuments_requestsSmallerPages() {
    String text = Base64.getEncoder().encodeToString(randomBytes(150_000));
    for (int i = 0; i < 120; i++) {
      jobs(office).insertOne(job("large" + i, "cat").with("text", text));
    }
    subscribe(MINE);
    int[] peak = {0};
    phone.disk().watch(batch -> peak[0] = Math.max(peak[0], storedDocuments()));

    assertScanFinds();

    assertThat(peak[0]).isLessThan(70);
  }

  @Test
  void scan_largeOtherDocumentChangesOften_sendsOnlyTheEdits() {
    jobs(office)
        .insertOne(
            job("x", "cat").with("text", Base64.getEncoder().encodeToString(randomBytes(75_000))));
    subscribe(MINE);
    connectOnly(phone, host, office);
    disconnect(phone, office);

    for (int minute = 0; minute < 10; minute++) {
      jobs(office).updateOne(Filter.eq("_id", "x"), Update.inc("count", 1));
      network.pass(Duration.ofMinutes(1));
    }

    assertThat(traffic()).isLessThan(250_000);
    assertThat(shownJobs()).isEmpty();
  }
}
