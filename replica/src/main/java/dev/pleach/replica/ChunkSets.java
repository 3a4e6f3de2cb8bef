package dev.pleach.replica;

import dev.pleach.dag.Digest;
import dev.pleach.replica.internal.chunk.ChunkTable;
import dev.pleach.replica.internal.ledger.Collector;
import dev.pleach.replica.internal.ledger.Hold;
import dev.pleach.replica.internal.remote.StorageWorker;
import dev.pleach.replica.internal.turns.EngineExecutor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The chunks that documents name, which go again; those of {@link Chunks#put} never do. A set goes
 *
 * <ul>
 *   <li>once no stored document has named it for a day in which this replica was open, unless it
 *       was made here and never named;
 *   <li>at {@link #collect}, if all documents that ever named it have left the store;
 *   <li>above the limit of room, if it came from others: the least recently used first.
 * </ul>
 *
 * <p>For any number of threads. Stages complete on the engine's lane, unless storages take part.
 */
public final class ChunkSets {
  private final EngineExecutor lane;
  private final ChunkTable table;
  private final Collector collector;
  private final List<StorageWorker> storages;

  ChunkSets(
      EngineExecutor lane, ChunkTable table, Collector collector, List<StorageWorker> storages) {
    this.lane = lane;
    this.table = table;
    this.collector = collector;
    this.storages = storages;
  }

  /** Begins to use the set of an id. */
  public ChunkHold hold(Digest id, ChunkHold.Purpose purpose) {
    Hold hold = collector.hold(id, purpose);
    return new ChunkHold() {
      @Override
      public CompletionStage<List<Digest>> put(List<byte[]> chunks) {
        List<byte[]> own = List.copyOf(chunks);
        List<Digest> names = own.stream().map(Digest::sha256).toList();
        return lane.call(
            () -> {
              collector.put(hold, names, own);
              return names;
            });
      }

      @Override
      public void renew() {
        hold.renew();
      }

      @Override
      public void close() {
        collector.release(hold);
      }
    };
  }

  /** Returns what takes the room, without a look at any chunk. */
  public CompletionStage<RoomUsage> usage() {
    return lane.call(collector::usage);
  }

  /** Returns true if so many bytes more leave a tenth of the limit free, or there is no limit. */
  public CompletionStage<Boolean> hasRoomFor(long bytes) {
    return lane.call(() -> collector.hasRoomFor(bytes));
  }

  /** Deletes all that may go now; completes when it is gone. Others work meanwhile. */
  public CompletionStage<Void> collect() {
    return lane.call(collector::collect).thenCompose(done -> done);
  }

  /**
   * Deletes a set here and in all storages, whatever names it; it is never kept here again. Fails
   * with a {@link dev.pleach.port.StorageException} if a storage does; repeating goes on there.
   * Reads the chunks that name others on the caller's thread.
   */
  public CompletionStage<Void> erase(ChunkSet set) {
    Map<Digest, byte[]> known = new HashMap<>();
    if (!storages.isEmpty()) {
      readNaming(set.top(), known);
    }
    return lane.call(() -> collector.erase(set))
        .thenCompose(done -> done)
        .thenCompose(
            done ->
                CompletableFuture.allOf(
                    storages.stream()
                        .map(storage -> storage.drop(set, known))
                        .toArray(CompletableFuture<?>[]::new)));
  }

  private void readNaming(ChunkSet.Part part, Map<Digest, byte[]> into) {
    Optional<byte[]> chunk = part.isLeaf() ? Optional.empty() : table.find(part.name());
    chunk.ifPresent(bytes -> into.put(part.name(), bytes));
    chunk.flatMap(part::open).ifPresent(below -> below.forEach(one -> readNaming(one, into)));
  }

  /** Returns true if the set of an id was erased here; reads the store on the caller's thread. */
  public boolean isErased(Digest id) {
    return collector.isErased(id);
  }
}
