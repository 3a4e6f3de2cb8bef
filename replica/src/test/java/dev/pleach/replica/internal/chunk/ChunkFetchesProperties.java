package dev.pleach.replica.internal.chunk;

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
 * Tests {@link ChunkFetches} with lossy connections to peers that each have only some of the
 * chunks.
 */
@Tag("long")
class ChunkFetchesProperties {
  private static final int CHUNKS = 30;

  private final ManualScheduler lane = new ManualScheduler();

  /** A connection with a requesting end and a responding end. */
  private final class Link {
    private final ChunkExchange asking;
    private final ChunkExchange answering;

    Link(ChunkFetches fetches, ChunkTable there, int frameBytes) {
      asking = fetches.exchange(frameBytes, () -> {}, frame -> {});
      answering = new ChunkFetches(lane, there).exchange(frameBytes, () -> {}, frame -> {});
    }

    /** Transfers one frame in each direction, unless the frame is lost. */
    void turn(Random chance, int lossPercent) {
      asking
          .nextFrame()
          .filter(frame -> chance.nextInt(100) >= lossPercent)
          .ifPresent(answering::take);
      answering
          .nextFrame()
          .filter(frame -> chance.nextInt(100) >= lossPercent)
          .ifPresent(asking::take);
    }
  }

  private static List<byte[]> chunks(Random chance) {
    List<byte[]> chunks = new ArrayList<>();
    for (int i = 0; i < CHUNKS; i++) {
      byte[] chunk = new byte[1 + chance.nextInt(ChunkTable.BYTES_MAX)];
      chance.nextBytes(chunk);
      chunks.add(chunk);
    }
    return chunks;
  }

  @Property(tries = 200)
  void whatAPeerHas_comes_andOfTheRestItIsSaidThatNobodyHasIt(
      @ForAll long seed,
      @ForAll @IntRange(min = 1, max = 4) int peers,
      @ForAll @IntRange(max = 5) int lossPercent,
      @ForAll @IntRange(min = 1_024, max = 65_536) int frameBytes) {
    Random chance = new Random(seed);
    ChunkFetches fetches = new ChunkFetches(lane, new ChunkTable(InMemStore.create()));
    List<byte[]> chunks = chunks(chance);
    List<Digest> names = chunks.stream().map(Digest::sha256).toList();
    Set<Digest> had = new HashSet<>();
    List<Link> links = new ArrayList<>();
    for (int i = 0; i < peers; i++) {
      ChunkTable there = new ChunkTable(InMemStore.create());
      for (int j = 0; j < CHUNKS; j++) {
        if (chance.nextInt(3) == 0) {
          there.put(List.of(names.get(j)), List.of(chunks.get(j)));
          had.add(names.get(j));
        }
      }
      links.add(new Link(fetches, there, frameBytes));
    }
    links.forEach(link -> fetches.connected(link.asking));
    List<CompletableFuture<byte[]>> wanted = names.stream().map(fetches::fetch).toList();
    for (int i = 0; wanted.stream().anyMatch(one -> !one.isDone()); i++) {
      assertThat(i).as("turns").isLessThan(100_000);
      links.forEach(link -> link.turn(chance, lossPercent));
      if (i % 50 == 0) {
        lane.advance(Duration.ofSeconds(2));
      }
    }
    for (int i = 0; i < CHUNKS; i++) {
      byte[] chunk = chunks.get(i);
      if (had.contains(names.get(i))) {
        assertThat(wanted.get(i)).isCompletedWithValueMatching(came -> Arrays.equals(came, chunk));
      } else {
        assertThat(wanted.get(i))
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
  void manyThatAreWantedAtOnce_allCome() {
    ChunkTable there = new ChunkTable(InMemStore.create());
    List<byte[]> chunks =
        IntStream.range(0, 20_000).mapToObj(i -> ByteBuffer.allocate(4).putInt(i).array()).toList();
    List<Digest> names = chunks.stream().map(Digest::sha256).toList();
    there.put(names, chunks);
    ChunkFetches fetches = new ChunkFetches(lane, new ChunkTable(InMemStore.create()));
    Link link = new Link(fetches, there, 1_024);
    fetches.connected(link.asking);
    List<CompletableFuture<byte[]>> wanted = names.stream().map(fetches::fetch).toList();
    for (int i = 0; i < 2 * chunks.size(); i++) {
      link.turn(new Random(), 0);
    }
    assertThat(wanted).allMatch(CompletableFuture::isDone);
  }
}
