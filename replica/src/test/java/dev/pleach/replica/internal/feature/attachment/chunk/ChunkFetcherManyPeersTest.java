package dev.pleach.replica.internal.feature.attachment.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.replica.ManualScheduler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests which peer {@link ChunkFetcher} requests chunks from when only one of many peers has them.
 */
class ChunkFetcherManyPeersTest {
  private static final int FRAME_BYTES = 65_536;

  private final ManualScheduler scheduler = new ManualScheduler();
  private final ChunkFetcher fetcher =
      ChunkFetchers.create(scheduler, new ChunkTable(InMemStore.create()));
  private final List<ChunkExchange> peers =
      IntStream.range(0, 2 * ChunkFetcher.MAX_BALANCED_PEERS)
          .mapToObj(i -> ChunkFetchers.newExchange(fetcher, FRAME_BYTES))
          .toList();
  private final ChunkExchange provider = peers.get(peers.size() - 1);
  private final Map<Digest, byte[]> chunks = new HashMap<>();

  /** Fetches some chunks, and returns the number of requests to peers that lacked the chunk. */
  private int countFailedRequests(int count) {
    IntStream.range(0, count)
        .mapToObj(i -> new byte[] {(byte) i})
        .forEach(chunk -> chunks.put(Digest.sha256(chunk), chunk));
    List<CompletableFuture<byte[]>> all = chunks.keySet().stream().map(fetcher::fetch).toList();
    int failedRequests = 0;
    for (boolean hasRequests = true; hasRequests; ) {
      hasRequests = false;
      for (ChunkExchange peer : peers) {
        Optional<Digest> name = peer.nextFrame().flatMap(ChunkFrame::read).map(ChunkFrame::chunk);
        name.ifPresent(
            it ->
                peer.receive(
                    peer == provider
                        ? ChunkFrame.part(it, chunks.get(it), 0, 1)
                        : ChunkFrame.lack(it)));
        hasRequests |= name.isPresent();
        failedRequests += name.isPresent() && peer != provider ? 1 : 0;
      }
    }
    assertThat(all).allSatisfy(chunk -> assertThat(chunk).isCompleted());
    return failedRequests;
  }

  @Test
  void fetch_manyPeers_requestsAllChunksFromMostRecentProvider() {
    peers.forEach(fetcher::connected);
    fetcher.recordProvider(peers.get(3));
    fetcher.recordProvider(provider);

    assertThat(countFailedRequests(5 * ChunkFetcher.MAX_REQUESTS_PER_PEER)).isZero();
  }

  @Test
  void fetch_onlyUnknownProviderHasChunk_findsIt() {
    peers.forEach(fetcher::connected);
    fetcher.recordProvider(peers.get(3));

    assertThat(countFailedRequests(1)).isEqualTo(peers.size() - 1);
  }
}
