package dev.pleach.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.Value;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.BulkWriteOptions;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.DuplicateIdException;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.WriteModel;
import dev.pleach.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the calls and changes that happen while a large call creates its blocks. */
@Tag("long")
@Tag("extended")
class LargeCallTest {
  private static final int DOCUMENTS = 600;
  private static final Filter FIRST = Filter.eq("_id", "000");

  /** The calls that add 1 to the field "n" of all documents. */
  enum Call {
    UPDATE_MANY,
    TRANSACTION;

    CompletionStage<Object> start(Collection collection) {
      Update increment = Update.inc("n", 1);
      return this == UPDATE_MANY
          ? collection.updateManyAsync(Filter.all(), increment).thenApply(result -> result)
          : collection
              .bulkWriteAsync(
                  List.of(WriteModel.updateMany(Filter.all(), increment)),
                  BulkWriteOptions.atomic())
              .thenApply(result -> result);
    }
  }

  private static List<Document> documents() {
    return IntStream.range(0, DOCUMENTS)
        .mapToObj(number -> Document.of("_id", String.format("%03d", number), "n", 0))
        .toList();
  }

  private static Collection fill(Team team) {
    Collection items = team.database(team.ann).createCollection("items");
    items.insertMany(documents());
    return items;
  }

  /** Starts a call on another thread, and returns while the call creates its blocks. */
  private static <T> CompletableFuture<T> whenRunning(
      Team team, Supplier<CompletionStage<T>> start) {
    CompletableFuture<T> call = OtherThread.start(team.ann, start);
    while (team.network.await(team.ann.pleach().replica().status()).editsQueued() == 0) {
      assertThat(call).isNotDone();
    }
    team.collection(team.ann, "bank").updateOne(Filter.eq("_id", "x"), Update.inc("sum", 1));
    assertThat(call).as("the large call, after a write to another collection").isNotDone();
    return call;
  }

  private static long countWith(Collection items, int n) {
    return items.countDocuments(Filter.eq("n", n));
  }

  @ParameterizedTest
  @EnumSource
  void largeCall_isInvisibleUntilItsEnd(Call call) {
    try (Team team = new Team(false)) {
      Collection items = fill(team);
      CompletableFuture<?> running = whenRunning(team, () -> call.start(items));

      var state = team.network.await(team.ann.pleach().replica().read(items.documentId("000")));
      assertThat(state.orElseThrow().get(dev.pleach.crdt.Path.of("n"))).contains(Value.of(0));
      assertThat(countWith(items, 0)).isEqualTo(DOCUMENTS);
      assertThat(running).isNotDone();

      team.network.await(running);
      assertThat(countWith(items, 1)).isEqualTo(DOCUMENTS);
    }
  }

  @ParameterizedTest
  @EnumSource
  void largeCall_onUncachedDocuments_notifiesWatchesOfBothStates(Call call) {
    try (Team team = new Team(false)) {
      Collection items = fill(team);
      List<ChangeEvent> events = new ArrayList<>();
      var _ = items.watch(events::add);
      team.network.settle();

      team.network.await(call.start(items));
      team.network.settle();

      assertThat(events)
          .hasSize(DOCUMENTS)
          .allMatch(event -> event.before().orElseThrow().int64("n").orElseThrow() == 0)
          .allMatch(event -> event.after().orElseThrow().int64("n").orElseThrow() == 1);
    }
  }

  @Test
  void updateMany_uncachedDocuments_leavesTheCacheUnchanged() {
    try (Team team = new Team(false)) {
      Collection items = fill(team);
      Replica replica = team.ann.pleach().replica();
      int cached = team.network.await(replica.status()).documentsHot();

      items.updateMany(Filter.all(), Update.inc("n", 1));

      assertThat(countWith(items, 1)).isEqualTo(DOCUMENTS);
      assertThat(team.network.await(replica.status()).documentsHot()).isEqualTo(cached);
    }
  }

  @Test
  void transaction_editsEachUncachedDocumentTwice_appliesBothEdits() {
    try (Team team = new Team(false)) {
      Collection items = fill(team);
      WriteModel increment = WriteModel.updateMany(Filter.all(), Update.inc("n", 1));

      items.bulkWrite(List.of(increment, increment), BulkWriteOptions.atomic());

      assertThat(countWith(items, 2)).isEqualTo(DOCUMENTS);
    }
  }

  @ParameterizedTest
  @EnumSource
  void writeToSameCollection_runsAfterTheLargeCall(Call call) {
    try (Team team = new Team(false)) {
      Collection items = fill(team);
      CompletableFuture<?> running = whenRunning(team, () -> call.start(items));

      items.updateOne(FIRST, Update.mul("n", 10));

      assertThat(running).isCompleted();
      assertThat(countWith(items, 10)).isOne();
    }
  }

  @ParameterizedTest
  @EnumSource
  void erasureDuringLargeCall_staysErased_andOtherDocumentsChangeOnce(Call call) {
    try (Team team = new Team(true)) {
      Collection items = fill(team);
      UndoManager undo = team.database(team.ann).undoManager();
      CompletableFuture<?> running = whenRunning(team, () -> call.start(items));

      items.eraseById("000");
      assertThat(running).isNotDone();
      team.network.await(running);

      assertThat(items.findById("000")).isEmpty();
      assertThat(countWith(items, 1)).isEqualTo(DOCUMENTS - 1);
      undo.undo();
      assertThat(countWith(items, 0)).isEqualTo(DOCUMENTS - 1);
    }
  }

  @ParameterizedTest
  @EnumSource
  void changesOfPeersAndMembersDuringLargeCall_allTakeEffect(Call call) {
    try (Team team = new Team(true)) {
      Collection items = fill(team);
      TestDevice bob = team.join("bob");
      team.network.setFrameDelay(Duration.ZERO, Duration.ZERO);
      team.network.heal();
      team.network.settle();

      CompletableFuture<?> running = whenRunning(team, () -> call.start(items));
      team.collection(bob, "items").updateOne(FIRST, Update.inc("n", 10));
      while (countWith(items, 10) == 0) {
        team.network.await(team.ann.pleach().replica().status());
        assertThat(running).isNotDone();
      }
      team.network.await(running);
      assertThat(countWith(items, 11)).isOne();

      running = whenRunning(team, () -> call.start(items));
      team.database(team.ann).members().invite(InviteTerms.of(Role.READ));
      team.network.await(running);

      team.network.settle();
      team.network.assertConverged();
      assertThat(countWith(team.collection(bob, "items"), 12)).isOne();
      assertThat(countWith(team.collection(bob, "items"), 2)).isEqualTo(DOCUMENTS - 1);
    }
  }

  @Test
  void insertMany_lastDocumentExists_leavesNoDocument() {
    try (Team team = new Team(false)) {
      Collection till = team.collection(team.ann, "till");
      List<Document> all = new ArrayList<>(documents());
      all.add(Document.of("_id", "x"));

      assertThatThrownBy(() -> till.insertMany(all)).isInstanceOf(DuplicateIdException.class);

      assertThat(till.countDocuments()).isOne();
      till.insertMany(documents());
      assertThat(till.countDocuments()).isEqualTo(DOCUMENTS + 1);
    }
  }

  @Test
  void close_waitsForLargeCall() {
    try (Team team = new Team(false)) {
      Collection till = team.collection(team.ann, "till");
      CompletableFuture<?> running = whenRunning(team, () -> till.insertManyAsync(documents()));

      team.ann.restart();

      assertThat(running).isCompleted();
      assertThat(team.collection(team.ann, "till").countDocuments()).isEqualTo(DOCUMENTS + 1);
    }
  }
}
