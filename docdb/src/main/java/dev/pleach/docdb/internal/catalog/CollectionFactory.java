package dev.pleach.docdb.internal.catalog;

import dev.pleach.docdb.internal.access.TransactionRunner;
import dev.pleach.docdb.internal.executor.EngineInvoker;
import dev.pleach.docdb.internal.store.CollectionScope;
import dev.pleach.docdb.internal.store.DatabaseSecrets;
import dev.pleach.docdb.internal.store.OpenResources;
import dev.pleach.docdb.internal.store.WriteRules;
import dev.pleach.docdb.internal.undo.UndoManagers;
import dev.pleach.port.Entropy;
import dev.pleach.port.Ticker;
import dev.pleach.port.WallClock;
import dev.pleach.replica.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Creates the collections of all databases of a node. Thread-safe. */
public final class CollectionFactory {
  private final Replica replica;
  private final EngineInvoker executor;
  private final Executor events;
  private final Entropy entropy;
  private final WallClock clock;
  private final Ticker ticker;
  private final WriteRules rules;
  private final TransactionRunner transactions;
  private final UndoManagers undoManagers;

  public CollectionFactory(
      Replica replica,
      EngineInvoker executor,
      Executor events,
      Entropy entropy,
      WallClock clock,
      Ticker ticker,
      WriteRules rules,
      TransactionRunner transactions,
      UndoManagers undoManagers) {
    this.replica = replica;
    this.executor = executor;
    this.events = events;
    this.entropy = entropy;
    this.clock = clock;
    this.ticker = ticker;
    this.rules = rules;
    this.transactions = transactions;
    this.undoManagers = undoManagers;
  }

  /** Creates a collection that is neither joined nor open yet. */
  LocalCollection create(OpenResources resources, DatabaseSecrets secrets, String name) {
    return create(resources, secrets, name, () -> CompletableFuture.completedFuture(null));
  }

  /** Like {@link #create}, for a collection of a catalogue that the application may write to. */
  LocalCollection createWritable(OpenResources resources, Catalogue catalogue, String name) {
    return create(
        resources, catalogue.secrets(), name, new RestoreRepeater(executor, catalogue, name));
  }

  private LocalCollection create(
      OpenResources resources,
      DatabaseSecrets secrets,
      String name,
      Supplier<CompletionStage<?>> beforeWrite) {
    CollectionScope scope = new CollectionScope(replica, executor, resources, rules, secrets, name);
    return new LocalCollection(
        scope,
        resources,
        replica,
        executor,
        entropy,
        clock,
        ticker,
        events,
        transactions,
        undoManagers,
        beforeWrite);
  }

  long writeRuleVersion() {
    return rules.recordedVersion();
  }
}
