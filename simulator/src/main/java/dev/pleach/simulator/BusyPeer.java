package dev.pleach.simulator;

import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * Runs a real engine with its own disk on a {@link BusyLane}, so that the engine's computation
 * consumes virtual time.
 */
final class BusyPeer {
  private final SimulatedKeys keys;
  private final EnginePeer.Setting setting;
  private final SimulatedDisk disk;
  private final BusyLane lane;
  private final EnginePeer engine;

  /**
   * Creates and starts a peer.
   *
   * @param work measures the work of the peer's engine
   */
  BusyPeer(
      SimulatedWorld world,
      String name,
      EnginePeer.Setting setting,
      SimulatedDisk disk,
      FloodCase.Labour work) {
    this.keys = SimulatedKeys.draw(world.chance(name));
    this.setting = setting;
    this.disk = disk;
    Incarnation life = new Incarnation(e -> world.fail(name, e));
    this.lane = new BusyLane(world.timeline(), life, work);
    PeerPorts ports =
        new PeerPorts(
            work.of(disk.open()),
            keys,
            lane,
            lane,
            new SimulatedClock(world.timeline(), Duration.ZERO),
            world.chance(name + " entropy"),
            world.network().transport(keys.peer(), life));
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

  BusyLane lane() {
    return lane;
  }

  SimulatedDisk disk() {
    return disk;
  }

  /** Returns true if this peer has all blocks that are on the given disk. */
  boolean hasAllOf(SimulatedDisk full) {
    return IntStream.range(0, setting.documents())
        .mapToObj(number -> setting.document(number).documentId())
        .allMatch(
            document -> full.heads(document).heads().stream().allMatch(disk.blocks()::containsKey));
  }
}
