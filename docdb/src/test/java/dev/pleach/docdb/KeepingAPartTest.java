package dev.pleach.docdb;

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
import dev.pleach.replica.StorageSync;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a phone that syncs only some collections of a database, while a server stores all
 * collections.
 */
class KeepingAPartTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final List<String> ALL = List.of("house-5/a", "house-5/b", "house-6/a", "jobs");

  private final ExecutorService wires = Executors.newSingleThreadExecutor();
  private final InMemNetwork network = InMemNetwork.on(wires);
  private final Node server = new Node(network);
  private final Node phone = new Node(network);
  private final Database whole = filled(server.pleach().createDatabase());
  private DatabaseId id = whole.id();

  @AfterEach
  void close() {
    server.close();
    phone.close();
    wires.shutdown();
  }

  private static Database filled(Database database) {
    ALL.forEach(name -> database.createCollection(name).insertOne(Document.of("_id", name)));
    return database;
  }

  private Database part() {
    return phone.database(id);
  }

  private void join(String... patterns) {
    phone.pleach().join(whole.invite(), "", List.of(patterns));
    phone.pleach().replica().awaitInSync(catalogueScope()).toCompletableFuture().join();
  }

  private ScopeId catalogueScope() {
    return part().scope("").scopeId();
  }

  private int scopes() {
    return phone.pleach().replica().scopes().toCompletableFuture().join().size();
  }

  private void goOffline() {
    network.cut(phone.peerId(), server.peerId());
    phone.restart();
  }

  private void goOnline() {
    network.mend(phone.peerId(), server.peerId());
    phone.follow(server);
    phone.pleach().replica().connect(server.pleach().replica().listenAddresses().get(0));
  }

  @Test
  void othersThanThePatterns_areKnownByNameAndHaveNoScope() {
    join("house-5/*");
    Eventually.shows(part().collection("house-5/b"), Document.of("_id", "house-5/b"));
    for (int starts = 0; starts < 2; starts++) {
      assertThat(part().kept()).containsExactly("house-5/*");
      assertThat(part().collectionNames()).isEqualTo(ALL);
      assertThat(part().collectionsHere()).containsExactly("house-5/a", "house-5/b");
      assertThat(part().collectionsLeftOut()).isEmpty();
      assertThat(part().collectionState("jobs")).isEqualTo(ELSEWHERE);
      assertThat(scopes()).isEqualTo(3);
      phone.restart();
    }
  }

  @Test
  void predicateAndPatterns_bothHaveToHold() {
    phone.restartKeeping(name -> name.endsWith("/a") || name.charAt(100) == 'x');
    join("house-5/*", "jobs");
    assertThat(part().collectionsHere()).containsExactly("house-5/a");
    phone.restartKeeping(name -> name.equals("jobs"));
    assertThat(part().collectionsHere()).containsExactly("house-5/a", "jobs");
  }

  @Test
  void askedFor_comesWholeAndStays() {
    join();
    whole
        .collection("jobs")
        .insertMany(IntStream.range(0, 300).mapToObj(i -> Document.of("_id", i)).toList());
    assertThat(part().awaitHere("jobs", PATIENCE)).isTrue();
    assertThat(part().collection("jobs").countDocuments(Filter.all())).isEqualTo(301);
    goOffline();
    assertThat(part().collectionsHere()).containsExactly("jobs");
    assertThat(part().awaitHere("jobs", Duration.ZERO)).isTrue();
  }

  @Test
  void askedFor_whenThePeerHasOnceSaidThatItIsEmpty_isNotTakenForEmpty() {
    join();
    Collection late = whole.createCollection("late");
    whole.createCollection("later");
    part().awaitCollection("later", PATIENCE);
    late.insertOne(Document.of("_id", 1));
    assertThat(part().awaitHere("late", PATIENCE)).isTrue();
    assertThat(part().collection("late").findById(1)).isPresent();
    assertThat(part().awaitHere("later", PATIENCE)).isTrue();
  }

  @Test
  void writtenOffline_staysJoinedOverRestartsAndReachesThePeer() {
    join();
    goOffline();
    part().collection("jobs").insertOne(Document.of("_id", "mine"));
    part().createCollection("new").insertOne(Document.of("_id", "mine"));
    phone.restart();
    assertThat(part().collectionState("jobs")).isEqualTo(ARRIVING);
    assertThat(part().collectionState("new")).isEqualTo(HERE);
    assertThat(part().awaitHere("jobs", Duration.ofMillis(1))).isFalse();
    phone.restart();
    goOnline();
    Eventually.shows(whole.collection("jobs"), Document.of("_id", "mine"));
    Eventually.shows(whole.awaitCollection("new", PATIENCE), Document.of("_id", "mine"));
    assertThat(part().awaitHere("jobs", PATIENCE)).isTrue();
  }

  @Test
  void keep_bringsMoreAndTakesNothingAway() {
    join("house-5/*");
    part().keep(List.of("*-6/*"));
    assertThat(part().collectionsHere()).isEqualTo(ALL.subList(0, 3));
    assertThat(part().awaitHere("house-6/a", PATIENCE)).isTrue();
    assertThat(part().collection("house-6/a").findById("house-6/a")).isPresent();
    part().keep(List.of("jobs"));
    assertThat(phone.restart().database(id).collectionsHere()).isEqualTo(ALL);
  }

  @Test
  void notKept_takesNoRoomUntilItIsAskedFor() {
    phone.restartWithRoomFor(1);
    join("jobs");
    assertThat(part().collectionsLeftOut()).isEmpty();
    assertThatThrownBy(() -> part().collection("house-5/a"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("limit is 1");
    part().keep(List.of("house-6/*"));
    assertThat(part().collectionsLeftOut()).containsExactly("house-6/a");
    part().keep(List.of());
    assertThat(part().collectionsLeftOut()).isEmpty();
    assertThat(part().collectionNames()).isEqualTo(ALL);
  }

  @Test
  void dropped_andNotKept_isKnownByNameAndComesAgain() {
    join();
    assertThat(part().awaitHere("jobs", PATIENCE)).isTrue();
    part().dropCollection("jobs");
    assertThat(part().collectionState("jobs")).isEqualTo(ELSEWHERE);
    assertThat(scopes()).isEqualTo(1);
    assertThat(part().awaitHere("jobs", PATIENCE)).isTrue();
    assertThat(part().collection("jobs").findById("jobs")).isPresent();
  }

  @Test
  void dropped_leavesNoBlockNorRecordOfItsOwn() {
    join();
    Collection jobs = part().createCollection("mine");
    jobs.createIndex(Index.ascending("n"));
    jobs.setSchema(Document.parse("{\"required\": [\"n\"]}"));
    List<Cid> commits = jobs.insertOne(Document.of("n", 1)).commits();
    String scope = part().scope("mine").scopeId().hex();
    goOffline();
    part().dropCollection("mine");

    assertThat(commits).noneMatch(phone.store().blocks()::contains);
    List<String> records = new ArrayList<>();
    phone.store().states().forEach("", (name, value) -> records.add(name));
    assertThat(records)
        .noneMatch(name -> name.startsWith("docdb/asked/"))
        .filteredOn(name -> name.contains(scope))
        .noneMatch(name -> name.matches("(docdb|view|scope|discard)/.*"));
  }

  @Test
  void askedForWhileItIsBeingDropped_comesWhole_andWhatIsWrittenThenGetsThrough() {
    join();
    part().collection("jobs").insertOne(Document.of("_id", "before"));
    Eventually.shows(whole.collection("jobs"), Document.of("_id", "before"));
    Collection former = part().collection("jobs");
    CompletableFuture<Void> dropped =
        CompletableFuture.runAsync(() -> part().dropCollection("jobs"));
    while (!part().collectionsHere().isEmpty()) {
      Thread.onSpinWait();
    }
    assertThat(part().awaitHere("jobs", PATIENCE)).isTrue();
    dropped.join();

    assertThatThrownBy(() -> former.findById("jobs"))
        .isInstanceOf(UnknownCollectionException.class);
    assertThat(part().collection("jobs").countDocuments(Filter.all())).isEqualTo(2);
    part()
        .collection("jobs")
        .updateOne(Filter.eq("_id", "before"), Document.parse("{\"$set\": {\"n\": 1}}"));
    Eventually.shows(whole.collection("jobs"), Document.of("_id", "before", "n", 1));
  }

  @Test
  void storage_givesWhatIsAskedFor_alsoWhatThisDeviceAloneWroteAndDropped(@TempDir Path folder) {
    network.cut(phone.peerId(), server.peerId());
    server.pleach().via("folder:" + folder).sync().toCompletableFuture().join();
    phone.join(whole).keep(List.of());
    StorageSync storage = phone.pleach().via("folder:" + folder);
    part().createCollection("mine").insertOne(Document.of("_id", "mine"));
    storage.sync().toCompletableFuture().join();
    part().dropCollection("mine");

    for (String name : List.of("jobs", "mine")) {
      assertThat(part().awaitHere(name, PATIENCE)).as(name).isTrue();
      assertThat(part().collection(name).findById(name)).isPresent();
    }
    server.pleach().close();
    phone.pleach().close();
  }

  @Test
  void droppedEverywhere_byWhoDoesNotKeepIt_goes() {
    join();
    part().dropCollectionEverywhere("jobs");
    assertThat(part().collectionNames()).isEqualTo(ALL.subList(0, 3));
    assertThatThrownBy(() -> part().collection("jobs"))
        .isInstanceOf(UnknownCollectionException.class);
  }

  @Test
  void leaveDatabase_forgetsWhatWasChosen() {
    join("jobs");
    part().collection("house-5/a");
    phone.pleach().leaveDatabase(id);
    assertThat(scopes()).isZero();
    assertThat(phone.join(whole).kept()).containsExactly("*");
    assertThat(part().collectionsHere()).isEqualTo(ALL);
    assertThat(part().collectionState("house-5/a")).isEqualTo(HERE);
  }

  @Test
  void closedDatabase_keepsAPartFromTheFirstMoment() {
    Database closed = filled(server.pleach().createClosedDatabase("ann"));
    id = closed.id();
    Invite invite = closed.members().invite(InviteTerms.of(Role.READ));
    phone.pleach().join(invite, "phone", List.of("jobs")).awaitCollection("jobs", PATIENCE);
    part().awaitCollection("house-6/a", PATIENCE);
    assertThat(part().awaitHere("house-6/a", PATIENCE)).isTrue();
    assertThat(part().collection("house-6/a").findById("house-6/a")).isPresent();
    assertThat(part().collectionsHere()).containsExactly("house-6/a", "jobs");
  }
}
