package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Diagnosis;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.SyncReason;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the reports about a device also cover the databases that are not in memory. */
@Tag("long")
class UnsavedDatabasesTest {
  /** Exceeds the number of databases that a diagnosis describes. */
  private static final int DATABASES = 103;

  private static final HostTerms TERMS =
      new HostTerms(
          (_, token) -> CompletableFuture.completedFuture(Optional.of(token)), 10_000_000, 200);

  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice host = network.device("host").onStart(pleach -> pleach.hostFor(TERMS));
  private final TestDevice shop = network.device("shop");

  @AfterEach
  void closeNetwork() {
    network.close();
  }

  private Database create(String name, boolean isPrivate) {
    Database database =
        isPrivate
            ? shop.pleach()
                .privateDatabase(name, DatabaseOptions.defaults().withRecoveryLink(_ -> {}))
            : ApiBridge.createDatabase(shop.pleach()).setName(name);
    database.createCollection("orders").insertOne(Document.of("_id", "first"));
    return database;
  }

  private Database createHosted(String name, boolean isPrivate) {
    Database database = create(name, isPrivate);
    database.hostAt(host.address().text(), "bob");
    return database;
  }

  private static List<DatabaseId> unsaved(TestDevice device) {
    return device.pleach().unsavedDatabases().stream().map(Database::id).toList();
  }

  private static byte[] randomBytes() {
    byte[] bytes = new byte[20_000];
    new Random(1).nextBytes(bytes);
    return bytes;
  }

  @Test
  void reports_afterARestart_findTheUnsentWorkWithoutLoadingTheOtherDatabases() {
    List<Database> all = new ArrayList<>();
    for (int i = 0; i < DATABASES; i++) {
      all.add(createHosted("customer-" + i, i % 10 == 0));
    }
    network.settle();
    assertThat(unsaved(shop)).isEmpty();
    host.stop();
    List<Database> edited = List.of(all.get(100), all.get(101), all.get(102));
    edited.forEach(one -> one.collection("orders").insertOne(Document.of("_id", "late")));
    edited.getLast().dropCollectionEverywhere("orders");
    List<DatabaseId> expected = edited.stream().map(Database::id).sorted().toList();
    assertThat(unsaved(shop)).isEqualTo(expected);
    network.settle();
    shop.restart();

    assertThat(unsaved(shop)).isEqualTo(expected);
    assertThat(shop.pleach().loadedDatabases()).isEmpty();
    assertThat(shop.pleach().diagnose().writes())
        .filteredOn(write -> write.subject() == Diagnosis.Subject.DOCUMENT)
        .extracting(Diagnosis.Write::database, Diagnosis.Write::reason)
        .contains(tuple("customer-100", "no_route"), tuple("customer-101", "no_route"));

    host.start();
    assertThat(unsaved(host)).isEmpty();
    assertThat(host.pleach().loadedDatabases()).isEmpty();
    network.settle();
    assertThat(unsaved(shop)).isEmpty();
  }

  @Test
  void diagnose_moreUnsavedDatabasesThanItDescribes_countsAllWrites() {
    create("customer-0", false);
    long perDatabase = countWrites(shop.pleach().diagnose());
    for (int i = 1; i < DATABASES; i++) {
      create("customer-" + i, false);
    }
    shop.restart();

    assertThat(perDatabase).isPositive();
    assertThat(unsaved(shop)).hasSize(DATABASES);
    assertThat(countWrites(shop.pleach().diagnose())).isEqualTo(DATABASES * perDatabase);
  }

  private static long countWrites(Diagnosis report) {
    return report.writes().size() + report.omittedWrites();
  }

  @Test
  void unsavedDatabases_onlyThisDeviceHasTheKey_listsTheDatabase() {
    Database diary = shop.pleach().privateDatabase("diary");
    diary.hostAt(host.address().text(), "bob");
    network.settle();

    assertThat(unsaved(shop)).containsExactly(diary.id());
  }

  @Test
  void unsavedDatabases_afterABackupOrADeletion_omitsTheDatabase() throws IOException {
    Database diary = shop.pleach().privateDatabase("diary");
    diary.hostAt(host.address().text(), "bob");
    DatabaseId draft = create("draft", false).id();
    network.settle();
    assertThat(unsaved(shop)).containsExactlyInAnyOrder(diary.id(), draft);

    diary.backup(OutputStream.nullOutputStream());
    network.settle();
    assertThat(unsaved(shop)).containsExactly(draft);

    shop.pleach().deleteDatabase(draft, UnsentChanges.DISCARD);
    assertThat(unsaved(shop)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void host_refusesWorkOfAUser_isNotInSyncUntilTheQuotaIsRaised(boolean isAttachment)
      throws IOException {
    Database database = createHosted("customer", true);
    host.pleach().hosting().updateSettings("bob", settings -> settings.withBytesMax(10_000));
    Object value =
        isAttachment
            ? shop.pleach().attachments().put(new ByteArrayInputStream(randomBytes()), "image/png")
            : randomBytes();
    database.collection("orders").insertOne(Document.of("scan", value));
    network.pass(Duration.ofMinutes(20));

    assertThat(unsaved(host)).containsExactly(database.id());
    assertThat(hosted(database).syncState().reason()).contains(SyncReason.QUOTA);
    assertThat(hosted(database).syncState().isCurrent()).isFalse();
    assertThat(peersOfHost()).extracting(PeerStatus::isInSync).containsExactly(false);

    host.pleach().hosting().updateSettings("bob", settings -> settings.withBytesMax(100_000));
    network.pass(Duration.ofMinutes(20));

    assertThat(unsaved(host)).isEmpty();
    assertThat(hosted(database).syncState().reason()).isEmpty();
    assertThat(peersOfHost()).extracting(PeerStatus::isInSync).containsExactly(true);
  }

  @Test
  void syncState_hostHasBlockedTheUser_namesTheBlockOnTheHost() {
    Database database = createHosted("customer", true);

    host.pleach().hosting().updateSettings("bob", settings -> settings.withBlocked(true));
    network.settle();

    assertThat(hosted(database).syncState().reason()).contains(SyncReason.BLOCKED);
  }

  private Database hosted(Database database) {
    return host.pleach().database(database.id());
  }

  private List<PeerStatus> peersOfHost() {
    return network.await(host.pleach().replica().status()).peers();
  }
}
