package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.RevocationResult;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the removal of a member while no admin device has one of the collections. */
@Tag("long")
class UndecidedCollectionTest extends MemberFixture {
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
