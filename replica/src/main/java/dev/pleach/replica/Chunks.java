package dev.pleach.replica;

import dev.pleach.dag.Digest;
import dev.pleach.replica.internal.chunk.ChunkTable;
import dev.pleach.replica.internal.engine.Engine;
import dev.pleach.replica.internal.remote.StorageWorker;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Pieces of what is too long for a document, by their SHA-256. They are not replicated: a peer gets
 * those that it asks for. Whoever knows the hash of a chunk may have it, so chunks are to be
 * encrypted, and their keys and hashes stand in documents.
 *
 * <p>For any number of threads. Stages complete on the engine's lane.
 */
public final class Chunks {
  /** Longest chunk. */
  public static final int BYTES_MAX = ChunkTable.BYTES_MAX;

  /** So many are well put together: they share a disk sync. */
  public static final int TOGETHER = ChunkTable.TOGETHER;

  private final EngineExecutor lane;
  private final Engine engine;
  private final List<StorageWorker> storages;

  /**
   * Makes one.
   *
   * @param storages are asked before peers
   */
  Chunks(EngineExecutor lane, Engine engine, List<StorageWorker> storages) {
    this.storages = storages;
    this.lane = lane;
    this.engine = engine;
  }

  /**
   * Keeps chunks for ever, all or none; completes when they are durable.
   *
   * @param chunks of at most {@link #BYTES_MAX} bytes; not to be changed any more
   * @return their names, in the same order
   */
  public CompletionStage<List<Digest>> put(List<byte[]> chunks) {
    List<byte[]> own = List.copyOf(chunks);
    List<Digest> names = own.stream().map(Digest::sha256).toList();
    return lane.call(
        () -> {
          engine.chunks().put(names, own);
          return names;
        });
  }

  /**
   * Begins to look after the chunks that documents name, until the replica closes.
   *
   * @param roomBytesMax what the store is to take at most
   * @return fails with an {@link IllegalStateException} the second time
   */
  public CompletionStage<ChunkSets> openSets(ChunkSet.Finder finder, OptionalLong roomBytesMax) {
    return lane.call(
        () -> new ChunkSets(lane, engine.chunks(), engine.collect(finder, roomBytesMax), storages));
  }

  /**
   * Returns a chunk that is here.
   *
   * @throws dev.pleach.port.StoreException if the store cannot be read
   */
  public Optional<byte[]> find(Digest name) {
    return engine.chunks().find(name);
  }

  /**
   * Returns a chunk that is here, in a storage ({@link Replica#via}) or at a connected peer. What
   * comes from elsewhere is not kept. Fails with {@link ChunkUnavailableException} if nobody has
   * it.
   */
  public CompletionStage<byte[]> fetch(Digest name) {
    Optional<byte[]> here = find(name);
    return here.isPresent() ? CompletableFuture.completedFuture(here.get()) : fetch(name, 0);
  }

  /** Asks one storage after the other, and then peers. */
  private CompletionStage<byte[]> fetch(Digest name, int storage) {
    if (storage >= storages.size()) {
      return lane.call(() -> engine.fetches().fetch(name)).thenCompose(fetched -> fetched);
    }
    return storages
        .get(storage)
        .fetch(name)
        .exceptionally(failure -> Optional.empty()) // its status says why
        .thenCompose(
            found ->
                found
                    .<CompletionStage<byte[]>>map(CompletableFuture::completedFuture)
                    .orElseGet(() -> fetch(name, storage + 1)));
  }
}
