package dev.pleach.replica.internal.feature.attachment.chunk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.replica.ChunkUnavailableException;
import dev.pleach.replica.ManualScheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;

/**
 * Tests {@link ChunkFetcher} with lossy connections to peers that each have only some of the
 * chunks.
 */
@Tag("long")
class ChunkFetcherProperties {
  private static final int CHUNKS = 30;

  private final ManualScheduler scheduler = new ManualScheduler();

  /** A connection with a requesting end and a responding end. */
  private final class Link {
    private final ChunkExchange requester;
    private final ChunkExchange responder;

    Link(ChunkFetcher fetcher, ChunkTable remoteTable, int frameBytes) {
      requester = ChunkFetchers.newExchange(fetcher, frameBytes);
      responder =
          ChunkFetchers.newExchange(ChunkFetchers.create(scheduler, remoteTable), frameBytes);
    }

    /** Transfers one frame in each direction, unless the frame is lost. */
    void transferFrames(Random random, int lossPercent) {
      requester
          .nextFrame()
          .filter(frame -> random.nextInt(100) >= lossPercent)
          .ifPresent(responder::receive);
      responder
          .nextFrame()
          .filter(frame -> random.nextInt(100) >= lossPercent)
          .ifPresent(requester::receive);
    }
  }

  private static List<byte[]> chunks(Random random) {
    List<byte[]> chunks = new ArrayList<>();
    for (int i = 0; i < CHUNKS; i++) {
      byte[] chunk = new byte[1 + random.nextInt(ChunkTable.BYTES_MAX)];
      random.nextBytes(chunk);
      chunks.add(chunk);
    }
    return chunks;
  }

  @Property(tries = 200)
  void fetch_lossyPeers_returnsAvailableChunksAndFailsOthers(
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 4) int peers,
      @ForAll @IntRange(max = 5) int lossPercent,
      @ForAll @IntRange(min = 1_024, max = 65_536) int frameBytes) {
    Random random = new Random(seed);
    ChunkFetcher fetcher = ChunkFetchers.create(scheduler, new ChunkTable(InMemStore.create()));
    List<byte[]> chunks = chunks(random);
    List<Digest> hashes = chunks.stream().map(Digest::sha256).toList();
    Set<Digest> available = new HashSet<>();
    List<Link> links = new ArrayList<>();
    for (int i = 0; i < peers; i++) {
      ChunkTable remoteTable = new ChunkTable(InMemStore.create());
      for (int j = 0; j < CHUNKS; j++) {
        if (random.nextInt(3) == 0) {
          remoteTable.put(List.of(hashes.get(j)), List.of(chunks.get(j)));
          available.add(hashes.get(j));
        }
      }
      links.add(new Link(fetcher, remoteTable, frameBytes));
    }
    links.forEach(link -> fetcher.connected(link.requester));
    List<CompletableFuture<byte[]>> results = hashes.stream().map(fetcher::fetch).toList();
    for (int i = 0; results.stream().anyMatch(one -> !one.isDone()); i++) {
      assertThat(i).as("turns").isLessThan(100_000);
      links.forEach(link -> link.transferFrames(random, lossPercent));
      if (i % 50 == 0) {
        scheduler.advance(Duration.ofSeconds(2));
      }
    }
    for (int i = 0; i < CHUNKS; i++) {
      byte[] chunk = chunks.get(i);
      if (available.contains(hashes.get(i))) {
        assertThat(results.get(i))
            .isCompletedWithValueMatching(received -> Arrays.equals(received, chunk));
      } else {
        assertThat(results.get(i))
            .failsWithin(Duration.ZERO)
            .withThrowableOfType(ExecutionException.class)
            .withCauseInstanceOf(ChunkUnavailableException.class);
      }
    }
  }

  /**
   * Guards against quadratic cost: if each arriving chunk caused a scan of all other fetches, this
   * test would take hours.
   */
  @Example
  void fetch_manyChunksAtOnce_allComplete() {
    ChunkTable remoteTable = new ChunkTable(InMemStore.create());
    List<byte[]> chunks =
        IntStream.range(0, 20_000).mapToObj(i -> ByteBuffer.allocate(4).putInt(i).array()).toList();
    List<Digest> hashes = chunks.stream().map(Digest::sha256).toList();
    remoteTable.put(hashes, chunks);
    ChunkFetcher fetcher = ChunkFetchers.create(scheduler, new ChunkTable(InMemStore.create()));
    Link link = new Link(fetcher, remoteTable, 1_024);
    fetcher.connected(link.requester);
    List<CompletableFuture<byte[]>> results = hashes.stream().map(fetcher::fetch).toList();
    for (int i = 0; i < 2 * chunks.size(); i++) {
      link.transferFrames(new Random(), 0);
    }
    assertThat(results).allMatch(CompletableFuture::isDone);
  }
}
