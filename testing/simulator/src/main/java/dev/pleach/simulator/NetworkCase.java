package dev.pleach.simulator;

import dev.pleach.dag.Cid;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Simulates many peers that write to one collection while connections break, the network is
 * partitioned once and some peers lose power. All faults are then repaired.
 *
 * <p>In the result, {@code rtts} is measured from the repair until all peers converge, {@code
 * simulatedMillis} is measured from the start, and the missing blocks are the blocks that each peer
 * had to receive from other peers.
 *
 * @param seed the seed of all randomness
 * @param peers the number of peers
 * @param documents the number of documents that the peers write to
 * @param writes the total number of writes, each of which creates one to three blocks
 * @param hostile the number of additional peers that follow a {@link HostileScript} instead of the
 *     protocol
 * @param conditions the network conditions until the faults are repaired
 */
public record NetworkCase(
    long seed, int peers, int documents, int writes, int hostile, CaseConditions conditions) {
  private static final Duration PER_WRITE = Duration.ofMillis(200);
  private static final Duration MIN_BUSY_TIME = Duration.ofSeconds(10);

  /** Checks that the numbers are consistent. */
  public NetworkCase {
    if (peers < 2 || documents < 1 || writes < 0 || hostile < 0) {
      throw new IllegalArgumentException(
          "at least 2 peers and 1 document are required; writes and hostile must not be"
              + " negative");
    }
  }

  /** Returns the options from which the simulation generates its scenario. */
  SimulationOptions options() {
    Duration busy = PER_WRITE.multipliedBy(writes);
    return new SimulationOptions(
        seed,
        peers,
        writes,
        busy.compareTo(MIN_BUSY_TIME) < 0 ? MIN_BUSY_TIME : busy,
        conditions.network(),
        peers,
        1,
        peers / 2,
        1,
        Duration.ofHours(1),
        SimulationOptions.SETTLE_MAX_DEFAULT);
  }

  /**
   * Runs the scenario.
   *
   * @throws SimulationFailedException if a checker detects a violation
   */
  public CaseResult run() {
    EnginePeer.Setting setting = EnginePeer.Setting.of(documents);
    Simulation simulation = new Simulation(setting.engine(), options());
    SimulatedWorld world = simulation.world();
    List<HostileScript> scripts = HostilePeer.randomScripts(seed, hostile);
    Set<PeerId> hostilePeers = new HashSet<>();
    for (int i = 0; i < hostile; i++) {
      hostilePeers.add(HostilePeer.join(world, setting, scripts.get(i), i).peerId());
    }
    WireMeter meter = new WireMeter(Set.of(), (peer, cid) -> hasBlock(world, peer, cid));
    world
        .network()
        .tap(
            (nanos, from, to, frame) -> {
              if (!hostilePeers.contains(from) && !hostilePeers.contains(to)) {
                meter.sent(nanos, from, to, frame); // the meter does not validate its input
              }
            });
    SimulationResult result = simulation.run(replay());
    Map<Cid, SignedBlock> all = world.hosts().get(0).disk().blocks();
    long bytes = all.values().stream().mapToLong(signed -> signed.block().length()).sum();
    return new CaseResult(
        true,
        result.settled().toMillis() / (double) conditions.roundTrip().toMillis(),
        meter.counts().overheadBytes(),
        meter.counts().packBytes(),
        (peers - 1) * bytes,
        (peers - 1) * (long) all.size(),
        meter.counts().duplicates(),
        result.simulated().toMillis(),
        result.faults().total(),
        seed,
        0);
  }

  private static boolean hasBlock(SimulatedWorld world, PeerId peer, Cid cid) {
    return world.hosts().stream()
        .filter(host -> host.peerId().equals(peer))
        .anyMatch(host -> host.disk().blocks().containsKey(cid));
  }

  /** Returns the command that reproduces this run. */
  public String replay() {
    return "pleach simulate --case network --peers "
        + peers
        + " --documents "
        + documents
        + " --writes "
        + writes
        + " --hostile "
        + hostile
        + " --seed "
        + seed
        + " --rtt "
        + conditions.roundTrip().toMillis()
        + " --loss "
        + conditions.loss()
        + " --duplicate "
        + conditions.duplication();
  }
}
