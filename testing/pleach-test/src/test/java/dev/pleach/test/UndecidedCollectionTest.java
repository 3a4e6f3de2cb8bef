package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.CollectionRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests decisions that leave a collection undecided. */
@Tag("long")
class UndecidedCollectionTest extends MemberFixture {
  @Test
  void removeDevice_concurrentRemovalIsAmendedLater_staysFinal() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice host = add("host", Role.RELAY);
    TestDevice dan = add("dan", Role.ADMIN);
    TestDevice stolen =
        join(network.device("stolen"), members(dan).inviteOwnDevice(Optional.empty()));
    insert(stolen, "honest");
    network.settle();
    network.partition(stolen, host);
    network.partition(owner);
    assertThat(members(owner).removeDevice(stolen.peerId(), Duration.ZERO).isFinal()).isTrue();
    insert(stolen, "later");
    members(dan).removeDevice(stolen.peerId());
    network.settle();

    network.heal();
    network.partition(dan, host);
    network.settle();
    assertNotes(dan, "first", "honest", "later");

    heal();
    assertNotes(dan, "first", "honest");
    assertNotes(owner, "first", "honest");
  }

  @Test
  void revoke_adminFirstMeetsAnOutdatedMember_keepsTheWritesThatOthersHave() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice carol = add("carol", Role.WRITE);
    TestDevice outdated = add("outdated", Role.READ);
    database(owner).evictCollection("notes", UnsentChanges.DISCARD);
    owner.restart();
    network.partition(owner, outdated);
    insert(bob, "honest");
    network.settle();

    members(owner).revoke("bob");
    network.pass(Duration.ofMinutes(2));
    heal();

    assertNotes(carol, "first", "honest");
  }

  @Test
  void revoke_outdatedAdminHasTheDecisionBeforeTheHost_keepsTheWritesOnTheHost() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice host = add("host", Role.RELAY);
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice laptop = add("laptop", Role.ADMIN);
    database(owner).evictCollection("notes");
    network.settle();
    owner.restart();
    network.partition(bob, host);
    insert(bob, "honest");
    network.settle();

    members(owner).revoke("bob");
    network.pass(Duration.ofMinutes(2));
    heal();

    assertNotes(laptop, "first", "honest");
  }

  @ParameterizedTest
  @EnumSource(names = {"RELAY", "READ"})
  void revoke_noAdminDeviceHasTheCollection_keepsOnlyTheWritesThatAHolderHas(Role role) {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice holder = add("holder", role);
    add("reader", Role.READ);
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice carol = add("carol", Role.WRITE);
    database(owner).evictCollection("notes");
    network.settle();
    owner.restart();
    network.settle();
    insert(bob, "honest");
    network.settle();
    network.partition(bob, carol);
    RevocationResult result = members(owner).revoke("bob", Duration.ofSeconds(10));
    assertThat(result.isFinal()).isFalse();
    assertThat(members(owner).unprotectedCollections()).containsExactly("notes");
    network.pass(Duration.ofSeconds(10));

    insert(bob, "later");
    network.settle();
    assertNotes(carol, "first", "honest", "later");
    network.disconnectAll();
    network.meet(carol, holder);
    assertNotes(carol, "first", "honest");

    database(owner).createCollection("notes");
    heal();
    assertNotes(owner, "first", "honest");
    assertThat(members(owner).revokedWrites("bob")).containsOnlyKeys("notes");
  }

  @Test
  void revoke_onlyLimitedReadersHaveTheCollection_revokesLaterWrites() {
    fill(ApiBridge.createPrivateDatabaseWithKeyPerCollection(owner.pleach(), "owner"));
    TestDevice reader = add("reader", Role.READ, "notes");
    add("other reader", Role.READ, "notes");
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice carol = add("carol", Role.WRITE);
    insert(bob, "honest");
    network.settle();
    database(owner).evictCollection("notes", UnsentChanges.DISCARD);
    owner.restart();
    network.partition(bob, carol);

    members(owner).revoke("bob");
    network.pass(Duration.ofMinutes(2));
    insert(bob, "later");
    network.settle();
    heal();

    assertNotes(reader, "first", "honest");
  }

  @Test
  void revoke_outdatedMemberHasTheDecisionBeforeTheHost_keepsTheWritesOnTheHost() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice host = add("host", Role.RELAY);
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice carol = add("carol", Role.WRITE);
    // The listing of an earlier demotion must not replace the host's listing.
    members(owner).grant("bob", Role.READ, List.of());
    members(owner).grant("bob", Role.WRITE, List.of());
    database(owner).evictCollection("notes");
    network.settle();
    owner.restart();
    network.settle();
    network.partition(bob, host);
    insert(bob, "honest");
    members(owner).revoke("bob");
    network.pass(Duration.ofSeconds(10));

    heal();
    assertNotes(carol, "first", "honest");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void setRules_relayStaysAway_bindsLaterWrites(boolean isLostHost) {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice relay = add("relay", isLostHost ? Role.RELAY : Role.READ);
    TestDevice bob = add("bob", Role.WRITE);
    add("carol", Role.READ);
    if (!isLostHost) {
      members(owner).grant("relay", Role.RELAY, List.of());
    }
    relay.stop();
    network.partition(bob);
    database(owner).setRules("notes", CollectionRules.NONE.withCreatorOnly());
    if (isLostHost) {
      members(owner).revoke("relay");
    }
    network.pass(Duration.ofMinutes(1));

    insert(bob, "later");
    heal();

    assertNotes(owner, "first");
  }

  @Test
  void setRules_offlineDeviceKnowsNoMemberYet_keepsTheSavedWrites() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice laptop = add("laptop", Role.ADMIN);
    Invite invite = invite("bob", Role.WRITE);
    network.settle();
    network.partition(owner);
    insert(join(network.device("bob"), invite), "saved");
    network.settle();

    database(owner).setRules("notes", CollectionRules.NONE.withCreatorOnly());
    network.pass(Duration.ofMinutes(1));
    heal();

    assertNotes(laptop, "first", "saved");
  }

  @Test
  void removeDevice_ownDeviceWithoutASync_isFinalOnlyAfterASync() {
    fill(ApiBridge.createRecoverableDatabase(owner.pleach(), "owner").database());
    add("bob", Role.WRITE);
    TestDevice lost =
        join(network.device("lost"), members(owner).inviteOwnDevice(Optional.empty()));
    lost.stop();
    network.partition(owner);

    members(owner).removeDevice(lost.peerId());
    RevocationResult offline = members(owner).removeDevice(lost.peerId(), Duration.ZERO);
    heal();

    assertThat(offline.isFinal()).isFalse();
    assertThat(offline.warnings()).singleElement().asString().contains("sync now");
    assertThat(members(owner).removeDevice(lost.peerId(), Duration.ZERO).isFinal()).isTrue();
  }

  @Test
  void revoke_hostListsOnePartOfATransaction_isCompletedByAnAdminWithBothCollections() {
    try (Team team = new Team(true)) {
      TestDevice host = team.join("host", Role.RELAY, "*");
      TestDevice bob = team.join("bob");
      TestDevice phone = team.join("phone", Role.ADMIN, "bank");
      team.transfer(bob);
      team.database(phone).members().revoke("bob");
      team.network.meet(bob, host);
      team.network.meet(phone, host);
      team.transfer(bob);
      team.network.meet(bob, team.ann);

      team.connect();

      assertThat(team.sum(team.ann, "till")).isEqualTo(60);
      assertThat(team.sum(team.ann, "bank")).isEqualTo(40);
    }
  }

  @Test
  void setRules_noAdminDeviceHasTheCollection_bindsTheWritesThatTheHostLacks() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    add("host", Role.RELAY);
    TestDevice bob = add("bob", Role.WRITE);
    database(owner).evictCollection("notes");
    network.settle();
    insert(bob, "honest");
    network.settle();
    network.partition(bob);
    database(owner).setRules("notes", CollectionRules.NONE.withCreatorOnly());
    // The host first waits for the owner, whose connection has once shared the collection.
    network.pass(Duration.ofSeconds(90));

    insert(bob, "later");
    heal();
    assertNotes(bob, "first", "honest");
  }
}
