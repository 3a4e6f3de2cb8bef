package dev.pleach.replica;

import dev.pleach.crdt.DataType;
import dev.pleach.dag.DocumentName;
import dev.pleach.replica.internal.kernel.commit.LocalCommitQueue;
import dev.pleach.replica.internal.kernel.commit.LocalEdit;
import dev.pleach.replica.internal.kernel.read.DocumentReader;
import dev.pleach.replica.internal.kernel.read.DocumentWatches;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Edits, reads and watches one document of a given {@link DataType}. Obtain an instance from {@link
 * Replica#document}.
 *
 * <p>Thread-safe. Results complete on the engine thread.
 *
 * @param <V> the type of the document's value
 * @param <O> the type of the ops that change the document
 */
public final class DocumentHandle<V, O> {
  private final EngineExecutor executor;
  private final LocalCommitQueue commits;
  private final DocumentReader reader;
  private final DocumentWatches watches;
  private final DocumentName name;
  private final DataType<?, V, O> type;

  DocumentHandle(
      EngineExecutor executor,
      LocalCommitQueue commits,
      DocumentReader reader,
      DocumentWatches watches,
      DocumentName name,
      DataType<?, V, O> type) {
    this.executor = executor;
    this.commits = commits;
    this.reader = reader;
    this.watches = watches;
    this.name = name;
    this.type = type;
  }

  /**
   * Returns the document's name, for methods of {@link Replica} that pin the document or return its
   * history.
   */
  public DocumentName name() {
    return name;
  }

  /**
   * Writes one op. Completes with the document's new value when the op is durable.
   *
   * @param edit receives the current value and returns the op. Called once, on the engine thread.
   *     An exception fails the edit
   */
  public CompletionStage<V> edit(Function<V, O> edit) {
    return commits
        .submit(List.of(LocalEdit.of(name, type, edit)))
        .thenApply(results -> results.get(0));
  }

  /**
   * Returns the document's value. If no block of the document is stored, returns the data type's
   * initial value.
   */
  public CompletionStage<V> read() {
    return executor.call(() -> reader.read(name, type));
  }

  /**
   * Calls a watcher with the current value, and again after each durable local or remote change.
   *
   * @param watcher called on the engine thread; must return quickly
   */
  public CompletionStage<Subscription> watch(Consumer<V> watcher) {
    return executor.call(() -> watches.watch(name, type, watcher));
  }
}
