package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.RevocationResult;
import dev.pleach.docdb.UnsentChanges;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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
  void revoke_noAdminDeviceHasTheCollection_keepsLaterWritesUntilAnAdminFetchesIt() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    add("host", Role.RELAY);
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice carol = add("carol", Role.WRITE);
    TestDevice dave = add("dave", Role.WRITE);
    database(owner).evictCollection("notes");
    network.settle();
    network.partition(bob, carol, dave);
    RevocationResult result = members(owner).revoke("bob", Duration.ofSeconds(10));
    network.settle();
    assertThat(result.isFinal()).isFalse();
    assertThat(members(owner).unprotectedCollections()).containsExactly("notes");

    insert(bob, "later");
    network.settle();
    network.heal();
    network.partition(bob, dave);
    network.settle();
    assertThat(activeDevices(carol)).doesNotContain("bob");
    assertNotes(carol, "first", "later");

    database(owner).createCollection("notes");
    network.settle();
    insert(bob, "revoked");
    network.settle();
    heal();
    assertNotes(carol, "first", "later");
  }
}
