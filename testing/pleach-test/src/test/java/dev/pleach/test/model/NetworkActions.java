package dev.pleach.test.model;

import dev.pleach.replica.Direction;
import dev.pleach.simulator.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Performs the actions that connect and disconnect devices. */
final class NetworkActions {
  private NetworkActions() {}

  static void meet(Run run, SeededRandom random) {
    List<Peer> pair = drawPair(run, random);
    meet(run, pair.get(0), pair.get(1));
  }

  static void meet(Run run, Peer one, Peer other) {
    run.log(one + " meets " + other);
    run.network.meet(one.device, other.device);
    run.joins.checkMeeting(one, other);
    run.checkSettled();
  }

  static void meetInterrupted(Run run, SeededRandom random) {
    List<Peer> pair = drawPair(run, random);
    meetInterrupted(run, pair.get(0), pair.get(1), random.between(3, 16));
  }

  static void meetInterrupted(Run run, Peer one, Peer other, int frames) {
    run.log(one + " meets " + other + " for " + frames + " frames");
    run.network.meet(one.device, other.device, frames);
  }

  static void meetRelay(Run run, SeededRandom random) {
    Peer peer = run.drawPeer(random);
    run.log(peer + " meets the relay");
    run.network.meet(peer.device, run.relay());
    run.checkSettled();
  }

  static List<Peer> drawPair(Run run, SeededRandom random) {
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
    run.connectAll();
    if (settles) {
      run.network.settle();
      run.checkSettled();
    } else {
      run.network.pass(Duration.ofMillis(millis));
    }
    run.resetLinks();
  }

  static void degrade(Run run, SeededRandom random) {
    int percent = random.pick(List.of(0, 5, 20));
    int millis = random.pick(List.of(10, 300, 2_000));
    run.log(
        "the network loses " + percent + "% of frames, and delays them up to " + millis + " ms");
    run.network.setFrameLoss(percent / 100.0);
    run.network.setFrameDelay(Duration.ofMillis(1), Duration.ofMillis(millis));
  }

  static void limitBandwidth(Run run, SeededRandom random) {
    int bytes = random.pick(List.of(16_000, 64_000, 1_000_000));
    run.log("the network sends " + bytes + " bytes per second");
    run.network.limitBandwidth(bytes);
  }

  /**
   * Restricts a replicator, and checks in a sync of the two devices that no withheld edit is
   * transferred.
   */
  static void restrictReplicator(Run run, SeededRandom random) {
    List<Peer> pair = drawPair(run, random);
    Peer peer = pair.get(0);
    Peer other = pair.get(1);
    Direction direction = random.pick(List.of(Direction.values()));
    List<String> names =
        random.chance(0.5) ? List.of(DocumentLocation.JOBS) : DocumentLocation.COLLECTIONS;
    run.log(peer + " replicates " + names + " with " + other + " in the direction " + direction);
    pair.forEach(one -> one.closed.addAll(DocumentLocation.COLLECTIONS));
    run.network.disconnectAll();
    try {
      run.network.settle();
      run.ask(peer, replica -> replica.removeReplicator(other.device.address()));
      peer.database().addReplicator(other.device.address(), names, direction);
      Set<Edit> withheld =
          Ledger.select(
              run.ledger.editsOn(peer.device),
              edit -> direction == Direction.PULL || !names.contains(edit.location().collection()));
      withheld.removeAll(run.ledger.editsOn(other.device));
      meet(run, peer, other);
      withheld.retainAll(run.ledger.editsOn(other.device));
      run.check(
          withheld.isEmpty(),
          Invariant.RIGHTS,
          () -> other + " has received the withheld " + withheld);
    } finally {
      run.resetLinks();
    }
  }

  static void removeReplicators(Run run) {
    for (Peer peer : run.peers) {
      run.peers.forEach(
          other -> run.ask(peer, replica -> replica.removeReplicator(other.device.address())));
    }
  }
}
