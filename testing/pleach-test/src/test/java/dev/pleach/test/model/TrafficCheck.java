package dev.pleach.test.model;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Update;
import dev.pleach.simulator.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Transfers a random load over a random slow link, and bounds the bytes sent. The check runs last
 * and has its own random numbers, so it does not change the steps of a scenario.
 */
final class TrafficCheck {
  private static final String COLLECTION = "traffic";
  private static final int BYTES = 400_000;
  private static final double TRAFFIC_MAX = 1.15;

  private TrafficCheck() {}

  static void check(Run run, SeededRandom random) {
    Peer sender = run.owner();
    Peer receiver = run.peers.get(run.peers.size() - 1);
    Collection there = sender.database().createCollection(COLLECTION);
    there.insertOne(Document.of("_id", "history"));
    run.network.settle();
    run.network.devices().stream()
        .filter(device -> !device.equals(sender.device) && !device.equals(receiver.device))
        .forEach(run.network::partition);
    int bandwidth = random.pick(List.of(4_000, 12_500, 62_500, 1_250_000));
    int delay = random.between(5, 500);
    int length = random.pick(List.of(20_000, 100_000));
    run.log(
        String.format(
            "%s sends values of %d bytes at %d bytes per second, with a delay of %d ms",
            sender, length, bandwidth, delay));
    run.network.limitBandwidth(bandwidth);
    run.network.setFrameDelay(Duration.ofMillis(delay / 2), Duration.ofMillis(delay));
    long before = run.network.bytesSent();
    for (int i = 0; i < BYTES / length; i++) {
      byte[] value = new byte[length];
      new Random(random.nextLong()).nextBytes(value);
      if (random.chance(0.5)) {
        there.insertOne(Document.of("value", value));
      } else {
        there.updateOne(Filter.eq("_id", "history"), Update.set("value" + i, value));
      }
      run.network.pass(Duration.ofMillis(random.between(0, 1_000)));
    }
    run.network.pauseConnections(Duration.ofSeconds(random.between(0, 10)));
    run.network.settle();
    long sent = run.network.bytesSent() - before;
    run.check(
        sent <= TRAFFIC_MAX * BYTES,
        Invariant.BOUNDED_TRAFFIC,
        () -> sent + " bytes were sent for " + BYTES);
    run.check(
        receiver.database().collection(COLLECTION).find().toList().equals(there.find().toList()),
        Invariant.CONVERGENCE,
        () -> receiver + " lacks data after a slow transfer");
  }
}
