package dev.pleach.replica.internal.chunk;

import dev.pleach.dag.Digest;
import dev.pleach.port.Scheduler;
import dev.pleach.replica.ChunkUnavailableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fetches chunks from peers. Each chunk is requested from one peer after another until a peer has
 * it. Several chunks are in flight at a time. Must be used only on the engine thread.
 */
public final class ChunkFetches {
  /**
   * The maximum number of chunks that are requested from one peer at a time, which is half a
   * megabyte in flight.
   */
  static final int ASKED_OF_ONE = 8;

  /** The interval of the check for stalled requests. */
  private static final Duration ROUND = Duration.ofSeconds(2);

  /**
   * The number of rounds without a received byte after which a request is repeated, because a frame
   * may have been lost.
   */
  private static final int AGAIN_AFTER = 2;

  /**
   * The number of rounds without a received byte after which the chunk is requested from another
   * peer.
   */
  private static final int GIVEN_UP_AFTER = 15;

  /**
   * The number of rounds that a fetch waits for a first peer, because the application may have just
   * started.
   */
  private static final int NOBODY_FOR = 5;

  /**
   * The number of peers up to which requests are spread evenly. Also the number of recent providers
   * that are remembered.
   */
  static final int FEW_MAX = 64;

  private static final class Fetch {
    private final Digest name;

    /** The position of this fetch in the order in which chunks were requested. */
    private final long number;

    private final CompletableFuture<byte[]> result = new CompletableFuture<>();
    private final Set<ChunkExchange> lacking = new HashSet<>();
    private @Nullable ChunkExchange asked;
    private byte[] bytes = {};
    private int have;
    private int idleRounds;

    Fetch(Digest name, long number) {
      this.name = name;
      this.number = number;
    }
  }

  private final Scheduler scheduler;
  private final ChunkTable table;
  private final Map<Digest, Fetch> fetches = new LinkedHashMap<>();

  /**
   * The fetches that are not assigned to a peer. There may be thousands of these, and only a few
   * assigned ones.
   */
  private final SortedSet<Fetch> waiting =
      new TreeSet<>(Comparator.comparingLong(fetch -> fetch.number));

  /** The fetches that are assigned to each peer. */
  private final Map<ChunkExchange, Set<Fetch>> peers = new LinkedHashMap<>();

  /** The peers that have sent blocks or chunks, most recent first. */
  private final Deque<ChunkExchange> givers = new ArrayDeque<>();

  private long wanted;
  private boolean isRoundDue;

  public ChunkFetches(Scheduler scheduler, ChunkTable table) {
    this.scheduler = scheduler;
    this.table = table;
  }

  /**
   * Creates the chunk exchange of one connection.
   *
   * @param whenAsking runs when a frame for the peer has been queued
   * @param whenOther receives the frames that are not about a chunk
   */
  public ChunkExchange exchange(
      int frameBytesMax, Runnable whenAsking, Consumer<byte[]> whenOther) {
    return new ChunkExchange(table, this, frameBytesMax, whenAsking, whenOther);
  }

  /** Fetches a chunk; fails with {@link ChunkUnavailableException} if no peer has it. */
  public CompletableFuture<byte[]> fetch(Digest name) {
    Fetch fetch = fetches.get(name);
    if (fetch == null) {
      fetch = new Fetch(name, wanted++);
      fetches.put(name, fetch);
      waiting.add(fetch);
      distribute();
    }
    awaitRound();
    return fetch.result.thenApply(
        bytes -> bytes); // a copy, so that each caller can cancel independently
  }

  /** Registers a connected peer as a source of chunks. */
  public void connected(ChunkExchange peer) {
    if (peers.putIfAbsent(peer, new HashSet<>()) == null) {
      distribute();
    }
  }

  /**
   * Records that a peer has sent data. That peer is likely to have the chunks that are needed next.
   */
  public void hasGiven(ChunkExchange peer) {
    if (peers.containsKey(peer)) {
      givers.remove(peer);
      givers.addFirst(peer);
      if (givers.size() > FEW_MAX) {
        givers.removeLast();
      }
    }
  }

  public void disconnected(ChunkExchange peer) {
    givers.remove(peer);
    Set<Fetch> asked = peers.remove(peer);
    if (asked != null) {
      for (Fetch fetch : asked) {
        fetch.asked = null;
        waiting.add(fetch);
      }
      List.copyOf(waiting).forEach(this::failIfAllLack);
      distribute();
    }
  }

  /** Handles a received part of a chunk. Returns false if the part is not usable. */
  boolean part(ChunkExchange peer, ChunkFrame part) {
    Fetch fetch = fetches.get(part.chunk());
    boolean isNews = part.bytes().length > 0;
    if (fetch == null || fetch.asked != peer || part.from() != fetch.have || !isNews) {
      return false;
    }
    askedOf(peer).forEach(other -> other.idleRounds = 0);
    if (fetch.bytes.length != part.length()) {
      fetch.bytes = Arrays.copyOf(fetch.bytes, part.length());
    }
    System.arraycopy(part.bytes(), 0, fetch.bytes, fetch.have, part.bytes().length);
    fetch.have += part.bytes().length;
    if (fetch.have == part.length()) {
      hasCome(peer, fetch);
    }
    return true;
  }

  private void hasCome(ChunkExchange peer, Fetch fetch) {
    if (Digest.sha256(fetch.bytes).equals(fetch.name)) {
      askedOf(peer).remove(fetch);
      fetches.remove(fetch.name);
      hasGiven(peer);
      fetch.result.complete(fetch.bytes);
      distribute();
    } else {
      isLackedBy(peer, fetch);
    }
  }

  void lacks(ChunkExchange peer, Digest name) {
    Fetch fetch = fetches.get(name);
    if (fetch != null && fetch.asked == peer) {
      isLackedBy(peer, fetch);
    }
  }

  private void isLackedBy(ChunkExchange peer, Fetch fetch) {
    askedOf(peer).remove(fetch);
    fetch.lacking.add(peer);
    fetch.asked = null;
    fetch.have = 0;
    waiting.add(fetch);
    failIfAllLack(fetch);
    distribute();
  }

  private Set<Fetch> askedOf(ChunkExchange peer) {
    return peers.getOrDefault(peer, new HashSet<>());
  }

  private void failIfAllLack(Fetch fetch) {
    if (!peers.isEmpty()
        && fetch.lacking.size() >= peers.size()
        && fetch.lacking.containsAll(peers.keySet())) {
      fail(fetch);
    }
  }

  /** Assigns waiting fetches to peers that may have the chunk and have spare capacity. */
  private void distribute() {
    while (peers.values().stream().anyMatch(ChunkFetches::hasRoom)) {
      Optional<Fetch> next =
          waiting.stream().filter(fetch -> whomToAsk(fetch).isPresent()).findFirst();
      if (next.isEmpty()) {
        return;
      }
      ask(next.get(), whomToAsk(next.get()).orElseThrow());
    }
  }

  private static boolean hasRoom(Set<Fetch> asked) {
    return asked.size() < ASKED_OF_ONE;
  }

  /**
   * Selects the peer for a fetch. Among many peers nearly all lack a given chunk, so the fetch then
   * waits until the most recent provider has capacity.
   */
  private Optional<ChunkExchange> whomToAsk(Fetch fetch) {
    if (peers.size() <= FEW_MAX) {
      return idlest(fetch);
    }
    return Stream.concat(givers.stream(), peers.keySet().stream())
        .filter(peer -> !fetch.lacking.contains(peer))
        .findFirst()
        .filter(peer -> hasRoom(askedOf(peer)));
  }

  /** Returns the least busy of the peers that may have the chunk and have spare capacity. */
  private Optional<ChunkExchange> idlest(Fetch fetch) {
    return peers.entrySet().stream()
        .filter(peer -> hasRoom(peer.getValue()) && !fetch.lacking.contains(peer.getKey()))
        .min(Comparator.comparingInt(peer -> peer.getValue().size()))
        .map(Map.Entry::getKey);
  }

  private void ask(Fetch fetch, ChunkExchange peer) {
    waiting.remove(fetch);
    askedOf(peer).add(fetch);
    fetch.asked = peer;
    fetch.idleRounds = 0;
    peer.want(fetch.name, fetch.have);
  }

  private void fail(Fetch fetch) {
    fetches.remove(fetch.name);
    waiting.remove(fetch);
    fetch.result.completeExceptionally(new ChunkUnavailableException(fetch.name, peers.size()));
  }

  private void awaitRound() {
    if (!isRoundDue && !fetches.isEmpty()) {
      isRoundDue = true;
      var unused = scheduler.runAfter(ROUND, this::round);
    }
  }

  private void round() {
    isRoundDue = false;
    for (Fetch fetch : List.copyOf(fetches.values())) {
      fetch.idleRounds++;
      ChunkExchange peer = fetch.asked;
      if (peer == null && peers.isEmpty() && fetch.idleRounds >= NOBODY_FOR) {
        fail(fetch);
      } else if (peer != null && fetch.idleRounds >= GIVEN_UP_AFTER) {
        isLackedBy(peer, fetch);
      } else if (peer != null && fetch.idleRounds % AGAIN_AFTER == 0) {
        peer.want(fetch.name, fetch.have);
      }
    }
    awaitRound();
  }

  /** Fails all pending fetches. Called when the replica closes. */
  public void close() {
    List.copyOf(fetches.values()).forEach(this::fail);
  }
}
