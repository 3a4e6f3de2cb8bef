package dev.pleach.simulator.internal.hostile;

import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerId;
import dev.pleach.simulator.ApiBridge;
import dev.pleach.simulator.EnginePeer;
import dev.pleach.simulator.HostileScript;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedKeys;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.SimulatedTransport;
import dev.pleach.simulator.SimulatedWorld;
import dev.pleach.simulator.internal.runtime.Incarnation;
import java.time.Duration;

/**
 * Floods one simulated peer by running a hostile script continuously, pausing only for
 * back-pressure.
 */
public final class Flooder {
  private static final Duration PAUSE = Duration.ofNanos(20_000);
  private static final Duration REDIAL_DELAY = Duration.ofMillis(1);
  private static final int STEPS_PER_BURST = 16;

  private final SimulatedWorld world;
  private final EnginePeer.Setting setting;
  private final HostileScript script;
  private final PeerId victim;
  private final SeededRandom random;
  private final SimulatedKeys keys;
  private final SimulatedTransport transport;
  private long connections;
  private long steps;

  public Flooder(
      SimulatedWorld world,
      EnginePeer.Setting setting,
      HostileScript script,
      PeerId victim,
      int number) {
    this.world = world;
    this.setting = setting;
    this.script = script;
    this.victim = victim;
    random = world.chance("flooder").split(number);
    keys = SimulatedKeys.draw(random.split("keys"));
    Incarnation incarnation = new Incarnation(e -> ApiBridge.fail(world, script.toString(), e));
    transport = ApiBridge.transport(world.network(), keys.peer(), incarnation);
    transport.start(this::connected);
    dial();
  }

  public long steps() {
    return steps;
  }

  private void dial() {
    var _ = transport.dial(SimulatedNetwork.addressOf(victim));
  }

  private ConnectionListener connected(Connection connection) {
    HostileConnection link =
        new HostileConnection(connection, setting, keys, random.split(connections++));
    world.timeline().after(Duration.ZERO, () -> link.sendHandshake(1));
    scheduleBurst(link);
    return link.createListener(
        ApiBridge.consumesFrames(script),
        () -> scheduleBurst(link),
        () -> world.timeline().after(REDIAL_DELAY, this::dial));
  }

  private void scheduleBurst(HostileConnection link) {
    world.timeline().after(PAUSE, () -> runBurst(link));
  }

  private void runBurst(HostileConnection link) {
    for (int i = 0; i < STEPS_PER_BURST && link.isWritable(); i++) {
      ApiBridge.runStep(script, link);
      steps++;
    }
    if (link.isWritable()) {
      scheduleBurst(link);
    }
  }
}
