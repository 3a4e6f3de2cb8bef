package dev.pleach.simulator;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.port.support.internal.Stages;
import dev.pleach.simulator.internal.hostile.HostileConnection;
import dev.pleach.simulator.internal.runtime.Incarnation;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Simulates a member of the scope that follows a {@link HostileScript} instead of the protocol. The
 * peer dials every host, redials whenever it is disconnected, and runs a bounded total number of
 * script steps. The checkers do not inspect this peer; they inspect its effect on the honest peers.
 */
public final class HostilePeer {
  private static final Duration STEP_INTERVAL = Duration.ofMillis(100);
  private static final Duration REDIAL_INTERVAL = Duration.ofSeconds(2);
  private static final int MAX_STEPS = 2_000;

  private final SimulatedWorld world;
  private final EnginePeer.Setting setting;
  private final HostileScript script;
  private final SeededRandom random;
  private final SimulatedKeys keys;
  private final SimulatedTransport transport;
  private int steps;

  private HostilePeer(
      SimulatedWorld world, EnginePeer.Setting setting, HostileScript script, int number) {
    this.world = world;
    this.setting = setting;
    this.script = script;
    this.random = world.chance("hostile").split(number);
    this.keys = SimulatedKeys.draw(random.split("keys"));
    this.transport =
        world
            .network()
            .transport(keys.peer(), new Incarnation(e -> world.fail(script.toString(), e)));
  }

  /**
   * Adds a hostile peer to a world to which all hosts have already been added.
   *
   * @param setting specifies the scope that the peer is a member of
   * @param number distinguishes the hostile peers of one world
   */
  public static HostilePeer join(
      SimulatedWorld world, EnginePeer.Setting setting, HostileScript script, int number) {
    HostilePeer peer = new HostilePeer(world, setting, script, number);
    peer.transport.start(peer::connected);
    peer.dial();
    return peer;
  }

  /** Returns the id of this peer on the network. */
  public PeerId peerId() {
    return keys.peer();
  }

  private void dial() {
    if (steps < MAX_STEPS) {
      world.hosts().forEach(host -> Stages.ignore(transport.dial(host.address())));
      world.timeline().after(REDIAL_INTERVAL, this::dial);
    }
  }

  private ConnectionListener connected(Connection connection) {
    HostileConnection link =
        new HostileConnection(
            connection, setting, keys, random.split(connection.remote().toString()).split(steps));
    world.timeline().after(Duration.ZERO, () -> begin(link));
    return link.createListener(script.consumesFrames(), () -> {}, () -> {});
  }

  private void begin(HostileConnection link) {
    link.sendHandshake(1);
    runStep(link);
  }

  private void runStep(HostileConnection link) {
    if (link.isOpen() && steps++ < MAX_STEPS) {
      script.runStep(link);
      world.timeline().after(STEP_INTERVAL, () -> runStep(link));
    }
  }

  /** Returns the given number of scripts, chosen at random from the seed. */
  static List<HostileScript> randomScripts(long seed, int count) {
    SeededRandom scriptRandom = SeededRandom.of(seed).split("scripts");
    return IntStream.range(0, count)
        .mapToObj(_ -> scriptRandom.pick(List.of(HostileScript.values())))
        .toList();
  }
}
