package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the change feed of a scope: {@link Replica#changes} and {@link Replica#awaitChanges}. */
class ChangesTest {
  private final Store store = InMemStore.create();
  private final OneReplica one = new OneReplica(store);

  private static List<DocumentId> ids(String... names) {
    return Stream.of(names).map(name -> Histories.name(name).documentId()).toList();
  }

  private Changes changes(Position after, int max) {
    return one.await(one.replica().changes(OneReplica.ID, after, max));
  }

  /** Reads all remaining changes, and advances the {@code position} field. */
  private List<DocumentId> readOn(int max) {
    List<DocumentId> all = new ArrayList<>();
    for (Changes next = changes(position, max); ; next = changes(position, max)) {
      position = next.next();
      all.addAll(next.documents());
      if (next.documents().isEmpty()) {
        return all;
      }
    }
  }

  private Position position = Position.START;

  @Test
  void changes_fromTheStart_areAllDocuments_thenWhatMovedInItsOrder() {
    for (String name : List.of("a", "b", "c", "d", "e")) {
      one.set(name, "n", "1");
    }

    assertThat(readOn(2)).containsExactlyInAnyOrderElementsOf(ids("a", "b", "c", "d", "e"));
    assertThat(readOn(2)).isEmpty();

    one.set("d", "n", "2");
    one.set("b", "n", "2");
    one.set("c", "n", "2");
    one.set("b", "n", "3");

    assertThat(readOn(2)).isEqualTo(ids("d", "c", "b"));
  }

  private <T> T await(CompletionStage<T> stage) {
    return one.await(stage);
  }

  /** Follows the change feed. docs/DATABASES.md quotes this code. */
  private void follow(Replica replica, ScopeId scope, Map<DocumentId, String> search) {
    Position position =
        await(replica.state("search/position")).map(Position::of).orElse(Position.START);
    Changes changes = await(replica.changes(scope, position, 100));
    while (!changes.documents().isEmpty()) {
      for (DocumentId document : changes.documents()) {
        search.put(document, await(replica.read(document)).orElseThrow().toValue().toString());
      }
      position = changes.next();
      await(replica.putState(StateRecord.put("search/position", position.bytes())));
      changes = await(replica.changes(scope, position, 100));
    }
  }

  @Test
  void readerThatKeepsItsPosition_hasAllThatMoved() {
    Map<DocumentId, String> search = new HashMap<>();
    List.of("a", "b", "c").forEach(name -> one.set(name, "n", "1"));
    follow(one.replica(), OneReplica.ID, search);
    one.set("b", "n", "second");
    one.crash();
    one.set("d", "n", "1");
    follow(one.replica(), OneReplica.ID, search);

    assertThat(search).hasSize(4);
    assertThat(search.get(Histories.name("b").documentId())).contains("second");
  }

  @Test
  void changes_whatMovesWhileAllAreRead_comesAgain() {
    List.of("a", "b", "c").forEach(name -> one.set(name, "n", "1"));

    Changes first = changes(Position.START, 3);
    one.set("a", "n", "2");

    assertThat(first.documents()).hasSize(3);
    assertThat(changes(first.next(), 3).documents()).isEqualTo(ids("a"));
  }

  @Test
  void changes_afterACrash_goOnFromTheBytesOfAPosition() {
    List.of("a", "b", "c").forEach(name -> one.set(name, "n", "1"));
    readOn(10);
    byte[] kept = position.bytes();
    one.set("b", "n", "2");

    one.crash();

    position = Position.of(kept);
    assertThat(readOn(10)).isEqualTo(ids("b"));
  }

  /**
   * Simulates an earlier release, which does not record changed documents and writes the commit
   * sequence number as 8 bytes.
   */
  @Test
  void changes_anEarlierReleaseWroteMeanwhile_beginAnew() {
    List.of("a", "b").forEach(name -> one.set(name, "n", "1"));
    readOn(10);
    byte[] time = store.indexes().get("time", new byte[] {0}).orElseThrow();
    IndexRow former = IndexRow.put("time", new byte[] {0}, Arrays.copyOf(time, Long.BYTES));
    one.set("b", "n", "2");
    byte[] later = store.indexes().get("time", new byte[] {0}).orElseThrow();
    assertThat(later).isNotEqualTo(time);
    store.commit(
        new Batch(
            List.of(),
            List.of(),
            List.of(IndexRow.put("time", former.key(), Arrays.copyOf(later, Long.BYTES))),
            List.of()));

    assertThat(readOn(10)).containsExactlyInAnyOrderElementsOf(ids("a", "b"));
    assertThat(readOn(10)).isEmpty();
    one.set("a", "n", "3");
    assertThat(readOn(10)).isEqualTo(ids("a"));
  }

  @Test
  void changes_positionFromTheFutureOfARestoredStore_beginAnew() {
    OneReplica other = new OneReplica(InMemStore.create());
    List.of("a", "b", "c").forEach(name -> other.set(name, "n", "1"));
    Position ahead = other.await(other.replica().changes(OneReplica.ID, Position.START, 10)).next();
    one.set("a", "n", "1");

    assertThat(changes(ahead, 10).documents()).isEqualTo(ids("a"));
  }

  @Test
  void awaitChanges_nothingMoved_waitsForTheNext() {
    one.set("a", "n", "1");
    readOn(10);

    CompletableFuture<Changes> next =
        one.replica().awaitChanges(OneReplica.ID, position, 10).toCompletableFuture();
    one.lane().turn();
    assertThat(next).isNotDone();
    one.set("b", "n", "1");

    assertThat(next.join().documents()).isEqualTo(ids("b"));
    assertThat(changes(next.join().next(), 10).documents()).isEmpty();
  }

  @Test
  void awaitChanges_replicaCloses_fails() {
    CompletableFuture<Changes> next =
        one.replica().awaitChanges(OneReplica.ID, Position.START, 10).toCompletableFuture();
    one.await(one.replica().closeAsync());

    assertThatThrownBy(next::join).hasCauseInstanceOf(ReplicaClosedException.class);
  }

  @Test
  void changes_badArguments_areNamed() {
    assertThatThrownBy(() -> changes(Position.START, 0)).hasMessageContaining("got 0");
    assertThatThrownBy(() -> one.await(one.replica().awaitChanges(OneReplica.ID, position, -1)))
        .hasMessageContaining("got -1");
    one.await(one.replica().leave(OneReplica.ID));
    assertThatThrownBy(() -> changes(Position.START, 1))
        .hasCauseInstanceOf(UnknownScopeException.class);
  }
}
