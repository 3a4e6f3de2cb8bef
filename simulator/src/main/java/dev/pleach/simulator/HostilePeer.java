package dev.pleach.simulator;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Simulates a member of the scope that follows a {@link HostileScript} instead of the protocol. The
 * peer dials every host, redials whenever it is disconnected, and runs a bounded total number of
 * script steps. The checkers do not inspect this peer; they inspect its effect on the honest peers.
 */
public final class HostilePeer {
  private static final Duration TURN = Duration.ofMillis(100);
  private static final Duration REDIAL = Duration.ofSeconds(2);
  private static final int TURNS_MAX = 2_000;

  private final SimulatedWorld world;
  private final EnginePeer.Setting setting;
  private final HostileScript script;
  private final SeededRandom chance;
  private final SimulatedKeys keys;
  private final SimulatedTransport transport;
  private int turns;

  private HostilePeer(
      SimulatedWorld world, EnginePeer.Setting setting, HostileScript script, int number) {
    this.world = world;
    this.setting = setting;
    this.script = script;
    this.chance = world.chance("hostile").split(number);
    this.keys = SimulatedKeys.draw(chance.split("keys"));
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
    if (turns < TURNS_MAX) {
      world.hosts().forEach(host -> transport.dial(host.address()));
      world.timeline().after(REDIAL, this::dial);
    }
  }

  private ConnectionListener connected(Connection connection) {
    HostileLink link =
        new HostileLink(
            connection, setting, keys, chance.split(connection.remote().toString()).split(turns));
    world.timeline().after(Duration.ZERO, () -> begin(link));
    return link.heardBy(script.isListening(), () -> {}, () -> {});
  }

  private void begin(HostileLink link) {
    link.greet(1);
    turn(link);
  }

  private void turn(HostileLink link) {
    if (link.isOpen() && turns++ < TURNS_MAX) {
      script.turn(link);
      world.timeline().after(TURN, () -> turn(link));
    }
  }

  /** Returns the given number of scripts, chosen at random from the seed. */
  static List<HostileScript> scripts(long seed, int count) {
    SeededRandom drawn = SeededRandom.of(seed).split("scripts");
    return IntStream.range(0, count)
        .mapToObj(i -> drawn.pick(List.of(HostileScript.values())))
        .toList();
  }
}
