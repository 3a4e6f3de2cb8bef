package dev.pleach.replica.internal.feature.attachment.chunk;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.sync.internal.LinkMonitor;
import dev.pleach.port.PeerId;
import dev.pleach.port.Scheduler;
import java.util.Optional;

/** Creates fetchers without restricted chunks, and their exchanges. */
final class ChunkFetchers {
  private static final PeerId PEER = new PeerId(PublicKey.of(new byte[32]));

  private ChunkFetchers() {}

  static ChunkFetcher create(Scheduler scheduler, ChunkTable table) {
    return new ChunkFetcher(
        scheduler,
        table,
        (peer, name) -> Optional.empty(),
        name -> Optional.empty(),
        name -> false);
  }

  static ChunkExchange newExchange(ChunkFetcher fetcher, int frameBytes) {
    return fetcher.newExchange(PEER, frameBytes, new LinkMonitor(), () -> 0, () -> {}, frame -> {});
  }
}
