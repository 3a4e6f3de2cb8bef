package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.NotHostedException;
import dev.pleach.docdb.UnknownDatabaseException;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.port.TransportException;
import dev.pleach.replica.SyncReason;
import dev.pleach.replica.SyncResult;
import dev.pleach.replica.SyncResult.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a sync answers for each database, and waits only for what can happen. */
@Tag("long")
class DatabaseSyncTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String NO_COPY = "no other device has the database: call hostAt";

  private final TestNetwork network = TestNetwork.of(1);
  private long quota = 10_000_000;
  private final TestDevice host = newHost("host");
  private final TestDevice ann = network.device("ann");
  private final TestDevice bob = network.device("bob");

  @AfterEach
  void close() {
    network.close();
  }

  @Test
  void sync_removedFromAnotherDatabase_namesTheRemovalOnlyThere() {
    share(hosted("healthy"));
    share(hosted("dead"));
    database(ann, "dead").members().revoke("bob");
    network.settle();

    assertOnlyDeadDatabaseFails(SyncReason.REMOVED.remedy());
  }

  @Test
  void sync_expiredInvite_endsPromptlyOnAllDevices() {
    share(hosted("healthy"));
    Invite invite = invite(hosted("dead"));
    restartAllAfter(Duration.ofDays(8));
    bob.pleach().join(invite).setName("dead");

    assertOnlyDeadDatabaseFails(SyncReason.INVITE_EXPIRED.remedy());
    assertSynced(promptly(ann.pleach()::sync));
    assertSynced(promptly(host.pleach()::sync));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_usedInvite_endsPromptlyOnAllDevices(boolean isSimultaneous) {
    share(hosted("healthy"));
    Invite invite = invite(hosted("dead"));
    TestDevice cat = network.device("cat");
    Database winner = cat.pleach().join(invite);
    if (isSimultaneous) {
      // Bob writes his join, but only Cat's join reaches the members.
      network.partition(cat);
      Database loser = bob.pleach().join(invite).setName("dead");
      while (loser.members().self().isEmpty()) {
        network.pass(Duration.ofMillis(1));
      }
      network.heal();
      network.partition(bob);
    }
    assertSynced(winner.sync(TIMEOUT));
    network.pass(Duration.ofSeconds(10));
    network.heal();
    bob.pleach().join(invite).setName("dead");

    assertOnlyDeadDatabaseFails(SyncReason.INVITE_USED.remedy());
    assertSynced(promptly(ann.pleach()::sync));
    assertSynced(promptly(host.pleach()::sync));
  }

  @Test
  void sync_timelyJoinIsConfirmedOnlyAfterTheExpiry_isComplete() {
    Database chat = hosted("chat");
    Database joined = bob.pleach().join(invite(chat)).setName("chat");
    while (chat.members().list().stream().anyMatch(member -> member.devices().isEmpty())) {
      network.pass(Duration.ofMillis(1));
    }
    network.partition(bob);
    assertThat(joined.members().joinFailure()).isPresent();
    restartAllAfter(Duration.ofDays(8));
    assertThat(database(bob, "chat").syncState().reason()).contains(SyncReason.INVITE_EXPIRED);
    network.setFrameDelay(Duration.ofSeconds(1), Duration.ofSeconds(1));
    network.heal();

    assertSynced(database(bob, "chat").sync(Duration.ofMinutes(5)));
  }

  @Test
  void sync_hostHasDeletedTheDatabase_namesTheHost() {
    share(hosted("healthy"));
    TestDevice otherHost = newHost("other");
    Database dead = create("dead");
    dead.hostAt(otherHost.address().text(), "ann");
    share(dead);
    otherHost.pleach().deleteDatabase(dead.id(), UnsentChanges.DISCARD);
    ann.stop();
    restartAllAfter(Duration.ofHours(1));
    write(database(bob, "dead"));

    SyncResult result = promptly(database(bob, "dead")::sync);

    assertThat(result.outcome()).isEqualTo(Outcome.NO_PEER);
    assertThat(result.unreachable().get(otherHost.address().text())).contains("call hostAt");
    assertOnlyDeadDatabaseFails("no peer");
  }

  @Test
  void sync_hostRefusesWritesBeyondTheQuota_namesTheQuotaUntilTheQuotaGrows() {
    share(hosted("healthy"));
    share(hosted("dead"));
    ann.stop();
    quota = 100_000;
    host.restart();
    writePhotos(database(bob, "dead"), 60);

    assertOnlyDeadDatabaseFails(SyncReason.QUOTA.remedy());
    assertThat(promptly(host.pleach()::sync).outcome()).isEqualTo(Outcome.PARTIAL);

    quota = 10_000_000;
    host.restart();
    assertSynced(database(bob, "dead").sync(TIMEOUT));
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "false, 20", "true, 1", "true, 20"})
  void sync_fullDiskWasJustFreed_isComplete(boolean isReceiver, int photos) {
    share(create("chat"));
    ann.fillDisk();
    writePhotos(database(bob, "chat"), photos);
    network.pass(Duration.ofMinutes(5));
    ann.freeDisk();

    assertSynced(database(isReceiver ? ann : bob, "chat").sync(TIMEOUT));
    assertThat(database(ann, "chat").collection("messages").countDocuments()).isEqualTo(photos + 1);
  }

  @Test
  void sync_replicatorOfAPeerWithOtherDatabases_isNotAwaited() {
    Database notes = ApiBridge.createDatabase(ann.pleach());
    notes.createCollection("messages");
    Database joined = bob.pleach().join(notes.invite());
    network.await(bob.pleach().replica().addReplicator(host.address()));

    assertSynced(promptly(joined::sync));
    assertThat(joined.collectionNames()).containsExactly("messages");
    assertThat(promptly(bob.pleach()::sync).unreachable()).containsOnlyKeys(host.address().text());
  }

  @Test
  void sync_absentReplicatorHasSyncedTheDatabase_isPartial() {
    Database notes = ApiBridge.createDatabase(ann.pleach());
    notes.createCollection("messages");
    bob.pleach().join(notes.invite());
    host.pleach().join(notes.invite());
    network.await(ann.pleach().replica().addReplicator(host.address()));
    network.settle();
    host.stop();

    SyncResult result = notes.sync(TIMEOUT);

    assertThat(result.outcome()).isEqualTo(Outcome.PARTIAL);
    assertThat(result.unreachable()).containsOnlyKeys(host.address().text());
  }

  @Test
  void sync_hostReturnsDuringTheCall_waitsForTheHost() {
    Database chat = hosted("chat");
    network.disconnectAll();
    write(chat);
    var _ = host.pleach().replica().scheduler().runAfter(Duration.ofSeconds(10), network::heal);

    assertSynced(chat.sync(TIMEOUT));
  }

  @Test
  void sync_throughAFolder_deliversTheDatabase() {
    Database notes = ApiBridge.createDatabase(ann.pleach());
    notes.createCollection("messages");
    write(notes);
    network.disconnectAll();
    Database joined = bob.pleach().join(notes.invite());
    List.of(ann, bob).forEach(device -> device.pleach().syncThrough("folder:shared"));

    assertSynced(notes.sync(TIMEOUT));
    assertSynced(joined.sync(TIMEOUT));
    assertThat(joined.collection("messages").countDocuments()).isOne();
  }

  @Test
  void sync_deletedDatabase_throws() {
    Database chat = create("chat");
    ann.pleach().deleteDatabase(chat.id(), UnsentChanges.DISCARD);

    assertThatThrownBy(() -> chat.sync(TIMEOUT)).isInstanceOf(UnknownDatabaseException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void sync_hostAtHasFailedOffline_isNotDeliveredUntilHostAtSucceeds(boolean isPrivate) {
    hosted("healthy");
    (isPrivate
            ? ApiBridge.createRecoverableDatabase(ann.pleach(), "ann").database()
            : ApiBridge.createDatabase(ann.pleach()))
        .setName("chat")
        .createCollection("messages");
    network.disconnectAll();
    assertThatThrownBy(() -> hostAt(database(ann, "chat"), "ann"))
        .isInstanceOf(TransportException.class);
    ann.restart();
    network.heal();

    assertFails(promptly(ann.pleach()::sync), NO_COPY);
    assertFails(database(ann, "chat").sync(TIMEOUT), NO_COPY);
    assertSynced(database(ann, "healthy").sync(TIMEOUT));

    hostAt(database(ann, "chat"), "ann");
    assertSynced(ann.pleach().sync(TIMEOUT));
  }

  @Test
  void sync_hostAtWasRefused_endsPromptlyWithTheRemedy() {
    hosted("healthy");
    Database chat = create("chat");
    assertThatThrownBy(() -> hostAt(chat, "unknown")).isInstanceOf(NotHostedException.class);

    assertFails(promptly(chat::sync), NO_COPY);
    assertFails(promptly(ann.pleach()::sync), NO_COPY);

    ann.pleach().deleteDatabase(chat.id(), UnsentChanges.DISCARD);
    assertSynced(ann.pleach().sync(TIMEOUT));
  }

  @Test
  void sync_inviteIsUnused_isNotDeliveredUntilTheGuestJoins() {
    hosted("healthy");
    Database chat = create("chat");
    Invite invite = invite(chat);

    assertFails(ann.pleach().sync(TIMEOUT), NO_COPY);

    bob.pleach().join(invite);
    assertSynced(chat.sync(TIMEOUT));
  }

  @Test
  void sync_relayHasJustUsedItsInvite_waitsForTheRelay() {
    Database chat = createRecoverable("chat");
    network.device("relay").pleach().join(chat.members().invite(InviteTerms.of(Role.RELAY)));

    assertSynced(chat.sync(TIMEOUT));
  }

  @Test
  void sync_inviteAndHostingAreWithdrawn_treatsTheDatabaseAsLocalAgain() {
    hosted("healthy");
    Database chat = create("chat");
    chat.members().invite(InviteTerms.of(Role.WRITE).withName("guest"));
    network.disconnectAll();
    assertThatThrownBy(() -> hostAt(chat, "ann")).isInstanceOf(TransportException.class);
    network.heal();

    chat.members().revoke("guest");
    chat.stopHostingAt(host.address().toString(), "ann", UnsentChanges.DISCARD);

    assertSynced(ann.pleach().sync(TIMEOUT));
  }

  @Test
  void sync_localDatabases_areNotDeliveredAndDoNotAffectTheDevice() throws IOException {
    hosted("healthy");
    Database local = create("local");
    assertFails(promptly(local::sync), NO_COPY);

    local.backup(new ByteArrayOutputStream());
    ApiBridge.createRecoverableDatabase(ann.pleach(), "ann")
        .database()
        .createCollection("messages");
    ApiBridge.createDatabase(ann.pleach()).createCollection("messages");

    assertSynced(ann.pleach().sync(TIMEOUT));
  }

  private void assertOnlyDeadDatabaseFails(String reason) {
    write(database(bob, "healthy"));
    assertFails(promptly(database(bob, "dead")::sync), reason);
    assertSynced(promptly(database(bob, "healthy")::sync));
    SyncResult whole = promptly(bob.pleach()::sync);
    assertThat(whole.outcome()).isEqualTo(Outcome.PARTIAL);
    assertFails(whole, reason);
  }

  private static void assertFails(SyncResult result, String reason) {
    assertThat(result.isComplete()).isFalse();
    assertThat(result.isDelivered()).isFalse();
    assertThat(result.unreachable().values()).anyMatch(one -> one.contains(reason));
  }

  private static void assertSynced(SyncResult result) {
    assertThat(result)
        .matches(one -> one.isComplete() && one.isDelivered() && one.isCurrent(), "is in sync");
  }

  /** Measures simulated time. */
  private SyncResult promptly(Function<Duration, SyncResult> sync) {
    Duration start = network.elapsed();
    SyncResult result = sync.apply(TIMEOUT);
    assertThat(network.elapsed().minus(start)).as("%s", result).isLessThan(Duration.ofSeconds(10));
    return result;
  }

  private TestDevice newHost(String name) {
    return network
        .device(name)
        .onStart(
            pleach ->
                pleach.hostFor(
                    new HostTerms(
                        (peer, token) ->
                            CompletableFuture.completedFuture(
                                Optional.of(token).filter(user -> !user.equals("unknown"))),
                        quota,
                        5)));
  }

  private Database create(String name) {
    return create(name, DatabaseOptions.defaults());
  }

  private Database createRecoverable(String name) {
    return create(name, DatabaseOptions.defaults().withRecoveryLink(_ -> {}));
  }

  private Database create(String name, DatabaseOptions options) {
    Database database = ann.pleach().privateDatabase(name, options);
    database.createCollection("messages");
    write(database);
    return database;
  }

  /** Each database belongs to another user of the host, and therefore has its own quota. */
  private Database hosted(String name) {
    Database database = createRecoverable(name);
    hostAt(database, name);
    return database;
  }

  private void hostAt(Database database, String token) {
    database.hostAt(host.address().text(), token);
  }

  private Invite invite(Database database) {
    Invite invite = database.members().invite(InviteTerms.of(Role.WRITE).withName("bob"));
    network.settle();
    return invite;
  }

  private void share(Database database) {
    bob.pleach().join(invite(database)).setName(database.name().orElseThrow());
    network.settle();
  }

  private static void write(Database database) {
    database.collection("messages").insertOne(Document.of("text", "hello"));
  }

  private static void writePhotos(Database database, int count) {
    Random random = new Random(1);
    for (int i = 0; i < count; i++) {
      byte[] photo = new byte[30_000];
      random.nextBytes(photo);
      database.collection("messages").insertOne(Document.of("photo", photo));
    }
  }

  private static Database database(TestDevice device, String name) {
    return device.pleach().findDatabase(name).orElseThrow();
  }

  private void restartAllAfter(Duration pause) {
    List<TestDevice> running = network.devices().stream().filter(TestDevice::isRunning).toList();
    running.forEach(TestDevice::stop);
    network.pass(pause);
    running.forEach(TestDevice::start);
  }
}
