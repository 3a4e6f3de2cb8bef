package dev.pleach.replica.internal.chunk;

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
 * Tests which peer {@link ChunkFetches} requests chunks from when only one of many peers has them.
 */
class ChunksInACrowdTest {
  private static final int FRAME_BYTES = 65_536;

  private final ManualScheduler lane = new ManualScheduler();
  private final ChunkFetches fetches = new ChunkFetches(lane, new ChunkTable(InMemStore.create()));
  private final List<ChunkExchange> peers =
      IntStream.range(0, 2 * ChunkFetches.FEW_MAX)
          .mapToObj(i -> fetches.exchange(FRAME_BYTES, () -> {}, frame -> {}))
          .toList();
  private final ChunkExchange holder = peers.get(peers.size() - 1);
  private final Map<Digest, byte[]> chunks = new HashMap<>();

  /** Fetches some chunks, and returns the number of requests to peers that lacked the chunk. */
  private int askedInVain(int count) {
    IntStream.range(0, count)
        .mapToObj(i -> new byte[] {(byte) i})
        .forEach(chunk -> chunks.put(Digest.sha256(chunk), chunk));
    List<CompletableFuture<byte[]>> all = chunks.keySet().stream().map(fetches::fetch).toList();
    int inVain = 0;
    for (boolean isAsked = true; isAsked; ) {
      isAsked = false;
      for (ChunkExchange peer : peers) {
        Optional<Digest> name = peer.nextFrame().flatMap(ChunkFrame::read).map(ChunkFrame::chunk);
        name.ifPresent(
            it ->
                peer.take(
                    peer == holder
                        ? ChunkFrame.part(it, chunks.get(it), 0, 1)
                        : ChunkFrame.lack(it)));
        isAsked |= name.isPresent();
        inVain += name.isPresent() && peer != holder ? 1 : 0;
      }
    }
    assertThat(all).allSatisfy(chunk -> assertThat(chunk).isCompleted());
    return inVain;
  }

  @Test
  void whoHasJustWritten_isAskedFirst_forAllChunks() {
    peers.forEach(fetches::connected);
    fetches.hasGiven(peers.get(3));
    fetches.hasGiven(holder);

    assertThat(askedInVain(5 * ChunkFetches.ASKED_OF_ONE)).isZero();
  }

  @Test
  void whoHasGivenNothing_isFoundAllTheSame() {
    peers.forEach(fetches::connected);
    fetches.hasGiven(peers.get(3));

    assertThat(askedInVain(1)).isEqualTo(peers.size() - 1);
  }
}
