package dev.pleach.simulator;

import dev.pleach.port.Batch;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.simulator.internal.runtime.Incarnation;
import dev.pleach.simulator.internal.runtime.SimulatedScheduler;
import dev.pleach.simulator.internal.storage.DiskChecker;
import dev.pleach.simulator.internal.storage.DiskUnavailableException;
import dev.pleach.simulator.internal.storage.PowerCutException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a device with a disk, two keys and a clock, on which an engine can start, stop and
 * crash.
 */
public final class SimulatedHost {
  private final SimulatedWorld world;
  private final String name;
  private final SimulatedEngine engine;
  private final SeededRandom random;
  private final SimulatedKeys keys;
  private final PeerId peerId;
  private SimulatedDisk disk;
  private final SimulatedClock clock;
  private DiskChecker checker;
  private final Set<PeerAddress> followedAddresses = new LinkedHashSet<>();
  private final Set<String> acknowledged = new LinkedHashSet<>();
  private int startCount;
  private int crashes;
  private @Nullable Run currentRun;

  private record Run(Incarnation incarnation, SimulatedTransport transport, SimulatedPeer peer) {}

  SimulatedHost(
      SimulatedWorld world,
      String name,
      SimulatedEngine engine,
      SeededRandom random,
      SimulatedDisk disk) {
    this.world = world;
    this.name = name;
    this.engine = engine;
    this.random = random;
    this.keys = SimulatedKeys.draw(random.split("keys"));
    this.peerId = keys.peer();
    this.disk = disk;
    this.clock = new SimulatedClock(world.timeline(), Duration.ZERO);
    this.checker = new DiskChecker(name, disk, world.verifiedBlocks());
    disk.watch(this::checkCommit);
  }

  /**
   * Replaces the disk while the host is down, to simulate total data loss or a restore from a
   * backup.
   */
  public void replaceDisk(SimulatedDisk newDisk) {
    if (currentRun != null) {
      throw new IllegalStateException(name + " is up");
    }
    disk = newDisk;
    checker = new DiskChecker(name, newDisk, world.verifiedBlocks());
    newDisk.watch(this::checkCommit);
    acknowledged.clear();
  }

  private void checkCommit(Batch batch) {
    try {
      checker.checkCommit(batch);
    } catch (SimulationFailedException e) {
      world.fail(e); // the engine might catch an exception from its commit
    }
  }

  /** Returns the name that identifies this host in messages. */
  public String name() {
    return name;
  }

  /** Returns the id of this host on the network. */
  public PeerId peerId() {
    return peerId;
  }

  /** Returns the address at which other peers dial this host. */
  public PeerAddress address() {
    return SimulatedNetwork.addressOf(peerId());
  }

  /** Returns the keys. */
  public SimulatedKeys keys() {
    return keys;
  }

  /** Returns the disk. */
  public SimulatedDisk disk() {
    return disk;
  }

  /** Returns the wall clock. */
  public SimulatedClock clock() {
    return clock;
  }

  /** Returns true between a start and the next stop or crash. */
  public boolean isUp() {
    return currentRun != null;
  }

  /** Starts the engine. */
  public void start() {
    if (currentRun != null) {
      throw new IllegalStateException(name + " is up already");
    }
    startCount++;
    Incarnation incarnation = new Incarnation(this::handleUncaught);
    SimulatedTransport transport = world.network().transport(peerId(), incarnation);
    PeerPorts ports =
        new PeerPorts(
            disk.open(),
            keys,
            new SimulatedScheduler(world.timeline(), incarnation),
            world.timeline(),
            clock,
            random.split("entropy").split(startCount),
            transport);
    try {
      SimulatedPeer peer = engine.open(ports);
      currentRun = new Run(incarnation, transport, peer);
      followedAddresses.forEach(peer::follow);
    } catch (PowerCutException _) {
      transport.crash(); // a commit during startup crashed, so there is no run to end
    }
  }

  /**
   * Fails the simulation for an uncaught exception, except for a disk outage. A real engine thread
   * logs the exception of a task and continues.
   */
  private void handleUncaught(Throwable failure) {
    if (!(failure instanceof DiskUnavailableException)) {
      world.fail(name, failure);
    }
  }

  /** Stops the engine gracefully. Virtual time advances during the call. */
  public void stop() {
    Run endingRun = requireRunning();
    world.await(endingRun.peer.stop());
    currentRun = null;
    endingRun.transport.close();
    endingRun.incarnation.end();
    disk.losePower();
  }

  /** Simulates an immediate power failure. */
  public void crash() {
    disk.losePower();
    onPowerFailure();
  }

  /**
   * Schedules a power failure at a future commit.
   *
   * @param commitsFromNow the position of the commit, where 1 is the next commit
   */
  public void crashAtCommit(int commitsFromNow, CrashPoint point) {
    disk.crashAt(commitsFromNow, point, this::onPowerFailure);
  }

  private void onPowerFailure() {
    crashes++;
    world.countCrash();
    Run endingRun = currentRun;
    currentRun = null;
    if (endingRun != null) {
      endingRun.transport.crash();
    }
  }

  private Run requireRunning() {
    if (currentRun == null) {
      throw new IllegalStateException(name + " is not up");
    }
    return currentRun;
  }

  /** Returns the running engine. */
  public SimulatedPeer peer() {
    return requireRunning().peer;
  }

  /** Keeps this host connected to another host, now and after every start. */
  public void follow(SimulatedHost other) {
    if (followedAddresses.add(other.address()) && currentRun != null) {
      currentRun.peer.follow(other.address());
    }
  }

  /**
   * Makes a random write. If the engine acknowledges the write before the engine stops or crashes,
   * the write is recorded for the checkers.
   */
  public CompletionStage<List<String>> write(SeededRandom writeRandom) {
    Run writingRun = requireRunning();
    return callEngine(() -> writingRun.peer.write(writeRandom))
        .whenComplete(
            (names, _) -> {
              if (names != null && writingRun.incarnation.isAlive()) {
                acknowledged.addAll(names);
              }
            });
  }

  /** Calls the engine, and converts a power failure during the call into a failed future. */
  private static <T> CompletionStage<T> callEngine(Supplier<CompletionStage<T>> call) {
    try {
      return call.get();
    } catch (PowerCutException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Returns the identifiers of all items that this host has acknowledged. */
  public Set<String> acknowledged() {
    return Set.copyOf(acknowledged);
  }

  /** Returns the number of power failures so far. */
  public int crashes() {
    return crashes;
  }

  /**
   * Checks the entire disk.
   *
   * @throws SimulationFailedException if the disk contains data that a correct engine must not
   *     store
   */
  public void checkDisk() {
    checker.checkAll();
  }

  /**
   * Returns the identifier of an acknowledged item that the peer no longer stores, or empty if no
   * item is lost.
   */
  Optional<String> findLostItem(PeerHoldings holdings) {
    return acknowledged.stream().filter(item -> !holdings.held().contains(item)).findFirst();
  }

  @Override
  public String toString() {
    return name;
  }
}
