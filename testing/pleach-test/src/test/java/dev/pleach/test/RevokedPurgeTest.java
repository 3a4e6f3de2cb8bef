package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.PurgeWarning;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteRule;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.Problem;
import dev.pleach.replica.Retention;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a revoked purge keeps valid writes whose originals no device has any more. */
@Tag("long")
@Tag("extended")
class RevokedPurgeTest extends MemberFixture {
  private static final Filter ORDER = Filter.eq("_id", "order");
  private static final Document EXPECTED =
      Document.of("_id", "order", "customer", "Lee", "n", 3, "state", "step 3");

  private TestDevice bob;
  private TestDevice carol;

  enum Decision {
    WRITER,
    READER,
    REMOVAL,
    DEVICE_REMOVAL
  }

  @BeforeEach
  void addMembers() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    bob = add("bob", Role.ADMIN);
    carol = add("carol", Role.WRITE);
  }

  private void decide(Decision decision) {
    switch (decision) {
      case WRITER -> members(owner).grant("bob", Role.WRITE, List.of());
      case READER -> members(owner).grant("bob", Role.READ, List.of());
      case REMOVAL -> members(owner).revoke("bob");
      case DEVICE_REMOVAL -> members(owner).removeDevice(bob.peerId());
    }
  }

  /** Each commit but the last has both a current value and a former value. */
  private static void writeOrder(TestDevice device) {
    notes(device).insertOne(Document.of("_id", "order", "customer", "Lee", "n", 0, "state", "new"));
    for (int step = 1; step <= 3; step++) {
      notes(device)
          .updateOne(
              ORDER, Update.combine(Update.inc("n", 1), Update.set("state", "step " + step)));
    }
  }

  /** Lets both devices replace the originals of an order with the stubs of bob's purge. */
  private void purgeOrderOf(TestDevice author) {
    network.disconnectAll();
    writeOrder(author);
    network.meet(author, bob);
    notes(bob).purgeHistory(ORDER);
    network.meet(author, bob);
    assertThat(notes(author).history("order")).anyMatch(Revision::isPurged);
  }

  private static void assertOrder(Document expected, TestDevice... devices) {
    for (TestDevice device : devices) {
      assertThat(notes(device).findOne(ORDER)).as(device.name()).contains(expected);
      assertThat(device.pleach().purgeWarnings()).allMatch(one -> one.purger().isEmpty());
    }
  }

  @Test
  void ownWrites_purgerBecomesWriter_stay() {
    network.disconnectAll();
    writeOrder(bob);
    notes(bob).purgeHistory(ORDER);
    decide(Decision.WRITER);
    heal();

    assertOrder(EXPECTED, owner, bob, carol);
  }

  @Test
  void ownWrites_purgerIsRemoved_stayOnItsDeviceAndReturnWithReadmission() {
    network.disconnectAll();
    writeOrder(bob);
    notes(bob).purgeHistory(ORDER);
    network.meet(bob, carol);
    decide(Decision.REMOVAL);
    heal();
    assertOrder(EXPECTED, bob);
    assertNotes(owner, "first");

    decide(Decision.WRITER);
    network.settle();

    assertOrder(EXPECTED, owner, bob, carol);
  }

  @ParameterizedTest
  @EnumSource
  void writesOfThirdMember_retentionIsRevoked_neverChange(Decision decision) {
    network.partition(owner);
    notes(bob).setRetention(Retention.of(Duration.ofMinutes(1)));
    writeOrder(carol);
    network.pass(Duration.ofMinutes(4));
    assertThat(notes(carol).history("order")).anyMatch(Revision::isPurged);
    List<Object> events = new ArrayList<>();
    notes(carol).watch(events::add);
    decide(decision);
    heal();

    assertThat(events).isEmpty();
    assertOrder(EXPECTED, owner, bob, carol, add("dave", Role.READ));
    assertThat(members(carol).revokedLocalWrites()).isEmpty();
  }

  @Test
  void writesOfThirdMember_purgedTwiceBeforeRestart_stay() {
    purgeOrderOf(carol);
    notes(carol).updateOne(ORDER, Update.set("customer", "Kim"));
    network.meet(carol, bob);
    notes(bob).purgeHistory(ORDER);
    network.meet(carol, bob);
    carol.crash();
    carol.restart();
    decide(Decision.REMOVAL);
    heal();

    assertOrder(EXPECTED.with("customer", "Kim"), owner, carol);
  }

  @Test
  void writesOfAbsentMember_anotherWriterHasComparedThem_stay() {
    TestDevice dave = add("dave", Role.WRITE);
    network.partition(owner);
    writeOrder(dave);
    network.settle();
    dave.stop();
    notes(bob).purgeHistory(ORDER);
    network.settle();
    decide(Decision.REMOVAL);
    heal();

    assertOrder(EXPECTED, owner, carol);
  }

  @Test
  void attestationOfAdmin_originalsReturnLater_doesNotPurgeThem() {
    TestDevice dave = add("dave", Role.ADMIN);
    network.disconnectAll();
    writeOrder(carol);
    network.meet(carol, dave);
    network.meet(dave, bob);
    notes(bob).purgeHistory(ORDER);
    network.meet(dave, bob);
    decide(Decision.REMOVAL);
    network.meet(dave, owner);
    assertOrder(EXPECTED, owner, dave);

    bob.stop(); // Otherwise carol may apply the purge before she learns of the removal.
    heal();
    network.pass(Duration.ofMinutes(1));

    for (TestDevice device : List.of(owner, carol, dave)) {
      assertThat(notes(device).history("order")).noneMatch(Revision::isPurged);
      assertThat(device.pleach().purgeWarnings()).isEmpty();
    }
  }

  @Test
  void hiddenWrites_onReaderThatCannotAttest_areRequestedAtOnce() {
    TestDevice dave = add("dave", Role.READ);
    writeOrder(carol);
    network.settle();
    network.disconnectAll();
    notes(bob).purgeHistory(ORDER);
    network.meet(bob, dave);
    bob.stop();
    decide(Decision.REMOVAL);

    network.heal();
    for (int step = 0; step < 3_000 && activeDevices(dave).contains("bob"); step++) {
      network.pass(Duration.ofMillis(200));
    }
    network.pass(Duration.ofMillis(500));

    assertThat(activeDevices(dave)).doesNotContain("bob");
    assertOrder(EXPECTED, dave);
  }

  @Test
  void protectedField_demotedPurgerMayNotWriteIt_countsOnlyWithAnAttestation() {
    TestDevice dave = add("dave", Role.ADMIN);
    database(owner).setRules("notes", CollectionRules.NONE.withField("customer", Role.ADMIN));
    network.settle();
    purgeOrderOf(dave);
    decide(Decision.WRITER);
    network.meet(owner, bob);
    assertThat(notes(owner).countDocuments(Filter.eq("customer", "Lee"))).isZero();

    heal();

    assertOrder(EXPECTED, owner, bob, carol, dave);
  }

  @Test
  void writeRule_demotedPurgerMayNotWriteField_countsOnlyWithAnAttestation() {
    WriteRule rule = write -> write.role().mayInvite() || !write.fields().contains("customer");
    TestDevice dave =
        join(network.device("dave", options -> options.rule(rule)), invite("dave", Role.ADMIN));
    TestDevice erin =
        join(network.device("erin", options -> options.rule(rule)), invite("erin", Role.READ));
    bob = join(network.device("ben", options -> options.rule(rule)), invite("ben", Role.ADMIN));
    purgeOrderOf(dave);
    members(owner).grant("ben", Role.WRITE, List.of());
    network.meet(erin, owner);
    network.meet(erin, bob);
    assertThat(notes(erin).countDocuments(Filter.eq("customer", "Lee"))).isZero();

    heal();

    assertOrder(EXPECTED, erin);
  }

  @Test
  void creatorOnly_creatorAttests_documentStays() {
    TestDevice relay = add("relay", Role.RELAY);
    database(owner).setRules("notes", CollectionRules.NONE.withCreatorOnly());
    network.settle();
    network.partition(owner);
    notes(carol).insertOne(Document.of("customer", "Lee", "state", "new"));
    Filter order = Filter.eq("customer", "Lee");
    notes(carol).updateOne(order, Update.set("state", "paid"));
    network.settle();
    notes(bob).purgeHistory(order);
    network.settle();
    decide(Decision.WRITER);
    heal();

    for (TestDevice device : List.of(owner, bob, carol)) {
      assertThat(notes(device).countDocuments(order)).as(device.name()).isOne();
    }
    assertThat(relay.pleach().purgeWarnings()).allMatch(one -> one.purger().isEmpty());
  }

  @Test
  void author_signsOutBeforeTheRevocation_isHiddenAndReportedUntilAccepted() {
    List<Problem> problems = new ArrayList<>();
    owner.pleach().watchProblems(problems::add);
    TestDevice dave = add("dave", Role.READ);
    purgeOrderOf(carol);
    members(carol).signOut();
    network.meet(carol, bob);
    network.meet(bob, dave);
    decide(Decision.READER);
    heal();

    assertThat(notes(owner).countDocuments(Filter.eq("customer", "Lee"))).isZero();
    assertThat(problems)
        .filteredOn(one -> one.kind() == Problem.Kind.REVOKED_PURGE)
        .extracting(Problem::document)
        .containsExactly(Optional.of(notes(owner).documentId("order")));
    assertThat(dave.pleach().purgeWarnings()).anyMatch(one -> one.purger().isPresent());

    members(owner).acceptWrites("bob");
    network.settle();

    assertOrder(EXPECTED, owner, dave);
  }

  @Test
  void contentThatOnlyRemovedAdminAttests_isHiddenAndReportedUntilAccepted() {
    TestDevice dave = add("dave", Role.WRITE);
    List<Problem> problems = new ArrayList<>();
    owner.pleach().watchProblems(problems::add);
    DeviceSnapshot beforeOrder = carol.snapshot();
    purgeOrderOf(carol);
    carol.restore(beforeOrder);
    network.meet(carol, bob);
    network.meet(dave, bob);
    decide(Decision.REMOVAL);
    heal();

    for (TestDevice device : List.of(owner, carol, dave)) {
      assertThat(notes(device).countDocuments(Filter.eq("customer", "Lee"))).isZero();
      assertThat(device.pleach().purgeWarnings())
          .filteredOn(one -> one.purger().isPresent())
          .extracting(PurgeWarning::id)
          .containsExactly(Optional.of(Value.of("order")));
    }
    assertThat(problems).extracting(Problem::kind).contains(Problem.Kind.REVOKED_PURGE);
    assertThat(members(carol).revokedLocalWrites())
        .containsEntry("notes", List.of(Value.of("order")));
    assertThat(database(carol).syncState().isSaved()).isFalse();

    members(owner).acceptWrites(owner.pleach().purgeWarnings().get(0).purger().orElseThrow());
    network.settle();

    assertOrder(EXPECTED, owner, carol, dave);
    assertThat(database(carol).syncState().isSaved()).isTrue();
  }
}
