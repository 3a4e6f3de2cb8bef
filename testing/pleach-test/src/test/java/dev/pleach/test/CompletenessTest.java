package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.CollectionState;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.SyncResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the answers to "do I have everything?". */
@Tag("long")
class CompletenessTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void join_reachesOnlyASubscriber_staysIncompleteUntilItMeetsTheOwner(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      Invite invite = team.invite("laptop", Role.ADMIN);
      TestDevice phone = team.join("phone", Role.ADMIN, "*");
      team.database(phone).subscriptions("till").subscribe("none", Filter.eq("sum", -1));
      team.network.meet(team.ann, phone);
      TestDevice laptop = team.network.device("laptop");
      team.network.disconnectAll();
      laptop.pleach().join(invite);
      team.network.meet(phone, laptop);
      laptop.restart();

      Database database = team.database(laptop);
      assertThat(database.syncState().incompleteCollections()).containsExactly("till");
      assertThat(database.awaitInitialSync("till", TIMEOUT)).isFalse();
      database.collection("till").insertOne(Document.of("_id", "offline"));

      team.network.heal();
      assertThat(database.awaitInitialSync("till", TIMEOUT)).isTrue();
      assertThat(database.collection("till").countDocuments()).isEqualTo(2);
      assertThat(database.syncState().isComplete()).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void createCollection_onANewDevice_isIncompleteUntilTheSync(boolean hasInvite) {
    try (Team team = new Team(false)) {
      Pleach bob = team.network.device("bob").pleach();
      team.network.disconnectAll();
      Database database =
          hasInvite ? bob.join(team.invite("bob", Role.WRITE)) : bob.joinDatabase(team.id);
      List.of("till", "new").forEach(database::createCollection);
      assertThat(database.syncState().incompleteCollections()).containsExactly("new", "till");

      team.network.heal();
      assertThat(database.awaitInitialSync("till", TIMEOUT)).isTrue();
      assertThat(database.collection("till").countDocuments()).isOne();
      assertThat(database.awaitInitialSync("new", TIMEOUT)).isTrue();
    }
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void createCollection_subscriberRestartsBeforeTheSync_completesOtherDevices(
      boolean isPrivate, boolean wasErased) {
    try (Team team = new Team(isPrivate)) {
      String name = wasErased ? "till" : "new";
      TestDevice bob = team.join("bob");
      team.database(bob).subscriptions(name).subscribe("mine", Filter.eq("mine", true));
      if (wasErased) {
        team.database(team.ann).eraseCollection(name);
        team.connect();
        team.network.disconnectAll();
      }
      team.database(bob).createCollection(name).insertOne(Document.of("mine", true));
      bob.restart();

      team.connect();

      assertThat(team.collection(team.ann, name).countDocuments()).isOne();
      assertThat(team.database(team.ann).syncState().incompleteCollections()).isEmpty();
    }
  }

  @Test
  void room_bothDevicesCreateOneCollection_bothBecomeComplete() {
    try (TestNetwork network = TestNetwork.of(1)) {
      List<Database> rooms =
          Stream.of("ann", "bob")
              .map(name -> network.device(name).pleach().room("a long secret of the kitchen"))
              .toList();
      rooms.forEach(room -> room.createCollection("list").insertOne(Document.of("item", "milk")));
      assertThat(network.devices().get(0).pleach().sync(TIMEOUT).unreachable()).isEmpty();
      network.settle();
      assertThat(rooms)
          .allMatch(
              room ->
                  room.syncState().isComplete() && room.collection("list").countDocuments() == 2);
    }
  }

  @Test
  void folder_countsOnlyAfterACompleteDeviceHasUploaded() {
    try (Team team = new Team(false)) {
      team.database(team.ann).createCollection("empty");
      List<TestDevice> phones = List.of(team.network.device("bob"), team.network.device("cat"));
      team.network.disconnectAll();
      for (TestDevice phone : phones) {
        phone
            .pleach()
            .join(team.invite(phone.name(), Role.WRITE))
            .createCollection("till")
            .insertOne(Document.of("_id", phone.name()));
        phone.pleach().syncThrough("folder:shared");
      }
      team.network.settle();
      TestDevice bob = phones.get(0);
      assertThat(bob.pleach().sync(TIMEOUT).outcome()).isEqualTo(SyncResult.Outcome.PARTIAL);
      assertThat(team.database(bob).collectionState("till")).isEqualTo(CollectionState.ARRIVING);

      team.ann.pleach().syncThrough("folder:shared");
      assertThat(team.ann.pleach().sync(TIMEOUT).isComplete()).isTrue();
      assertThat(bob.pleach().sync(TIMEOUT).isComplete()).isTrue();
      assertThat(team.database(bob).syncState().isComplete()).isTrue();
      assertThat(team.database(bob).syncState().isSaved()).isTrue();
      assertThat(team.collection(bob, "till").countDocuments()).isEqualTo(3);
    }
  }

  @Test
  void removeDevice_beforeTheDocumentsArrive_hidesNothing() {
    try (Team team = new Team(true)) {
      team.database(team.ann).members().addRecoveryLink(_ -> {});
      Invite recovery = team.database(team.ann).members().inviteOwnDevice(Optional.empty());
      TestDevice bob = team.join("bob");
      team.ann.stop();
      TestDevice replacement = team.network.device("replacement");
      team.network.heal();
      Database database = replacement.pleach().join(recovery);
      database.awaitCollection("till", TIMEOUT);
      assertThat(database.collection("till").countDocuments()).isZero();

      database.members().removeDevice(team.ann.peerId());
      team.network.settle();

      assertThat(team.sum(bob, "till")).isEqualTo(100);
      assertThat(team.sum(bob, "bank")).isZero();
    }
  }

  @Test
  void declareComplete_onlyCompleteCopyIsLost_completesAllDevices() {
    try (Team team = new Team(false)) {
      TestDevice bob = team.join("bob", Role.WRITE, "bank");
      TestDevice cat = team.join("cat", Role.WRITE, "bank");
      team.ann.stop();
      team.collection(bob, "till").insertOne(Document.of("_id", "new"));
      team.network.heal();
      assertThat(team.database(cat).awaitInitialSync("till", TIMEOUT)).isFalse();

      team.database(bob).declareComplete("till");

      assertThat(team.database(cat).awaitInitialSync("till", TIMEOUT)).isTrue();
      assertThat(team.database(bob).collectionState("till")).isEqualTo(CollectionState.HERE);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pendingDeletion_isCancelled_leavesTheDatabaseComplete(boolean isPrivate) {
    try (Team team = new Team(isPrivate)) {
      team.ann.pleach().deleteDatabase(team.id, UnsentChanges.KEEP);
      assertThat(team.ann.pleach().joinDatabase(team.id).syncState().isComplete()).isTrue();
    }
  }
}
