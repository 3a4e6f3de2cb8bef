package dev.pleach.browser.engine;

import dev.pleach.dag.Value;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.RemoteResult;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.replica.ScanProgress;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Handles the calls that sync a part of a collection. The argument {@code partial} names the
 * collection, because an argument named {@code collection} would open the complete collection.
 */
final class SubscriptionCalls {
  private final Pleach pleach;
  private final DatabaseCalls databases;
  private final Executor executor;
  private final Runnable onSubscribed;

  SubscriptionCalls(
      Pleach pleach, DatabaseCalls databases, Executor executor, Runnable onSubscribed) {
    this.pleach = pleach;
    this.databases = databases;
    this.executor = executor;
    this.onSubscribed = onSubscribed;
  }

  Map<String, CallHandler> handlers() {
    return Map.of(
        "addSubscription",
        this::add,
        "syncAll",
        this::syncAll,
        "removeSubscription",
        in -> Value.of(subscriptions(in).unsubscribe(in.string("name"))),
        "subscriptions",
        in -> Document.of(subscriptions(in).list()).toValue(),
        "coverage",
        in -> CallResults.nameOf(subscriptions(in).coverage()),
        "scanProgress",
        in -> subscriptions(in).scanProgress().map(SubscriptionCalls::toValue).orElse(Value.NULL),
        "scansHosts",
        _ -> Value.of(pleach.scansHosts()),
        "setScansHosts",
        this::setScansHosts);
  }

  Map<String, CallHandler.Async> asyncHandlers() {
    return Map.of(
        "awaitComplete",
            in ->
                ApiBridge.awaitComplete(subscriptions(in), in.timeout(), executor)
                    .thenApply(CallResults::nameOf),
        "fetch",
            in ->
                ApiBridge.fetch(subscriptions(in), in.value("id"), in.timeout(), executor)
                    .thenApply(SubscriptionCalls::toResult),
        "queryPeers",
            in ->
                ApiBridge.query(subscriptions(in), in.filter(), in.timeout(), executor)
                    .thenApply(SubscriptionCalls::toResult));
  }

  private Subscriptions subscriptions(Arguments in) {
    return databases.database(in).subscriptions(in.string("partial"));
  }

  private Value add(Arguments in) {
    subscriptions(in).subscribe(in.string("name"), in.filter());
    onSubscribed.run();
    return CallHandler.noResult();
  }

  private Value syncAll(Arguments in) {
    subscriptions(in).syncAll();
    return CallHandler.noResult();
  }

  private Value setScansHosts(Arguments in) {
    pleach.setScansHosts(in.isSet("isEnabled"));
    return CallHandler.noResult();
  }

  private static Value toValue(ScanProgress progress) {
    return Document.of("checked", progress.checked(), "total", progress.total()).toValue();
  }

  private static Value toResult(RemoteResult result) {
    return Value.of(
        Map.of(
            "documents",
            CallResults.ofDocuments(result.documents().stream()),
            "coverage",
            CallResults.nameOf(result.coverage())));
  }
}
