package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.SyncState;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.PeerStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests hosts that have so many private databases that they advertise scopes only on request. */
@Tag("long")
class LargeHostTest {
  private static final int MANY = 66;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice north = newLargeHost("north");
  private final TestDevice phone = network.device("phone");

  @AfterEach
  void close() {
    network.close();
  }

  private TestDevice newLargeHost(String name) {
    TestDevice host =
        network
            .device(name)
            .onStart(
                pleach ->
                    pleach.hostFor(
                        new HostTerms(
                            (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)),
                            1_000_000,
                            2 * MANY)));
    for (int i = 0; i < MANY; i++) {
      ApiBridge.createPrivateDatabase(host.pleach(), "other").release();
    }
    return host;
  }

  private Database hostNewDatabase(TestDevice host) {
    Database database = ApiBridge.createRecoverableDatabase(phone.pleach(), "ann").database();
    database.createCollection("notes").insertOne(Document.of("_id", "first"));
    database.hostAt(host.address().text(), "ann");
    return database;
  }

  private List<PeerStatus> peersOf(TestDevice device) {
    return network.await(device.pleach().replica().status()).peers();
  }

  @Test
  void sync_twoLargeHostsAreConnected_carriesAWriteFromOneToTheOther() {
    TestDevice south = newLargeHost("south");
    Database database = hostNewDatabase(north);
    database.hostAt(south.address().text(), "ann");
    TestDevice tablet = network.device("tablet");

    tablet
        .pleach()
        .join(database.members().invite(InviteTerms.of(Role.WRITE)))
        .awaitCollection("notes", TIMEOUT);
    network.settle();
    tablet.stop();
    south.stop();
    assertThat(
            database.awaitPeers(
                database.collection("notes").insertOne(Document.of("_id", "second")), 1, TIMEOUT))
        .isTrue();
    phone.stop();

    south.start();
    network.await(south.pleach().replica().addReplicator(north.address()));
    network.settle();
    north.stop();
    tablet.start();
    tablet.pleach().sync(TIMEOUT);

    assertThat(tablet.pleach().database(database.id()).collection("notes").countDocuments())
        .isEqualTo(2);
  }

  @Test
  void syncState_deviceHasManyDatabasesAndTheHostLosesOne_isNotSaved() {
    for (int i = 0; i < MANY; i++) {
      ApiBridge.createPrivateDatabase(phone.pleach(), "local");
    }
    Database lost = hostNewDatabase(north);
    Database kept = hostNewDatabase(north);
    assertThat(lost.sync(TIMEOUT).isComplete()).isTrue();
    phone.stop();
    north.pleach().deleteDatabase(lost.id(), UnsentChanges.DISCARD);

    phone.start();
    network.settle();

    assertThat(phone.pleach().database(lost.id()).syncState().isSaved()).isFalse();
    assertThat(phone.pleach().database(kept.id()).syncState()).matches(SyncState::isSaved);
  }

  /** Two large nodes would advertise all their scopes to each other, and load every member log. */
  @Test
  void move_betweenLargeHosts_leavesNoConnectionBetweenThem() {
    TestDevice south = newLargeHost("south");
    hostNewDatabase(north);
    network.settle();
    phone.stop();

    north.pleach().hosting().move("ann", south.address().text(), "ann");
    network.settle();
    assertThat(peersOf(north)).isEmpty();
  }

  @Test
  void syncState_peerLosesTheOwnDatabaseOfALargeHost_isNotSaved() {
    TestDevice south = newLargeHost("south");
    for (int i = 0; i < MANY; i++) {
      ApiBridge.createPrivateDatabase(north.pleach(), "more than south").release();
    }
    Database own = ApiBridge.createRecoverableDatabase(north.pleach(), "operator").database();
    own.createCollection("notes").insertOne(Document.of("_id", "first"));
    own.hostAt(south.address().text(), "operator");
    network.settle();
    assertThat(own.syncState()).matches(SyncState::isSaved);
    north.stop();
    south.pleach().deleteDatabase(own.id(), UnsentChanges.DISCARD);

    north.start();
    network.settle();

    assertThat(north.pleach().database(own.id()).syncState().isSaved()).isFalse();
  }

  /** The command {@code export} opens the store of a node without fetching attachments. */
  @Test
  void start_afterABackupByAnInstanceWithoutAttachments_loadsNoDatabase() throws IOException {
    AtomicBoolean keepsAttachments = new AtomicBoolean(true);
    TestDevice node =
        network.device("node", options -> options.keepsAttachments(keepsAttachments.get()));
    for (int i = 0; i < MANY; i++) {
      ApiBridge.createDatabase(node.pleach()).release();
    }
    network.pass(Duration.ofMinutes(10));

    keepsAttachments.set(false);
    node.restart();
    assertThat(node.pleach().loadedDatabases()).isEmpty();
    node.pleach().backup(OutputStream.nullOutputStream(), BackupOptions.defaults());
    keepsAttachments.set(true);
    node.restart();

    assertThat(node.pleach().loadedDatabases()).isEmpty();
  }
}
