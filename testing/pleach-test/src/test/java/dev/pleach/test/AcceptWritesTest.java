package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AcceptWritesTest extends MemberFixture {
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void acceptWrites_devicesAddedInEveryWay_restoresAllWrites(boolean removesMember) {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice carol = add("carol", Role.WRITE);
    TestDevice bob = add("bob", Role.WRITE);
    List<TestDevice> devices =
        List.of(
            bob,
            join(network.device("own"), members(bob).inviteOwnDevice(Optional.empty())),
            join(network.device("phone"), members(owner).inviteDevice("bob", Optional.empty())),
            join(network.device("tablet"), members(owner).inviteDevice("bob", Optional.empty())));
    network.partition(owner);
    devices.forEach(device -> insert(device, device.name()));
    network.settle();
    if (removesMember) {
      members(owner).revoke("bob");
    } else {
      devices.forEach(device -> members(owner).removeDevice(device.peerId()));
    }
    heal();
    assertNotes(owner, "first");

    members(owner).acceptWrites("bob");
    network.settle();

    assertThat(members(owner).revokedWrites("bob")).isEmpty();
    assertNotes(owner, "first", "bob", "own", "phone", "tablet");
    assertNotes(carol, "first", "bob", "own", "phone", "tablet");
  }

  @Test
  void acceptWrites_memberHasCreatedTheCollection_restoresItsDocumentsWithOneCall() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    add("carol", Role.WRITE);
    TestDevice bob = add("bob", Role.WRITE);
    network.partition(owner);
    database(bob).createCollection("trips").insertOne(Document.of("_id", "lake"));
    network.settle();
    members(owner).revoke("bob");
    heal();
    assertThat(database(owner).collection("trips").countDocuments()).isZero();

    members(owner).acceptWrites("bob");
    network.settle();

    assertThat(database(owner).collection("trips").findById("lake")).isPresent();
  }

  @Test
  void acceptWrites_onTheRemovedDeviceAfterItsReturnAsAnAdmin_restoresItsWrites() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice bob = add("bob", Role.ADMIN);
    network.disconnectAll();
    insert(bob, "late");
    members(owner).removeDevice(bob.peerId());
    heal();
    join(bob, members(owner).inviteDevice("bob", Optional.empty()));
    assertNotes(owner, "first");

    members(bob).acceptWrites("bob");
    network.settle();

    assertNotes(owner, "first", "late");
  }

  @Test
  void revokedWrites_createdAndDroppedCollections_namesOnlyTheDroppedCollection() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    add("carol", Role.WRITE);
    TestDevice bob = add("bob", Role.WRITE);
    network.partition(owner);
    database(bob).createCollection("trips");
    database(bob).dropCollectionEverywhere("notes");
    network.settle();
    members(owner).revoke("bob");
    heal();

    assertThat(members(owner).revokedWrites("bob")).isEqualTo(Map.of("notes", List.of()));
    assertThat(database(owner).collectionNames()).containsExactly("notes", "trips");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void revoke_creatorOfACollection_keepsTheWritesOfOthers(boolean hasKeyPerCollection) {
    fill(
        hasKeyPerCollection
            ? ApiBridge.createPrivateDatabaseWithKeyPerCollection(owner.pleach(), "owner")
            : ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice carol = add("carol", Role.WRITE);
    TestDevice bob = add("bob", Role.WRITE);
    network.partition(owner);
    database(bob).createCollection("trips");
    network.settle();
    database(carol).collection("trips").insertOne(Document.of("_id", "lake"));

    members(owner).revoke("bob");

    heal();
    carol.restart();
    for (TestDevice device : List.of(owner, carol)) {
      assertThat(database(device).collection("trips").findById("lake")).isPresent();
    }
    assertThat(members(owner).revokedWrites("bob")).isEmpty();
    assertThat(members(bob).revokedLocalWrites()).isEmpty();
  }

  @Test
  void revoke_memberRestoresADroppedCollection_keepsTheDropUntilTheWritesAreAccepted() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    add("carol", Role.WRITE);
    TestDevice bob = add("bob", Role.WRITE);
    database(owner).dropCollectionEverywhere("notes");
    network.settle();
    network.partition(owner);
    members(owner).revoke("bob");
    database(bob).restoreCollection("notes");
    network.settle();
    heal();
    assertThat(database(owner).collectionNames()).isEmpty();
    assertThat(members(owner).revokedWrites("bob")).containsOnlyKeys("notes");

    members(owner).acceptWrites("bob");
    network.settle();

    assertNotes(owner, "first");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void revoke_otherMemberHasWrittenSinceTheRestore_keepsTheCollection(boolean seesTheDrop) {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice carol = add("carol", Role.WRITE);
    TestDevice bob = add("bob", Role.WRITE);
    insert(carol, "before");
    network.settle();
    if (!seesTheDrop) {
      network.partition(carol);
    }
    database(owner).dropCollectionEverywhere("notes");
    network.settle();
    network.heal();
    network.partition(owner);
    members(owner).revoke("bob");
    database(bob).restoreCollection("notes");
    insert(bob, "revoked");
    network.settle();

    insert(carol, "after");
    heal();

    assertNotes(owner, "first", "before", "after");
    assertNotes(carol, "first", "before", "after");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void drop_concurrentFirstWriteAfterARestore_staysInEffect(boolean ownerDrops) {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice carol = add("carol", Role.WRITE);
    TestDevice bob = add("bob", Role.WRITE);
    database(bob).dropCollectionEverywhere("notes");
    database(bob).restoreCollection("notes");
    network.settle();
    network.partition(owner);

    database(ownerDrops ? owner : carol).dropCollectionEverywhere("notes");
    network.pass(Duration.ofMinutes(1));
    insert(ownerDrops ? carol : owner, "concurrent");
    heal();

    assertThat(database(owner).collectionNames()).isEmpty();
  }

  @Test
  @Tag("long")
  void revoke_writerOfOneCollectionHasWrittenSinceTheRestore_hidesTheCollection() {
    fill(ApiBridge.createPrivateDatabase(owner.pleach(), "owner"));
    TestDevice carol = add("carol", Role.WRITE, "notes");
    TestDevice bob = add("bob", Role.WRITE);
    database(owner).dropCollectionEverywhere("notes");
    network.settle();
    network.partition(owner);
    members(owner).revoke("bob");
    database(bob).restoreCollection("notes");
    network.settle();

    insert(carol, "second");
    heal();

    assertThat(database(owner).collectionNames()).isEmpty();
    database(owner).restoreCollection("notes");
    network.settle();
    assertNotes(owner, "first", "second");
  }
}
