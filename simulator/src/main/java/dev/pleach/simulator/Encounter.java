package dev.pleach.simulator;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Conviction;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Syncs two Pleach engines with given initial data and measures the traffic between them. */
final class Encounter {
  /** The timeout of a sync, in virtual time. */
  static final Duration MEET_MAX = Duration.ofMinutes(30);

  /**
   * The time for which traffic is still measured after all blocks have arrived, to include the
   * final messages.
   */
  private static final Duration AFTERMATH = Duration.ofSeconds(10);

  private final long seed;
  private final CaseConditions conditions;
  private final SimulatedWorld world;
  private final Side dialler;
  private final Side listener;
  private Seen seen = Seen.NOTHING;

  /**
   * The initial data of an engine: either a disk, or a layered store together with a disk that
   * stays empty.
   */
  record Contents(SimulatedEngine engine, SimulatedDisk disk, Predicate<Cid> holds) {
    static Contents of(EnginePeer.Setting setting, SimulatedDisk disk) {
      return new Contents(setting.engine(), disk, disk.blocks()::containsKey);
    }

    static Contents of(EnginePeer.Setting setting, LayeredStore store) {
      return new Contents(
          ports -> setting.engine().open(ports.with(store)), SimulatedDisk.empty(), store::holds);
    }
  }

  /** One of the two peers. */
  private static final class Side {
    private final SimulatedHost host;
    private final Predicate<Cid> holds;
    private int come;

    Side(SimulatedWorld world, String name, Contents contents) {
      this.host = world.host(name, contents.engine(), contents.disk());
      this.holds = contents.holds();
    }

    /**
     * Returns true if the peer has all of the blocks. Each call resumes where the last call
     * stopped, because blocks are never removed.
     */
    boolean hasAll(List<Block> missing) {
      while (come < missing.size() && holds.test(missing.get(come).cid())) {
        come++;
      }
      return come == missing.size();
    }
  }

  /**
   * The observations of a sync that are not part of its result.
   *
   * @param packs the number of packs and pushes
   * @param scopeBytes the bytes of handshakes and of the messages that compare scopes
   * @param gap the difference between the peers before the sync
   * @param trace a hash of every byte sent in the run, with its time and sender
   */
  record Seen(long packs, long scopeBytes, Gap gap, Digest trace) {
    static final Seen NOTHING = new Seen(0, 0, new Gap(0, List.of()), Digest.sha256(new byte[0]));

    static Seen of(WireMeter meter, Gap gap, Digest trace) {
      long scopeBytes =
          meter.byType().entrySet().stream()
              .filter(type -> type.getKey() == WireMeter.HELLO || isOfScopes(type.getKey()))
              .mapToLong(type -> type.getValue().bytes())
              .sum();
      return new Seen(meter.counts().packs(), scopeBytes, gap, trace);
    }

    private static boolean isOfScopes(int type) {
      return type >= 8 && type <= 12;
    }
  }

  Encounter(long seed, CaseConditions conditions, Contents diallers, Contents listeners) {
    this.seed = seed;
    this.conditions = conditions;
    this.world = new SimulatedWorld(seed, conditions.network());
    this.dialler = new Side(world, "dialler", diallers);
    this.listener = new Side(world, "listener", listeners);
  }

  /**
   * Syncs the peers and returns the measurements.
   *
   * @param difference makes the peers diverge and returns the difference
   * @param beginsWith the message types that start the measurement
   * @param areEqual checks at the end whether both peers have the same data
   */
  CaseResult run(Supplier<Gap> difference, Set<Integer> beginsWith, BooleanSupplier areEqual) {
    dialler.host.follow(listener.host);
    if (conditions.warm()) {
      start();
      world.runFor(AFTERMATH);
      dialler.host.stop();
      listener.host.stop();
    }
    Gap gap = difference.get();
    WireMeter meter = new WireMeter(beginsWith, this::holds);
    world.network().tap(meter);
    start();
    boolean complete = world.runUntil(() -> isClosed(gap), MEET_MAX);
    complete = complete && world.runUntil(this::areConnected, MEET_MAX);
    long end = world.timeline().nanos();
    world.runFor(AFTERMATH);
    seen = Seen.of(meter, gap, world.network().traceHash());
    return CaseResult.of(complete && areEqual.getAsBoolean(), end, meter, gap, measured());
  }

  /** Syncs peers whose data is stored entirely on their disks, and returns the measurements. */
  CaseResult run(Runnable difference, int documents, Set<Integer> beginsWith) {
    return run(
        () -> {
          difference.run();
          return gap(documents);
        },
        beginsWith,
        world::agree);
  }

  private Gap gap(int documents) {
    List<SimulatedDisk> disks = List.of(dialler.host.disk(), listener.host.disk());
    Map<Cid, SignedBlock> union = SimulatedDisk.union(disks);
    return new Gap(
        documents,
        disks.stream()
            .map(
                disk ->
                    union.values().stream()
                        .map(SignedBlock::block)
                        .filter(block -> !disk.blocks().containsKey(block.cid()))
                        .toList())
            .toList());
  }

  /** Returns the observations of the completed sync. */
  Seen seen() {
    return seen;
  }

  private CaseResult.Measured measured() {
    return new CaseResult.Measured(
        seed,
        conditions.roundTrip(),
        world.faults().total(),
        Math.min(proofs(dialler.host), proofs(listener.host)));
  }

  private int proofs(SimulatedHost host) {
    CompletableFuture<List<Conviction>> convictions =
        ((EnginePeer) host.peer()).replica().convictions().toCompletableFuture();
    world.runFor(Duration.ofMillis(1));
    return convictions.getNow(List.of()).size();
  }

  private void start() {
    dialler.host.start();
    listener.host.start();
  }

  private boolean isClosed(Gap gap) {
    return dialler.hasAll(gap.missing().get(0)) && listener.hasAll(gap.missing().get(1));
  }

  private boolean areConnected() {
    return world.network().isConnected(dialler.host.peerId(), listener.host.peerId());
  }

  private boolean holds(PeerId peer, Cid cid) {
    return (peer.equals(dialler.host.peerId()) ? dialler : listener).holds.test(cid);
  }
}
