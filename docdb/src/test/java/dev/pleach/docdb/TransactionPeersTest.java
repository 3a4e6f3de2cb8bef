package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.port.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the documents that are visible on a peer that has received only part of a transaction. */
@Timeout(120)
class TransactionPeersTest {
  /** The number of documents, which is more than a peer receives in one batch. */
  private static final int COUNT = 400;

  private final InMemNetwork network = InMemNetwork.create();
  private final Node alice = new Node(network);
  private final Node bob = new Node(network);
  private Database hers;

  @AfterEach
  void close() {
    alice.close();
    bob.close();
  }

  private Collection his(String name) {
    return bob.database(hers.id()).collection(name);
  }

  private void begin(boolean isClosed) {
    hers =
        isClosed ? alice.pleach().createClosedDatabase("alice") : alice.pleach().createDatabase();
    hers.createCollection("old")
        .insertMany(IntStream.range(0, COUNT).mapToObj(i -> Document.of("_id", i)).toList());
    hers.createCollection("new").insertOne(Document.of("_id", "moved").with("count", 0));
    Database joined =
        bob.pleach()
            .join(isClosed ? hers.members().invite(InviteTerms.of(Role.WRITE)) : hers.invite());
    Duration patience = Duration.ofMinutes(1);
    await().until(() -> joined.awaitCollection("old", patience).countDocuments() == COUNT);
    await().until(() -> joined.awaitCollection("new", patience).countDocuments() == 1);
    network.cut(alice.peerId(), bob.peerId());
    hers.commit(
        tx -> {
          tx.collection("old").deleteMany(Filter.all());
          for (int i = 0; i < COUNT; i++) {
            tx.collection("new").insertOne(Document.of("_id", i));
          }
          tx.collection("new").updateOne(Filter.eq("_id", "moved"), Update.inc("count", 1));
          tx.collection("new").updateOne(Filter.eq("_id", "moved"), Update.inc("count", 1));
        });
  }

  /**
   * Delivers part of the transaction. Bob's store fails after the first batch, as in a power
   * failure, and Bob restarts without a network connection.
   */
  private void bringAPart() {
    CompletableFuture<Boolean> isCut = new CompletableFuture<>();
    bob.beforeEachCommit(
        batch -> {
          if (isCut.isDone()) {
            throw new StoreException("simulated power failure");
          }
          if (!batch.headMoves().isEmpty() && batch.headMoves().size() < 2 * COUNT) {
            isCut.complete(true);
          }
        });
    meet();
    isCut.join();
    network.cut(alice.peerId(), bob.peerId());
    assertThat(counts()).containsExactly((long) COUNT, 1L);
    bob.pleach().close();
    bob.beforeEachCommit(batch -> {});
    bob.restart();
    assertThat(held()).isPositive();
  }

  private void meet() {
    network.mend(alice.peerId(), bob.peerId());
    bob.pleach().replica().connect(alice.pleach().replica().listenAddresses().get(0));
  }

  private List<Long> counts() {
    return List.of(his("old").countDocuments(), his("new").countDocuments());
  }

  private int held() {
    AtomicInteger count = new AtomicInteger();
    bob.store().states().forEach("held/", (name, value) -> count.incrementAndGet());
    return count.get();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void part_showsNowhereUntilTheRestHasCome(boolean isClosed) {
    begin(isClosed);
    bringAPart();
    his("new").createIndex(Index.of(List.of("count")));
    assertThat(counts()).containsExactly((long) COUNT, 1L);
    assertThat(his("new").countDocuments(Filter.eq("count", Value.NULL))).isZero();
    Eventually.Heard deleted = new Eventually.Heard();
    Eventually.Heard added = new Eventually.Heard();
    CompletableFuture<List<Long>> atFirstEvent = new CompletableFuture<>();
    for (String name : List.of("old", "new")) {
      his(name).watch(event -> atFirstEvent.complete(counts()));
    }
    his("old").watch(deleted);
    his("new").watch(Filter.eq("count", 2), WatchStart.NOW, added);

    meet();

    assertThat(atFirstEvent.join()).containsExactly(0L, COUNT + 1L);
    assertThat(Stream.generate(deleted::next).limit(COUNT).map(ChangeEvent::id))
        .doesNotHaveDuplicates();
    assertThat(added.next().id()).isEqualTo(Value.of("moved"));
    assertThat(his("new").countDocuments(Filter.eq("count", Value.NULL))).isEqualTo(COUNT);
    assertThat(held()).isZero();
  }

  @Test
  void partWhoseRestNeverComes_showsAfterADay() {
    begin(false);
    bringAPart();

    bob.restartWithClockAheadBy(Duration.ofHours(23));
    assertThat(counts()).containsExactly((long) COUNT, 1L);
    bob.restartWithClockAheadBy(Duration.ofHours(25));

    assertThat(counts()).isNotEqualTo(List.of((long) COUNT, 1L));
    assertThat(held()).isZero();
  }

  @Test
  @Tag("long")
  void documentsThatAreWrittenHere_showAllTheyHave() {
    begin(false);
    bringAPart();

    his("old").updateMany(Filter.all(), Update.set("seen", true));
    for (int i = 0; i < COUNT; i++) {
      his("new").updateOne(Filter.eq("_id", i), Update.set("seen", true), UpdateOptions.upsert());
    }
    meet();

    Eventually.shows(his("new"), Document.of("_id", "moved").with("count", 2));
    for (String name : List.of("old", "new")) {
      await().until(() -> hers.collection(name).find().toList().equals(his(name).find().toList()));
    }
    assertThat(his("new").countDocuments(Filter.eq("seen", true))).isEqualTo(COUNT);
  }

  @Test
  void deviceWithOneOfTheCollections_waitsForNoOther() {
    begin(false);
    bob.database(hers.id()).dropCollection("old");

    meet();

    await().until(() -> his("new").countDocuments() == COUNT + 1);
  }

  @Test
  @Tag("long")
  void partThatIsErased_isNotWaitedFor() {
    begin(false);
    hers.collection("new").eraseByIds(List.of(0, COUNT / 2));

    meet();

    await().until(() -> his("new").countDocuments() == COUNT - 1);
    await().until(() -> his("old").countDocuments() == 0);
  }
}
