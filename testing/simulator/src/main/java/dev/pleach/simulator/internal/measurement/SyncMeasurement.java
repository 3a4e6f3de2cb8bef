package dev.pleach.simulator.internal.measurement;

import dev.pleach.dag.Cid;
import dev.pleach.dag.Digest;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import dev.pleach.replica.Conviction;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.CaseConditions;
import dev.pleach.simulator.CaseResult;
import dev.pleach.simulator.EnginePeer;
import dev.pleach.simulator.Gap;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.simulator.SimulatedEngine;
import dev.pleach.simulator.SimulatedHost;
import dev.pleach.simulator.SimulatedWorld;
import dev.pleach.simulator.WireMeter;
import dev.pleach.simulator.internal.workload.LayeredStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Syncs two Pleach engines with given initial data and measures the traffic between them. */
public final class SyncMeasurement {
  /** The timeout of a sync, in virtual time. */
  static final Duration SYNC_TIMEOUT = Duration.ofMinutes(30);

  /**
   * The time for which traffic is still measured after all blocks have arrived, to include the
   * final messages.
   */
  private static final Duration TRAILING_TIME = Duration.ofSeconds(10);

  private final long seed;
  private final CaseConditions conditions;
  private final SimulatedWorld world;
  private final Participant dialler;
  private final Participant listener;
  private Observation observation = Observation.EMPTY;

  /**
   * The initial data of an engine: either a disk, or a layered store together with a disk that
   * stays empty.
   */
  public record InitialData(SimulatedEngine engine, SimulatedDisk disk, Predicate<Cid> hasBlock) {
    public static InitialData of(EnginePeer.Setting setting, SimulatedDisk disk) {
      return new InitialData(setting.engine(), disk, disk.blocks()::containsKey);
    }

    public static InitialData of(EnginePeer.Setting setting, LayeredStore store) {
      return new InitialData(
          ports -> setting.engine().open(ApiBridge.withStore(ports, store)),
          SimulatedDisk.empty(),
          store::hasBlock);
    }
  }

  /** One of the two peers. */
  private static final class Participant {
    private final SimulatedHost host;
    private final Predicate<Cid> hasBlock;
    private int receivedCount;

    Participant(SimulatedWorld world, String name, InitialData initialData) {
      this.host = world.host(name, initialData.engine(), initialData.disk());
      this.hasBlock = initialData.hasBlock();
    }

    /**
     * Returns true if the peer has all of the blocks. Each call resumes where the last call
     * stopped, because blocks are never removed.
     */
    boolean hasAll(List<Block> missing) {
      while (receivedCount < missing.size() && hasBlock.test(missing.get(receivedCount).cid())) {
        receivedCount++;
      }
      return receivedCount == missing.size();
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
  public record Observation(long packs, long scopeBytes, Gap gap, Digest trace) {
    static final Observation EMPTY =
        new Observation(0, 0, new Gap(0, List.of()), Digest.sha256(new byte[0]));

    static Observation of(WireMeter meter, Gap gap, Digest trace) {
      long scopeBytes =
          meter.byType().entrySet().stream()
              .filter(type -> type.getKey() == WireMeter.HELLO || isScopeMessage(type.getKey()))
              .mapToLong(type -> type.getValue().bytes())
              .sum();
      return new Observation(meter.counts().packs(), scopeBytes, gap, trace);
    }

    private static boolean isScopeMessage(int type) {
      return type >= 8 && type <= 12;
    }
  }

  public SyncMeasurement(
      long seed, CaseConditions conditions, InitialData diallerData, InitialData listenerData) {
    this.seed = seed;
    this.conditions = conditions;
    this.world = new SimulatedWorld(seed, ApiBridge.network(conditions));
    this.dialler = new Participant(world, "dialler", diallerData);
    this.listener = new Participant(world, "listener", listenerData);
  }

  /**
   * Syncs the peers and returns the measurements.
   *
   * @param difference makes the peers diverge and returns the difference
   * @param startTypes the message types that start the measurement
   * @param areEqual checks at the end whether both peers have the same data
   */
  public CaseResult run(
      Supplier<Gap> difference, Set<Integer> startTypes, BooleanSupplier areEqual) {
    dialler.host.follow(listener.host);
    if (conditions.warm()) {
      start();
      world.runFor(TRAILING_TIME);
      dialler.host.stop();
      listener.host.stop();
    }
    Gap gap = difference.get();
    WireMeter meter = new WireMeter(startTypes, this::hasBlock);
    world.network().tap(meter);
    start();
    boolean complete = world.runUntil(() -> isSynced(gap), SYNC_TIMEOUT);
    complete = complete && world.runUntil(this::areConnected, SYNC_TIMEOUT);
    long end = world.timeline().nanos();
    world.runFor(TRAILING_TIME);
    observation = Observation.of(meter, gap, world.network().traceHash());
    return ApiBridge.caseResult(complete && areEqual.getAsBoolean(), end, meter, gap, runInfo());
  }

  /** Syncs peers whose data is stored entirely on their disks, and returns the measurements. */
  public CaseResult run(Runnable difference, int documents, Set<Integer> startTypes) {
    return run(
        () -> {
          difference.run();
          return gap(documents);
        },
        startTypes,
        world::agree);
  }

  private Gap gap(int documents) {
    List<SimulatedDisk> disks = List.of(dialler.host.disk(), listener.host.disk());
    Map<Cid, SignedBlock> union = ApiBridge.union(disks);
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
  public Observation observation() {
    return observation;
  }

  private RunInfo runInfo() {
    return new RunInfo(
        seed,
        conditions.roundTrip(),
        world.faults().total(),
        Math.min(countEquivocators(dialler.host), countEquivocators(listener.host)));
  }

  private int countEquivocators(SimulatedHost host) {
    CompletableFuture<List<Conviction>> equivocations =
        ((EnginePeer) host.peer()).replica().convictions().toCompletableFuture();
    world.runFor(Duration.ofMillis(1));
    return equivocations.getNow(List.of()).size();
  }

  private void start() {
    dialler.host.start();
    listener.host.start();
  }

  private boolean isSynced(Gap gap) {
    return dialler.hasAll(gap.missing().get(0)) && listener.hasAll(gap.missing().get(1));
  }

  private boolean areConnected() {
    return world.network().isConnected(dialler.host.peerId(), listener.host.peerId());
  }

  private boolean hasBlock(PeerId peer, Cid cid) {
    return (peer.equals(dialler.host.peerId()) ? dialler : listener).hasBlock.test(cid);
  }
}
