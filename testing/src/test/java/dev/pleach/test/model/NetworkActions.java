package dev.pleach.test.model;

import dev.pleach.simulator.SeededRandom;
import java.time.Duration;
import java.util.List;

/** Performs the actions that connect and disconnect devices. Devices begin disconnected. */
final class NetworkActions {
  private NetworkActions() {}

  static void meet(Run run, SeededRandom random) {
    List<Peer> pair = drawPair(run, random);
    meet(run, pair.get(0), pair.get(1));
  }

  static void meet(Run run, Peer one, Peer other) {
    run.log(one + " meets " + other);
    run.network.meet(one.device, other.device);
    run.checkSettled();
  }

  static void meetInterrupted(Run run, SeededRandom random) {
    List<Peer> pair = drawPair(run, random);
    int frames = random.between(3, 16);
    run.log(pair.get(0) + " meets " + pair.get(1) + " for " + frames + " frames");
    run.network.meet(pair.get(0).device, pair.get(1).device, frames);
  }

  private static List<Peer> drawPair(Run run, SeededRandom random) {
    Peer one = run.drawPeer(random);
    while (true) {
      Peer other = run.drawPeer(random);
      if (!other.equals(one)) {
        return List.of(one, other);
      }
    }
  }

  /** Connects all devices for a moment, so that several exchanges overlap, or until they settle. */
  static void changePartitions(Run run, SeededRandom random) {
    int millis = random.between(30, 200);
    boolean settles = random.chance(0.4);
    run.log("all devices connect" + (settles ? "" : " for " + millis + " ms"));
    run.network.heal();
    if (settles) {
      run.network.settle();
      run.checkSettled();
    } else {
      run.network.pass(Duration.ofMillis(millis));
    }
    run.network.disconnectAll();
  }

  static void degrade(Run run, SeededRandom random) {
    int percent = random.pick(List.of(0, 5, 20));
    int millis = random.pick(List.of(10, 300, 2_000));
    run.log(
        "the network loses " + percent + "% of frames, and delays them up to " + millis + " ms");
    run.network.setFrameLoss(percent / 100.0);
    run.network.setFrameDelay(Duration.ofMillis(1), Duration.ofMillis(millis));
  }
}
