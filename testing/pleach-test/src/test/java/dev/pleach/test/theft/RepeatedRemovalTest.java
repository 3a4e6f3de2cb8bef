package dev.pleach.test.theft;

import static dev.pleach.test.theft.Theft.Misuse.INVITE_AND_REMOVE;
import static dev.pleach.test.theft.Theft.database;
import static dev.pleach.test.theft.Theft.has;
import static dev.pleach.test.theft.Theft.members;
import static dev.pleach.test.theft.Theft.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pleach.dag.AuthorId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.simulator.CrashPoint;
import dev.pleach.test.TestDevice;
import dev.pleach.test.theft.Theft.Lost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an admin's removal of a phone that its member has removed before, beside other events. */
@Tag("long")
class RepeatedRemovalTest {
  private final Theft theft = new Theft(Role.WRITE);
  private final TestDevice ann = theft.ann;
  private final TestDevice bob = theft.bob;
  private final TestDevice lost = theft.lost;

  @AfterEach
  void close() {
    theft.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removeDevice_recoveryFollowsConcurrentRemovalAndSignOut_isFinal(boolean isFirstPhone) {
    TestDevice stolen = isFirstPhone ? lost : bob;
    TestDevice other = isFirstPhone ? bob : lost;
    members(stolen).signOutAfterSync(Duration.ZERO);
    members(other).removeDevice(stolen.peerId(), Duration.ZERO);
    theft.sync(other, ann);
    theft.network.meet(stolen, theft.carl);
    theft.sync(theft.carl, ann);
    TestDevice recovered = theft.join("recovered", theft.host, theft.recoveryLink());

    assertThat(theft.remove(recovered, stolen).isFinal()).isTrue();
  }

  @Test
  void removeDevice_memberChangesItsDevicesConcurrently_keepsThoseChanges() {
    TestDevice tablet = theft.addOwnDevice("tablet", bob);
    theft.remove(bob, lost);
    members(bob).removeDevice(tablet.peerId());
    TestDevice replacement = theft.addOwnDevice("replacement", bob);

    theft.remove(ann, lost);

    theft.assertFinalAgainst(INVITE_AND_REMOVE, ann);
    assertThat(theft.isMember(replacement)).isTrue();
    assertThat(theft.isMember(tablet)).isFalse();
  }

  @Test
  void removeDevice_byAJuniorAdminAndThenTwiceByTheFounder_writesNothingTheLastTime() {
    TestDevice eve = theft.addAdmin();
    theft.remove(bob, lost);
    assertThat(theft.remove(eve, lost).isFinal()).isTrue();
    theft.remove(ann, lost);
    long writes = ann.writeCount();

    assertThat(members(ann).removeDevice(lost.peerId(), Duration.ZERO).isFinal()).isTrue();

    assertThat(ann.writeCount()).isEqualTo(writes);
    theft.assertFinalAgainst(INVITE_AND_REMOVE, ann);
  }

  @Test
  void join_phoneIsFoundAgain_keepsItsEarlierAndLaterWrites() {
    write(lost, "early");
    theft.sync(lost);
    theft.remove(bob, lost);
    theft.remove(ann, lost);
    theft.sync(lost);

    lost.pleach().join(members(ann).inviteDevice("bob", Optional.empty()));
    theft.network.heal();
    theft.network.settle();
    write(lost, "again");
    theft.network.settle();

    assertThat(List.of("early", "again")).allMatch(id -> has(theft.carl, id));
  }

  /** The three entries that concern the invite have the same height, so the seed orders them. */
  @ParameterizedTest
  @CsvSource({"1, 0", "2, 0", "3, 0", "7, 0", "4, 1", "5, 8"})
  void removeDevice_olderOpenInviteIsUsed_givesNoWriteAndNoDevice(int seed, int laterEntries) {
    try (Theft other = new Theft(seed, Role.WRITE, Lost.FIRST, false)) {
      Invite spare = members(other.lost).inviteOwnDevice(Optional.empty());
      other.sync(other.lost, other.carl);
      other.remove(other.bob, other.lost);
      assertThat(other.remove(other.ann, other.lost).isFinal()).isTrue();

      IntStream.range(0, laterEntries)
          .forEach(i -> members(other.lost).inviteOwnDevice(Optional.empty()));
      TestDevice added = other.addThief(other.lost, spare);
      other.addThief(added, members(added).inviteOwnDevice(Optional.empty()));
      other.network.meet(added, other.lost);

      other.assertFinalAgainst(INVITE_AND_REMOVE, other.ann);
    }
  }

  @Test
  void removeDevice_adminHasAJoinThatTheMemberHasMissed_isFinalForTheAddedDeviceToo() {
    Invite spare = members(lost).inviteOwnDevice(Optional.empty());
    theft.sync(lost, bob, theft.carl);
    TestDevice added = theft.join("added", lost, spare);
    theft.sync(lost, ann);
    members(bob).removeDevice(lost.peerId());
    theft.sync(bob);
    theft.remove(ann, lost);

    theft.thieves.add(added);
    write(added, "bad of added");
    theft.addThief(added, members(added).inviteOwnDevice(Optional.empty()));
    theft.network.meet(added, lost);

    theft.assertFinalAgainst(INVITE_AND_REMOVE, ann);
  }

  @ParameterizedTest
  @EnumSource(CrashPoint.class)
  void removeDevice_adminIsKilledAndCallsAgain_isFinal(CrashPoint point) {
    theft.remove(bob, lost);
    theft.sync(ann);
    ann.crashAtWrite(1, point);
    Throwable _ = catchThrowable(() -> members(ann).removeDevice(lost.peerId()));
    assertThat(ann.isRunning()).isFalse();
    ann.start();

    assertThat(theft.remove(ann, lost).isFinal()).isTrue();

    theft.assertFinalAgainst(INVITE_AND_REMOVE, ann);
  }

  @Test
  void removeDevice_insideATransactionOfAnotherDatabase_keepsTheAuthorAndTheTransaction() {
    Database other = ann.pleach().privateDatabase("other");
    List<Collection> parts = List.of(other.createCollection("a"), other.createCollection("b"));
    theft.carl.pleach().join(other.members().invite(InviteTerms.of(Role.READ))).setName("other");
    theft.network.meet(ann, theft.carl);
    theft.remove(bob, lost);
    theft.sync(ann);
    members(ann).invite(InviteTerms.of(Role.READ));
    AuthorId author = theft.network.await(ann.pleach().replica().status()).author();

    other.runInTransaction(
        transaction -> {
          transaction.collection("a").insertOne(Document.of("_id", 1));
          members(ann).removeDevice(lost.peerId(), Duration.ZERO);
          transaction.collection("b").insertOne(Document.of("_id", 1));
        });
    ann.restart();
    theft.sync(ann);

    assertThat(theft.network.await(ann.pleach().replica().status()))
        .returns(author, status -> status.author())
        .returns(List.of(), status -> status.formerAuthors());
    theft.assertFinalAgainst(INVITE_AND_REMOVE, ann);
    Database copy = theft.carl.pleach().findDatabase("other").orElseThrow();
    assertThat(parts).allMatch(one -> copy.collection(one.name()).countDocuments() == 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void removeDevice_onlyAFolderConnectsTheDevices_reachesThemAndIsSaved(boolean restarts) {
    List.of(ann, theft.carl).forEach(one -> one.onStart(it -> it.syncThrough("folder:shared")));
    theft.remove(bob, lost);
    theft.sync(ann);
    members(ann).invite(InviteTerms.of(Role.READ));
    theft.network.settle();
    members(lost).removeDevice(bob.peerId());

    members(ann).removeDevice(lost.peerId());
    if (restarts) {
      ann.crash();
      ann.start();
    }
    assertThat(ann.pleach().sync(Duration.ofMinutes(1)).synced()).isEmpty();
    theft.network.pass(Duration.ofMinutes(5));
    theft.network.meet(lost, theft.carl);

    assertThat(theft.isMember(lost)).isFalse();
    assertThat(theft.isMember(bob)).isTrue();
    theft.sync(ann);
    assertThat(database(ann).syncState().isSaved()).isTrue();
  }

  @Test
  @Tag("extended")
  void removeDevice_listingNeedsSeveralEntries_keepsTheWritesAndALaterPromotion() {
    int count = 10_500;
    database(lost)
        .collection("messages")
        .insertMany(IntStream.range(0, count).mapToObj(i -> Document.of("_id", i)).toList());
    theft.sync(lost);
    theft.remove(bob, lost);
    theft.sync(ann);
    members(ann).grant("bob", Role.ADMIN, List.of());

    theft.remove(ann, lost);

    theft.assertFinalAgainst(INVITE_AND_REMOVE, ann);
    assertThat(members(bob).self().orElseThrow().role()).contains(Role.ADMIN);
    assertThat(database(theft.carl).collection("messages").countDocuments()).isEqualTo(count + 4);
  }
}
