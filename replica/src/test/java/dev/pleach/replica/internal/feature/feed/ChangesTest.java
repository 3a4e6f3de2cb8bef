package dev.pleach.replica.internal.feature.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.Batch;
import dev.pleach.port.IndexRow;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.Changes;
import dev.pleach.replica.Histories;
import dev.pleach.replica.Position;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaClosedException;
import dev.pleach.replica.StandaloneReplica;
import dev.pleach.replica.UnknownScopeException;
import dev.pleach.replica.internal.kernel.store.StoreFormat;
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
  private final StandaloneReplica device = new StandaloneReplica(store);

  private static List<DocumentId> ids(String... names) {
    return Stream.of(names).map(name -> Histories.name(name).documentId()).toList();
  }

  private Changes changes(Position after, int max) {
    return device.await(device.replica().changes(StandaloneReplica.ID, after, max));
  }

  /** Reads all remaining changes, and advances the {@code position} field. */
  private List<DocumentId> readRemaining(int max) {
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
  void changes_fromStart_returnsAllDocumentsThenChangedOnesInOrder() {
    for (String name : List.of("a", "b", "c", "d", "e")) {
      device.set(name, "n", "1");
    }

    assertThat(readRemaining(2)).containsExactlyInAnyOrderElementsOf(ids("a", "b", "c", "d", "e"));
    assertThat(readRemaining(2)).isEmpty();

    device.set("d", "n", "2");
    device.set("b", "n", "2");
    device.set("c", "n", "2");
    device.set("b", "n", "3");

    assertThat(readRemaining(2)).isEqualTo(ids("d", "c", "b"));
  }

  private <T> T await(CompletionStage<T> stage) {
    return device.await(stage);
  }

  /** Follows the change feed. docs/how-to/extend/database.md quotes this code. */
  private void follow(Replica replica, ScopeId scope, Map<DocumentId, String> search) {
    Position position =
        await(replica.state("search/position")).map(Position::of).orElse(Position.START);
    Changes changes = await(replica.changes(scope, position, 100));
    while (!changes.documents().isEmpty()) {
      for (DocumentId document : changes.documents()) {
        await(replica.read(document)) // An erased document has no state.
            .ifPresentOrElse(
                state -> search.put(document, state.toValue().toString()),
                () -> search.remove(document));
      }
      position = changes.next();
      await(replica.putState(StateRecord.put("search/position", position.bytes())));
      changes = await(replica.changes(scope, position, 100));
    }
  }

  @Test
  void changes_readerStoresItsPosition_receivesAllChanges() {
    Map<DocumentId, String> search = new HashMap<>();
    List.of("a", "b", "c").forEach(name -> device.set(name, "n", "1"));
    follow(device.replica(), StandaloneReplica.ID, search);
    device.set("b", "n", "second");
    device.crash();
    device.set("d", "n", "1");
    follow(device.replica(), StandaloneReplica.ID, search);

    assertThat(search).hasSize(4);
    assertThat(search.get(Histories.name("b").documentId())).contains("second");
  }

  @Test
  void changes_documentChangesDuringInitialRead_returnsDocumentAgain() {
    List.of("a", "b", "c").forEach(name -> device.set(name, "n", "1"));

    Changes first = changes(Position.START, 3);
    device.set("a", "n", "2");

    assertThat(first.documents()).hasSize(3);
    assertThat(changes(first.next(), 3).documents()).isEqualTo(ids("a"));
  }

  @Test
  void changes_afterCrash_resumesFromSerializedPosition() {
    List.of("a", "b", "c").forEach(name -> device.set(name, "n", "1"));
    readRemaining(10);
    byte[] savedPosition = position.bytes();
    device.set("b", "n", "2");

    device.crash();

    position = Position.of(savedPosition);
    assertThat(readRemaining(10)).isEqualTo(ids("b"));
  }

  /**
   * Simulates an earlier release, which does not record changed documents and writes the commit
   * sequence number as 8 bytes.
   */
  @Test
  void changes_earlierReleaseWroteToStore_restartsFromBeginning() {
    List.of("a", "b").forEach(name -> device.set(name, "n", "1"));
    readRemaining(10);
    byte[] time = store.indexes().get("time", new byte[] {0}).orElseThrow();
    IndexRow former = IndexRow.put("time", new byte[] {0}, Arrays.copyOf(time, Long.BYTES));
    device.set("b", "n", "2");
    byte[] later = store.indexes().get("time", new byte[] {0}).orElseThrow();
    assertThat(later).isNotEqualTo(time);
    store.commit(
        new Batch(
            List.of(),
            List.of(),
            List.of(IndexRow.put("time", former.key(), Arrays.copyOf(later, Long.BYTES))),
            List.of(StateRecord.delete(StoreFormat.RECORD))));
    device.crash();

    assertThat(readRemaining(10)).containsExactlyInAnyOrderElementsOf(ids("a", "b"));
    assertThat(readRemaining(10)).isEmpty();
    device.set("a", "n", "3");
    assertThat(readRemaining(10)).isEqualTo(ids("a"));
  }

  @Test
  void changes_positionIsAheadOfRestoredStore_restartsFromBeginning() {
    StandaloneReplica other = new StandaloneReplica(InMemStore.create());
    List.of("a", "b", "c").forEach(name -> other.set(name, "n", "1"));
    Position ahead =
        other.await(other.replica().changes(StandaloneReplica.ID, Position.START, 10)).next();
    device.set("a", "n", "1");

    assertThat(changes(ahead, 10).documents()).isEqualTo(ids("a"));
  }

  @Test
  void awaitChanges_nothingChanged_waitsForNextChange() {
    device.set("a", "n", "1");
    readRemaining(10);

    CompletableFuture<Changes> next =
        device.replica().awaitChanges(StandaloneReplica.ID, position, 10).toCompletableFuture();
    device.scheduler().runUntilIdle();
    assertThat(next).isNotDone();
    device.set("b", "n", "1");

    assertThat(next.join().documents()).isEqualTo(ids("b"));
    assertThat(changes(next.join().next(), 10).documents()).isEmpty();
  }

  @Test
  void awaitChanges_replicaCloses_fails() {
    CompletableFuture<Changes> next =
        device
            .replica()
            .awaitChanges(StandaloneReplica.ID, Position.START, 10)
            .toCompletableFuture();
    device.await(device.replica().closeAsync());

    assertThatThrownBy(next::join).hasCauseInstanceOf(ReplicaClosedException.class);
  }

  @Test
  void changes_invalidArguments_failsAndReportsArgument() {
    assertThatThrownBy(() -> changes(Position.START, 0)).hasMessageContaining("got 0");
    assertThatThrownBy(
            () -> device.await(device.replica().awaitChanges(StandaloneReplica.ID, position, -1)))
        .hasMessageContaining("got -1");
    device.await(device.replica().leave(StandaloneReplica.ID));
    assertThatThrownBy(() -> changes(Position.START, 1))
        .hasCauseInstanceOf(UnknownScopeException.class);
  }

  @Test
  void changes_documentIsErased_readerRemovesTheDocument() {
    Map<DocumentId, String> search = new HashMap<>();
    List.of("a", "b").forEach(name -> device.set(name, "n", "1"));
    follow(device.replica(), StandaloneReplica.ID, search);
    await(
        device
            .replica()
            .erasures()
            .erase(StandaloneReplica.ID, StandaloneReplica.SCOPE, List.of(Histories.name("a"))));
    follow(device.replica(), StandaloneReplica.ID, search);

    assertThat(search).containsKey(ids("b").get(0)).doesNotContainKey(ids("a").get(0));
  }
}
