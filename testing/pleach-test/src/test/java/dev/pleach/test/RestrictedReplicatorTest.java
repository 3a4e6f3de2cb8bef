package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.ScopeMembership;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a replicator for some collections of a private database. */
@Tag("long")
class RestrictedReplicatorTest extends HostFixture {
  @Test
  void revoke_peerReplicatesOneCollection_reachesThePeer() {
    TestDevice bob = add("bob", Role.WRITE);
    TestDevice removed = add("removed", Role.WRITE);
    database(bob).addReplicator(owner.address(), List.of("notes"));
    bob.restart();
    network.pass(TIMEOUT);
    removed.stop();

    members(owner).revoke("removed");
    insert(owner, "after the removal");
    network.pass(TIMEOUT);

    assertThat(notes(bob).findById("after the removal")).isPresent();
    assertThat(database(owner).syncState().isSaved()).isTrue();
    owner.stop();
    insert(bob, "secret");
    removed.start();
    network.pass(TIMEOUT);
    assertThat(notes(removed).findById("secret")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteDatabase_unsentEntryOfTheMemberLog_endsAfterTheNextConnection(
      boolean isFromEarlierRelease) {
    TestDevice bob = add("bob", Role.WRITE);
    if (isFromEarlierRelease) {
      Set<ScopeId> scopes = new HashSet<>(database(bob).scopes());
      scopes.remove(ScopeMembership.memberLog(created.database().id()).scopeId());
      network.await(bob.pleach().replica().addReplicator(owner.address(), scopes));
    } else {
      database(bob).addReplicator(owner.address(), List.of("notes"));
    }
    network.pass(TIMEOUT);
    network.disconnectAll();
    members(bob).inviteOwnDevice(Optional.empty());
    assertThat(bob.pleach().deleteDatabase(created.database().id(), UnsentChanges.KEEP)).isFalse();

    network.heal();
    network.pass(TIMEOUT.multipliedBy(5));

    assertThat(bob.pleach().pendingRemovals()).isEmpty();
  }
}
