package dev.pleach.replica.internal;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.ScopeId;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.RoomUsage;
import dev.pleach.replica.Subscription;
import dev.pleach.replica.internal.feature.attachment.AttachmentGc;
import dev.pleach.replica.internal.feature.attachment.ChunkLease;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.feature.remote.StorageWorker;
import dev.pleach.replica.internal.kernel.event.MissingAttachmentListener;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Manages the garbage collection of the chunks that documents refer to. Chunks stored with {@link
 * Chunks#put} are never collected. A chunk set is deleted in these cases:
 *
 * <ul>
 *   <li>No stored document has referred to the set for one day of replica uptime. This rule does
 *       not apply to a set that was created on this device and was never referenced, or whose
 *       documents were evicted before another holder has accepted the set.
 *   <li>The set was {@linkplain ChunkHold.Purpose#STAGE staged} and never finished.
 *   <li>{@link #collect} is called, and all documents that ever referred to the set have been
 *       removed from the store.
 *   <li>The store exceeds its size limit, and the set came from another device. The least recently
 *       used set is deleted first. Unless the database has a host, another holder must accept the
 *       set.
 * </ul>
 *
 * <p>Thread-safe. Results complete on the engine thread, unless remote storages are involved.
 */
public final class ChunkSets {
  private final EngineExecutor executor;
  private final ChunkTable table;
  private final AttachmentGc collector;
  private final List<StorageWorker> storages;
  private final ReplicaEvents events;

  /** Used only on the engine thread. */
  private Subscription missingWatch = () -> {};

  ChunkSets(
      EngineExecutor executor,
      ChunkTable table,
      AttachmentGc collector,
      List<StorageWorker> storages,
      ReplicaEvents events) {
    this.executor = executor;
    this.table = table;
    this.collector = collector;
    this.storages = storages;
    this.events = events;
  }

  /** Acquires a lease on the chunk set with the given id. */
  public ChunkHold hold(Digest id, ChunkHold.Purpose purpose) {
    ChunkLease lease = collector.acquireLease(id, purpose);
    return new ChunkHold() {
      @Override
      public CompletionStage<List<Digest>> put(List<byte[]> chunks) {
        return store(chunks, false);
      }

      @Override
      public CompletionStage<List<Digest>> finish(List<byte[]> chunks) {
        return store(chunks, true);
      }

      private CompletionStage<List<Digest>> store(List<byte[]> chunks, boolean isLast) {
        List<byte[]> copy = List.copyOf(chunks);
        List<Digest> names = copy.stream().map(Digest::sha256).toList();
        return executor.call(
            () -> {
              collector.put(lease, names, copy, isLast);
              return names;
            });
      }

      @Override
      public void renew() {
        lease.renew();
      }

      @Override
      public void close() {
        collector.release(lease);
      }
    };
  }

  /** Reports the missing sets of all stored and future documents to the only listener. */
  public void watchMissing(MissingChunkListener listener) {
    executor.run(
        () -> {
          missingWatch.close();
          var observer = new MissingSetObserver(listener);
          events.addObserver(observer);
          missingWatch = () -> events.removeObserver(observer);
          collector.startReportingMissing();
        });
  }

  /** Returns the disk usage, without reading any chunk. */
  public CompletionStage<RoomUsage> usage() {
    return executor.call(collector::usage);
  }

  /**
   * Returns true if a tenth of the size limit would remain free after adding this many bytes, or if
   * there is no limit.
   */
  public CompletionStage<Boolean> hasRoomFor(long bytes) {
    return executor.call(() -> collector.hasCapacityFor(bytes));
  }

  /**
   * Deletes all chunk sets that may be deleted now, and completes when they are deleted. Other
   * operations continue during the collection.
   */
  public CompletionStage<Void> collect() {
    return executor.call(collector::collect).thenCompose(done -> done);
  }

  /** Deletes the chunk sets whose documents have all been removed from the store. */
  public CompletionStage<Void> deleteGarbage() {
    return executor.call(collector::deleteGarbage).thenCompose(done -> done);
  }

  /**
   * Completes with true when the chunk sets of the imported archives are indexed, or with false if
   * the store has failed. Only an indexed set counts as unsent.
   */
  public CompletionStage<Boolean> indexRestored() {
    return executor.call(collector::indexRestoredChunks).thenCompose(done -> done);
  }

  /**
   * Deletes a chunk set from this device and from all remote storages, even if documents still
   * refer to the set. This device never stores the set again. Reads the inner chunks of the tree on
   * the caller's thread.
   *
   * <p>Fails with a {@link dev.pleach.port.StorageException} if a remote storage fails. Calling the
   * method again continues the deletion in that storage.
   */
  public CompletionStage<Void> erase(ChunkSet set) {
    Map<Digest, byte[]> innerChunks = new HashMap<>();
    if (!storages.isEmpty()) {
      readInnerChunks(set.top(), innerChunks);
    }
    return executor
        .call(() -> collector.erase(set))
        .thenCompose(done -> done)
        .thenCompose(
            _ ->
                CompletableFuture.allOf(
                    storages.stream()
                        .map(storage -> storage.drop(set, innerChunks))
                        .toArray(CompletableFuture<?>[]::new)));
  }

  private void readInnerChunks(ChunkSet.Part part, Map<Digest, byte[]> into) {
    Optional<byte[]> chunk = part.isLeaf() ? Optional.empty() : table.find(part.name());
    chunk.ifPresent(bytes -> into.put(part.name(), bytes));
    chunk
        .flatMap(part::open)
        .ifPresent(children -> children.forEach(child -> readInnerChunks(child, into)));
  }

  /**
   * Returns true if the chunk set with the given id was erased on this device. Reads the store on
   * the caller's thread.
   */
  public boolean isErased(Digest id) {
    return collector.isErased(id);
  }

  /**
   * Returns true if all chunks of a set are stored. The root alone is no proof, because an
   * interrupted import may have stored the root first. Reads the store on the caller's thread, and
   * reads the other chunks only if the set is imported and not yet verified.
   */
  public boolean isStored(ChunkSet set) {
    return isStored(set.id(), set.top());
  }

  private boolean isStored(Digest id, ChunkSet.Part part) {
    Optional<byte[]> chunk = table.find(part.name());
    if (chunk.isEmpty() || part.isLeaf() || isIndexedTree(id, part.name())) {
      return chunk.isPresent();
    }
    return chunk
        .flatMap(part::open)
        .filter(children -> children.stream().allMatch(child -> isStored(id, child)))
        .isPresent();
  }

  /**
   * Returns true if a chunk of a set is known to be stored with all its descendants. Reads the
   * store on the caller's thread, but reads no chunk.
   */
  public boolean isIndexedTree(Digest id, Digest chunk) {
    return collector.isIndexedTree(id, chunk);
  }

  private record MissingSetObserver(MissingChunkListener listener)
      implements MissingAttachmentListener {
    @Override
    public void searchStarted(CompletionStage<?> search) {
      listener.onSearch(search);
    }

    @Override
    public void attachmentsMissing(ScopeId scope, DocumentId document, List<ChunkSet> sets) {
      listener.onMissing(scope, document, sets);
    }

    @Override
    public void nothingMissing(DocumentId document) {
      listener.onNothingMissing(document);
    }
  }
}
