package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ApiBridge.RecoverableDatabase;
import dev.pleach.docdb.Attachment;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.HostedUser;
import dev.pleach.docdb.Hosting;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.UserSettings;
import dev.pleach.replica.Problem;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import dev.pleach.replica.TransferProgress;
import dev.pleach.simulator.CrashPoint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the operator of a host finds, limits, blocks and deletes users. */
@Tag("long")
class HostedUsersTest {
  private static final long QUOTA = 50_000;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** A device repeats a refused write or a failed dial within this time. */
  private static final Duration RETRY = Duration.ofMinutes(6);

  private static final HostTerms TERMS =
      new HostTerms(
          (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)), QUOTA, 2);

  private final TestNetwork network = TestNetwork.of(1);
  private boolean callsHostFor = true;
  private final TestDevice host = newHost("host");
  private final TestDevice ann = network.device("ann");
  private final TestDevice bob = network.device("bob");

  @AfterEach
  void closeNetwork() {
    network.close();
  }

  private TestDevice newHost(String name) {
    return network
        .device(name)
        .onStart(
            pleach -> {
              if (callsHostFor) {
                pleach.hostFor(TERMS);
              }
            });
  }

  private Hosting hosting() {
    return host.pleach().hosting();
  }

  private Database signUp(TestDevice device, boolean isPrivate) {
    Database database =
        isPrivate
            ? ApiBridge.createRecoverableDatabase(device.pleach(), device.name()).database()
            : ApiBridge.createDatabase(device.pleach());
    database.createCollection("notes").insertOne(Document.of("_id", "first"));
    hostAt(database, device.name());
    network.settle();
    return database;
  }

  private HostedUser hostAt(Database database, String token) {
    return database.hostAt(host.address().text(), token);
  }

  private static Collection notes(Database database) {
    return database.collection("notes");
  }

  private static void insertBytes(Database database, int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    notes(database).insertOne(Document.of("data", bytes));
  }

  private void setBlocked(String user, boolean isBlocked) {
    hosting().updateSettings(user, settings -> settings.withBlocked(isBlocked));
  }

  /** Writes a document, and checks that the host refuses the document for the true reason. */
  private void assertBlocked(Database database, String id) {
    notes(database).insertOne(Document.of("_id", id));
    network.pass(RETRY);
    assertThat(database.syncState().isSaved()).isFalse();
    assertThat(database.syncState().reason()).contains(SyncReason.BLOCKED);
    SyncResult result = database.sync(TIMEOUT);
    assertThat(result.outcome()).isEqualTo(SyncResult.Outcome.NO_PEER);
    assertThat(result.isDelivered()).isFalse();
    assertThat(result.unreachable()).containsValue(SyncReason.BLOCKED.remedy());
  }

  private void assertSaves(Database database, String id) {
    notes(database).insertOne(Document.of("_id", id));
    network.pass(RETRY);
    assertThat(database.syncState().isSaved()).isTrue();
    assertThat(database.syncState().reason()).isEmpty();
  }

  @Test
  void databasesOfAndUserOf_afterRestart_nameEachOther() {
    DatabaseId first = signUp(bob, true).id();
    DatabaseId second = signUp(bob, false).id();
    DatabaseId other = signUp(ann, true).id();
    host.restart();

    assertThat(hosting().databasesOf("bob")).containsExactlyInAnyOrder(first, second);
    assertThat(hosting().databasesOf("bo")).isEmpty();
    assertThat(hosting().userOf(other)).contains("ann");
    assertThat(hosting().userOf(ApiBridge.createDatabase(host.pleach()).id())).isEmpty();
    assertThat(hosting().user("bob").orElseThrow().databases()).isEqualTo(2);
    assertThat(hosting().user("carl")).isEmpty();
  }

  @Test
  void users_prefixAndLimit_returnsTheFirstMatches() {
    List.of("bob", "al", "alma", "alice", "Alf").forEach(user -> setBlocked(user, true));
    setBlocked("bob", false);

    assertThat(hosting().users("al", 9))
        .extracting(HostedUser::name)
        .containsExactly("al", "alice", "alma");
    assertThat(hosting().users("", 2)).extracting(HostedUser::name).containsExactly("Alf", "al");
    assertThat(hosting().userCount()).isEqualTo(4);
  }

  @Test
  void updateSettings_invalidInput_changesNothing() {
    assertThatThrownBy(() -> hosting().updateSettings("bob", old -> old.withBytesMax(0)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> setBlocked("b".repeat(256), true))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> ann.pleach().hosting().deleteDatabases("bob"))
        .hasMessageContaining("hostFor");
    assertThat(hosting().userCount()).isZero();
  }

  @Test
  void updateSettings_largerQuota_admitsTheRefusedWriteOfOnlyThatUser() {
    List<Problem> problems = new ArrayList<>();
    host.pleach().watchProblems(problems::add);
    Database bobs = signUp(bob, true);
    Database anns = signUp(ann, true);
    insertBytes(bobs, 60_000);
    insertBytes(anns, 60_000);
    network.pass(TIMEOUT);
    assertThat(hosting().fullUserCount()).isEqualTo(2);
    assertThat(problems)
        .extracting(Problem::message)
        .anyMatch(text -> text.startsWith("user 'bob': ") && text.contains("quota is full"))
        .anyMatch(text -> text.startsWith("user 'ann': "));

    hosting().updateSettings("bob", settings -> settings.withBytesMax(100_000));
    network.pass(RETRY);

    assertThat(bobs.syncState().isSaved()).isTrue();
    assertThat(anns.syncState().reason()).contains(SyncReason.QUOTA);
    assertThat(hosting().fullUserCount()).isEqualTo(1);
    host.crash();
    host.start();
    assertThat(hostAt(bobs, "bob").bytesMax()).isEqualTo(100_000);
  }

  @Test
  void updateSettings_quotaBelowTheUsage_keepsTheDataAndRefusesMore() {
    Database database = signUp(bob, false);
    hosting().updateSettings("bob", settings -> settings.withBytesMax(1).withDatabasesMax(1));
    notes(database).insertOne(Document.of("_id", "second"));
    network.pass(TIMEOUT);

    assertThat(database.syncState().reason()).contains(SyncReason.QUOTA);
    assertThat(notes(host.pleach().database(database.id())).countDocuments()).isEqualTo(1);
    assertThatThrownBy(() -> signUp(bob, true)).hasMessageContaining("which is the limit");

    hosting().updateSettings("bob", UserSettings::withDefaultLimits);
    assertSaves(database, "third");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void block_connectedDevice_isRefusedUntilUnblocked(boolean isPrivate) {
    Database database = signUp(bob, isPrivate);
    Database other = signUp(ann, isPrivate);
    long bytes = hosting().user("bob").orElseThrow().bytes();

    setBlocked("bob", true);

    assertBlocked(database, "second");
    assertSaves(other, "second");
    assertThatThrownBy(() -> hostAt(database, "bob"))
        .isInstanceOf(NotHostedException.class)
        .hasMessageContaining("has blocked this user");
    assertThatThrownBy(() -> hostAt(database, "ann")).hasMessageContaining("has blocked");
    assertThatThrownBy(
            () -> database.stopHostingAt(host.address().text(), "bob", UnsentChanges.DISCARD))
        .hasMessageContaining("has blocked this user");
    assertThat(hosting().user("bob").orElseThrow().bytes()).isEqualTo(bytes);

    setBlocked("bob", false);

    assertSaves(database, "third");
    assertThat(notes(database).countDocuments()).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void block_hostRestartsAndHasNotCalledHostFor_stillRefuses(boolean isPrivate) {
    Database database = signUp(bob, isPrivate);
    Database other = signUp(ann, isPrivate);
    setBlocked("bob", true);
    host.crash();
    callsHostFor = false;
    host.start();

    assertBlocked(database, "second");
    assertSaves(other, "second");

    host.pleach().hostFor(TERMS);
    assertBlocked(database, "third");
    setBlocked("bob", false);
    assertSaves(database, "fourth");
  }

  @Test
  void block_deviceAlsoHasTheDatabaseOfAnotherUser_syncsOnlyThatDatabase() {
    Database blocked = signUp(bob, true);
    Database shared = bob.pleach().join(signUp(ann, false).invite());
    network.settle();

    setBlocked("bob", true);

    assertBlocked(blocked, "second");
    assertSaves(shared, "second");
    assertThat(bob.pleach().sync(TIMEOUT).isDelivered()).isFalse();
    setBlocked("bob", false);
    assertSaves(blocked, "third");
  }

  @Test
  void block_newDeviceWithTheRecoveryLink_receivesNothingUntilUnblocked() {
    RecoverableDatabase created = ApiBridge.createRecoverableDatabase(bob.pleach(), "bob");
    created.database().createCollection("notes").insertOne(Document.of("_id", "first"));
    hostAt(created.database(), "bob");
    bob.stop();
    setBlocked("bob", true);

    Invite link =
        new Invite(created.database().id(), List.of(host.address()))
            .withSecret(created.recoveryInvite().secret().orElseThrow());
    Database recovered = network.device("new phone").pleach().join(link);
    network.pass(RETRY);

    assertThat(recovered.syncState().reason()).contains(SyncReason.BLOCKED);
    assertThat(recovered.members().self()).isEmpty();
    setBlocked("bob", false);
    network.pass(RETRY);
    assertThat(notes(recovered).countDocuments()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void block_deviceEvictsAndDeletes_keepsItsData(boolean isPrivate) throws IOException {
    Database database = signUp(bob, isPrivate);
    setBlocked("bob", true);
    Attachment photo =
        bob.pleach().attachments().put(new ByteArrayInputStream(new byte[9_000]), "image/png");
    notes(database).insertOne(Document.of("_id", "second", "photo", photo));
    network.pass(RETRY);

    assertThat(bob.pleach().deleteDatabase(database.id(), UnsentChanges.KEEP)).isFalse();
    network.pass(RETRY);

    assertThat(bob.pleach().pendingRemovals()).isNotEmpty();
    assertThat(hosting().user("bob").orElseThrow().bytes()).isLessThan(9_000);
    assertThat(notes(bob.pleach().joinDatabase(database.id())).countDocuments()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteDatabases_blockedAndConnected_keepsTheUserOut(boolean isPrivate) {
    Database database = signUp(bob, isPrivate);
    Database second = signUp(bob, isPrivate);
    Database other = signUp(ann, isPrivate);

    setBlocked("bob", true);
    assertThat(hosting().deleteDatabases("bob"))
        .containsExactlyInAnyOrder(database.id(), second.id());
    network.pass(RETRY);

    assertThat(database.syncState().isSaved()).isFalse();
    assertThat(notes(database).countDocuments()).isEqualTo(1);
    host.restart();
    assertThatThrownBy(() -> hostAt(database, "bob")).hasMessageContaining("blocked this user");
    assertThat(host.pleach().databases()).extracting(Database::id).containsExactly(other.id());
    assertThat(hosting().user("bob")).contains(new HostedUser("bob", 0, 0, QUOTA, false, true));
    assertThat(hosting().deleteDatabases("bob")).isEmpty();

    setBlocked("bob", false);
    hostAt(database, "bob");
    assertSaves(database, "second");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteDatabases_connectedDevice_reportsItsWorkAsUnsaved(boolean isPrivate) {
    Database database = signUp(bob, isPrivate);

    hosting().deleteDatabases("bob");
    network.pass(TIMEOUT);

    assertThat(database.syncState().isSaved()).isFalse();
    assertThat(host.pleach().databaseCount()).isZero();
    assertThat(hosting().user("bob")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void block_hostWithManyUnloadedDatabases_loadsNoneAndRefusesOnlyThatUser(boolean isPrivate) {
    for (int i = 0; i < 70; i++) {
      ApiBridge.createPrivateDatabase(host.pleach(), "operator").release();
    }
    Database database = signUp(bob, isPrivate);
    Database other = signUp(ann, isPrivate);
    network.pass(RETRY);
    host.restart();
    network.pass(RETRY);

    setBlocked("bob", true);

    assertThat(hosting().databasesOf("bob")).containsExactly(database.id());
    assertThat(host.pleach().loadedDatabases()).isEmpty();
    assertBlocked(database, "second");
    assertSaves(other, "second");
    setBlocked("bob", false);
    assertSaves(database, "third");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void deleteDatabases_hostCrashesAtAnyWrite_finishesWhenRepeated(boolean isPrivate) {
    Database database = signUp(bob, isPrivate);
    setBlocked("bob", true);
    DeviceSnapshot before = host.snapshot();
    host.restore(before);
    long writesBefore = host.writeCount();
    hosting().deleteDatabases("bob");
    long writes = host.writeCount() - writesBefore;
    assertThat(writes).isGreaterThan(1);
    for (int write = 1; write <= writes; write++) {
      host.restore(before);
      host.crashAtWrite(write, CrashPoint.AFTER_COMMIT);
      assertThatThrownBy(() -> hosting().deleteDatabases("bob")).isNotNull();
      host.start();
      network.pass(Duration.ofSeconds(10));

      hosting().deleteDatabases("bob");

      assertThat(host.pleach().databaseCount()).as("write %d", write).isZero();
      assertThat(network.await(host.pleach().replica().status()).documents()).isZero();
      assertThat(notes(database).countDocuments()).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deleteDatabases_atAnyStepOfASignUp_leavesNoDatabaseWithoutUser(boolean isPrivate) {
    Queue<CompletableFuture<Optional<String>>> logins = new ArrayDeque<>();
    TestDevice slow = network.device("slow");
    slow.pleach()
        .hostFor(
            new HostTerms(
                (peer, token) -> {
                  CompletableFuture<Optional<String>> login = new CompletableFuture<>();
                  logins.add(login);
                  return login;
                },
                QUOTA,
                2));
    Hosting hosting = slow.pleach().hosting();
    for (int steps = 0; steps < 10; steps++) {
      Database database =
          isPrivate
              ? ApiBridge.createRecoverableDatabase(bob.pleach(), "bob").database()
              : ApiBridge.createDatabase(bob.pleach());
      Queue<Runnable> deviceSteps = new ArrayDeque<>();
      var _ = ApiBridge.hostAt(database, slow.address().text(), "bob", deviceSteps::add);
      while (logins.isEmpty()) {
        network.pass(Duration.ofSeconds(1));
        Optional.ofNullable(deviceSteps.poll()).ifPresent(Runnable::run);
      }
      logins.remove().complete(Optional.of("bob"));
      // Each call lets the host run a few tasks.
      while (hosting.databasesOf("bob").isEmpty()) {
        assertThat(logins).isEmpty();
      }
      for (int i = 0; i < steps; i++) {
        assertThat(hosting.userCount()).isOne();
      }

      assertThat(hosting.deleteDatabases("bob")).containsExactly(database.id());
      network.pass(TIMEOUT);

      assertThat(slow.pleach().databaseCount()).as("after %d steps", steps).isZero();
      assertThat(network.await(slow.pleach().replica().status()).scopes()).isZero();
    }
  }

  @Test
  void blockMoveAndDelete_userHasRequestedTheOperatorsDatabase_leaveThatDatabaseAlone() {
    Database shared = ApiBridge.createDatabase(host.pleach());
    shared.createCollection("notes");
    Database anns = ann.pleach().join(shared.invite());
    anns.awaitCollection("notes", TIMEOUT);
    hostAt(bob.pleach().join(shared.invite()), "bob");
    Database own = signUp(bob, true);

    assertThat(hosting().move("bob", newHost("other").address().text(), "bob").databases())
        .containsExactly(own.id());
    bob.stop();
    setBlocked("bob", true);
    assertSaves(anns, "after the block");
    host.restart();
    assertThat(hosting().deleteDatabases("bob")).isEmpty();

    assertSaves(anns, "after the deletion");
    assertThat(notes(host.pleach().database(shared.id())).countDocuments()).isEqualTo(2);
    assertThat(hosting().databasesOf("bob")).containsExactly(shared.id());
  }

  @Test
  void backup_userSignsUpAfterTheDatabasesWereListed_omitsThatUserEntirely() throws IOException {
    signUp(ann, true);
    List<Database> late = new ArrayList<>();
    TransferProgress signUps =
        new TransferProgress() {
          @Override
          public void at(long done, long total) {}

          @Override
          public void onDatabasesDone(long done, long total) {
            if (done == total && late.size() < 2) { // The backup lists the databases twice.
              late.add(signUp(late.isEmpty() ? network.device("eve") : bob, true));
            }
          }
        };
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    host.pleach().backup(archive, BackupOptions.defaults().withProgress(signUps));
    host.stop();

    TestDevice restored = newHost("restored");
    restored.pleach().restore(new ByteArrayInputStream(archive.toByteArray()));

    assertThat(restored.pleach().hostedUsers())
        .extracting(HostedUser::name)
        .containsExactly("ann", "eve");
    late.get(1).hostAt(restored.address().text(), "bob");
    late.get(1).stopHostingAt(restored.address().text(), "bob", UnsentChanges.DISCARD);
    assertThat(restored.pleach().hosting().databasesOf("bob")).isEmpty();
  }
}
