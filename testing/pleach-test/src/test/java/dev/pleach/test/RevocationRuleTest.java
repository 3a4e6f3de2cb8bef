package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Members;
import dev.pleach.docdb.Revision;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.replica.CollectionRules;
import dev.pleach.replica.NotAllowedException;
import dev.pleach.replica.internal.MembersHandle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that an act which is concurrent with the loss of its right counts only if another admin
 * lists the act.
 */
@Tag("long")
@Tag("extended")
class RevocationRuleTest {
  private static final String NOTES = "notes";
  private static final Filter A = Filter.eq("_id", "a");

  private final Team team = new Team(true);
  private final TestNetwork network = team.network;
  private final TestDevice ann = team.ann;
  private TestDevice bob;

  @BeforeEach
  void addAdmin() {
    team.database(ann).createCollection(NOTES);
    insert(ann, "a", "b", "c");
    bob = team.join("bob", Role.ADMIN, "*");
    sync();
  }

  @AfterEach
  void close() {
    team.close();
  }

  private Members members(TestDevice device) {
    return team.database(device).members();
  }

  private Collection notes(TestDevice device) {
    return team.collection(device, NOTES);
  }

  private void insert(TestDevice device, String... ids) {
    Stream.of(ids).forEach(id -> notes(device).insertOne(Document.of("_id", id)));
  }

  private List<String> ids(TestDevice device) {
    return notes(device).find().toList().stream()
        .map(one -> one.text("_id").orElseThrow())
        .toList();
  }

  private void sync() {
    network.heal();
    network.settle();
    network.disconnectAll();
  }

  private void grantBob(Role role) {
    members(ann).grant("bob", role, List.of());
  }

  private TestDevice join(String name, Invite invite) {
    TestDevice device = network.device(name);
    device.pleach().join(invite);
    return device;
  }

  @Test
  void voidErasure_staysVoidThroughLaterDecisions() {
    notes(bob).eraseById("a");
    sync();
    grantBob(Role.WRITE);
    notes(bob).eraseById("b");
    insert(bob, "kept");
    sync();
    assertThat(ids(ann)).containsExactly("b", "c", "kept");
    grantBob(Role.ADMIN);
    sync();
    notes(bob).eraseById("c");
    sync();
    members(ann).revoke("bob");
    grantBob(Role.WRITE);
    members(ann).acceptWrites("bob");
    ann.restart();
    TestDevice late = team.join("late");
    sync();
    List.of(ann, bob, late).forEach(device -> assertThat(ids(device)).containsExactly("b", "kept"));
  }

  @Test
  void decisionOfAnEarlierRelease_keepsItsResult() {
    MembersHandle handle =
        network.await(ann.pleach().replica().internal().members(team.database(ann).id()));
    network.await(
        handle.write(
            (entries, state) ->
                entries.decide(
                    state,
                    state.member(bob.peerId().key()).orElseThrow().id(),
                    Optional.of(Role.WRITE),
                    Set.of(),
                    Map.of())));
    notes(bob).eraseById("a");
    sync();
    members(ann).revoke("bob");
    sync();
    assertThat(ids(ann)).containsExactly("b", "c");
  }

  @Test
  void ownDemotion_listsNothing() {
    grantBob(Role.READ);
    notes(bob).eraseById("a");
    insert(bob, "late");
    members(bob).acceptWrites("bob");
    members(bob).grant("bob", Role.READ, List.of());
    sync();
    assertThat(ids(ann)).containsExactly("a", "b", "c");
  }

  @Test
  void acceptWrites_restoresWritesWithoutTheRole() {
    TestDevice cat = team.join("cat");
    grantBob(Role.READ);
    insert(bob, "late");
    team.database(ann).createCollection("new");
    team.database(bob).createCollection("new").insertOne(Document.of("_id", 1));
    sync();
    assertThat(members(ann).revokedWrites("bob"))
        .isEqualTo(Map.of(NOTES, List.of(Value.of("late")), "new", List.of(Value.of(1))));
    assertThatThrownBy(() -> members(cat).acceptWrites("bob"))
        .isInstanceOf(NotAllowedException.class);
    members(ann).acceptWrites("bob");
    sync();
    assertThat(ids(cat)).contains("late");
    assertThat(members(bob).revokedLocalWrites()).isEmpty();
    assertThatThrownBy(() -> insert(bob, "later")).isInstanceOf(NotAllowedException.class);
  }

  @Test
  void undecidedCollection_isDecidedByACompleteAdmin() {
    TestDevice cat = team.join("cat");
    TestDevice reader = team.join("reader", Role.READ, "*");
    TestDevice phone = team.join("phone", Role.ADMIN, "none");
    insert(cat, "early");
    sync();
    members(phone).revoke("cat");
    network.meet(phone, ann);
    insert(cat, "late");
    network.meet(cat, reader);
    network.meet(ann, reader);
    assertThat(ids(reader)).contains("early").doesNotContain("late");
  }

  @Test
  void removingAnOwnDevice_keepsWhatOthersHaveReceived() {
    TestDevice tablet = join("tablet", members(bob).inviteOwnDevice(Optional.empty()));
    TestDevice cat = team.join("cat");
    sync();
    insert(bob, "early");
    network.meet(bob, ann);
    members(tablet).removeDevice(bob.peerId());
    network.meet(tablet, ann);
    insert(bob, "late");
    network.meet(bob, cat);
    sync();
    assertThat(ids(tablet)).contains("early").doesNotContain("late");
  }

  @Test
  void contentOfARevokedPurge_isHiddenUntilItIsAccepted() {
    grantBob(Role.READ);
    notes(bob).updateOne(A, Update.combine(Update.set("kept", 1), Update.set("old", "secret")));
    notes(bob).updateOne(A, Update.set("old", ""));
    notes(bob).purgeHistory(A);
    sync();
    assertThat(notes(ann).countDocuments(Filter.eq("kept", 1))).isZero();
    assertThat(members(ann).revokedWrites("bob")).containsOnlyKeys(NOTES);
    members(ann).acceptWrites("bob");
    sync();
    assertThat(notes(ann).countDocuments(Filter.eq("kept", 1))).isOne();
    network.assertConverged();
    assertThat(notes(ann).history("a"))
        .filteredOn(Revision::isPurged)
        .extracting(Revision::purgedBy)
        .containsOnly("bob");
  }

  @Test
  void demotion_cancelsOpenInvites() {
    Invite spare = members(bob).invite(InviteTerms.of(Role.ADMIN));
    sync();
    grantBob(Role.WRITE);
    sync();
    TestDevice holder = join("holder", spare);
    sync();
    assertThat(members(holder).joinFailure().orElseThrow()).contains("revoked");
  }

  @Test
  void expiry_rotatesTheKey_andKeepsADeviceThatJoinedInTime() {
    InviteTerms terms = InviteTerms.of(Role.READ).withExpires(Optional.of(Duration.ofHours(1)));
    Invite used = members(bob).invite(terms);
    Invite unused = members(bob).invite(terms);
    sync();
    MembersHandle handle =
        network.await(ann.pleach().replica().internal().members(team.database(ann).id()));
    OptionalInt key = network.await(handle.state()).key();
    TestDevice inTime = join("inTime", used);
    network.meet(inTime, bob);
    network.pass(Duration.ofHours(2));
    assertThat(network.await(handle.state()).key()).isNotEqualTo(key);
    insert(ann, "new");
    TestDevice late = join("late", unused);
    sync();
    assertThat(ids(inTime)).contains("new");
    assertThat(members(late).joinFailure().orElseThrow()).contains("expired");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void editAfterAVoidErasure_returnsWithTheReadmission(boolean erasesCollection) {
    members(ann).revoke("bob");
    if (erasesCollection) {
      team.database(bob).eraseCollection(NOTES);
    } else {
      notes(bob).eraseById("a");
    }
    team.database(bob).createCollection(NOTES).insertOne(Document.of("_id", "a", "n", 1));
    sync();
    grantBob(Role.WRITE);
    sync();
    assertThat(ids(ann)).containsExactly("a", "b", "c");
    assertThat(notes(ann).countDocuments(Filter.eq("n", 1))).isOne();
  }

  @Test
  void writeThatNeededTheFormerRole_isListedAndCanBeAccepted() {
    team.database(ann).setRules(NOTES, CollectionRules.NONE.withField("price", Role.ADMIN));
    sync();
    grantBob(Role.WRITE);
    notes(bob).updateOne(A, Update.set("price", 1));
    sync();
    assertThat(notes(ann).countDocuments(Filter.eq("price", 1))).isZero();
    assertThat(members(ann).revokedWrites("bob")).containsOnlyKeys(NOTES);
    members(ann).acceptWrites("bob");
    sync();
    assertThat(notes(bob).countDocuments(Filter.eq("price", 1))).isOne();
  }

  @Test
  void addedDevice_createsDocumentsForItsMember_andCanSwitchTheUser() {
    team.database(ann).setRules(NOTES, CollectionRules.NONE.withCreatorOnly());
    TestDevice cat = team.join("cat");
    TestDevice tablet = join("tablet", members(ann).inviteDevice("cat", Optional.empty()));
    Invite next = members(ann).invite(InviteTerms.of(Role.WRITE).withName("dan"));
    sync();
    notes(tablet).insertOne(Document.of("n", 1));
    notes(tablet).updateOne(Filter.eq("n", 2), Update.inc("v", 1), UpdateOptions.upsert());
    sync();
    assertThat(notes(cat).deleteMany(Filter.gte("n", 1)).deletedCount()).isEqualTo(2);
    members(tablet).signOut();
    sync();
    tablet.pleach().join(next);
    assertThat(members(tablet).joinFailure()).isEmpty();
  }
}
