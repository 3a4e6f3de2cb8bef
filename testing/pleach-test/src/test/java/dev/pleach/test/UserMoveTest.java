package dev.pleach.test;

import static dev.pleach.test.MoveScenario.USER;
import static dev.pleach.test.MoveScenario.hosting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.MoveProgress;
import dev.pleach.docdb.MoveProgress.Step;
import dev.pleach.docdb.MoveResult;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.UserSettings;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.SyncReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the results and the refusals of the move of a user to another shard. */
@Tag("long")
class UserMoveTest {
  private final MoveScenario scenario = new MoveScenario(1, true);
  private final TestNetwork network = scenario.network;
  private final TestDevice north = scenario.north;
  private final TestDevice south = scenario.south;

  @AfterEach
  void closeNetwork() {
    scenario.close();
  }

  /** Checks that a move fails, and that the old shard then still saves the phone's writes. */
  private void assertRefused(ThrowingCallable move, String remedy) {
    assertThatThrownBy(move).isInstanceOf(NotHostedException.class).hasMessageContaining(remedy);
    assertThat(hosting(north).databasesOf(USER)).isEqualTo(scenario.ids());
  }

  private void assertStaysOnNorth() {
    south.stop();
    scenario.startWriting(Duration.ofMillis(200));
    scenario.assertPhoneFollowsTo(north);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void move_shardsReplicateOneCollection_namesTheReplicator(boolean isOnOldShard) {
    TestDevice owner = isOnOldShard ? north : south;
    PeerAddress other = (isOnOldShard ? south : north).address();
    Database prices = ApiBridge.createDatabase(owner.pleach());
    prices.createCollection("prices");
    prices.addReplicator(other, List.of("prices"));
    network.settle();

    assertRefused(
        scenario::move, isOnOldShard ? "remove that replicator" : "remove its replicator");

    network.await(owner.pleach().replica().removeReplicator(other));
    assertThat(scenario.move().databases()).isEqualTo(scenario.ids());
  }

  @Test
  void move_newShardMovesAUserToTheOldShard_namesTheOtherMove() {
    Database bobs = ApiBridge.createPrivateDatabase(network.device("bob").pleach(), "bob");
    bobs.hostAt(south.address().text(), "bob");
    ThrowingCallable opposite = () -> hosting(south).move("bob", north.address().text(), "bob");

    MoveResult result =
        scenario.move(
            progress -> {
              if (progress.step() == Step.COPYING && progress.documents() == 0) {
                assertThatThrownBy(opposite).hasMessageContaining("a move from there to here");
              }
            });

    assertThat(result.databases()).isEqualTo(scenario.ids());
    assertThatCode(opposite).doesNotThrowAnyException();
  }

  @Test
  void move_phoneIsOffThroughout_deletesTheOldCopyAndRedirectsThePhone() {
    scenario.phone.stop();
    List<MoveProgress> progress = new ArrayList<>();

    MoveResult result = scenario.move(progress::add);

    assertThat(result.databases()).isEqualTo(scenario.ids());
    assertThat(result.user().databases()).isEqualTo(2);
    assertThat(progress.stream().map(MoveProgress::step).distinct()).containsExactly(Step.values());
    assertThat(progress.get(progress.size() - 1).attachments()).isEqualTo(2);
    assertThat(north.pleach().databases()).isEmpty();
    assertThat(north.pleach().pendingRemovals()).isEmpty();
    assertThat(north.diskContains("n11")).isFalse();
    assertThat(HostFixture.dialledBy(north, network)).isEmpty();
    scenario.phone.start();
    network.settle();
    assertThat(HostFixture.dialledBy(scenario.phone, network)).containsExactly(south.address());
    scenario.assertServedBy(south);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void move_phoneWritesUntilTheDeletionAndNeverReturns_keepsEachAcknowledgedWrite(int database) {
    DatabaseId id = scenario.databases.get(database).id;
    scenario.startWriting(Duration.ofMillis(20));

    scenario.move(
        progress -> {
          if (progress.database().equals(id) && progress.step() == Step.REDIRECTING) {
            network.partition(south);
            network.pass(Duration.ofSeconds(1));
            scenario.losePhone();
            network.heal();
          }
        });

    scenario.assertServedBy(south);
  }

  @Test
  void move_repeatedAfterSuccess_changesNothing() {
    MoveResult first = scenario.move();

    assertThat(scenario.move()).isEqualTo(new MoveResult(List.of(), first.user()));
    scenario.assertPhoneFollowsTo(south);
  }

  @Test
  void move_backAndOnToAThirdShard_phoneFollows() {
    TestDevice west = scenario.shard("west");
    scenario.startWriting(Duration.ofMillis(50));

    scenario.move();
    hosting(south).move(USER, north.address().text(), USER);
    hosting(north).move(USER, west.address().text(), USER);

    scenario.assertPhoneFollowsTo(west);
  }

  @Test
  void move_bothShardsHaveAnotherDatabase_syncsOnlyThoseOfTheUser() {
    Database other = ApiBridge.createDatabase(network.device("bob").pleach());
    other.createCollection("notes").insertOne(Document.of("_id", "note-of-bob"));
    other.hostAt(north.address().text(), "bob");
    south.pleach().join(new Invite(other.id(), List.of()));
    Set<ScopeId> shared = new HashSet<>();

    scenario.move(
        progress ->
            network.await(north.pleach().replica().status()).peers().stream()
                .filter(peer -> peer.peer().equals(south.peerId()))
                .forEach(peer -> shared.addAll(peer.shared())));

    assertThat(hosting(north).databasesOf("bob")).containsExactly(other.id());
    assertThat(shared).isNotEmpty().doesNotContainAnyElementsOf(other.scopes());
  }

  @Test
  void move_shardsWithManyUnloadedDatabases_phoneFollows() {
    for (int i = 0; i < 70; i++) {
      north.pleach().privateDatabase("other" + i).release();
      south.pleach().privateDatabase("other" + i).release();
    }
    network.pass(Duration.ofMinutes(5));
    scenario.startWriting(Duration.ofMillis(200));

    scenario.move();

    scenario.assertPhoneFollowsTo(south);
  }

  @Test
  void move_deviceAddsADatabaseAndACollectionMeanwhile_movesThemToo() {
    List<DatabaseId> added = new ArrayList<>();

    MoveResult result =
        scenario.move(
            progress -> {
              if (added.isEmpty() && progress.documents() > 0) {
                Database late = scenario.phone.pleach().privateDatabase("late");
                late.hostAt(north.address().text(), USER);
                added.add(late.id());
                scenario.databases.forEach(
                    notes ->
                        notes
                            .database
                            .createCollection("late")
                            .insertOne(Document.of("_id", "late-note")));
                network.settle();
                scenario.losePhone();
              }
            });

    assertThat(result.databases()).hasSize(3).containsAll(added);
    assertThat(south.diskContains("late-note")).isTrue();
  }

  @Test
  void move_droppedAndErasedCollections_movesTheDroppedDocuments() {
    for (MoveScenario.Notes notes : scenario.databases) {
      notes.database.createCollection("dropped").insertOne(Document.of("_id", "dropped-note"));
      notes.database.createCollection("erased").insertOne(Document.of("_id", "erased-note"));
      notes.database.createCollection("empty");
      network.settle();
      notes.database.dropCollectionEverywhere("dropped");
      notes.database.dropCollectionEverywhere("empty");
      notes.database.eraseCollection("erased");
    }
    network.settle();
    scenario.losePhone();

    scenario.move();

    assertThat(south.diskContains("dropped-note")).isTrue();
    scenario.assertServedBy(south);
  }

  @Test
  void move_afterTheFirstOfTheThreeCommands_finishesWhileThePhoneWritesToBothShards() {
    scenario.ids().forEach(id -> north.pleach().database(id).hostAt(south.address().text(), USER));
    scenario.startWriting(Duration.ofMillis(20));

    scenario.move();

    scenario.assertPhoneFollowsTo(south);
  }

  @Test
  void threeCommands_phoneWrites_moveEachDatabase() {
    scenario.startWriting(Duration.ofMillis(100));

    for (DatabaseId id : scenario.ids()) {
      north.pleach().database(id).hostAt(south.address().text(), USER);
      north.pleach().sync(Duration.ofSeconds(5));
      north.pleach().leaveDatabase(id);
    }

    scenario.assertPhoneFollowsTo(south);
  }

  @Test
  void move_phoneWrites_neverReportsAFullQuota() {
    List<SyncState> states = new ArrayList<>();
    scenario.databases.forEach(notes -> notes.database.watchSyncState(states::add));
    scenario.startWriting(Duration.ofMillis(20));

    scenario.move();

    assertThat(states).extracting(SyncState::reason).doesNotContain(Optional.of(SyncReason.QUOTA));
  }

  @Test
  void move_localWriteWhileVerifying_isRefused() {
    DatabaseId open = scenario.databases.get(1).id;

    scenario.move(
        progress -> {
          if (progress.database().equals(open) && progress.step() == Step.REDIRECTING) {
            assertThatThrownBy(
                    () ->
                        north
                            .pleach()
                            .database(open)
                            .collection("notes")
                            .insertOne(Document.of("a", 1)))
                .hasMessageContaining("is being moved");
          }
        });
  }

  @Test
  void move_newShardMovesTheUserBackAtTheSameTime_keepsACopy() {
    List<Throwable> refusals = new ArrayList<>();

    scenario.move(
        progress -> {
          if (progress.step() == Step.REDIRECTING && refusals.isEmpty()) {
            try {
              hosting(south).move(USER, north.address().text(), USER);
            } catch (NotHostedException e) {
              refusals.add(e);
            }
          }
        });

    assertThat(refusals.get(0)).hasMessageContaining("a move from there to here");
    scenario.assertServedBy(south);
  }

  @Test
  void move_wrongAddressTokenOrName_changesNeitherShard() {
    String address = south.address().text();
    TestDevice off = scenario.shard("off");
    off.stop();
    String noHost = network.device("plain").address().text();

    assertRefused(
        () -> hosting(north).move(USER, off.address().text(), USER), "check that the address");
    assertRefused(() -> hosting(north).move(USER, north.address().text(), USER), "address");
    assertRefused(() -> hosting(north).move(USER, noHost, USER), "--host-for");
    assertRefused(() -> hosting(north).move(USER, address, "wrong"), "the token is unknown");
    assertRefused(() -> hosting(north).move(USER, address, "bob"), "the token belongs to 'bob'");
    assertRefused(() -> hosting(north).move("anne", address, "anne"), "check the name");

    assertThat(south.pleach().databases()).isEmpty();
    assertStaysOnNorth();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void move_userIsBlocked_isRefused(boolean isOnNewShard) {
    TestDevice shard = isOnNewShard ? south : north;
    hosting(shard).updateSettings(USER, settings -> settings.withBlocked(true));

    assertRefused(scenario::move, "unblock the user");

    assertThat(south.pleach().databases()).isEmpty();
  }

  @Test
  void move_individualLimits_needsTheSameLimitsOnTheNewShard() {
    UserSettings paid = UserSettings.DEFAULT.withBytesMax(5_000_000).withDatabasesMax(7);
    hosting(north).updateSettings(USER, settings -> paid);

    assertRefused(scenario::move, "individual quota of 5000000 bytes");
    hosting(south).updateSettings(USER, settings -> settings.withBytesMax(5_000_000));
    assertRefused(scenario::move, "individual limit of 7 databases");
    hosting(south).updateSettings(USER, settings -> paid);

    assertThat(scenario.move().user().bytesMax()).isEqualTo(5_000_000);
  }

  @Test
  void move_quotaIsTooSmall_copiesNothing() {
    hosting(south).updateSettings(USER, settings -> settings.withBytesMax(50_000));

    assertRefused(scenario::move, "raise that quota");

    assertThat(south.pleach().databases()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 30_000, 60_000})
  void move_quotaFillsDuringTheCopy_leavesNoDatabase_andSucceedsAfterARaise(long quota) {
    assertRefused(
        () ->
            scenario.move(
                any ->
                    hosting(south).updateSettings(USER, settings -> settings.withBytesMax(quota))),
        "raise the user's quota");

    hosting(south).updateSettings(USER, UserSettings::withDefaultLimits);
    scenario.move();
    scenario.assertServedBy(south);
  }

  @Test
  void move_newShardFailsWhileVerifying_oldShardAcceptsWritesAgain() {
    scenario.startWriting(Duration.ofMillis(200));

    assertRefused(
        () ->
            scenario.move(
                progress -> {
                  if (progress.step() == Step.VERIFYING) {
                    south.stop();
                  }
                }),
        "repeat the move");

    network.pass(Duration.ofSeconds(1));
    scenario.stopWriting();
    network.pass(Duration.ofMinutes(1));
    scenario.assertPhoneFollowsTo(north);
  }
}
