package dev.pleach.replica.internal;

import dev.pleach.dag.Digest;
import dev.pleach.replica.ChunkSet;
import dev.pleach.replica.ChunkUnavailableException;
import dev.pleach.replica.Replica;
import dev.pleach.replica.internal.feature.attachment.AttachmentGc;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkFetcher;
import dev.pleach.replica.internal.feature.attachment.chunk.ChunkTable;
import dev.pleach.replica.internal.feature.remote.StorageWorker;
import dev.pleach.replica.internal.kernel.event.ReplicaEvents;
import dev.pleach.replica.internal.kernel.scheduling.EngineExecutor;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Stores and fetches chunks: pieces of data that is too large for a document, addressed by their
 * SHA-256 hash. Chunks are not replicated; a peer receives only the chunks that it requests. Any
 * peer that knows the hash of a chunk can fetch the chunk. Therefore chunks should be encrypted,
 * with their keys and hashes stored in documents.
 *
 * <p>Thread-safe. Results complete on the engine thread.
 */
public final class Chunks {
  /** The maximum size of a chunk, in bytes. */
  public static final int BYTES_MAX = ChunkTable.BYTES_MAX;

  /**
   * The recommended number of chunks for one call of {@link #put}. The chunks of one call share one
   * disk sync.
   */
  public static final int TOGETHER = ChunkTable.CHUNKS_PER_BATCH;

  private final EngineExecutor executor;
  private final ChunkTable table;
  private final ChunkFetcher fetcher;
  private final BiFunction<ChunkSet.Finder, OptionalLong, AttachmentGc> startGc;
  private final List<StorageWorker> storages;

  private final ReplicaEvents events;

  /**
   * Creates an instance.
   *
   * @param storages the remote storages, which are queried before peers
   */
  Chunks(
      EngineExecutor executor,
      ChunkTable table,
      ChunkFetcher fetcher,
      BiFunction<ChunkSet.Finder, OptionalLong, AttachmentGc> startGc,
      List<StorageWorker> storages,
      ReplicaEvents events) {
    this.storages = storages;

    this.events = events;
    this.executor = executor;
    this.table = table;
    this.fetcher = fetcher;
    this.startGc = startGc;
  }

  /**
   * Stores chunks permanently in one atomic write, and completes when they are durable.
   *
   * @param chunks the chunks, each of at most {@link #BYTES_MAX} bytes; the caller must not modify
   *     the arrays afterwards
   * @return the hashes of the chunks, in the same order
   */
  public CompletionStage<List<Digest>> put(List<byte[]> chunks) {
    List<byte[]> copy = List.copyOf(chunks);
    List<Digest> names = copy.stream().map(Digest::sha256).toList();
    return executor.call(
        () -> {
          table.put(names, copy);
          return names;
        });
  }

  /**
   * Starts the garbage collection of the chunks that documents refer to. The collection runs until
   * the replica closes.
   *
   * @param maxStorageBytes the size limit of the store in bytes, or empty for no limit
   * @return the manager of the chunk sets; fails with an {@link IllegalStateException} if this
   *     method was called before
   */
  public CompletionStage<ChunkSets> openSets(ChunkSet.Finder finder, OptionalLong maxStorageBytes) {
    return executor.call(
        () ->
            new ChunkSets(
                executor, table, startGc.apply(finder, maxStorageBytes), storages, events));
  }

  /**
   * Returns a locally stored chunk, or empty if the chunk is not stored.
   *
   * @throws dev.pleach.port.StoreException if the store cannot be read
   */
  public Optional<byte[]> find(Digest name) {
    return table.find(name);
  }

  /**
   * Returns a chunk from the local store, a remote storage ({@link Replica#via}) or a connected
   * peer. A fetched chunk is not stored locally. Fails with {@link ChunkUnavailableException} if no
   * source has the chunk.
   */
  public CompletionStage<byte[]> fetch(Digest name) {
    Optional<byte[]> local = find(name);
    return local.isPresent() ? CompletableFuture.completedFuture(local.get()) : fetch(name, 0);
  }

  /** Queries the remote storages in order, starting at the given index, and then the peers. */
  private CompletionStage<byte[]> fetch(Digest name, int storage) {
    if (storage >= storages.size()) {
      return executor.call(() -> fetcher.fetch(name)).thenCompose(fetched -> fetched);
    }
    return storages
        .get(storage)
        .fetch(name)
        .exceptionally(_ -> Optional.empty()) // The storage's status has the error.
        .thenCompose(
            found ->
                found
                    .<CompletionStage<byte[]>>map(CompletableFuture::completedFuture)
                    .orElseGet(() -> fetch(name, storage + 1)));
  }
}
