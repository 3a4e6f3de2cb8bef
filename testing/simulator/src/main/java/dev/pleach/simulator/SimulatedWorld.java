package dev.pleach.simulator;

import dev.pleach.dag.block.SignedBlock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Contains the virtual time, the network and the hosts of one simulation, all derived from one
 * seed. Tests use this class to script scenarios, and {@link Simulation} uses it to run random
 * scenarios.
 *
 * <p>Every method that advances time throws {@link SimulationFailedException} as soon as an engine
 * throws or writes invalid data.
 */
public final class SimulatedWorld {
  /** The timeout of a single call to a peer, in virtual time. */
  public static final Duration ANSWER_MAX = Duration.ofMinutes(1);

  /** The interval at which {@link #awaitAgreement} polls the hosts. */
  public static final Duration LOOK_EVERY = Duration.ofMillis(100);

  private final SeededRandom random;
  private final Timeline timeline = new Timeline();
  private final SimulatedNetwork network;
  private final Map<String, SimulatedHost> hosts = new LinkedHashMap<>();
  private final Set<SignedBlock> verified = new HashSet<>();
  private final List<SimulationFailedException> failures = new ArrayList<>();
  private Faults faults = Faults.NONE;

  /** Creates a world without hosts. */
  public SimulatedWorld(long seed, NetworkConditions conditions) {
    this.random = SeededRandom.of(seed);
    this.network = new SimulatedNetwork(timeline, random.split("network"), conditions);
  }

  /** Returns the timeline. */
  public Timeline timeline() {
    return timeline;
  }

  /** Returns the network. */
  public SimulatedNetwork network() {
    return network;
  }

  /** Returns the random number stream with the given name. */
  public SeededRandom chance(String name) {
    return random.split("world").split(name);
  }

  /** Adds a host with an empty disk, without starting the host. */
  public SimulatedHost host(String name, SimulatedEngine engine) {
    return host(name, engine, SimulatedDisk.empty());
  }

  /** Adds a host with the given disk, without starting the host. */
  public SimulatedHost host(String name, SimulatedEngine engine, SimulatedDisk disk) {
    SimulatedHost host =
        new SimulatedHost(this, name, engine, random.split("host").split(name), disk);
    if (hosts.putIfAbsent(name, host) != null) {
      throw new IllegalArgumentException("a host named " + name + " already exists");
    }
    return host;
  }

  /** Returns all hosts, in the order in which they were added. */
  public List<SimulatedHost> hosts() {
    return List.copyOf(hosts.values());
  }

  /** Returns all faults that have been injected so far. */
  public Faults faults() {
    return faults.plus(network.faults());
  }

  /** Returns the blocks whose signatures have been verified on any disk. */
  Set<SignedBlock> verifiedBlocks() {
    return verified;
  }

  void countCrash() {
    faults = faults.plus(new Faults(0, 0, 0, 0, 0, 1, 0));
  }

  void countClockJump() {
    faults = faults.plus(new Faults(0, 0, 0, 0, 0, 0, 1));
  }

  void fail(String host, Throwable uncaught) {
    fail(new SimulationFailedException(host + " threw " + uncaught, uncaught));
  }

  void fail(SimulationFailedException failure) {
    failures.add(failure);
  }

  private void checkFailures() {
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }

  /** Advances virtual time by the given duration. */
  public void runFor(Duration duration) {
    Duration end = timeline.elapsed().plus(duration);
    timeline.runUntil(this::hasFailed, duration);
    checkFailures();
    timeline.runFor(end.minus(timeline.elapsed()));
  }

  private boolean hasFailed() {
    return !failures.isEmpty();
  }

  /**
   * Advances virtual time until the condition is true. Returns false if the condition does not
   * become true within the timeout.
   */
  public boolean runUntil(BooleanSupplier condition, Duration timeout) {
    boolean done = timeline.runUntil(() -> hasFailed() || condition.getAsBoolean(), timeout);
    checkFailures();
    return done;
  }

  /**
   * Advances virtual time until the result is available, and returns the result.
   *
   * @throws SimulationFailedException if the result fails or takes longer than {@link #ANSWER_MAX}
   */
  public <T> T await(CompletionStage<T> result) {
    CompletableFuture<T> future = result.toCompletableFuture();
    if (!runUntil(future::isDone, ANSWER_MAX)) {
      throw new SimulationFailedException("no answer within " + ANSWER_MAX);
    }
    try {
      return future.join();
    } catch (RuntimeException e) {
      throw new SimulationFailedException("a call failed: " + e, e);
    }
  }

  /** Returns the hashes of each running host, in the order in which the hosts were added. */
  public Map<SimulatedHost, PeerRoots> roots() {
    return queryRunningHosts(SimulatedPeer::roots);
  }

  /** Returns the stored items of each running host, in the order in which the hosts were added. */
  public Map<SimulatedHost, PeerHoldings> holdings() {
    return queryRunningHosts(SimulatedPeer::holdings);
  }

  private <T> Map<SimulatedHost, T> queryRunningHosts(
      Function<SimulatedPeer, CompletionStage<T>> query) {
    Map<SimulatedHost, T> results = new LinkedHashMap<>();
    for (SimulatedHost host : hosts.values()) {
      if (host.isUp()) {
        results.put(host, await(query.apply(host.peer())));
      }
    }
    return results;
  }

  /**
   * Advances virtual time until the given hosts have the same blocks on their disks.
   *
   * @throws SimulationFailedException if the disks still differ after the timeout
   */
  public void awaitDisks(List<SimulatedHost> selectedHosts, Duration timeout) {
    Set<?> first = selectedHosts.get(0).disk().blocks().keySet();
    if (!runUntil(
        () -> selectedHosts.stream().allMatch(host -> host.disk().blocks().keySet().equals(first)),
        timeout)) {
      throw new SimulationFailedException(
          "the disks did not converge within " + timeout + ": " + selectedHosts);
    }
  }

  /** Returns true if all hosts are running and have the same history and the same visible data. */
  public boolean agree() {
    return hosts.values().stream().allMatch(SimulatedHost::isUp)
        && roots().values().stream().distinct().count() <= 1;
  }

  /**
   * Advances virtual time until all hosts have converged.
   *
   * @return the elapsed time, rounded up to a multiple of {@link #LOOK_EVERY}
   * @throws SimulationFailedException if the hosts do not converge within the timeout
   */
  public Duration awaitAgreement(Duration timeout) {
    Duration begin = timeline.elapsed();
    while (!agree()) {
      if (timeline.elapsed().minus(begin).compareTo(timeout) > 0) {
        throw new SimulationFailedException(
            "the hosts did not converge within " + timeout + ":" + describeDifferences());
      }
      runFor(LOOK_EVERY);
    }
    return timeline.elapsed().minus(begin);
  }

  private String describeDifferences() {
    StringBuilder text = new StringBuilder();
    roots().forEach((host, roots) -> text.append("\n  ").append(host).append(" ").append(roots));
    holdings()
        .forEach(
            (host, holdings) ->
                text.append("\n  ").append(host).append(" stores ").append(holdings.held().size()));
    return text.toString();
  }

  /**
   * Checks the safety invariants that every host must satisfy at any time, in addition to the
   * invariants that are checked at each commit.
   *
   * @throws SimulationFailedException if an invariant is violated; the message describes the first
   *     violation
   */
  public void checkSafety() {
    holdings()
        .forEach(
            (host, holdings) ->
                host.findLostItem(holdings)
                    .ifPresent(
                        item -> {
                          throw new SimulationFailedException(
                              host + " has lost " + item + ", which it had acknowledged");
                        }));
    hosts.values().forEach(SimulatedHost::checkDisk);
  }
}
