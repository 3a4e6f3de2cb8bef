package dev.pleach.simulator;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * Runs a real engine with its own disk on a {@link WorkTimedScheduler}, so that the engine's
 * computation consumes virtual time.
 */
final class WorkTimedPeer {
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
  WorkTimedPeer(
      SimulatedWorld world,
      String name,
      EnginePeer.Setting setting,
      SimulatedDisk disk,
      FloodCase.WorkMeter workMeter) {
    this.keys = SimulatedKeys.draw(world.chance(name));
    this.setting = setting;
    this.disk = disk;
    Incarnation incarnation = new Incarnation(e -> world.fail(name, e));
    this.scheduler = new WorkTimedScheduler(world.timeline(), incarnation, workMeter);
    PeerPorts ports =
        new PeerPorts(
            workMeter.wrap(disk.open()),
            keys,
            scheduler,
            scheduler,
            new SimulatedClock(world.timeline(), Duration.ZERO),
            world.chance(name + " entropy"),
            world.network().transport(keys.peer(), incarnation));
    this.engine = (EnginePeer) setting.engine().open(ports);
  }

  PeerId id() {
    return keys.peer();
  }

  PeerAddress address() {
    return SimulatedNetwork.addressOf(id());
  }

  EnginePeer engine() {
    return engine;
  }

  WorkTimedScheduler scheduler() {
    return scheduler;
  }

  SimulatedDisk disk() {
    return disk;
  }

  /** Returns true if this peer has all blocks that are on the given disk. */
  boolean hasAllBlocksOf(SimulatedDisk source) {
    return IntStream.range(0, setting.documents())
        .mapToObj(number -> setting.document(number).documentId())
        .allMatch(
            document ->
                source.heads(document).heads().stream().allMatch(disk.blocks()::containsKey));
  }
}
