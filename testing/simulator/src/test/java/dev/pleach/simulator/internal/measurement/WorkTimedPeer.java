package dev.pleach.simulator.internal.measurement;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.EnginePeer;
import dev.pleach.simulator.PeerPorts;
import dev.pleach.simulator.SimulatedClock;
import dev.pleach.simulator.SimulatedDisk;
import dev.pleach.simulator.SimulatedKeys;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.SimulatedWorld;
import dev.pleach.simulator.internal.runtime.Incarnation;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * Runs a real engine with its own disk on a {@link WorkTimedScheduler}, so that the engine's
 * computation consumes virtual time.
 */
public final class WorkTimedPeer {
  private final SimulatedKeys keys;
  private final EnginePeer.Setting setting;
  private final SimulatedDisk disk;
  private final WorkTimedScheduler scheduler;
  private final EnginePeer engine;

  /**
   * Creates and starts a peer.
   *
   * @param workMeter measures the work of the peer's engine
   */
  public WorkTimedPeer(
      SimulatedWorld world,
      String name,
      EnginePeer.Setting setting,
      SimulatedDisk disk,
      FloodCase.WorkMeter workMeter) {
    this.keys = SimulatedKeys.draw(world.chance(name));
    this.setting = setting;
    this.disk = disk;
    Incarnation incarnation = new Incarnation(e -> ApiBridge.fail(world, name, e));
    this.scheduler = new WorkTimedScheduler(world.timeline(), incarnation, workMeter);
    PeerPorts ports =
        new PeerPorts(
            workMeter.wrap(disk.open()),
            keys,
            scheduler,
            scheduler,
            new SimulatedClock(world.timeline(), Duration.ZERO),
            world.chance(name + " entropy"),
            ApiBridge.transport(world.network(), keys.peer(), incarnation));
    this.engine = (EnginePeer) setting.engine().open(ports);
  }

  PeerId id() {
    return keys.peer();
  }

  public PeerAddress address() {
    return SimulatedNetwork.addressOf(id());
  }

  public EnginePeer engine() {
    return engine;
  }

  public WorkTimedScheduler scheduler() {
    return scheduler;
  }

  public SimulatedDisk disk() {
    return disk;
  }

  /** Returns true if this peer has all blocks that are on the given disk. */
  public boolean hasAllBlocksOf(SimulatedDisk source) {
    return IntStream.range(0, setting.documents())
        .mapToObj(number -> setting.document(number).documentId())
        .allMatch(
            document ->
                ApiBridge.heads(source, document).heads().stream()
                    .allMatch(disk.blocks()::containsKey));
  }
}
