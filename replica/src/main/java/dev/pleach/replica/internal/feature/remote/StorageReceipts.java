package dev.pleach.replica.internal.feature.remote;

import dev.pleach.dag.Digest;
import dev.pleach.dag.ScopeId;
import dev.pleach.port.RemoteStorage;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.internal.kernel.event.AttachmentListener;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the copies of attachments in one remote storage, before this device deletes its own
 * copies. Must be called on the engine thread, and works on the storage's worker thread.
 */
final class StorageReceipts implements AttachmentListener, AttachmentListener.ReceiptSource {
  private static final Logger LOG = LoggerFactory.getLogger(StorageReceipts.class);

  private final RemoteStorage storage;
  private final ChunkUploader chunks;
  private final BlockingEngineCalls engineCalls;
  private final Scheduler engineThread;
  private final Scheduler worker;
  private final BooleanSupplier isStopping;
  private final Predicate<ScopeId> isSecondCopy;

  StorageReceipts(
      RemoteStorage storage,
      ChunkUploader chunks,
      BlockingEngineCalls engineCalls,
      Scheduler engineThread,
      Scheduler worker,
      BooleanSupplier isStopping,
      Predicate<ScopeId> isSecondCopy) {
    this.isSecondCopy = isSecondCopy;
    this.storage = storage;
    this.chunks = chunks;
    this.engineCalls = engineCalls;
    this.engineThread = engineThread;
    this.worker = worker;
    this.isStopping = isStopping;
  }

  @Override
  public void receiptsRequested(Consumer<ReceiptSource> sources) {
    sources.accept(this);
  }

  @Override
  public CompletableFuture<Set<Digest>> verify(List<Digest> ids, Predicate<Digest> isUnsent) {
    CompletableFuture<Set<Digest>> result = new CompletableFuture<>();
    worker.run(() -> verifyNext(ids.iterator(), isUnsent, new HashSet<>(), result));
    return result;
  }

  @Override
  public CompletableFuture<Boolean> isSecondCopy(ScopeId scope) {
    return CompletableFuture.supplyAsync(() -> isSecondCopy.test(scope), worker::run)
        .exceptionally(_ -> false)
        .thenApplyAsync(is -> is, engineThread::run);
  }

  /** Verifies one attachment per task, so that the storage continues to sync meanwhile. */
  private void verifyNext(
      Iterator<Digest> ids,
      Predicate<Digest> isUnsent,
      Set<Digest> intact,
      CompletableFuture<Set<Digest>> result) {
    try {
      if (ids.hasNext() && !isStopping.getAsBoolean()) {
        Digest id = ids.next();
        // A folder on this device is as safe as the store, but delivers nothing by itself.
        boolean counts =
            !storage.contents().isOnThisDevice() || !engineCalls.call(() -> isUnsent.test(id));
        if (counts && chunks.verify(id)) {
          intact.add(id);
        }
        worker.run(() -> verifyNext(ids, isUnsent, intact, result));
        return;
      }
    } catch (RuntimeException e) {
      LOG.debug("{}: cannot verify attachments now", storage.address(), e);
    }
    engineThread.run(() -> result.complete(intact));
  }
}
