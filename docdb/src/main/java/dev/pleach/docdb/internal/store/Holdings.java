package dev.pleach.docdb.internal.store;

import dev.pleach.dag.ScopeId;
import dev.pleach.replica.DocumentListener;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.View;
import dev.pleach.replica.ViewFunction;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Tracks the views and subscriptions that a loaded database has open in the replica, and whether
 * the database has work in progress. Thread-safe.
 */
public final class Holdings {
  private final Replica replica;
  private final Consumer<ScopeId> whenJoined;
  private final Map<ScopeId, Held> byScope = new ConcurrentHashMap<>();
  private final AtomicInteger works = new AtomicInteger();

  private record Held(Set<String> views, Queue<Subscription> subscriptions) {}

  public Holdings(Replica replica, Consumer<ScopeId> whenJoined) {
    this.replica = replica;
    this.whenJoined = whenJoined;
  }

  private Held of(ScopeId scope) {
    return byScope.computeIfAbsent(
        scope, any -> new Held(ConcurrentHashMap.newKeySet(), new ConcurrentLinkedQueue<>()));
  }

  /** Returns the scopes that were joined or subscribed to. */
  public List<ScopeId> scopes() {
    return byScope.keySet().stream().sorted().toList();
  }

  CompletionStage<ScopeId> join(ScopeMembership membership) {
    Held unused = of(membership.scopeId());
    whenJoined.accept(membership.scopeId());
    return during(replica.join(membership));
  }

  CompletionStage<View> openView(ScopeId scope, String name, int version, ViewFunction function) {
    of(scope).views().add(name);
    return during(replica.openView(scope, name, version, function));
  }

  public CompletionStage<Void> subscribe(ScopeId scope, DocumentListener listener) {
    return keep(scope, replica.subscribe(scope, listener));
  }

  /**
   * Registers a subscription, which is closed when its scope is released or the database is
   * unloaded.
   */
  public CompletionStage<Void> keep(ScopeId scope, CompletionStage<Subscription> subscription) {
    return during(subscription.thenAccept(begun -> of(scope).subscriptions().add(begun)));
  }

  /** Keeps the database loaded until the given work has succeeded or failed. */
  public <T> CompletionStage<T> during(CompletionStage<T> work) {
    works.incrementAndGet();
    var unused = work.whenComplete((result, failure) -> works.decrementAndGet());
    return work;
  }

  public boolean isBusy() {
    return works.get() > 0;
  }

  /**
   * Closes the subscriptions of a scope that is being left. The views of the scope are dropped by
   * the objects that created them.
   */
  public void forget(ScopeId scope) {
    Optional.ofNullable(byScope.remove(scope))
        .ifPresent(held -> held.subscriptions().forEach(Subscription::close));
  }

  /**
   * Closes all views and subscriptions. The replica closes them before it handles any request that
   * is made after this call.
   */
  public void close() {
    byScope.forEach((scope, held) -> held.views().forEach(name -> replica.closeView(scope, name)));
    scopes().forEach(this::forget);
  }
}
