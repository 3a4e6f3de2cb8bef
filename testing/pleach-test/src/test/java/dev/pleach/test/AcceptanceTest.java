package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.StoreException;
import dev.pleach.replica.Retention;
import dev.pleach.replica.SyncReason;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the answers to "may I delete my copy?", and what a deletion removes. */
@Tag("long")
class AcceptanceTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictCollection_onBothDevicesInTurn_keepsTheLastCopy(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice bob = team.join("bob");
      team.connect();
      assertThat(team.database(team.ann).evictCollection("till", UnsentChanges.KEEP)).isTrue();
      assertThat(team.database(bob).evictCollection("till", UnsentChanges.KEEP)).isFalse();
      team.network.settle();
      assertThat(team.database(bob).createCollection("till").countDocuments()).isOne();
    }
  }

  @Test
  void deleteDatabase_withStoragePeers_waitsForANamedPeer() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      TestDevice server = team.joinServer();
      bob.pleach().setStoragePeers(Set.of(server.peerId()));
      bob.pleach().deleteDatabase(team.id, UnsentChanges.KEEP);
      bob.restart();
      team.network.meet(bob, team.ann);
      assertThat(bob.pleach().pendingRemovals()).isNotEmpty();
      team.network.meet(bob, server);
      assertThat(bob.pleach().pendingRemovals()).isEmpty();
    }
  }

  @Test
  void evictCollection_ownEditAndOnlyAnotherWriter_waitsForTheOwner() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      TestDevice cat = team.join("cat");
      team.transfer(bob);
      team.database(bob).evictCollection("till");
      team.network.meet(bob, cat);
      team.database(team.ann).members().revoke("cat");
      team.network.meet(bob, team.ann);
      assertThat(team.sum(team.ann, "till")).isEqualTo(60);
      assertThat(bob.pleach().pendingRemovals()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"ADMIN, WRITE", "WRITE, ADMIN", "ADMIN, ADMIN"})
  void evictCollection_besideAMemberWhomTheOwnerRemoves_waitsForTheOwner(Role own, Role other) {
    try (Team team = new Team(true)) {
      TestDevice cat = team.join("cat", other, "*");
      TestDevice bob = team.join("bob", own, "*");
      team.transfer(bob);
      team.database(bob).evictCollection("till");
      team.network.heal();
      team.network.partition(team.ann);
      team.network.settle();
      assertThat(team.sum(cat, "till")).isEqualTo(60);
      assertThat(team.database(bob).syncState().reason()).contains(SyncReason.STORAGE_PEER_NEEDED);
      team.database(team.ann).members().revoke("cat");
      team.network.meet(bob, team.ann);
      assertThat(team.sum(team.ann, "till")).isEqualTo(60);
      assertThat(bob.pleach().pendingRemovals()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictCollection_ofTheOwnerBesideAWriter_waitsOnlyIfAnotherAdminExists(boolean hasAdmin) {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob");
      team.invite("cat", hasAdmin ? Role.ADMIN : Role.WRITE);
      team.transfer(team.ann);
      team.database(team.ann).evictCollection("till");
      team.network.meet(team.ann, bob);
      assertThat(team.ann.pleach().pendingRemovals()).hasSize(hasAdmin ? 1 : 0);
    }
  }

  @Test
  void subscriber_besideAnAdminWhomTheOwnerRemoves_hidesItsEditAndDeliversItLater() {
    try (Team team = new Team(true)) {
      TestDevice backend = team.join("backend", Role.ADMIN, "*");
      TestDevice phone = team.join("phone");
      team.database(phone).subscriptions("till").subscribe("full", Filter.eq("sum", 100));
      team.connect();
      team.network.partition(team.ann);
      team.transfer(phone);
      team.network.settle();
      assertThat(team.sum(backend, "till")).isEqualTo(60);
      assertThat(team.collection(phone, "till").countDocuments()).isZero();
      assertThat(team.database(phone).syncState().reason()).isEmpty();

      team.database(team.ann).members().revoke("backend");
      team.connect();
      assertThat(team.sum(team.ann, "till")).isEqualTo(60);
    }
  }

  @Test
  void evictedWrite_onlyOnARemovedAdmin_arrivesAfterAGrantOfTheRelayRole() {
    try (Team team = new Team(true)) {
      TestDevice bob = team.join("bob", Role.ADMIN, "*");
      TestDevice cat = team.join("cat");
      team.collection(cat, "till").insertOne(Document.of("_id", "of cat"));
      cat.pleach().setStoragePeers(Set.of(bob.peerId()));
      team.database(cat).evictCollection("till");
      team.network.meet(cat, bob);
      team.collection(bob, "till").insertOne(Document.of("_id", "of bob"));
      team.database(team.ann).members().revoke("bob");
      team.connect();
      assertThat(team.collection(team.ann, "till").findById("of cat")).isEmpty();
      assertThat(team.database(bob).evictCollection("till", UnsentChanges.KEEP)).isFalse();

      team.database(team.ann).members().grant("bob", Role.RELAY, List.of());
      team.network.settle();

      assertThat(team.collection(team.ann, "till").findById("of cat")).isPresent();
      assertThat(team.collection(team.ann, "till").findById("of bob")).isEmpty();
    }
  }

  @Test
  void evictedPhoto_isFreedOnlyAfterAPeerHasAcceptedIt() throws IOException {
    try (Team team = new Team(false)) {
      TestDevice phone = team.join("phone");
      TestDevice server = team.joinServer();
      team.database(phone).subscriptions("till").subscribe("sums", Filter.eq("sum", 100));
      Attachment photo = team.addPhoto(phone);
      team.network.meet(phone, team.ann);
      phone.restart();
      phone.pleach().compact();
      assertThat(team.collection(phone, "till").findById("receipt")).isEmpty();
      assertThat(phone.pleach().attachments().isLocal(photo)).isTrue();

      team.connect();
      phone.pleach().compact();
      assertThat(server.pleach().attachments().isLocal(photo)).isTrue();
      assertThat(phone.pleach().attachments().isLocal(photo)).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteDatabase_removesTheReplicatorWithItsLastDatabase(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      TestDevice bob = team.join("bob");
      DatabaseId other =
          bob.pleach().join(ApiBridge.createDatabase(team.ann.pleach()).invite()).id();
      bob.restart();
      bob.pleach().deleteDatabase(team.id, UnsentChanges.DISCARD);
      assertThat(team.network.await(bob.pleach().replica().status()).replicators()).hasSize(1);
      bob.pleach().deleteDatabase(other, UnsentChanges.DISCARD);
      assertThat(team.network.await(bob.pleach().replica().status()).replicators()).isEmpty();
    }
  }

  @Test
  void deleteDatabase_removesTheRetention() {
    try (Team team = new Team(false)) {
      team.collection(team.ann, "till").setRetention(Retention.of(Duration.ofDays(1)));
      team.ann.pleach().deleteDatabase(team.id, UnsentChanges.DISCARD);
      assertThat(team.ann.pleach().joinDatabase(team.id).createCollection("till").retention())
          .isEmpty();
    }
  }

  @Test
  void join_inviterHasARestrictedReplicator_withholdsTheOtherCollection() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob");
      team.database(team.ann).addReplicator(bob.address(), List.of("till"));
      team.collection(team.ann, "bank").insertOne(Document.of("_id", "secret"));
      team.ann.pleach().join(ApiBridge.createDatabase(bob.pleach()).invite());
      team.connect();
      assertThat(team.collection(bob, "bank").findById("secret")).isEmpty();
    }
  }

  @Test
  void leaveDatabase_diskIsFull_leavesTheDatabaseUsable() {
    try (Team team = new Team(false)) {
      team.ann.fillDisk();
      assertThatThrownBy(() -> team.ann.pleach().leaveDatabase(team.id))
          .isInstanceOf(StoreException.class);
      team.ann.freeDisk();
      assertThat(team.ann.pleach().joinDatabase(team.id).collection("till").countDocuments())
          .isOne();
    }
  }
}
