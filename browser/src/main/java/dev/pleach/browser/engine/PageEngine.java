package dev.pleach.browser.engine;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Json;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Scheduler;
import dev.pleach.port.support.internal.Stages;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Dispatches the calls of web pages to a Pleach peer, and sends the events that the pages have
 * subscribed to. Must be called from one thread. This class also runs on a JVM.
 */
public final class PageEngine implements AutoCloseable {
  private final Pleach pleach;
  private final Map<String, CallHandler> calls = new HashMap<>();
  private final Map<String, CallHandler.Async> asyncCalls = new HashMap<>();
  private final Map<String, CallHandler.Delayed> delayedCalls;
  private final Scheduler executor;
  private final CollectionOpener collectionOpener;
  private final ErasingCalls erasing;
  private final CallDeduplicator deduplicator;
  private final CallLeases leases;
  private final CallQueue queue;

  /** Receives the result of a call. */
  @FunctionalInterface
  public interface ResultCallback {
    /**
     * Receives the result or the failure. Called once for each call.
     *
     * @param answer the result as JSON, or an empty string if the call failed
     * @param failure the kind of failure, or an empty string if the call succeeded
     * @param message a human-readable description of the failure
     */
    void accept(String answer, String failure, String message);
  }

  /**
   * Opens a peer.
   *
   * @param executor runs deferred tasks, such as sending events, one at a time
   * @param events receives the name of an observation and its event as JSON
   */
  public PageEngine(PleachOptions options, Scheduler executor, BiConsumer<String, String> events) {
    this.pleach = Pleach.open(options);
    this.executor = executor;
    ObservationRegistry observations = new ObservationRegistry(executor, events);
    InviteLinks links = new InviteLinks(pleach, options.transports());
    PendingRecoveries recoveries = new PendingRecoveries(pleach.replica(), observations);
    DatabaseCalls databases = new DatabaseCalls(pleach, links, recoveries);
    erasing = new ErasingCalls(pleach, options.store(), executor, databases::collection);
    DocumentCalls documents = new DocumentCalls(databases::collection);
    AttachmentCalls attachments = new AttachmentCalls(pleach.attachments(), observations);
    collectionOpener = new CollectionOpener(databases::open, observations::runLater);
    leases = new CallLeases(pleach.replica().internal().partialSync());
    queue = new CallQueue(leases, new CallTargets(databases::collection), observations::runLater);
    TextCalls texts =
        new TextCalls(databases, observations, pleach.replica().internal().partialSync());
    calls.putAll(databases.handlers());
    calls.putAll(new PrivateDatabaseCalls(pleach, databases, links).handlers());
    calls.putAll(new MemberCalls(databases::database, observations, links).handlers());
    calls.putAll(new AccountCalls(pleach, databases, observations, recoveries).handlers());
    calls.putAll(new QueryCalls(databases::collection, observations).handlers());
    calls.putAll(documents.handlers());
    calls.putAll(new HistoryCalls(databases::collection).handlers());
    calls.putAll(texts.handlers());
    calls.putAll(erasing.handlers());
    calls.putAll(new RuleCalls(databases::database).handlers());
    calls.putAll(new SchemaVersionCalls(databases, observations).handlers());
    calls.putAll(attachments.handlers());
    calls.putAll(new TopicCalls(databases::database, observations).handlers());
    SyncCalls sync = new SyncCalls(pleach, databases, observations);
    SubscriptionCalls subscriptions =
        new SubscriptionCalls(pleach, databases, observations::runLater, texts::renewLeases);
    calls.putAll(sync.handlers());
    calls.putAll(subscriptions.handlers());
    calls.putAll(new TransactionCalls(databases, observations).handlers());
    calls.putAll(new UndoCalls(databases, observations, leases).handlers());
    calls.putAll(new BackupCalls(pleach, databases, observations).handlers());
    calls.putAll(new InspectorCalls(pleach).handlers());
    deduplicator = new CallDeduplicator(options.store());
    calls.putAll(deduplicator.handlers());
    calls.put("stopObserving", observations::stop);
    delayedCalls = new RevocationCalls(databases::database, recoveries).handlers();
    asyncCalls.putAll(databases.asyncHandlers());
    asyncCalls.putAll(sync.asyncHandlers());
    asyncCalls.putAll(subscriptions.asyncHandlers());
    asyncCalls.putAll(documents.asyncHandlers());
    asyncCalls.putAll(attachments.asyncHandlers());
    asyncCalls.putAll(erasing.asyncHandlers());
  }

  /**
   * Runs a call. The result is delivered immediately, unless it depends on other peers.
   *
   * @param arguments a JSON object
   */
  public void call(String name, String arguments, ResultCallback answer) {
    try {
      Arguments in = new Arguments(Document.parse(arguments));
      if (deduplicator.replay(in, answer)) {
        return;
      }
      CallHandler.Delayed delayed = delayedCalls.get(name);
      boolean isAsync = asyncCalls.containsKey(name);
      Runnable work =
          delayed == null
              ? () -> deduplicator.run(in, isAsync, answer, result -> call(name, in, result))
              : () -> deduplicator.runWithoutReceipt(() -> prepare(delayed, in, answer));
      Runnable call = () -> queue.submit(new CallQueue.Call(name, in, work, e -> fail(answer, e)));
      collectionOpener.run(name, in, call);
    } catch (RuntimeException | Error e) {
      fail(answer, e);
    }
  }

  /** A call that needs no wait makes its write at once, and so keeps its place among the calls. */
  private void prepare(CallHandler.Delayed handler, Arguments in, ResultCallback answer) {
    try {
      CompletableFuture<CallHandler> write = handler.prepare(in).toCompletableFuture();
      if (write.isDone()) {
        finish(write.join(), in, answer);
      } else {
        Stages.onResult(write, ready -> executor.run(() -> finish(ready, in, answer)));
      }
    } catch (RuntimeException | Error e) {
      fail(answer, e);
    }
  }

  private void finish(CallHandler write, Arguments in, ResultCallback answer) {
    try {
      deduplicator.run(in, false, answer, result -> respond(write, in, result));
    } catch (RuntimeException | Error e) {
      fail(answer, e);
    }
  }

  private static void respond(CallHandler handler, Arguments in, ResultCallback answer) {
    try {
      answer.accept(Json.write(handler.handle(in)), "", "");
    } catch (RuntimeException | Error e) {
      fail(answer, e);
    }
  }

  private void call(String name, Arguments in, ResultCallback answer) {
    try {
      CallHandler.Async asyncHandler = asyncCalls.get(name);
      if (asyncHandler == null) {
        answer.accept(Json.write(handlerFor(name).handle(in)), "", "");
        return;
      }
      Stages.ignore(
          asyncHandler
              .handle(in)
              .thenAccept(value -> answer.accept(Json.write(value), "", ""))
              .exceptionally(
                  thrown -> {
                    fail(answer, thrown);
                    return null;
                  }));
    } catch (CallLeases.MissingLeaseException e) {
      throw e; // The queue repeats the call.
    } catch (RuntimeException | Error e) {
      fail(answer, e);
    }
  }

  /** Returns the leases of the current call. */
  public CallLeases leases() {
    return leases;
  }

  private CallHandler handlerFor(String name) {
    return Optional.ofNullable(calls.get(name))
        .orElseThrow(() -> new IllegalArgumentException("there is no call '" + name + "'"));
  }

  private static void fail(ResultCallback answer, Throwable thrown) {
    Failure failure = Failure.of(thrown);
    answer.accept("", failure.kind(), failure.message());
  }

  @Override
  public void close() {
    erasing.close();
    pleach.close();
  }
}
