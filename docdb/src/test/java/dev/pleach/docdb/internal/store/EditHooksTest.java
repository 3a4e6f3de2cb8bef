package dev.pleach.docdb.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Store;
import dev.pleach.replica.DocumentEdit;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests when the hooks of {@link EditHooks} run, and how a failing hook affects a request or a
 * transaction.
 */
class EditHooksTest {
  private static final Path FIELD = Path.of("n");

  private final Store store = InMemStore.create();
  private final Pleach pleach =
      Pleach.open(
          PleachOptions.builder(store, InMemKeyStore.create(SystemPorts.entropy())).build());
  private final Database database = ApiBridge.createDatabase(pleach);
  private final Collection notes = database.createCollection("notes");
  private final DocumentName name = database.scope("notes").document("a");

  @BeforeEach
  void insert() {
    notes.insertOne(Document.of("_id", "a", "n", 0));
  }

  @AfterEach
  void close() {
    pleach.close();
    store.close();
  }

  private DocumentEdit set(long value) {
    return new DocumentEdit(name, (editor, current) -> editor.set(FIELD, Value.of(value)));
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void afterHook_severalEdits_seesResultOfItsOwnEdit() {
    List<Value> seen = new CopyOnWriteArrayList<>();
    DocumentEdit.Edit hook = (editor, after) -> seen.add(after.get(FIELD).orElseThrow());

    join(
        pleach
            .replica()
            .edit(List.of(EditHooks.after(set(1), hook), EditHooks.after(set(2), hook))));

    assertThat(seen).containsExactly(Value.of(1L), Value.of(2L));
  }

  @Test
  void afterHook_writes_failsRequest() {
    List<DocumentEdit> edits = List.of(EditHooks.after(set(1), set(2).edit()));

    assertThatThrownBy(() -> join(pleach.replica().edit(edits)))
        .hasCauseInstanceOf(IllegalStateException.class);
    assertThat(notes.findById("a")).contains(Document.of("_id", "a", "n", 0));
  }

  @Test
  void afterAllHook_throwsDuringTransactionCommit_causesConflict() {
    AtomicInteger runs = new AtomicInteger();
    Runnable failsLater =
        () -> {
          if (runs.incrementAndGet() > 1) {
            throw new IllegalStateException("invalid");
          }
        };
    var transaction = pleach.replica().transaction();

    assertThat(join(transaction.edit(EditHooks.afterAll(List.of(set(1), set(2)), failsLater))))
        .hasSize(2);
    assertThat(join(transaction.commit(() -> true))).isEmpty();
    assertThat(notes.findById("a")).contains(Document.of("_id", "a", "n", 0));
  }
}
