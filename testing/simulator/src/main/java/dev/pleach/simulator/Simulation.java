package dev.pleach.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Runs a random scenario and checks that the peers converge. The peers write while network faults,
 * power failures and clock jumps are injected, and then all faults are repaired. The same seed,
 * options and engine give the same run, byte for byte.
 *
 * <p>Throughout the run, the simulation checks that no exception is uncaught, that every stored
 * block is valid and has its ancestors, and that the stored heads are correct. At the end, the
 * simulation checks that all peers converge in time, that every peer has every acknowledged write,
 * and that every block is covered by a signature.
 */
public final class Simulation {
  private static final int MAX_CONSECUTIVE_WRITES = 3;
  private static final int CRASH_COMMITS_AHEAD_MAX = 4;

  private final SimulationOptions options;
  private final SimulatedWorld world;
  private final List<SimulatedHost> hosts = new ArrayList<>();
  private final List<CompletionStage<?>> writes = new ArrayList<>();
  private final SeededRandom scenarioRandom;
  private boolean isRepaired;

  Simulation(SimulatedEngine engine, SimulationOptions options) {
    this.options = options;
    this.world = new SimulatedWorld(options.seed(), options.conditions());
    this.scenarioRandom = world.chance("plan");
    for (int i = 0; i < options.peers(); i++) {
      hosts.add(world.host("peer" + i, engine));
    }
  }

  /**
   * Runs a simulation to completion.
   *
   * @param replay the command that reproduces the run, for the failure message
   * @throws SimulationFailedException if a checker detects a violation; the message contains the
   *     seed, the options, the replay command and the last events
   */
  public static SimulationResult run(
      SimulatedEngine engine, SimulationOptions options, String replay) {
    return new Simulation(engine, options).run(replay);
  }

  SimulatedWorld world() {
    return world;
  }

  SimulationResult run(String replay) {
    try {
      return runScenario();
    } catch (RuntimeException | StackOverflowError e) {
      throw new SimulationFailedException(describe(e, replay), e);
    }
  }

  private String describe(Throwable failure, String replay) {
    return failure.getMessage()
        + "\nat "
        + world.timeline().elapsed()
        + " of the simulation with seed "
        + options.seed()
        + "\n  "
        + options
        + "\n  faults so far: "
        + world.faults()
        + "\n  replay: "
        + replay
        + "\n  last events:\n    "
        + String.join("\n    ", world.network().traceTail());
  }

  private SimulationResult runScenario() {
    randomizeClocks();
    connectHosts();
    hosts.forEach(SimulatedHost::start);
    schedule(options.writes(), this::write);
    schedule(options.cuts(), this::cut);
    schedule(options.partitions(), this::partition);
    schedule(options.crashes(), this::crash);
    schedule(options.clockJumps(), this::jumpClock);
    world.runFor(options.busy());
    repairFaults();
    Duration convergenceTime = world.awaitAgreement(options.settleMax());
    world.checkSafety();
    return result(convergenceTime);
  }

  private void randomizeClocks() {
    hosts.forEach(host -> host.clock().setSkew(randomSkew()));
  }

  private Duration randomSkew() {
    return scenarioRandom.between(options.skewMax().negated(), options.skewMax());
  }

  /**
   * Connects each host to the previous host, so that the network is connected, and adds some random
   * connections.
   */
  private void connectHosts() {
    for (int i = 1; i < hosts.size(); i++) {
      hosts.get(i).follow(hosts.get(i - 1));
      if (scenarioRandom.chance(0.5)) {
        SimulatedHost other = scenarioRandom.pick(hosts.subList(0, i));
        other.follow(hosts.get(i)); // sometimes both peers dial each other
      }
    }
  }

  private void schedule(int times, Consumer<SeededRandom> action) {
    for (int i = 0; i < times; i++) {
      SeededRandom eventRandom = scenarioRandom.split(scenarioRandom.nextLong());
      world
          .timeline()
          .after(
              eventRandom.between(Duration.ZERO, options.busy()), () -> action.accept(eventRandom));
    }
  }

  private void write(SeededRandom random) {
    SimulatedHost host = random.pick(hosts);
    for (int i = random.between(1, MAX_CONSECUTIVE_WRITES); i > 0 && host.isUp(); i--) {
      writes.add(host.write(random));
    }
  }

  private void cut(SeededRandom random) {
    world.network().cut(random.pick(hosts).peerId(), random.pick(hosts).peerId());
  }

  private void partition(SeededRandom random) {
    Set<SimulatedHost> group = new HashSet<>();
    hosts.stream().filter(_ -> random.chance(0.5)).forEach(group::add);
    world
        .network()
        .separate(
            hosts.stream().filter(group::contains).map(SimulatedHost::peerId).toList(),
            hosts.stream()
                .filter(host -> !group.contains(host))
                .map(SimulatedHost::peerId)
                .toList());
    Duration partitionTime = random.between(Duration.ZERO, options.busy().dividedBy(4));
    world.timeline().after(partitionTime, world.network()::heal);
  }

  /**
   * Schedules a power failure at one of the next commits, or within a second if that commit does
   * not occur.
   */
  private void crash(SeededRandom random) {
    SimulatedHost host = random.pick(hosts);
    if (!host.isUp()) {
      return;
    }
    CrashPoint point = random.pick(List.of(CrashPoint.values()));
    int crashes = host.crashes();
    host.crashAtCommit(random.between(1, CRASH_COMMITS_AHEAD_MAX), point);
    Duration wait = random.between(Duration.ZERO, Duration.ofSeconds(1));
    Duration downtime = random.between(Duration.ZERO, Duration.ofSeconds(5));
    world
        .timeline()
        .after(
            wait,
            () -> {
              if (!isRepaired && host.isUp() && host.crashes() == crashes) {
                host.crash();
              }
              world.timeline().after(downtime, () -> startIfDown(host));
            });
  }

  private static void startIfDown(SimulatedHost host) {
    if (!host.isUp()) {
      host.start();
    }
  }

  private void jumpClock(SeededRandom random) {
    world.countClockJump();
    random.pick(hosts).clock().setSkew(randomSkew());
  }

  private void repairFaults() {
    isRepaired = true;
    world.network().heal();
    world.network().setConditions(options.conditions().calm());
    hosts.forEach(host -> host.disk().crashNoMore());
    hosts.forEach(Simulation::startIfDown);
  }

  private SimulationResult result(Duration convergenceTime) {
    Set<String> acknowledged = new HashSet<>();
    hosts.forEach(host -> acknowledged.addAll(host.acknowledged()));
    Map<SimulatedHost, PeerHoldings> holdings = world.holdings();
    holdings.forEach(
        (host, hostHoldings) -> {
          if (!hostHoldings.held().containsAll(acknowledged)) {
            throw new SimulationFailedException(
                host + " lacks an item that a peer had acknowledged");
          }
        });
    return new SimulationResult(
        options,
        world.network().traceHash(),
        world.await(hosts.get(0).peer().roots()).stateRoot(),
        world.timeline().elapsed(),
        convergenceTime,
        acknowledged.size(),
        world.network().traffic(),
        world.faults(),
        holdings.values().stream().mapToLong(PeerHoldings::duplicates).sum(),
        world.timeline().eventsRun());
  }
}
