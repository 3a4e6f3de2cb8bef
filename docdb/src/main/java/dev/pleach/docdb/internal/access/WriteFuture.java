package dev.pleach.docdb.internal.access;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The result of a write in a transaction. Records whether the caller has used the result, because a
 * transaction may commit without a failed write only if the caller can know of the failure.
 * Thread-safe.
 */
final class WriteFuture<T> extends CompletableFuture<T> {
  /** Browsers and Android 11 or earlier never call {@link #newIncompleteFuture}. */
  private static final boolean DETECTS_DEPENDENTS = detectsDependents();

  private volatile boolean isUsed;

  private static boolean detectsDependents() {
    WriteFuture<Boolean> probe = new WriteFuture<>();
    var unused = probe.thenApply(result -> result);
    return probe.isUsed;
  }

  /** Returns true if the caller has neither asked for the result nor added a dependent stage. */
  boolean isIgnored() {
    return DETECTS_DEPENDENTS && !isUsed;
  }

  @Override
  public <U> CompletableFuture<U> newIncompleteFuture() {
    isUsed = true;
    return new CompletableFuture<>();
  }

  @Override
  public CompletableFuture<T> toCompletableFuture() {
    isUsed = true;
    return this;
  }

  @Override
  public T join() {
    isUsed = true;
    return super.join();
  }

  @Override
  public T get() throws InterruptedException, ExecutionException {
    isUsed = true;
    return super.get();
  }

  @Override
  public T get(long timeout, TimeUnit unit)
      throws InterruptedException, ExecutionException, TimeoutException {
    isUsed = true;
    return super.get(timeout, unit);
  }
}
