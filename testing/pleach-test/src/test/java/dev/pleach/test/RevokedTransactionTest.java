package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import dev.pleach.replica.ChangeCause;
import dev.pleach.replica.Problem;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that decisions keep or revoke a transaction of Bob as a whole. */
@Tag("long")
@Tag("extended")
class RevokedTransactionTest {
  private static final Filter X = Filter.eq("_id", "x");

  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;
  private final TestDevice bob = team.join("bob");
  private final TestDevice cat = team.join("cat");

  @AfterEach
  void close() {
    team.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"*", "bank"})
  void partThatArrivesAfterTheSecondDecision_isAccepted(String collections) {
    TestDevice office = addOffice(collections);
    team.transfer(bob);
    network.meet(bob, ann);
    deposit(bob, "till");
    deposit(bob, "bank");
    network.meet(bob, cat);
    team.database(ann).members().revoke("bob");
    bob.stop();
    network.meet(ann, office);
    office.restart();

    assertFinalSums(60, 40);
  }

  @Test
  void partOfATransactionThatTheFirstDecisionLacked_isRevoked() {
    TestDevice office = addOffice("bank");
    deposit(bob, "bank");
    team.transfer(bob);
    network.meet(bob, office);
    bob.stop();
    team.database(ann).members().revoke("bob");

    assertFinalSums(100, 1);
  }

  @Test
  void partBeforeAReceivedWrite_keepsItsTransaction() {
    TestDevice office = addOffice("bank");
    team.transfer(bob);
    deposit(bob, "bank");
    deposit(bob, "till");
    network.meet(bob, office);
    network.meet(bob, cat);
    bob.stop();
    team.database(ann).members().revoke("bob");
    network.meet(ann, office);

    assertFinalSums(60, 41);
  }

  @Test
  void removalOfADevice_keepsTheWholeTransaction() {
    TestDevice office = addOffice("bank");
    team.transfer(bob);
    network.meet(bob, ann);
    team.transfer(bob);
    network.meet(bob, cat);
    team.database(ann).members().removeDevice(bob.peerId());
    network.meet(ann, office);

    assertFinalSums(60, 40);
  }

  @Test
  void partOfAnErasedTransaction_staysInEffect() {
    TestDevice office = addOffice("bank");
    team.transfer(bob);
    team.connect();
    team.collection(ann, "till").erase(X);
    team.database(ann).members().revoke("bob");
    team.connect();

    assertThat(team.sum(office, "bank")).isEqualTo(40);
    assertThat(team.sum(cat, "bank")).isEqualTo(40);
  }

  @Test
  void concurrentDecisions_keepWhatEitherHasKept() {
    TestDevice office = addOffice("bank");
    team.transfer(bob);
    network.meet(bob, ann);
    team.transfer(bob);
    network.meet(bob, office);
    team.transfer(bob);
    network.meet(bob, cat);
    team.database(ann).members().revoke("bob");
    team.database(office).members().revoke("bob");

    assertFinalSums(20, 80);
  }

  @Test
  void missingPartBehindAnEditedPart_isAccepted() {
    team.transfer(bob);
    deposit(bob, "till");
    TestDevice phone = team.network.device("phone");
    phone.pleach().join(team.invite("phone", Role.WRITE), "phone", List.of("till"));
    network.disconnectAll();
    network.meet(ann, phone);
    network.meet(bob, phone);
    network.meet(ann, phone);
    assertThat(team.sum(ann, "till")).isEqualTo(61);
    team.database(ann).members().grant("bob", Role.READ, List.of());

    assertFinalSums(61, 40);
  }

  @Test
  void largeTransaction_isAcceptedOverAnInterruptedLink() {
    TestDevice office = addOffice("bank");
    String text = "a".repeat(150_000);
    team.database(bob)
        .runInTransaction(
            tx -> {
              tx.collection("till").updateOne(X, Update.inc("sum", -40));
              tx.collection("bank").updateOne(X, Update.editText("note", 0, 0, text));
              tx.collection("bank").updateOne(X, Update.inc("sum", 40));
              for (int i = 0; i < 20; i++) {
                tx.collection("bank").insertOne(Document.of("_id", i));
              }
            });
    deposit(bob, "bank");
    network.meet(bob, ann);
    team.database(ann).members().grant("bob", Role.READ, List.of());
    network.meet(ann, office);
    for (int frames = 5; frames < 40; frames++) {
      network.meet(bob, office, frames);
    }

    assertFinalSums(60, 40);
    assertThat(team.collection(cat, "bank").find(Filter.all()).toList()).hasSize(21);
  }

  @Test
  void undoneDelete_isAcceptedWithItsTransaction() {
    TestDevice office = addOffice("bank");
    var write =
        team.database(bob)
            .runInTransaction(
                tx -> {
                  tx.collection("till").updateOne(X, Update.inc("sum", -40));
                  tx.collection("bank").deleteOne(X);
                });
    team.connect();
    network.disconnectAll();
    team.database(bob).revert(write);
    network.meet(bob, ann);
    team.database(ann).members().grant("bob", Role.READ, List.of());
    network.meet(ann, office);

    assertFinalSums(100, 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"*", "bank"})
  void partThatOnlyTheRemovedMemberHas_revokesItsTransactionUntilItArrives(String collections) {
    TestDevice office = addOffice(collections);
    team.transfer(bob);
    network.meet(bob, office);
    team.transfer(bob);
    team.transfer(bob);
    network.meet(bob, ann);
    List<Problem.Kind> problems = new ArrayList<>();
    ann.pleach().watchProblems(problem -> problems.add(problem.kind()));
    team.database(ann).members().revoke("bob");
    network.meet(ann, office);
    network.meet(ann, cat);
    network.meet(office, cat);
    assertSums(60, 40);
    assertThat(team.sum(ann, "till")).isEqualTo(60);
    assertThat(problems).contains(Problem.Kind.MEMBER_WRITES_REVOKED);

    team.database(ann).members().grant("bob", Role.READ, List.of());
    assertFinalSums(-20, 120);
  }

  @Test
  void withdrawal_besideAConcurrentListingOfTheOtherPart_isUndone() {
    TestDevice second = team.join("second", Role.ADMIN, "*");
    TestDevice office = addOffice("*");
    team.transfer(bob);
    network.meet(bob, ann);
    network.meet(bob, second);
    bob.stop();
    team.database(ann).members().revoke("bob");
    network.meet(ann, cat);
    network.meet(cat, office);
    assertThat(team.sum(office, "till")).isEqualTo(100);
    network.meet(ann, second);

    assertFinalSums(60, 40);
  }

  /** A reason why the part in the till cannot be withdrawn. */
  enum Obstacle {
    LARGE_PART,
    LATER_EDIT,
    KEPT_PART_IN_THE_BANK,
    ERASURE_IN_THE_BANK
  }

  @ParameterizedTest
  @EnumSource
  void lostPart_keptPartCannotBeWithdrawn_isReportedUntilThePartArrives(Obstacle obstacle) {
    TestDevice office = addOffice("*");
    transferWith(obstacle, office);
    network.meet(bob, ann);
    team.database(ann).members().revoke("bob");
    Set<TestDevice> reporting = new HashSet<>();
    for (TestDevice device : List.of(office, cat)) {
      device
          .pleach()
          .watchProblems(
              problem -> {
                if (problem.kind() == Problem.Kind.TRANSACTION_SPLIT) {
                  reporting.add(device);
                }
              });
    }

    network.meet(ann, office);
    assertThat(reporting).contains(office);
    network.meet(ann, office);
    network.meet(office, cat);
    cat.setClockOffset(Duration.ofDays(2));
    network.pass(Duration.ofHours(1));

    long till = obstacle == Obstacle.LATER_EDIT ? 61 : 60;
    assertSums(till, 0);
    assertThat(reporting).contains(cat);
    cat.setClockOffset(Duration.ZERO);
    team.database(ann).members().grant("bob", Role.READ, List.of());
    assertFinalSums(till, 40);
  }

  private void transferWith(Obstacle obstacle, TestDevice office) {
    TestDevice phone = team.join("phone", Role.WRITE, "bank");
    team.database(bob)
        .runInTransaction(
            tx -> {
              tx.collection("till").updateOne(X, Update.inc("sum", -40));
              tx.collection("bank").updateOne(X, Update.inc("sum", 40));
              if (obstacle == Obstacle.LARGE_PART) {
                tx.collection("till").updateOne(X, Update.set("note", "a".repeat(300_000)));
              } else if (obstacle == Obstacle.KEPT_PART_IN_THE_BANK) {
                tx.collection("bank").insertOne(Document.of("_id", "receipt"));
              }
            });
    if (obstacle == Obstacle.LATER_EDIT) {
      deposit(bob, "till");
    } else if (obstacle == Obstacle.ERASURE_IN_THE_BANK) {
      team.collection(office, "bank").insertOne(Document.of("_id", "mistake"));
      team.collection(office, "bank").erase(Filter.eq("_id", "mistake"));
    } else if (obstacle == Obstacle.KEPT_PART_IN_THE_BANK) {
      Filter receipt = Filter.eq("_id", "receipt");
      team.collection(bob, "bank").updateOne(receipt, Update.set("isPrinted", true));
      team.database(phone).subscriptions("bank").subscribe("receipt", receipt);
      network.meet(bob, phone);
      network.meet(phone, office);
    }
  }

  @Test
  void acceptWrites_onlyTheFirstBlockOfALargeEditHasArrived_acceptsTheRest() {
    byte[] bytes = new byte[300_000];
    new Random(1).nextBytes(bytes);
    String scan = HexFormat.of().formatHex(bytes);
    team.collection(bob, "till").updateOne(X, Update.set("scan", scan));
    team.meetUntilWaiting(bob, ann);
    team.database(ann).members().grant("bob", Role.READ, List.of());
    team.database(ann).members().acceptWrites("bob");

    team.connect();

    assertThat(team.collection(cat, "till").findById("x"))
        .contains(Document.of("_id", "x", "sum", 100, "scan", scan));
  }

  @Test
  void partInACollectionThatStaysWritable_isReported_andCanBeAccepted() {
    List<Problem.Kind> problems = new ArrayList<>();
    cat.pleach().watchProblems(problem -> problems.add(problem.kind()));
    team.transfer(bob);
    team.database(ann).members().grant("bob", Role.WRITE, List.of("till"));
    team.connect();
    assertSums(100, 0);
    network.disconnectAll();
    cat.setClockOffset(Duration.ofDays(2));
    network.pass(Duration.ofHours(1));
    assertThat(problems).contains(Problem.Kind.TRANSACTION_SPLIT);

    team.database(ann).members().acceptWrites("bob");
    assertFinalSums(60, 40);
  }

  @Test
  void acceptWrites_onADeviceWithOneCollection_acceptsTheWholeTransaction() {
    TestDevice office = addOffice("bank");
    team.transfer(bob);
    deposit(bob, "bank");
    team.database(ann).members().grant("bob", Role.READ, List.of());
    network.meet(ann, office);
    team.connect();
    assertSums(100, 0);

    team.database(ann).members().acceptWrites("bob");
    assertFinalSums(60, 40);
  }

  @Test
  void revocation_changesAllDocumentsOfATransactionInOneCommit() {
    team.database(bob)
        .runInTransaction(
            tx -> {
              for (int i = 0; i < 70; i++) {
                tx.collection("till").insertOne(Document.of("_id", i));
                tx.collection("bank").insertOne(Document.of("_id", i));
              }
            });
    network.meet(bob, cat);
    // The listeners of a replica run directly after each commit.
    Map<DocumentId, Long> firstWrites = new HashMap<>();
    Replica replica = cat.pleach().replica();
    for (ScopeId scope : network.await(replica.scopes())) {
      network.await(
          replica.subscribe(
              scope,
              change -> {
                if (change.cause() == ChangeCause.REEVALUATED) {
                  firstWrites.putIfAbsent(change.document(), cat.writeCount());
                }
              }));
    }
    team.database(ann).members().revoke("bob");
    network.meet(ann, cat);

    assertThat(firstWrites).hasSize(140);
    assertThat(Set.copyOf(firstWrites.values())).hasSize(1);
  }

  @Test
  void revocation_subscriberLacksTheFirstPart_hidesTheSubscribedPart() {
    team.database(cat).subscriptions("till").subscribe("x", X);
    team.database(bob)
        .runInTransaction(
            tx -> {
              tx.collection("till").insertOne(Document.of("_id", "receipt"));
              tx.collection("till").updateOne(X, Update.inc("sum", -40));
              tx.collection("bank").updateOne(X, Update.inc("sum", 40));
            });
    network.meet(bob, cat);
    assertSums(60, 40);

    team.database(ann).members().grant("bob", Role.WRITE, List.of("till"));
    network.meet(ann, cat);
    assertSums(100, 0);

    network.meet(bob, ann);
    team.database(ann).members().acceptWrites("bob");
    assertFinalSums(60, 40);
  }

  @Test
  void readById_diskIsFullBeforeTheReevaluation_seesTheWholeTransaction() {
    List<Digest> whole = fillDiskBeforeTheReevaluation();
    NetworkInspector.emptyCache(cat.pleach().replica());

    assertSums(60, 40);
    assertThat(mergeAccounts()).isEqualTo(whole);
    cat.freeDisk();
    network.pass(Duration.ofMinutes(2));
    assertSums(100, 0);
  }

  @Test
  void readById_restartBeforeTheReevaluation_seesTheWholeTransaction() {
    List<Digest> whole = fillDiskBeforeTheReevaluation();

    cat.restart();

    assertThat(mergeAccounts()).isEqualTo(whole);
    cat.freeDisk();
    network.pass(Duration.ofMinutes(2));
    assertSums(100, 0);
  }

  @Test
  void readById_editBeforeTheReevaluation_seesNoPart() {
    fillDiskBeforeTheReevaluation();
    cat.freeDisk();

    deposit(cat, "bank");

    assertSums(100, 1);
    network.pass(Duration.ofMinutes(2));
    assertSums(100, 1);
  }

  /** Revokes the bank's part of a transfer on Cat, and returns the earlier states. */
  private List<Digest> fillDiskBeforeTheReevaluation() {
    team.transfer(bob);
    network.meet(bob, cat);
    team.database(ann).members().grant("bob", Role.WRITE, List.of("till"));
    List<Digest> whole = mergeAccounts();
    assertSums(60, 40);
    AtomicBoolean isArmed = new AtomicBoolean(true);
    NetworkInspector.onCommit(
        network,
        (disk, batch) -> {
          if (disk.equals(cat.disk()) && !batch.blocks().isEmpty() && isArmed.getAndSet(false)) {
            cat.fillDisk();
          }
        });
    network.meet(ann, cat, 200);
    return whole;
  }

  /** Returns the digests of Cat's two accounts, without using the rows of views. */
  private List<Digest> mergeAccounts() {
    return Stream.of("till", "bank")
        .map(name -> team.collection(ann, name).documentId("x"))
        .map(id -> network.await(cat.pleach().replica().read(id)).orElseThrow())
        .map(state -> Digest.sha256(state.canonicalBytes()))
        .toList();
  }

  @Test
  void acceptWrites_removedAdminHasErasedAPart_showsTheOtherPart() {
    TestDevice dan = team.join("dan", Role.ADMIN, "*");
    team.transfer(dan);
    team.collection(dan, "till").erase(X);
    team.database(ann).members().grant("dan", Role.READ, List.of());
    network.meet(dan, ann);
    dan.stop();
    assertThat(team.sum(ann, "bank")).isZero();

    team.database(ann).members().acceptWrites("dan");
    network.pass(Duration.ofSeconds(1));

    assertThat(team.sum(ann, "bank")).isEqualTo(40);
    network.meet(ann, cat);
    assertSums(100, 40);
  }

  @Test
  void newTransactionAtTheAwaitedPosition_staysRevoked() {
    TestDevice office = addOffice("bank");
    DeviceSnapshot backup = bob.snapshot();
    team.transfer(bob);
    deposit(bob, "till");
    network.meet(bob, ann);
    team.database(ann).members().grant("bob", Role.READ, List.of());
    network.meet(ann, office);
    bob.restore(backup);
    team.transfer(bob);

    network.meet(bob, office);

    assertThat(team.sum(office, "bank")).isZero();
  }

  /** Adds an admin, and leaves the owner only the till. */
  private TestDevice addOffice(String collections) {
    TestDevice office = team.join("office", Role.ADMIN, collections);
    team.connect();
    team.database(ann).evictCollection("bank", UnsentChanges.DISCARD);
    network.settle();
    network.disconnectAll();
    return office;
  }

  @Test
  void revokedPartBeforeAnOwnWrite_isReported() {
    addOffice("bank");
    team.transfer(bob);
    network.meet(bob, cat);
    deposit(cat, "bank");
    List<Problem.Kind> problems = new ArrayList<>();
    cat.pleach().watchProblems(problem -> problems.add(problem.kind()));
    team.database(ann).members().revoke("bob");
    network.meet(ann, cat);

    assertSums(100, 41);
    assertThat(problems).contains(Problem.Kind.TRANSACTION_SPLIT);
    assertFinalSums(100, 1);
  }

  private void deposit(TestDevice device, String collection) {
    team.collection(device, collection).updateOne(X, Update.inc("sum", 1));
  }

  /** Checks Cat after a sync, and again when no transaction can wait any longer. */
  private void assertFinalSums(long till, long bank) {
    team.connect();
    assertSums(till, bank);
    network.disconnectAll();
    cat.setClockOffset(Duration.ofDays(2));
    cat.restart();
    assertSums(till, bank);
  }

  private void assertSums(long till, long bank) {
    assertThat(List.of(team.sum(cat, "till"), team.sum(cat, "bank"))).containsExactly(till, bank);
  }
}
