package dev.pleach.simulator;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import java.time.Duration;

/**
 * Floods one simulated peer by running a hostile script continuously, pausing only for
 * back-pressure.
 */
final class Flooder {
  private static final Duration PAUSE = Duration.ofNanos(20_000);
  private static final Duration REDIAL = Duration.ofMillis(1);
  private static final int TURNS_AT_ONCE = 16;

  private final SimulatedWorld world;
  private final EnginePeer.Setting setting;
  private final HostileScript script;
  private final PeerId victim;
  private final SeededRandom chance;
  private final SimulatedKeys keys;
  private final SimulatedTransport transport;
  private long connections;
  private long turns;

  Flooder(
      SimulatedWorld world,
      EnginePeer.Setting setting,
      HostileScript script,
      PeerId victim,
      int number) {
    this.world = world;
    this.setting = setting;
    this.script = script;
    this.victim = victim;
    chance = world.chance("flooder").split(number);
    keys = SimulatedKeys.draw(chance.split("keys"));
    Incarnation life = new Incarnation(e -> world.fail(script.toString(), e));
    transport = world.network().transport(keys.peer(), life);
    transport.start(this::connected);
    dial();
  }

  long turns() {
    return turns;
  }

  private void dial() {
    var unused = transport.dial(SimulatedNetwork.addressOf(victim));
  }

  private ConnectionListener connected(Connection connection) {
    HostileLink link = new HostileLink(connection, setting, keys, chance.split(connections++));
    world.timeline().after(Duration.ZERO, () -> link.greet(1));
    turnSoon(link);
    return link.heardBy(
        script.isListening(),
        () -> turnSoon(link),
        () -> world.timeline().after(REDIAL, this::dial));
  }

  private void turnSoon(HostileLink link) {
    world.timeline().after(PAUSE, () -> turn(link));
  }

  private void turn(HostileLink link) {
    for (int i = 0; i < TURNS_AT_ONCE && link.isWritable(); i++) {
      script.turn(link);
      turns++;
    }
    if (link.isWritable()) {
      turnSoon(link);
    }
  }
}
