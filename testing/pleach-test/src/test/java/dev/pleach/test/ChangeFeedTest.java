package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.FeedEntry;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.UnknownCollectionException;
import dev.pleach.docdb.Update;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the entries of {@link Collection#changes}. The model-based tester compares whole copies.
 */
@Tag("long")
class ChangeFeedTest {
  private final TestNetwork network = TestNetwork.of(1);
  private final TestDevice ann = network.device("ann");
  private String position = FeedEntry.START;

  @AfterEach
  void close() {
    network.close();
  }

  private static Database database(TestDevice device) {
    return device.pleach().room("a secret for this test only");
  }

  private Collection orders() {
    return database(ann).createCollection("orders");
  }

  private void insert(String... ids) {
    Stream.of(ids).forEach(id -> orders().insertOne(Document.of("_id", id)));
  }

  private List<String> read() {
    List<String> all = new ArrayList<>();
    for (List<FeedEntry> page = orders().changes(position, 1);
        !page.isEmpty();
        page = orders().changes(position, 1)) {
      assertThat(page).hasSize(1);
      position = page.get(0).position();
      all.add(
          page.get(0).kind() + (page.get(0).id() instanceof Value.Text id ? " " + id.value() : ""));
    }
    return all;
  }

  @Test
  void changes_afterACrash_continuesWithEachKind() {
    insert("a", "b", "c");
    assertThat(read()).containsExactlyInAnyOrder("UPSERTED a", "UPSERTED b", "UPSERTED c");
    orders().eraseById("a");
    insert("a");
    orders().findByIdAndDelete("b");
    orders().updateOne(Filter.eq("_id", "c"), Update.inc("n", 1));
    orders().updateOne(Filter.eq("_id", "c"), Update.inc("n", 1));
    ann.crash();
    ann.start();

    assertThat(read()).containsExactly("ERASED a", "UPSERTED a", "DELETED b", "UPSERTED c");
    position = FeedEntry.START;
    assertThat(read()).containsExactly("UPSERTED a", "UPSERTED c");
    orders().eraseById("b");
    assertThat(read()).containsExactly("ERASED b");
  }

  @Test
  void changes_writesDuringTheFirstCopy_deliverNoVersionTwice() {
    orders()
        .insertMany(IntStream.range(0, 300).mapToObj(i -> Document.of("_id", "d" + i)).toList());
    position = orders().changes(position, 1).get(0).position();
    orders().updateMany(Filter.all(), Update.set("n", 1));

    assertThat(read()).hasSize(300).doesNotHaveDuplicates();
  }

  @Test
  void changes_storeIsRestoredAndOvertakesThePosition_resets() {
    insert("a");
    read();
    DeviceSnapshot snapshot = ann.snapshot();
    insert("lost");
    read();
    ann.restore(snapshot);
    insert("b", "c");
    assertThat(orders().changes(FeedEntry.START, 10)).hasSize(3);

    assertThat(read()).containsExactly("RESET", "UPSERTED a", "UPSERTED b", "UPSERTED c");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void erasedId_afterCompactionOrAWeek_isGoneAndResetsOnlyLateReaders(boolean compacts) {
    insert("a", "person@example.org");
    read();
    String late = position;
    orders().eraseById("person@example.org");
    assertThat(read()).containsExactly("ERASED person@example.org");
    assertThat(ann.diskContains("person@example.org")).isTrue();
    if (compacts) {
      ann.pleach().compact();
    } else {
      ann.restart();
      ann.setClockOffset(Duration.ofDays(7));
      network.pass(Duration.ofHours(2));
    }

    assertThat(ann.diskContains("person@example.org")).isFalse();
    assertThat(read()).isEmpty();
    position = late;
    assertThat(read()).containsExactly("RESET", "UPSERTED a");
  }

  @Test
  void changes_peerErasesTheCollection_resetsOnceAlsoAfterARestart() {
    insert("a");
    read();
    String ofSecond = orders().changes(FeedEntry.START, 9).get(0).position();
    Collection orders = orders();
    TestDevice bob = network.device("bob");
    Database ofBob = bob.pleach().join(database(ann).invite());
    network.settle();
    ofBob.eraseCollection("orders");
    network.settle();

    Collection erased = database(ann).collection("orders");
    assertThatThrownBy(() -> erased.insertOne(Document.of("_id", "b")))
        .isInstanceOf(UnknownCollectionException.class);
    List<FeedEntry> last = erased.changes(position, 9);
    assertThat(database(ann).collection("orders").changes(ofSecond, 9)).isEqualTo(last);
    assertThatThrownBy(() -> database(ann).collection("orders"))
        .isInstanceOf(UnknownCollectionException.class);
    assertThat(orders.changes(position, 9)).isEqualTo(last);
    assertThat(last).map(FeedEntry::kind).containsExactly(FeedEntry.Kind.RESET);
    String end = last.get(0).position();
    assertThatThrownBy(() -> orders.changes(end, 9)).isInstanceOf(UnknownCollectionException.class);

    ann.restart();
    assertThat(database(ann).changes("orders", position, 9, Duration.ZERO)).isEqualTo(last);
    assertThatThrownBy(() -> database(ann).changes("orders", end, 9, Duration.ZERO))
        .isInstanceOf(UnknownCollectionException.class);
    assertThatThrownBy(() -> database(ann).changes("misspelled", position, 9, Duration.ZERO))
        .isInstanceOf(UnknownCollectionException.class);
  }

  @Test
  void changes_collectionIsErased_keepsNoIdAndResets() {
    insert("person@example.org");
    read();
    CompletionStage<List<FeedEntry>> waiting =
        orders().changesAsync(position, 1, Duration.ofDays(9));
    network.settle();
    database(ann).eraseCollection("orders");
    network.settle();

    assertThat(network.await(waiting)).map(FeedEntry::kind).containsExactly(FeedEntry.Kind.RESET);
    assertThat(ann.diskContains("person@example.org")).isFalse();
    assertThat(read()).containsExactly("RESET");
  }

  @Test
  void changes_documentLeavesTheSubscription_isEvicted() {
    insert("a", "b");
    database(network.device("bob"));
    network.settle();
    read();
    database(ann).subscriptions("orders").subscribe("mine", Filter.eq("_id", "a"));
    network.pass(Duration.ofMinutes(5));

    assertThat(read()).containsExactly("EVICTED b");
  }

  @Test
  void changes_withTimeout_waitsForAPeersWrite() {
    assertThat(orders().changes(position, 1, Duration.ofSeconds(5))).isEmpty();
    CompletionStage<List<FeedEntry>> waiting =
        orders().changesAsync(position, 1, Duration.ofDays(9));
    Document order = Document.of("_id", 7, "n", 1);
    database(network.device("bob")).createCollection("orders").insertOne(order);

    assertThat(network.await(waiting).get(0).document()).contains(order);
  }

  @Test
  void changes_invalidArguments_nameTheValue() {
    assertThatThrownBy(() -> orders().changes("17", 1))
        .hasMessageContaining("'17' is not a position");
    assertThatThrownBy(() -> orders().changes(position, 10_001)).hasMessageContaining("got 10001");
  }
}
