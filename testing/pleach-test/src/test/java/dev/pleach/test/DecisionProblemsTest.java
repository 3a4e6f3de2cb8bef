package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.dag.member.internal.ReceivedBlocks;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Members;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.Problem;
import dev.pleach.replica.Problem.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that admins learn what a decision has voided, and that the named remedies work. */
@Tag("long")
class DecisionProblemsTest {
  private static final CollectionRules RULES = CollectionRules.NONE.withField("paid", Role.ADMIN);

  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;
  private final TestDevice host = team.join("host", Role.RELAY, "*");

  @AfterEach
  void close() {
    team.close();
  }

  private Members members(TestDevice device) {
    return team.database(device).members();
  }

  private Collection till(TestDevice device) {
    return team.collection(device, "till");
  }

  private static List<Problem> watch(TestDevice device) {
    List<Problem> problems = new ArrayList<>();
    device
        .pleach()
        .watchProblems(problem -> problem.member().ifPresent(any -> problems.add(problem)));
    return problems;
  }

  /** Returns the problems that a new listener receives. */
  private List<Problem> unresolved(TestDevice device) {
    List<Problem> problems = watch(device);
    network.pass(Duration.ofSeconds(1));
    return problems;
  }

  /** Lets a new device join and write while the owner is offline. */
  private TestDevice joinAndWrite(String name, Invite invite) {
    TestDevice device = network.device(name);
    device.pleach().join(invite, name);
    syncWithoutOwner();
    till(device).insertOne(Document.of("_id", "of " + name));
    syncWithoutOwner();
    return device;
  }

  private void syncWithoutOwner() {
    network.heal();
    network.partition(ann);
    network.settle();
  }

  private static void assertOne(List<Problem> problems, Kind kind, String... words) {
    assertThat(problems)
        .filteredOn(one -> List.of(words).stream().allMatch(one.message()::contains))
        .extracting(Problem::kind)
        .containsExactly(kind);
  }

  @Test
  void removeDevice_ofAnAdminWithUnseenWork_reportsEverythingUntilItIsResolved() {
    TestDevice bob = team.join("bob", Role.ADMIN, "*");
    TestDevice second = team.join("second", Role.ADMIN, "*");
    TestDevice eve = team.join("eve");
    TestDevice cat = team.join("cat");
    team.database(bob).setRules("till", RULES);
    members(bob).revoke("eve");
    members(bob).removeDevice(cat.peerId());
    members(bob).grant("host", Role.READ, List.of());
    till(bob).insertOne(Document.of("_id", "of bob"));
    joinAndWrite("dan", members(bob).invite(InviteTerms.of(Role.WRITE).withName("dan")));
    bob.stop();
    List<Problem> ofOwner = watch(ann);
    List<Problem> ofSecond = watch(second);
    List<Problem> ofWriter = watch(eve);

    members(ann).removeDevice(bob.peerId());
    team.connect();
    ann.restart();

    for (List<Problem> problems : List.of(ofOwner, ofSecond, unresolved(ann))) {
      assertOne(problems, Kind.REMOVAL_VOIDED, "removal of 'eve'", "revoke");
      assertOne(problems, Kind.REMOVAL_VOIDED, cat.peerId() + " of 'cat'", "removeDevice");
      assertOne(problems, Kind.ADMIN_CHANGE_VOIDED, "collection 'till'", "setRules");
      assertOne(problems, Kind.ADMIN_CHANGE_VOIDED, "invite of 'dan'", "grant");
      assertOne(problems, Kind.ADMIN_CHANGE_VOIDED, "role change of 'host'");
      assertOne(problems, Kind.MEMBER_WRITES_REVOKED, "of bob", "'till'", "'bob'", "acceptWrites");
      assertOne(problems, Kind.MEMBER_WRITES_REVOKED, "of dan", "'till'", "'dan'");
      assertThat(problems).hasSize(7);
    }
    assertThat(ofWriter).isEmpty();

    members(ann).acceptWrites("bob");
    members(ann).acceptWrites("dan");
    network.settle();
    assertThat(till(ann).countDocuments()).isEqualTo(3);
    members(ann).revoke("eve");
    members(ann).removeDevice(cat.peerId());
    members(ann).revoke("dan");
    members(ann).grant("host", Role.RELAY, List.of());
    team.database(ann).setRules("till", RULES);
    team.connect();
    assertThat(till(second).countDocuments()).isEqualTo(3);
    assertThat(unresolved(second)).isEmpty();
  }

  @Test
  void grant_demotesAnAdminWhoHasSetRules_reportsTheRules() {
    TestDevice bob = team.join("bob", Role.ADMIN, "*");
    List<Problem> problems = watch(ann);
    team.database(bob).setRules("till", RULES);
    members(ann).grant("bob", Role.WRITE, List.of());
    team.connect();
    assertOne(problems, Kind.ADMIN_CHANGE_VOIDED, "collection 'till'", "'bob'");
  }

  @Test
  void stepDown_besideARemovalOnAnotherOwnDevice_reportsTheRemoval() {
    TestDevice bob = team.join("bob", Role.ADMIN, "*");
    TestDevice laptop = network.device("laptop");
    laptop.pleach().join(members(bob).inviteOwnDevice(Optional.empty()), "laptop");
    team.join("eve");
    List<Problem> problems = watch(ann);
    members(laptop).revoke("eve");
    members(bob).grant("bob", Role.WRITE, List.of());
    team.connect();
    assertOne(problems, Kind.REMOVAL_VOIDED, "removal of 'eve'");
  }

  @Test
  void removeDevice_cancelsAnInviteThatWasUsed_reportsTheJoinAndItsWrites() {
    TestDevice bob = team.join("bob", Role.ADMIN, "*");
    Invite invite = members(bob).invite(InviteTerms.of(Role.WRITE).withName("dan"));
    team.connect();
    network.disconnectAll();
    TestDevice dan = joinAndWrite("dan", invite);
    List<Problem> problems = watch(ann);
    members(ann).removeDevice(bob.peerId());
    team.connect();

    assertOne(problems, Kind.ADMIN_CHANGE_VOIDED, dan.peerId() + " of 'dan'", "inviteDevice");
    assertOne(problems, Kind.MEMBER_WRITES_REVOKED, "of dan");
    members(ann).acceptWrites("dan");
    network.settle();
    assertThat(till(ann).findById("of dan")).isPresent();
    dan.pleach().join(members(ann).inviteDevice("dan", Optional.empty()), "dan");
    team.connect();
    assertThat(unresolved(ann)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"removeDevice", "revoke", "demote", "rejoin", "voidedInvite"})
  void acceptWrites_withTheMemberOfAProblem_restoresAnAddedDevice(String decision) {
    TestDevice admin = team.join("admin", Role.ADMIN, "*");
    team.join("bob");
    Invite invite = members(admin).inviteDevice("bob", Optional.empty());
    TestDevice tablet = network.device("tablet");
    tablet.pleach().join(invite, "tablet");
    syncWithoutOwner();
    if (!decision.equals("voidedInvite")) {
      team.connect();
      network.disconnectAll();
    }
    till(tablet).insertOne(Document.of("_id", "late"));
    syncWithoutOwner();
    List<Problem> problems = watch(ann);
    switch (decision) {
      case "revoke" -> members(ann).revoke("bob");
      case "demote" -> members(ann).grant("bob", Role.READ, List.of());
      case "voidedInvite" -> members(ann).revoke("admin");
      default -> members(ann).removeDevice(tablet.peerId());
    }
    team.connect();
    if (decision.equals("rejoin")) {
      tablet.pleach().join(team.invite("cat", Role.WRITE), "tablet");
      team.connect();
    }

    assertThat(till(ann).findById("late")).isEmpty();
    assertOne(problems, Kind.MEMBER_WRITES_REVOKED, "late", "'bob'");
    Problem problem = problems.stream().filter(one -> one.document().isPresent()).findAny().get();
    assertThat(problem.document()).contains(till(ann).documentId(Value.of("late")));
    members(ann).acceptWrites(problem.member().orElseThrow());
    network.settle();
    assertThat(till(ann).findById("late")).isPresent();
  }

  @Test
  void revoke_withManyUnseenWrites_namesAHundredAndCountsTheOthers() {
    TestDevice bob = team.join("bob");
    till(bob).insertMany(IntStream.range(0, 150).mapToObj(i -> Document.of("n", i)).toList());
    network.meet(bob, host);
    List<Problem> problems = watch(ann);
    members(ann).revoke("bob");
    team.connect();
    assertThat(problems).hasSize(101);
    assertThat(problems.stream().mapToLong(Problem::count).sum()).isEqualTo(150);
  }

  @Test
  void decisions_afterASync_reportNothing() {
    TestDevice admin = team.join("admin", Role.ADMIN, "*");
    TestDevice bob = team.join("bob", Role.ADMIN, "*");
    TestDevice eve = team.join("eve");
    List<Problem> problems = watch(admin);
    team.database(bob).setRules("till", RULES);
    members(bob).grant("eve", Role.READ, List.of());
    members(bob).revoke("eve");
    team.transfer(bob);
    network.meet(bob, ann);
    members(ann).grant("eve", Role.WRITE, List.of());
    members(ann).removeDevice(bob.peerId());
    team.connect();
    members(eve).signOut();
    team.connect();
    assertThat(problems).isEmpty();
    assertThat(unresolved(ann)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removeDevice_itsInviteeHasSignedOut_revokesAndReportsTheWritesOfTheInvitee(
      boolean hasNewUser) {
    TestDevice phone = team.join("phone");
    TestDevice unknown = addInviteeThatSignsOut(phone, hasNewUser);
    members(ann).removeDevice(phone.peerId());
    team.connect();

    assertThat(till(ann).findById("of unknown")).isEmpty();
    assertOne(unresolved(ann), Kind.MEMBER_WRITES_REVOKED, "phone", "acceptWrites");
    assertThat(members(unknown).self().isPresent()).isEqualTo(hasNewUser);
    assertThat(till(ann).findById("of next").isPresent()).isEqualTo(hasNewUser);
    members(ann).acceptWrites("phone");
    assertThat(unresolved(ann))
        .extracting(Problem::kind)
        .isEqualTo(hasNewUser ? List.of() : List.of(Kind.ADMIN_CHANGE_VOIDED));
    assertThat(till(ann).findById("of unknown")).isPresent();
    assertThat(till(ann).findById("of next").isPresent()).isEqualTo(hasNewUser);
  }

  @Test
  void removeDevice_itsInviteeHasAddedADeviceAndSignedOut_removesThatDeviceToo() {
    TestDevice phone = team.join("phone");
    Invite invite = members(phone).inviteOwnDevice(Optional.empty());
    team.connect();
    TestDevice second = joinAndWrite("second", invite);
    TestDevice third = joinAndWrite("third", members(second).inviteOwnDevice(Optional.empty()));
    members(second).signOut();
    syncWithoutOwner();
    IntStream.range(0, 16).forEach(i -> team.invite("guest" + i, Role.READ));
    members(ann).removeDevice(phone.peerId());
    team.connect();

    assertThat(members(third).self()).isEmpty();
    assertThat(till(ann).findById("of third")).isEmpty();
    assertOne(unresolved(ann), Kind.ADMIN_CHANGE_VOIDED, third.peerId().toString(), "inviteDevice");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removalOfAnEarlierRelease_itsInviteeHasSignedOut_revokesAndReportsTheWritesOfTheInvitee(
      boolean hasNewUser) {
    TestDevice phone = team.join("phone");
    addInviteeThatSignsOut(phone, hasNewUser);
    removeWithoutInvites(phone);
    team.connect();

    assertThat(till(ann).findById("of unknown")).isEmpty();
    assertThat(till(ann).findById("of next").isPresent()).isEqualTo(hasNewUser);
    assertOne(unresolved(ann), Kind.MEMBER_WRITES_REVOKED, "phone", "acceptWrites");
    members(ann).acceptWrites("phone");
    assertThat(unresolved(ann)).isEmpty();
    assertThat(till(ann).findById("of unknown")).isPresent();
  }

  @Test
  void removalOfAnEarlierRelease_itsInviteeHasAddedADeviceAndSignedOut_reportsThatDevice() {
    TestDevice phone = team.join("phone");
    Invite invite = members(phone).inviteOwnDevice(Optional.empty());
    team.connect();
    TestDevice second = joinAndWrite("second", invite);
    TestDevice third = joinAndWrite("third", members(second).inviteOwnDevice(Optional.empty()));
    members(second).signOut();
    syncWithoutOwner();
    IntStream.range(0, 16).forEach(i -> team.invite("guest" + i, Role.READ));
    removeWithoutInvites(phone);
    team.connect();
    members(ann).acceptWrites("phone");

    assertOne(unresolved(ann), Kind.ADMIN_CHANGE_VOIDED, third.peerId().toString(), "removeDevice");
    members(ann).removeDevice(third.peerId());
    assertThat(unresolved(ann)).isEmpty();
  }

  /** Writes a removal as earlier releases do, which revokes no invite explicitly. */
  private void removeWithoutInvites(TestDevice device) {
    ReceivedBlocks none = new ReceivedBlocks(Map.of(), Optional.of(Set.of()));
    network.await(
        ann.pleach()
            .replica()
            .internal()
            .members(team.database(ann).id())
            .thenCompose(
                log ->
                    log.write(
                        (entries, state) ->
                            List.of(
                                withoutFinalRow(
                                    entries
                                        .revocations(state)
                                        .removeDevice(device.peerId().key(), none)
                                        .get(0))))));
  }

  /** Replaces the last row of a removal, row 15, with row 13, which has no effect. */
  private static byte[] withoutFinalRow(byte[] removal) {
    assertThat(removal).endsWith(15);
    byte[] changed = removal.clone();
    changed[changed.length - 1] = 13;
    return changed;
  }

  @Test
  void syncState_creatorOfACollectionIsRemoved_countsItsDocumentsUntilTheyAreAccepted() {
    TestDevice bob = team.join("bob");
    team.database(bob).createCollection("trips").insertOne(Document.of("_id", "first"));
    members(ann).removeDevice(bob.peerId());
    team.connect();
    bob.pleach().join(members(ann).inviteDevice("bob", Optional.empty()));
    team.connect();
    assertThat(team.database(bob).syncState().unsentDocuments()).isEqualTo(1);

    assertThat(unresolved(ann)).extracting(Problem::kind).contains(Kind.MEMBER_WRITES_REVOKED);
    members(ann).acceptWrites("bob");
    team.connect();
    assertThat(team.collection(ann, "trips").countDocuments()).isEqualTo(1);
    assertThat(team.database(bob).syncState().isSaved()).isTrue();
  }

  /**
   * Returns a device that a phone has invited, and that signs out without the owner's knowledge.
   */
  private TestDevice addInviteeThatSignsOut(TestDevice phone, boolean hasNewUser) {
    Invite next = team.invite("next", Role.WRITE);
    Invite invite = members(phone).inviteOwnDevice(Optional.empty());
    team.connect();
    TestDevice unknown = joinAndWrite("unknown", invite);
    members(unknown).signOut();
    syncWithoutOwner();
    if (hasNewUser) {
      unknown.pleach().join(next);
      syncWithoutOwner();
      till(unknown).insertOne(Document.of("_id", "of next"));
      syncWithoutOwner();
    }
    // These entries put the removal after the sign-out in the order of the log.
    IntStream.range(0, 16).forEach(i -> team.invite("guest" + i, Role.READ));
    return unknown;
  }
}
