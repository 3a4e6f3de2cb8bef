package dev.pleach.replica;

import dev.pleach.crdt.DataType;
import dev.pleach.dag.DocumentName;
import dev.pleach.replica.internal.commit.LocalEdit;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One document and what it is made of; {@link Replica#document} gives it out. For any number of
 * threads; results complete as those of {@link Replica}.
 *
 * @param <V> what the document shows
 * @param <O> the ops that change it
 */
public final class DocumentHandle<V, O> {
  private final EngineExecutor lane;
  private final Engine engine;
  private final DocumentName name;
  private final DataType<?, V, O> type;

  DocumentHandle(EngineExecutor lane, Engine engine, DocumentName name, DataType<?, V, O> type) {
    this.lane = lane;
    this.engine = engine;
    this.name = name;
    this.type = type;
  }

  /** Returns the document's name, by which {@link Replica} pins it and tells its history. */
  public DocumentName name() {
    return name;
  }

  /**
   * Writes one op; completes when it is durable, with what the document then shows.
   *
   * @param edit called once, on the engine's lane, with what the document shows; returns the op.
   *     What it throws refuses the edit
   */
  public CompletionStage<V> edit(Function<V, O> edit) {
    return engine
        .submit(List.of(LocalEdit.of(name, type, edit)))
        .thenApply(results -> results.get(0));
  }

  /** Returns what the document shows; without any block here, that of no ops. */
  public CompletionStage<V> read() {
    return lane.call(() -> engine.read(name, type));
  }

  /**
   * Shows the document as it is now, and again after each durable change, whoever made it.
   *
   * @param watcher called on the engine's lane; must return soon
   */
  public CompletionStage<Subscription> watch(Consumer<V> watcher) {
    return lane.call(() -> engine.watch(name, type, watcher));
  }
}
