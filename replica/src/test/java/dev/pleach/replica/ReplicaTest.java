package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentSnapshot;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Frontier;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.port.Batch;
import dev.pleach.port.HeadMove;
import dev.pleach.port.IndexRow;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Scheduler;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.StoreCheck;
import dev.pleach.replica.internal.StoredMarks;
import dev.pleach.replica.internal.kernel.store.DocumentRows;
import dev.pleach.replica.internal.kernel.store.LogicalStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/**
 * Tests a single {@link Replica} without peers, on a scheduler whose tasks the test runs manually.
 */
class ReplicaTest {
  private static final Path COUNT = Path.of("count");
  private static final Value LIST = Value.of(List.of(Value.of(1), Value.of("two"), Value.NULL));

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final Scheduler scheduler =
      new Scheduler() {
        @Override
        public void run(Runnable task) {
          tasks.add(task);
        }

        @Override
        public Cancellation runAfter(Duration delay, Runnable task) {
          return () -> {};
        }
      };
  private final Store store = InMemStore.create();
  private final KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
  private Replica replica = open();

  private Replica open() {
    return open(ReplicaOptions.defaults());
  }

  private Replica open(ReplicaOptions options) {
    return Replica.open(
        new ReplicaPorts(
            store,
            keys,
            scheduler,
            () -> 0, // No read appears slow, even on a busy machine.
            SystemPorts.wallClock(),
            SystemPorts.entropy(),
            List.of()),
        options);
  }

  /** Reopens the replica with a cache capacity of one document. */
  private void reopenWithCacheOfOneDocument() {
    await(replica.closeAsync());
    replica = open(LowMemoryOptions.options());
    runUntilIdle();
  }

  private static DocumentName otherDocument() {
    return Histories.name("other");
  }

  private static DocumentEdit incrementEdit(DocumentName name) {
    return new DocumentEdit(name, (editor, now) -> editor.addToCounter(COUNT, 1));
  }

  private static String format(DocumentSnapshot state) {
    return state.toValue().toString().replaceAll("Int.big=(\\d+).", "$1");
  }

  private void assertStoreIsValid() {
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  private <T> T await(CompletionStage<T> stage) {
    runUntilIdle();
    return stage.toCompletableFuture().join();
  }

  private void runUntilIdle() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private void join() {
    await(replica.join(ScopeMembership.open(Histories.SECRET)));
  }

  private Value read() {
    return await(replica.read(Histories.NAME.documentId())).orElseThrow().toValue();
  }

  @Test
  void edit_isDurableAndReadAfterRestart() {
    join();
    await(
        replica.edit(
            Histories.NAME, (editor, now) -> editor.set(Path.of("title"), Value.of("hedge"))));
    await(replica.closeAsync());

    replica = open();
    runUntilIdle();

    assertThat(read().toString()).contains("hedge");
    assertThat(await(replica.scopes())).hasSize(1);
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  /**
   * An edit is merged in memory without decoding its blocks. The result must equal the state that
   * the stored blocks produce.
   */
  @Test
  void edit_everyKindOfOp_givesSameStateAfterRestart() {
    join();
    Path list = Path.of("list");
    Path text = Path.of("text");
    List<DocumentEdit.Edit> edits =
        List.of(
            (editor, now) -> editor.set(Path.of("whole"), Value.of(2.0)).set(list, LIST),
            (editor, now) -> editor.set(list.index(1), Value.of(-0.0)).removeAt(list, 0, 1),
            (editor, now) -> editor.set(Path.of("map"), Value.of(Map.of("k", LIST))),
            (editor, now) ->
                editor.make(text, ContainerType.TEXT).insertText(text, 0, "h\u00e9dg\ud83c\udf33"),
            (editor, now) -> editor.deleteText(text, 1, 2).insertText(text, 3, "!"),
            (editor, now) -> editor.increment(Path.of("n"), Value.of(1.5)).addToCounter(COUNT, -3),
            (editor, now) -> editor.addToSet(Path.of("set"), LIST).unset(Path.of("map")));
    edits.forEach(edit -> await(replica.edit(Histories.NAME, edit)));
    byte[] beforeRestart =
        await(replica.read(Histories.NAME.documentId())).orElseThrow().canonicalBytes();
    await(replica.closeAsync());

    replica = open();
    runUntilIdle();

    assertThat(await(replica.read(Histories.NAME.documentId())).orElseThrow().canonicalBytes())
        .isEqualTo(beforeRestart);
  }

  @Test
  void edit_throwsError_isRolledBackWithoutAffectingOtherEdits() {
    join();
    await(replica.edit(List.of(incrementEdit(Histories.NAME))));
    CompletionStage<?> before = replica.edit(List.of(incrementEdit(Histories.NAME)));
    CompletionStage<?> broken =
        replica.edit(
            List.of(
                incrementEdit(Histories.NAME),
                new DocumentEdit(
                    Histories.NAME,
                    (editor, now) -> {
                      throw new OutOfMemoryError("injected failure");
                    })));
    CompletionStage<?> after = replica.edit(List.of(incrementEdit(Histories.NAME)));
    runUntilIdle();
    assertThat(before.toCompletableFuture()).isCompleted();
    assertThat(broken.toCompletableFuture()).isCompletedExceptionally();
    assertThat(after.toCompletableFuture()).isCompleted();
    assertThat(read()).isEqualTo(Value.of(Map.of("count", Value.of(3))));
    assertStoreIsValid();
  }

  @Test
  void errorOnEngineThread_closesReplicaAndLeavesStoreValid() {
    join();
    await(replica.edit(List.of(incrementEdit(Histories.NAME))));
    await(
        replica.subscribe(
            Histories.NAME.scope(),
            (id, state) -> {},
            change -> {
              throw new AssertionError("injected failure");
            }));
    CompletionStage<?> durable = replica.edit(List.of(incrementEdit(Histories.NAME)));
    assertThatThrownBy(this::runUntilIdle).isInstanceOf(AssertionError.class);
    CompletionStage<?> late = replica.read(Histories.NAME.documentId());
    runUntilIdle();
    assertThat(durable.toCompletableFuture()).isCompletedExceptionally();
    assertThat(late.toCompletableFuture()).isCompletedExceptionally();
    assertThat(replica.failure().toCompletableFuture())
        .isCompletedWithValueMatching(failure -> failure instanceof AssertionError);
    assertThatThrownBy(() -> await(replica.edit(List.of(incrementEdit(Histories.NAME)))))
        .hasRootCauseInstanceOf(ReplicaClosedException.class);
    assertStoreIsValid();
    replica = open();
    runUntilIdle();
    assertThat(read()).isEqualTo(Value.of(Map.of("count", Value.of(2))));
  }

  @Test
  void edit_alternatesBetweenEvictedDocuments_doesNotForkAuthorChain() {
    join();
    reopenWithCacheOfOneDocument();
    DocumentEdit first = incrementEdit(Histories.NAME);
    await(
        replica.edit(
            List.of(
                first,
                incrementEdit(otherDocument()),
                first,
                incrementEdit(otherDocument()),
                first)));
    assertThat(read()).isEqualTo(Value.of(Map.of("count", Value.of(3))));
    assertThat(await(replica.heads(otherDocument().documentId())).heads()).hasSize(1);
    assertStoreIsValid();
  }

  @Test
  void subscribe_documentIsNotCached_reportsPreviousState() {
    join();
    await(replica.edit(List.of(incrementEdit(Histories.NAME), incrementEdit(otherDocument()))));
    reopenWithCacheOfOneDocument();
    List<String> notifications = new ArrayList<>();
    await(
        replica.subscribe(
            Histories.NAME.scope(),
            (id, state) -> {},
            change ->
                notifications.add(format(change.before()) + " then " + format(change.after()))));
    await(
        replica.edit(
            List.of(
                incrementEdit(Histories.NAME),
                incrementEdit(otherDocument()),
                incrementEdit(Histories.NAME))));
    assertThat(notifications)
        .containsExactlyInAnyOrder("{count=1} then {count=3}", "{count=1} then {count=2}");
  }

  @Test
  void storeCheck_rowsAreMissing_reportsEachRow() {
    join();
    await(replica.edit(List.of(incrementEdit(Histories.NAME), incrementEdit(otherDocument()))));
    DocumentId document = Histories.NAME.documentId();
    DocumentRows rows = new DocumentRows(LogicalStore.of(store));
    DocumentRows.Entry entry = rows.entry(document).orElseThrow();
    IndexRow member = DocumentRows.putScopeDocument(Histories.NAME.scope(), document);

    // Deleting a logical row expands the document.
    LogicalStore.of(store)
        .commit(
            new Batch(
                List.of(),
                List.of(),
                List.of(IndexRow.delete(member.index(), member.key())),
                List.of()));
    assertCheckReports("is not listed in its scope");
    store.commit(new Batch(List.of(), List.of(), List.of(member), List.of()));
    assertStoreIsValid();

    IndexRow record = DocumentRows.putEntry(document, entry);
    store.commit(
        new Batch(
            List.of(),
            List.of(),
            List.of(IndexRow.delete(record.index(), record.key())),
            List.of()));
    assertCheckReports("has heads and no record");
    store.commit(new Batch(List.of(), List.of(), List.of(record), List.of()));
    assertStoreIsValid();

    Frontier heads = StoredMarks.logicalView(store).heads().heads(document);
    store.commit(
        new Batch(
            List.of(),
            List.of(new HeadMove(document, heads, Frontier.EMPTY)),
            List.of(),
            List.of()));
    assertCheckReports("is recorded and has no heads");
  }

  private void assertCheckReports(String finding) {
    assertThat(StoreCheck.run(store, blocks -> {}).findings())
        .anySatisfy(found -> assertThat(found).contains(finding));
  }

  @Test
  void edit_withoutOps_createsNoBlock() {
    join();
    EditResult result = await(replica.edit(Histories.NAME, (editor, now) -> {}));
    assertThat(result.commits()).isEmpty();
    assertThat(await(replica.documents(Histories.NAME.scope()))).isEmpty();
  }

  @Test
  void edit_severalQueued_shareBatchAndKeepOrder() {
    join();
    List<CompletionStage<EditResult>> stages = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      stages.add(
          replica.edit(
              Histories.NAME, (editor, now) -> editor.increment(Path.of("n"), Value.of(1))));
    }
    runUntilIdle();
    assertThat(stages).allSatisfy(stage -> assertThat(stage.toCompletableFuture()).isDone());
    assertThat(read()).isEqualTo(Value.of(Map.of("n", Value.of(100))));
    assertThat(await(replica.history(Histories.NAME.documentId()))).hasSize(100);
  }

  @Test
  void edit_severalDocuments_isAtomic() {
    join();
    await(replica.edit(Histories.NAME, (editor, now) -> editor.set(Path.of("a"), Value.of(1))));
    CompletionStage<List<EditResult>> failing =
        replica.edit(
            List.of(
                new DocumentEdit(
                    Histories.NAME, (editor, now) -> editor.set(Path.of("a"), Value.of(2))),
                new DocumentEdit(
                    Histories.name("other"),
                    (editor, now) -> {
                      throw new IllegalArgumentException("no");
                    })));
    runUntilIdle();
    assertThatThrownBy(() -> failing.toCompletableFuture().join())
        .hasCauseInstanceOf(IllegalArgumentException.class);
    assertThat(read()).isEqualTo(Value.of(Map.of("a", Value.of(1))));
    EditResult next =
        await(replica.edit(Histories.NAME, (editor, now) -> editor.set(Path.of("b"), Value.of(3))));
    assertThat(next.commits()).hasSize(1);
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void edit_scopeIsNotJoined_isRejected() {
    CompletionStage<EditResult> stage = replica.edit(Histories.NAME, (editor, now) -> {});
    runUntilIdle();
    assertThatThrownBy(() -> stage.toCompletableFuture().join())
        .hasCauseInstanceOf(UnknownScopeException.class);
  }

  @Test
  void subscribe_reportsStatesBeforeAndAfterChange() {
    join();
    await(replica.edit(Histories.NAME, (editor, now) -> editor.set(Path.of("a"), Value.of(1))));
    List<DocumentChange> changes = new ArrayList<>();
    List<Value> visited = new ArrayList<>();
    Subscription subscription =
        await(
            replica.subscribe(
                Histories.NAME.scope(),
                (document, state) -> visited.add(state.toValue()),
                changes::add));
    await(replica.edit(Histories.NAME, (editor, now) -> editor.set(Path.of("a"), Value.of(2))));
    subscription.close();
    runUntilIdle();
    await(replica.edit(Histories.NAME, (editor, now) -> editor.set(Path.of("a"), Value.of(3))));

    assertThat(visited).hasSize(1);
    assertThat(changes).hasSize(1);
    assertThat(changes.get(0).before().toValue().toString()).contains("1");
    assertThat(changes.get(0).after().toValue().toString()).contains("2");
    assertThat(changes.get(0).isLocal()).isTrue();
  }

  @Test
  void close_completesAcceptedEdits_andRejectsLaterEdits() {
    join();
    CompletionStage<EditResult> early =
        replica.edit(Histories.NAME, (editor, now) -> editor.set(Path.of("a"), Value.of(1)));
    CompletionStage<Void> closed = replica.closeAsync();
    runUntilIdle();
    assertThat(early.toCompletableFuture()).isCompleted();
    assertThat(closed.toCompletableFuture()).isCompleted();
    assertThatThrownBy(
            () -> replica.edit(Histories.NAME, (editor, now) -> {}).toCompletableFuture().join())
        .hasCauseInstanceOf(ReplicaClosedException.class);
  }

  private int cachedDocumentCount() {
    return await(replica.status()).documentsHot();
  }

  private void readAll(int documents) {
    for (int i = 0; i < documents; i++) {
      await(replica.read(Histories.name("d" + i).documentId()));
    }
  }

  @Test
  void pin_documentStaysCachedAcrossRestartsAndOtherReads() {
    join();
    for (int i = 0; i < 5; i++) {
      await(replica.edit(List.of(incrementEdit(Histories.name("d" + i)))));
    }
    DocumentName pinned = Histories.name("d0");
    await(replica.pin(pinned));
    reopenWithCacheOfOneDocument();
    assertThat(cachedDocumentCount()).as("the pinned document is loaded at startup").isEqualTo(1);
    readAll(5);
    runUntilIdle();
    await(replica.edit(List.of(incrementEdit(Histories.name("d4")))));
    assertThat(cachedDocumentCount())
        .as("the pinned document and the last used document")
        .isEqualTo(2);
    assertThat(await(replica.status()).pinned()).containsExactly(pinned.documentId());
    assertThat(await(replica.unpin(pinned.documentId()))).isTrue();
    assertThat(await(replica.unpin(pinned.documentId()))).isFalse();
    readAll(5);
    await(replica.edit(List.of(incrementEdit(Histories.name("d4")))));
    assertThat(cachedDocumentCount()).isEqualTo(1);
    assertThat(await(replica.status()).pinned()).isEmpty();
    assertStoreIsValid();
  }

  @Test
  void pin_missingDocument_requiresJoinedScopeAndCachesDocumentOnceItExists() {
    assertThatThrownBy(() -> await(replica.pin(Histories.NAME)))
        .hasCauseInstanceOf(UnknownScopeException.class);
    join();
    await(replica.pin(Histories.NAME));
    assertThat(cachedDocumentCount()).isZero();
    await(replica.edit(List.of(incrementEdit(Histories.NAME))));
    reopenWithCacheOfOneDocument();
    assertThat(cachedDocumentCount()).isEqualTo(1);
  }

  /** Earlier releases wrote such memberships, and then failed to open their store. */
  @Test
  void open_membershipHasUnknownPolicy_skipsOnlyThatMembership() {
    join();
    byte[] policy = DagCbor.encode(Value.of(Map.of("policy", Value.of("of tomorrow"))));
    Value value = Value.of(List.of(Value.of(Histories.SECRET.bytes()), Value.of(policy)));
    String name = "scope/" + Histories.SECRET.scopeId(policy).hex();
    store.commit(Batch.ofStates(List.of(StateRecord.put(name, DagCbor.encode(value)))));
    await(replica.closeAsync());

    replica = open();

    assertThat(await(replica.scopes())).containsExactly(Histories.NAME.scope());
    assertThat(store.states().get(name)).isPresent();
  }

  @Test
  void open_storeOfALaterFormat_isRefused() {
    join();
    await(replica.closeAsync());
    store.commit(Batch.ofStates(List.of(StateRecord.put("scope/format 9", new byte[] {9}))));

    assertThatThrownBy(() -> await(open().scopes()))
        .hasStackTraceContaining("format 9")
        .hasStackTraceContaining("use the release that wrote it");
  }

  @Test
  void membershipDocument_derivesNameFromKey() {
    join();
    DocumentName name = ScopeMembership.open(Histories.SECRET).document("hedge");
    await(replica.edit(name, (editor, now) -> editor.set(Path.of("n"), Value.of(1))));

    assertThat(await(replica.documents(name.scope()))).containsExactly(name.documentId());
    assertThat(name.idHash()).isEqualTo(Histories.SECRET.idHash(DagCbor.encode(Value.of("hedge"))));
  }
}
