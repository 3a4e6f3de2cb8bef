package dev.pleach.docdb.internal.catalog;

import static dev.pleach.docdb.CollectionState.ARRIVING;
import static dev.pleach.docdb.CollectionState.ELSEWHERE;
import static dev.pleach.docdb.CollectionState.HERE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Cid;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Eventually;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.Node;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.replica.StorageSync;
import dev.pleach.replica.internal.StoredMarks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a phone that syncs only some collections of a database, while a server stores all
 * collections.
 */
@Tag("long")
class PartialSyncTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<String> ALL_NAMES =
      List.of("house-5/a", "house-5/b", "house-6/a", "jobs");

  private final ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(networkExecutor);
  private final Node server = new Node(network);
  private final Node phone = new Node(network);
  private final Database serverDatabase =
      withCollections(ApiBridge.createDatabase(server.pleach()));
  private DatabaseId id = serverDatabase.id();

  @AfterEach
  void close() {
    server.close();
    phone.close();
    networkExecutor.shutdown();
  }

  private static Database withCollections(Database database) {
    ALL_NAMES.forEach(name -> database.createCollection(name).insertOne(Document.of("_id", name)));
    return database;
  }

  private Database phoneDatabase() {
    return phone.database(id);
  }

  private void join(String... patterns) {
    phone.pleach().join(serverDatabase.invite(), "", List.of(patterns));
    phone.pleach().replica().awaitInSync(catalogueScope()).toCompletableFuture().join();
  }

  private ScopeId catalogueScope() {
    return phoneDatabase().scope("").scopeId();
  }

  private int scopeCount() {
    return phone.pleach().replica().scopes().toCompletableFuture().join().size();
  }

  private void goOffline() {
    network.cut(phone.peerId(), server.peerId());
    phone.restart();
  }

  private void goOnline() {
    network.mend(phone.peerId(), server.peerId());
    phone.replicateWith(server);
    phone.pleach().replica().connect(server.pleach().replica().listenAddresses().get(0));
  }

  @Test
  void collectionsNotMatchingThePatterns_areListedButHaveNoScope() {
    join("house-5/*");
    Eventually.contains(phoneDatabase().collection("house-5/b"), Document.of("_id", "house-5/b"));
    for (int restarts = 0; restarts < 2; restarts++) {
      assertThat(phoneDatabase().syncedCollections()).containsExactly("house-5/*");
      assertThat(phoneDatabase().collectionNames()).isEqualTo(ALL_NAMES);
      assertThat(phoneDatabase().localCollections()).containsExactly("house-5/a", "house-5/b");
      assertThat(phoneDatabase().collectionsOverLimit()).isEmpty();
      assertThat(phoneDatabase().collectionState("jobs")).isEqualTo(ELSEWHERE);
      assertThat(scopeCount()).isEqualTo(3);
      phone.restart();
    }
  }

  @Test
  void syncedCollections_mustMatchBothThePredicateAndThePatterns() {
    phone.restartSyncingOnly(name -> name.endsWith("/a") || name.charAt(100) == 'x');
    join("house-5/*", "jobs");
    assertThat(phoneDatabase().localCollections()).containsExactly("house-5/a");
    phone.restartSyncingOnly(name -> name.equals("jobs"));
    assertThat(phoneDatabase().localCollections()).containsExactly("house-5/a", "jobs");
  }

  @Test
  void requestedCollection_isFetchedCompletelyAndRetained() {
    join();
    serverDatabase
        .collection("jobs")
        .insertMany(IntStream.range(0, 300).mapToObj(i -> Document.of("_id", i)).toList());
    assertThat(phoneDatabase().awaitInitialSync("jobs", TIMEOUT)).isTrue();
    assertThat(phoneDatabase().collection("jobs").countDocuments(Filter.all())).isEqualTo(301);
    goOffline();
    assertThat(phoneDatabase().localCollections()).containsExactly("jobs");
    assertThat(phoneDatabase().awaitInitialSync("jobs", Duration.ZERO)).isTrue();
  }

  @Test
  void requestedCollection_earlierReportedEmptyByThePeer_isStillFetched() {
    join();
    Collection late = serverDatabase.createCollection("late");
    serverDatabase.createCollection("later");
    phoneDatabase().awaitCollection("later", TIMEOUT);
    late.insertOne(Document.of("_id", 1));
    assertThat(phoneDatabase().awaitInitialSync("late", TIMEOUT)).isTrue();
    assertThat(phoneDatabase().collection("late").findById(1)).isPresent();
    assertThat(phoneDatabase().awaitInitialSync("later", TIMEOUT)).isTrue();
  }

  @Test
  void collectionWrittenOffline_staysSyncedAcrossRestartsAndReachesThePeer() {
    join();
    goOffline();
    phoneDatabase().collection("jobs").insertOne(Document.of("_id", "mine"));
    phoneDatabase().createCollection("new").insertOne(Document.of("_id", "mine"));
    phone.restart();
    assertThat(phoneDatabase().collectionState("jobs")).isEqualTo(ARRIVING);
    assertThat(phoneDatabase().collectionState("new")).isEqualTo(HERE);
    assertThat(phoneDatabase().awaitInitialSync("jobs", Duration.ofMillis(1))).isFalse();
    phone.restart();
    goOnline();
    Eventually.contains(serverDatabase.collection("jobs"), Document.of("_id", "mine"));
    Eventually.contains(serverDatabase.awaitCollection("new", TIMEOUT), Document.of("_id", "mine"));
    assertThat(phoneDatabase().awaitInitialSync("jobs", TIMEOUT)).isTrue();
  }

  @Test
  void setSyncedCollections_addsCollectionsAndRemovesNone() {
    join("house-5/*");
    phoneDatabase().setSyncedCollections(List.of("*-6/*"));
    assertThat(phoneDatabase().localCollections()).isEqualTo(ALL_NAMES.subList(0, 3));
    assertThat(phoneDatabase().awaitInitialSync("house-6/a", TIMEOUT)).isTrue();
    assertThat(phoneDatabase().collection("house-6/a").findById("house-6/a")).isPresent();
    phoneDatabase().setSyncedCollections(List.of("jobs"));
    assertThat(phone.restart().database(id).localCollections()).isEqualTo(ALL_NAMES);
  }

  @Test
  void unsyncedCollection_doesNotCountTowardsTheLimitUntilRequested() {
    phone.restartWithCollectionLimit(1);
    join("jobs");
    assertThat(phoneDatabase().collectionsOverLimit()).isEmpty();
    assertThatThrownBy(() -> phoneDatabase().collection("house-5/a"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("limit is 1");
    phoneDatabase().setSyncedCollections(List.of("house-6/*"));
    assertThat(phoneDatabase().collectionsOverLimit()).containsExactly("house-6/a");
    phoneDatabase().setSyncedCollections(List.of());
    assertThat(phoneDatabase().collectionsOverLimit()).isEmpty();
    assertThat(phoneDatabase().collectionNames()).isEqualTo(ALL_NAMES);
  }

  @Test
  void evictCollection_unsyncedCollection_staysListedAndCanBeFetchedAgain() {
    join();
    assertThat(phoneDatabase().awaitInitialSync("jobs", TIMEOUT)).isTrue();
    phoneDatabase().evictCollection("jobs");
    assertThat(phoneDatabase().collectionState("jobs")).isEqualTo(ELSEWHERE);
    assertThat(scopeCount()).isEqualTo(1);
    assertThat(phoneDatabase().awaitInitialSync("jobs", TIMEOUT)).isTrue();
    assertThat(phoneDatabase().collection("jobs").findById("jobs")).isPresent();
  }

  @Test
  void evictCollection_removesAllItsBlocksAndRecords() {
    join();
    Collection jobs = phoneDatabase().createCollection("mine");
    jobs.createIndex(Index.ascending("n"));
    jobs.setSchema(Document.parse("{\"required\": [\"n\"]}"));
    List<Cid> commits = jobs.insertOne(Document.of("n", 1)).commits();
    String scope = phoneDatabase().scope("mine").scopeId().hex();
    goOffline();
    phoneDatabase().evictCollection("mine", UnsentChanges.DISCARD);

    assertThat(commits).noneMatch(StoredMarks.logicalView(phone.store()).blocks()::contains);
    List<String> records = new ArrayList<>();
    phone.store().states().forEach("", (name, value) -> records.add(name));
    assertThat(records)
        .noneMatch(name -> name.startsWith("docdb/asked/"))
        .filteredOn(name -> name.contains(scope))
        .noneMatch(name -> name.matches("(docdb|view|scope|discard)/.*"));
  }

  @Test
  void collectionRequestedDuringEviction_isFetchedCompletelyAndSyncsLaterWrites() {
    join();
    phoneDatabase().collection("jobs").insertOne(Document.of("_id", "before"));
    Eventually.contains(serverDatabase.collection("jobs"), Document.of("_id", "before"));
    Collection oldHandle = phoneDatabase().collection("jobs");
    CompletableFuture<Void> eviction =
        CompletableFuture.runAsync(() -> phoneDatabase().evictCollection("jobs"));
    while (!phoneDatabase().localCollections().isEmpty()) {
      Thread.onSpinWait();
    }
    assertThat(phoneDatabase().awaitInitialSync("jobs", TIMEOUT)).isTrue();
    eviction.join();

    assertThatThrownBy(() -> oldHandle.findById("jobs"))
        .isInstanceOf(UnknownCollectionException.class);
    assertThat(phoneDatabase().collection("jobs").countDocuments(Filter.all())).isEqualTo(2);
    phoneDatabase()
        .collection("jobs")
        .updateOne(Filter.eq("_id", "before"), Document.parse("{\"$set\": {\"n\": 1}}"));
    Eventually.contains(serverDatabase.collection("jobs"), Document.of("_id", "before", "n", 1));
  }

  @Test
  void remoteStorage_providesRequestedCollectionsIncludingOwnEvictedOnes(@TempDir Path folder) {
    network.cut(phone.peerId(), server.peerId());
    server.pleach().syncThrough("folder:" + folder).sync().toCompletableFuture().join();
    phone.join(serverDatabase).setSyncedCollections(List.of());
    StorageSync storage = phone.pleach().syncThrough("folder:" + folder);
    phoneDatabase().createCollection("mine").insertOne(Document.of("_id", "mine"));
    storage.sync().toCompletableFuture().join();
    phoneDatabase().evictCollection("mine");

    for (String name : List.of("jobs", "mine")) {
      assertThat(phoneDatabase().awaitInitialSync(name, TIMEOUT)).as(name).isTrue();
      assertThat(phoneDatabase().collection(name).findById(name)).isPresent();
    }
    server.pleach().close();
    phone.pleach().close();
  }

  @Test
  void dropCollectionEverywhere_unsyncedCollection_removesTheCollection() {
    join();
    phoneDatabase().dropCollectionEverywhere("jobs");
    assertThat(phoneDatabase().collectionNames()).isEqualTo(ALL_NAMES.subList(0, 3));
    assertThatThrownBy(() -> phoneDatabase().collection("jobs"))
        .isInstanceOf(UnknownCollectionException.class);
  }

  @Test
  void leaveDatabase_resetsTheSyncSelection() {
    join("jobs");
    phoneDatabase().collection("house-5/a");
    phone.pleach().leaveDatabase(id);
    assertThat(scopeCount()).isZero();
    assertThat(phone.join(serverDatabase).syncedCollections()).containsExactly("*");
    assertThat(phoneDatabase().localCollections()).isEqualTo(ALL_NAMES);
    assertThat(phoneDatabase().awaitInitialSync("house-5/a", TIMEOUT)).isTrue();
    assertThat(phoneDatabase().collectionState("house-5/a")).isEqualTo(HERE);
  }

  @Test
  void privateDatabase_joinedWithPatterns_syncsOnlyTheSelectionFromTheStart() {
    Database privateDatabase =
        withCollections(ApiBridge.createPrivateDatabase(server.pleach(), "ann"));
    id = privateDatabase.id();
    Invite invite = privateDatabase.members().invite(InviteTerms.of(Role.READ));
    phone.pleach().join(invite, "phone", List.of("jobs")).awaitCollection("jobs", TIMEOUT);
    phoneDatabase().awaitCollection("house-6/a", TIMEOUT);
    assertThat(phoneDatabase().awaitInitialSync("house-6/a", TIMEOUT)).isTrue();
    assertThat(phoneDatabase().collection("house-6/a").findById("house-6/a")).isPresent();
    assertThat(phoneDatabase().localCollections()).containsExactly("house-6/a", "jobs");
  }
}
