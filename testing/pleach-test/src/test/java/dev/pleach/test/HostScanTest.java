package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteRule;
import dev.pleach.port.Batch;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.IndexRow;
import dev.pleach.port.Store;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.Coverage;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import dev.pleach.replica.internal.kernel.store.StoreSchema;
import dev.pleach.simulator.CrashPoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a subscriber with a complete coverage has every matching document of its host. */
@Tag("long")
class HostScanTest extends HostScanFixture {
  private static final WriteRule ADMINS_ASSIGN =
      write -> write.role().mayInvite() || !write.fields().contains("who");

  @Test
  void scan_onlyTheMergeOfTwoEditsMatches_findsTheDocument() {
    jobs(office).insertOne(job("a", "cat").with("open", false));
    TestDevice desk = member("desk", Role.WRITE);
    subscribe(MINE);
    assign(office, "a", "bob");
    jobs(desk).updateOne(Filter.eq("_id", "a"), Update.set("open", true));
    upload(office);
    assertScanFinds();

    upload(desk);

    assertScanFinds("a");
  }

  /** Lets Eve take Bob's job in an edit that the host has, and that the office lacks. */
  private void letEveTakeTheJob(Role role) {
    jobs(office).insertOne(job("a", "bob"));
    addOthers(200);
    TestDevice eve = member("eve", role);
    subscribe(MINE);
    assertScanFinds("a");
    upload(office);
    assign(eve, "a", "eve");
    upload(eve);
    assertScanFinds();
  }

  @Test
  void scan_removalRevokesAnEdit_findsTheDocumentWithoutANewScan() {
    letEveTakeTheJob(Role.WRITE);

    database(office).members().revoke("eve");
    upload(office);

    assertThat(assertScanFinds("a")).isLessThan(FEW_BYTES);
  }

  private void useRule(WriteRule rule) {
    options = builder -> builder.rule(rule);
    office.restart();
    phone.restart();
  }

  @ParameterizedTest
  @ValueSource(strings = {"stored", "recorded", "unrecorded"})
  void scan_ruleForbidsTheEditOfADemotedAdmin_findsTheDocument(String kind) {
    switch (kind) {
      case "stored" ->
          database(office).setRules("jobs", CollectionRules.NONE.withField("who", Role.ADMIN));
      case "recorded" -> {
        useRule(ADMINS_ASSIGN.withVersion(1));
        database(office).recordWriteRule();
      }
      default -> {
        options = builder -> builder.rule(ADMINS_ASSIGN.withVersion(1));
        phone.restart();
        options = builder -> {};
      }
    }
    letEveTakeTheJob(Role.ADMIN);

    database(office).members().grant("eve", Role.WRITE, List.of());
    upload(office);

    assertThat(assertScanFinds("a") < FEW_BYTES).isEqualTo(!kind.equals("unrecorded"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void scan_newWriteRuleForbidsAnEdit_findsTheDocument(boolean hasVersions) {
    WriteRule allowsAll = write -> true;
    useRule(hasVersions ? allowsAll.withVersion(1) : allowsAll);
    database(office).recordWriteRule();
    letEveTakeTheJob(Role.WRITE);

    useRule(hasVersions ? ADMINS_ASSIGN.withVersion(2) : ADMINS_ASSIGN);

    assertScanFinds("a");
  }

  @Test
  void scan_hostNeverAppliesAVoidDecision_keepsTheDocument() {
    jobs(office).insertOne(job("a", "cat"));
    TestDevice eve = member("eve", Role.WRITE);
    TestDevice admin = member("admin", Role.ADMIN);
    subscribe(MINE);
    assign(eve, "a", "bob");
    upload(eve);
    assertScanFinds("a");
    upload(office);
    database(admin).members().revoke("eve");
    connectOnly(phone, admin);
    phone.pleach().sync(TIMEOUT);
    assertThat(shownJobs()).isEmpty();
    network.disconnectAll();

    database(office).members().revoke("admin");
    upload(office);

    assertScanFinds("a");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 130})
  void scan_hostNeverGetsTheEditsOfARemovedMember_findsTheDocuments(int count) {
    Set<String> ids = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      ids.add("job" + i);
    }
    jobs(office).insertMany(ids.stream().map(id -> job(id, "bob")).toList());
    TestDevice eve = member("eve", Role.WRITE);
    subscribe(MINE);
    subscriptions().setCacheSize(100);
    assertScanFinds(ids.toArray(String[]::new));
    jobs(eve).updateMany(MINE, Update.set("who", "eve"));
    connectOnly(phone, eve);
    phone.pleach().sync(TIMEOUT);
    assertThat(shownJobs()).isEmpty();
    assertThat(storedDocuments()).isLessThan(110);
    network.disconnectAll();

    database(office).members().revoke("eve");
    upload(office);

    assertScanFinds(ids.toArray(String[]::new));
  }

  @Test
  void scan_hostNeverAppliesARevokedErasure_findsTheDocument() {
    jobs(office).insertOne(job("a", "bob"));
    TestDevice eve = member("eve", Role.ADMIN);
    subscribe(MINE);
    assertScanFinds("a");
    jobs(eve).erase(Filter.eq("_id", "a"));
    connectOnly(phone, eve);
    phone.pleach().sync(TIMEOUT);
    assertThat(shownJobs()).isEmpty();
    network.disconnectAll();

    database(office).members().revoke("eve");
    upload(office);

    assertScanFinds("a");
  }

  /** Lets the phone join with an invite that is concurrent with the rotation of the key. */
  private void subscribeWithoutTheNewKey(boolean isKeyUsed) {
    jobs(office).insertOne(job("a", "bob"));
    member("eve", Role.WRITE);
    TestDevice admin = member("admin", Role.ADMIN);
    invite = database(admin).members().invite(InviteTerms.of(Role.WRITE).withName("bob2"));
    database(office).members().revoke("eve");
    if (isKeyUsed) {
      jobs(office).insertOne(job("b", "bob"));
    }
    subscribe(MINE);
    network.meet(admin, phone);
  }

  @Test
  void scan_keyOfADocumentIsMissing_reportsTheKeyAndFindsTheDocumentLater() {
    subscribeWithoutTheNewKey(true);
    connectOnly(phone, host);

    assertThat(subscriptions().awaitComplete(TIMEOUT)).isEqualTo(Coverage.MISSING_KEY);
    assertThat(phone.pleach().sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
    assertThat(database(phone).syncState().reason()).contains(SyncReason.MISSING_KEY);
    phone.restart();
    assertThat(subscriptions().awaitComplete(TIMEOUT)).isEqualTo(Coverage.MISSING_KEY);

    upload(office);
    assertScanFinds("a", "b");
  }

  @Test
  void scan_missingKeyIsUnused_isComplete() {
    subscribeWithoutTheNewKey(false);

    assertScanFinds("a");
  }

  @Test
  void scan_restoredHostUsesItsSequenceNumbersAgain_findsTheDocument() {
    TestDevice desk = member("desk", Role.WRITE);
    subscribe(MINE);
    assertScanFinds();
    DeviceSnapshot backup = host.snapshot();
    for (int i = 0; i < 5; i++) {
      addOthers(1);
      upload(office);
    }
    assertScanFinds();

    host.restore(backup);
    host.start();
    jobs(desk).insertOne(job("a", "bob"));
    upload(desk);
    for (int i = 0; i < 12; i++) {
      jobs(desk).insertOne(job("later" + i, "cat"));
      upload(desk);
    }

    assertScanFinds("a");
  }

  @Test
  void scan_erasuresAndPurges_findTheCurrentDocuments() {
    jobs(office).insertMany(List.of(job("a", "bob"), job("b", "cat"), job("c", "cat")));
    subscribe(MINE);
    assertScanFinds("a");

    jobs(office).erase(Filter.in("_id", "a", "c"));
    assign(office, "b", "bob");
    jobs(office).purgeHistory(Filter.eq("_id", "b"));
    jobs(office).insertOne(job("c", "bob"));
    upload(office);

    assertScanFinds("b", "c");
  }

  @Test
  void sync_documentReachesTheHostBeforeTheErasureThatFreesItsId_findsTheDocument() {
    jobs(office).insertOne(job("a", "cat"));
    subscribe(MINE);
    assertScanFinds();
    jobs(office).erase(Filter.eq("_id", "a"));
    jobs(office).insertOne(job("a", "bob"));
    List<TestDevice> devices = List.of(office, host, phone);
    List<DeviceSnapshot> before = devices.stream().map(TestDevice::snapshot).toList();

    for (int frames = 10; frames <= 25; frames++) {
      for (int i = 0; i < devices.size(); i++) {
        devices.get(i).restore(before.get(i));
        devices.get(i).start();
      }
      network.setFrameLoss(0.3);
      network.meet(office, host, frames);
      network.setFrameLoss(0);
      connectOnly(phone, host);
      phone.pleach().sync(TIMEOUT);
      upload(office);

      connectOnly(phone, host);
      assertThat(phone.pleach().sync(TIMEOUT).isCurrent()).isTrue();
      assertThat(shownJobs()).containsExactly("a");
    }
  }

  @Test
  void sync_diskOfTheHostIsFull_endsWithoutClaimingToBeCurrent() {
    jobs(office).insertOne(job("a", "bob"));
    subscribe(MINE);
    assertScanFinds("a");
    jobs(office).insertOne(job("b", "bob"));
    upload(office);
    host.fillDisk();
    connectOnly(phone, host);

    SyncResult result = phone.pleach().sync(TIMEOUT);

    assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
    assertThat(subscriptions().coverage()).isEqualTo(Coverage.PEER_INCOMPLETE);
    host.freeDisk();
    assertScanFinds("a", "b");
  }

  @Test
  void scan_hostRefusesAWriteOfThePhone_findsTheMatchesAndUploadsLater() {
    addOthers(100);
    jobs(office).insertMany(List.of(job("a", "bob"), job("c", "bob")));
    subscribe(Filter.in("_id", "a", "b"));
    assertScanFinds("a");
    setQuota(1_000);
    jobs(phone).insertOne(job("b", "bob"));
    subscriptions().subscribe("mine", MINE);
    connectOnly(phone, host);

    assertThat(subscriptions().awaitComplete(TIMEOUT)).isEqualTo(Coverage.COMPLETE);
    assertThat(shownJobs()).containsExactly("a", "b", "c");
    assertThat(storedDocuments()).isLessThan(10);
    assertThat(phone.pleach().sync(TIMEOUT).isDelivered()).isFalse();
    assertThat(database(phone).syncState().reason()).contains(SyncReason.QUOTA);

    setQuota(1L << 30);
    assertScanFinds("a", "b", "c");
    upload(office);
    assertThat(jobs(office).findById("b")).isPresent();
  }

  @Test
  void scan_localDocumentIsCorrupt_downloadsTheDocumentAgain() {
    String text =
        new Random(1).ints(200).mapToObj(Integer::toHexString).collect(Collectors.joining());
    jobs(office).insertOne(job("a", "bob").with("text", text));
    subscribe(MINE);
    assertScanFinds("a");
    phone.stop();
    try (Store store = phone.disk().open()) {
      List<IndexRow> rows = new ArrayList<>();
      store
          .indexes()
          .scan(
              StoreSchema.Tables.SMALL_BODIES,
              new byte[0],
              new byte[0],
              (key, value) -> {
                if (value.length > text.length() / 2) {
                  value[value.length / 2] ^= 1;
                  rows.add(IndexRow.put(StoreSchema.Tables.SMALL_BODIES, key, value));
                }
                return true;
              });
      store.commit(new Batch(List.of(), List.of(), rows, List.of()));
    }
    phone.start();
    assertThatThrownBy(() -> assign(phone, "a", "bob2")).isInstanceOf(CorruptDataException.class);
    network.settle();

    assertScanFinds("a");
    jobs(phone).updateOne(Filter.eq("_id", "a"), Update.set("note", "done"));
    assertThat(jobs(phone).findById("a").flatMap(job -> job.text("text"))).contains(text);
  }

  @Test
  void sync_memberCannotReachTheHost_getsTheDocumentsOfBoth() {
    TestDevice desk = member("desk", Role.WRITE);
    subscribe(MINE);
    network.heal();
    disconnect(desk, phone);
    disconnect(desk, office);
    network.settle();
    disconnect(office, host);
    assertThat(subscriptions().coverage()).isEqualTo(Coverage.COMPLETE);
    jobs(office).insertOne(job("a", "bob"));
    jobs(desk).insertOne(job("b", "bob"));
    network.pass(Duration.ofSeconds(1));

    SyncResult result = phone.pleach().sync(TIMEOUT);
    assertThat(result.synced()).contains(office.peerId(), host.peerId());
    assertThat(result.isCurrent()).isTrue();
    assertThat(shownJobs()).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(ints = {130, 140, 150, 160, 175, 190})
  void sync_memberSendsAnOldMatchAfterTheHostHasConfirmed_showsNoOldState(int delayMillis) {
    jobs(office).insertOne(job("a", "bob"));
    TestDevice desk = member("desk", Role.WRITE);
    subscribe(MINE);
    assign(office, "a", "cat");
    upload(office);
    assertScanFinds();
    connectOnly(phone, host);
    network.settle();
    network.setFrameLoss(0.15);

    CompletionStage<SyncResult> sync = phone.pleach().replica().internal().syncOnce(TIMEOUT);
    network.pass(Duration.ofMillis(delayMillis));
    NetworkInspector.connect(network, phone, desk);

    assertThat(network.await(sync).isCurrent()).isTrue();
    assertThat(shownJobs()).isEmpty();
  }

  @Test
  void scan_hostGetsADocumentThatTheMemberCannotGet_findsTheDocumentWithinAMinute() {
    TestDevice desk = member("desk", Role.WRITE);
    subscribe(MINE);
    network.heal();
    disconnect(desk, phone);
    disconnect(desk, office);
    network.pass(Duration.ofMinutes(2));
    disconnect(office, host);

    jobs(desk).insertOne(job("a", "bob"));
    network.pass(Duration.ofMinutes(1));

    assertThat(shownJobs()).containsExactly("a");
  }

  @Test
  void coverage_phoneWritesAllTheTimeBesideACutOffMember_isCompleteOnlyWithTheDocument() {
    jobs(office).insertOne(job("a", "bob"));
    TestDevice desk = member("desk", Role.WRITE);
    subscribe(MINE);
    assertScanFinds("a");
    jobs(desk).insertOne(job("b", "bob"));
    upload(desk);
    connectOnly(phone, office, host);
    disconnect(office, host);

    for (int second = 0; second < 20; second++) {
      jobs(phone).updateOne(Filter.eq("_id", "a"), Update.inc("count", 1));
      network.pass(Duration.ofSeconds(1));
    }

    assertThat(subscriptions().coverage()).isEqualTo(Coverage.COMPLETE);
    assertThat(shownJobs()).containsExactly("a", "b");
  }

  @Test
  void scan_diskOfTheConnectedMemberIsFull_findsTheDocumentOnTheHost() {
    TestDevice desk = member("desk", Role.WRITE);
    subscribe(MINE);
    connectOnly(phone, office, host);
    network.pass(Duration.ofMinutes(1));
    office.fillDisk();
    jobs(desk).insertOne(job("a", "bob"));
    upload(desk);
    jobs(phone).insertOne(job("b", "bob"));

    connectOnly(phone, office, host);
    network.pass(Duration.ofMinutes(2));

    assertThat(shownJobs()).containsExactly("a", "b");
  }

  @Test
  void scan_powerFailsAtAnyWrite_missesNoDocument() {
    addOthers(40);
    jobs(office).insertMany(List.of(job("a", "bob"), job("b", "bob"), job("c", "bob")));
    subscribe(MINE);
    DeviceSnapshot before = phone.snapshot();
    long start = phone.writeCount();
    assertScanFinds("a", "b", "c");
    long writes = phone.writeCount() - start;

    for (int write = 1; write <= writes; write++) {
      phone.restore(before);
      phone.start();
      phone.crashAtWrite(write, CrashPoint.values()[write % 2]);
      connectOnly(phone, host);
      network.pass(Duration.ofMinutes(1));
      phone.disk().crashNoMore();
      if (!phone.isRunning()) {
        phone.start();
      }
      assertScanFinds("a", "b", "c");
      assertThat(storedDocuments()).isLessThan(10);
    }
  }

  @Test
  void scan_transactionSwapsTwoJobs_alwaysShowsOneJob() {
    jobs(office).insertMany(List.of(job("a", "bob"), job("b", "cat")));
    subscribe(MINE);
    assertScanFinds("a");
    connectOnly(phone, host, office);
    disconnect(phone, office);
    network.pass(Duration.ofSeconds(20));

    database(office)
        .runInTransaction(
            transaction -> {
              transaction
                  .collection("jobs")
                  .updateOne(Filter.eq("_id", "a"), Update.set("who", "cat"));
              transaction
                  .collection("jobs")
                  .updateOne(Filter.eq("_id", "b"), Update.set("who", "bob"));
            });
    for (int i = 0; i < 300; i++) {
      network.pass(Duration.ofMillis(20));
      assertThat(jobs(phone).countDocuments(MINE)).isOne();
    }

    assertThat(shownJobs()).containsExactly("b");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void createCollection_onASubscriber_becomesCompleteOnTheHostAndInTheOffice(boolean scansHosts) {
    subscribe(MINE);
    assertScanFinds();
    phone.pleach().setScansHosts(scansHosts);
    database(phone).createCollection("notes").insertOne(job("a", "bob"));
    database(phone).subscriptions("notes").subscribe("mine", MINE);

    upload(phone);
    upload(office);

    assertThat(database(office).collection("notes").countDocuments()).isOne();
    assertThat(database(office).syncState().isComplete()).isTrue();
  }

  @Test
  void query_filterOutsideTheSubscriptions_claimsNothing() {
    addOthers(3);
    subscribe(MINE);
    assertScanFinds();
    connectOnly(phone, host);

    assertThat(subscriptions().query(Filter.eq("day", 1), TIMEOUT).coverage())
        .isEqualTo(Coverage.PEER_CANNOT_FILTER);
    assertThat(subscriptions().fetch("other1", TIMEOUT).documents())
        .extracting(Document::id)
        .hasSize(1);
  }
}
