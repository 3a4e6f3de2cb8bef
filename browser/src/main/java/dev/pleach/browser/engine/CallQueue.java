package dev.pleach.browser.engine;

import dev.pleach.dag.DocumentName;
import dev.pleach.port.support.internal.Stages;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Starts calls in their order, each after its documents are leased. A call runs immediately if the
 * call needs no lease and no earlier call is waiting.
 */
final class CallQueue {
  /** The calls that read only one collection, and need not wait for writes to other collections. */
  private static final Set<String> READS = Set.of("find", "count", "distinct", "spans");

  private final CallLeases leases;
  private final CallTargets targets;
  private final Executor executor;

  /** The first call is running or waiting for its leases. */
  private final Queue<Call> calls = new ArrayDeque<>();

  record Call(String name, Arguments in, Runnable work, Consumer<Throwable> onFailure) {}

  /**
   * Creates a queue.
   *
   * @param executor runs a task on an executor where blocking calls are allowed
   */
  CallQueue(CallLeases leases, CallTargets targets, Executor executor) {
    this.leases = leases;
    this.targets = targets;
    this.executor = executor;
  }

  void submit(Call call) {
    if (isIndependentRead(call)) {
      call.work().run();
    } else if (enqueue(call) && start(call)) {
      runRemaining();
    }
  }

  private synchronized boolean isIndependentRead(Call call) {
    return READS.contains(call.name())
        && calls.stream()
            .map(earlier -> earlier.in().get("collection"))
            .allMatch(name -> name.isPresent() && !name.equals(call.in().get("collection")));
  }

  /** Returns true if the call is the first in the queue. */
  private synchronized boolean enqueue(Call call) {
    calls.add(call);
    return calls.size() == 1;
  }

  /** Removes the first call, and returns the next call. */
  private synchronized Optional<Call> finishFirst() {
    leases.releaseAll();
    calls.remove();
    return Optional.ofNullable(calls.peek());
  }

  private void runRemaining() {
    Optional<Call> next = finishFirst();
    while (next.isPresent() && start(next.get())) {
      next = finishFirst();
    }
  }

  /** Returns false if the call waits for leases. */
  private boolean start(Call call) {
    List<DocumentName> names;
    try {
      names = targets.toLease(call.name(), call.in());
    } catch (RuntimeException | Error e) {
      call.onFailure().accept(e);
      return true;
    }
    if (names.isEmpty()) {
      return run(call);
    }
    runAfterLeasing(call, names);
    return false;
  }

  /** Returns false if the call waits for leases. */
  private boolean run(Call call) {
    try {
      call.work().run();
    } catch (CallLeases.MissingLeaseException e) {
      runAfterLeasing(call, e.names);
      return false;
    } catch (RuntimeException | Error e) {
      call.onFailure().accept(e);
    }
    return true;
  }

  private void runAfterLeasing(Call call, List<DocumentName> names) {
    Stages.onEnd(
        leases.acquire(names),
        (_, failure) -> executor.execute(() -> resume(call, Optional.ofNullable(failure))));
  }

  private void resume(Call call, Optional<Throwable> failure) {
    failure.ifPresent(call.onFailure());
    if (failure.isPresent() || run(call)) {
      runRemaining();
    }
  }
}
