package dev.pleach.browser.engine;

import dev.pleach.browser.store.Compactor;
import dev.pleach.browser.store.PageStore;
import dev.pleach.dag.Value;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.Scheduler;
import dev.pleach.port.Store;
import dev.pleach.replica.Retention;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Handles the calls that permanently erase documents, their history or attachments, and that
 * compact the store's files.
 */
final class ErasingCalls implements AutoCloseable {
  private final Pleach pleach;
  private final Function<Arguments, Collection> collections;

  /** The compactor, or empty for an in-memory store. */
  private final Optional<Compactor> compactor;

  ErasingCalls(
      Pleach pleach, Store store, Scheduler executor, Function<Arguments, Collection> collections) {
    this.pleach = pleach;
    this.collections = collections;
    compactor =
        store instanceof PageStore files
            ? Optional.of(new Compactor(files, executor, pleach.attachments()::collectAsync))
            : Optional.empty();
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "erase",
        this::erase,
        "deletedIds",
        in -> Value.of(collections.apply(in).deletedIds(in.document("filter"))),
        "eraseAttachment",
        this::eraseAttachment,
        "purgeHistory",
        this::purgeHistory,
        "retention",
        this::retention,
        "setRetention",
        this::setRetention,
        "removeRetention",
        this::removeRetention);
  }

  Map<String, CallHandler.Async> asyncHandlers() {
    return Map.of("compact", _ -> compact());
  }

  private Value erase(Arguments in) {
    Document filter = in.document("filter");
    return Document.of("erasedCount", collections.apply(in).erase(filter)).toValue();
  }

  private Value eraseAttachment(Arguments in) {
    pleach.attachments().erase(in.attachment("attachment"));
    return CallHandler.noResult();
  }

  private Value purgeHistory(Arguments in) {
    Document filter = in.document("filter");
    return Document.of("purgedCount", collections.apply(in).purgeHistory(filter)).toValue();
  }

  private Value retention(Arguments in) {
    return CallResults.orNull(
        collections
            .apply(in)
            .retention()
            .map(
                one ->
                    Document.of(
                        "seconds",
                        one.period().getSeconds(),
                        "smallValues",
                        one.includesSmallValues())));
  }

  private Value setRetention(Arguments in) {
    Duration period = Duration.ofSeconds(in.optionalLong("seconds").orElse(0L));
    collections
        .apply(in)
        .setRetention(new Retention(period, in.fields().bool("smallValues").orElse(true)));
    return CallHandler.noResult();
  }

  private Value removeRetention(Arguments in) {
    collections.apply(in).removeRetention();
    return CallHandler.noResult();
  }

  private CompletionStage<Value> compact() {
    return compactor
        .map(Compactor::compact)
        .orElseGet(pleach.attachments()::collectAsync)
        .thenApply(_ -> CallHandler.noResult());
  }

  @Override
  public void close() {
    compactor.ifPresent(Compactor::close);
  }
}
