package dev.pleach.docdb.internal.executor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.UndoManager;
import dev.pleach.docdb.Update;
import dev.pleach.docdb.UpdateOptions;
import dev.pleach.port.Scheduler;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that an interrupted call either has no effect or returns its result. */
class InterruptTest {
  private static final Filter A = Filter.eq("_id", "a");

  private final InterruptingScheduler scheduler = new InterruptingScheduler();
  private final Pleach pleach =
      Pleach.open(
          PleachOptions.builder(InMemStore.create(), InMemKeyStore.create())
              .scheduler(scheduler)
              .build());
  private final Database database = ApiBridge.createDatabase(pleach);
  private final Collection stock = database.createCollection("stock");
  private final UndoManager undo = database.undoManager();

  /** Interrupts the thread of the test at a chosen wait for the engine. */
  private static final class InterruptingScheduler implements Scheduler {
    private final Scheduler inner = Scheduler.onOwnThread("engine", Throwable::printStackTrace);
    private final Thread caller = Thread.currentThread();
    private int waitsUntilInterrupt = -1;

    @Override
    public void run(Runnable task) {
      inner.run(task);
    }

    @Override
    public Cancellation runAfter(Duration delay, Runnable task) {
      return inner.runAfter(delay, task);
    }

    @Override
    public boolean await(CompletableFuture<?> future, Duration timeout)
        throws InterruptedException {
      if (Thread.currentThread().equals(caller) && waitsUntilInterrupt-- == 0) {
        throw new InterruptedException();
      }
      return inner.await(future, timeout);
    }
  }

  @AfterEach
  void close() {
    var _ = Thread.interrupted();
    scheduler.waitsUntilInterrupt = -1;
    pleach.close();
  }

  static Stream<Named<Consumer<InterruptTest>>> writes() {
    return Stream.of(
        Named.of("update", test -> test.stock.updateOne(A, Update.inc("n", 1))),
        Named.of("undo", test -> test.undo.undo()),
        Named.of("erase", test -> test.stock.erase(A)),
        Named.of(
            "transaction",
            test ->
                test.database.runInTransaction(
                    tx -> {
                      tx.collection("stock").updateOne(A, Update.inc("n", 1));
                      tx.collection("stock").insertOne(Document.of("n", 1));
                    })));
  }

  @ParameterizedTest
  @MethodSource("writes")
  void write_interruptedAtEachWait_throwsOnlyIfNothingChanged(Consumer<InterruptTest> write) {
    for (int wait = 0; scheduler.waitsUntilInterrupt < 0; wait++) {
      stock.updateOne(A, Update.inc("n", 5), UpdateOptions.upsert());
      var before = stock.find().toList();
      scheduler.waitsUntilInterrupt = wait;
      boolean hasReturned = false;
      try {
        write.accept(this);
        hasReturned = true;
      } catch (IllegalStateException e) {
        assertThat(e).hasMessageContaining("interrupt");
      }
      int waitsLeft = scheduler.waitsUntilInterrupt;
      assertThat(Thread.interrupted()).as("the interrupt status").isEqualTo(waitsLeft < 0);

      scheduler.waitsUntilInterrupt = -1;
      stock.createIndex(Index.ascending("n")); // Waits for any work that the call has left behind.
      assertThat(!stock.find().toList().equals(before)).as("wait %d", wait).isEqualTo(hasReturned);
      scheduler.waitsUntilInterrupt = waitsLeft;
    }
  }

  @ParameterizedTest
  @MethodSource("writes")
  void write_threadAlreadyInterrupted_isRefused(Consumer<InterruptTest> write) {
    stock.updateOne(A, Update.inc("n", 5), UpdateOptions.upsert());
    var before = stock.find().toList();
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> write.accept(this)).hasMessageContaining("interrupted");
    assertThat(Thread.interrupted()).isTrue();
    assertThat(stock.find().toList()).isEqualTo(before);
    assertThat(undo.canUndo()).isTrue();
  }

  @Test
  void backup_interrupted_namesTheInterrupt() {
    scheduler.waitsUntilInterrupt = 0;
    assertThatThrownBy(
            () -> database.backup(OutputStream.nullOutputStream(), BackupOptions.defaults()))
        .hasMessageContaining("interrupted");
  }
}
