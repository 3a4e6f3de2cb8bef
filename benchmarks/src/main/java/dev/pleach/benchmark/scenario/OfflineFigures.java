package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStorage;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.crdt.Path;
import dev.pleach.dag.ScopeSecret;
import dev.pleach.dag.Value;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.replica.PeerStatus;
import dev.pleach.replica.Replica;
import dev.pleach.replica.ReplicaOptions;
import dev.pleach.replica.ReplicaPorts;
import dev.pleach.replica.ScopeMembership;
import dev.pleach.replica.StorageSync;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/**
 * Measures the sync between two peers that write all day but are only online part of the time. Each
 * peer is online for a few minutes at a time, independently of the other peer. The class prints the
 * bytes sent, relative to peers that are always online, and the time until a change reaches the
 * other peer. It measures both with and without a remote storage. The time is simulated, but the
 * engines are real.
 */
public final class OfflineFigures {
  private static final List<Integer> PERCENT_ONLINE = List.of(5, 10, 20, 40);
  private static final double ONLINE_MINUTES = 3;
  private static final double EDIT_INTERVAL_MINUTES = 20;
  private static final ScopeMembership SCOPE = ScopeMembership.open(ScopeSecret.of(new byte[32]));

  private final InMemNetwork network = InMemNetwork.create();
  private final InMemStorage storage = new InMemStorage();
  private final StorageTrafficCounter traffic = new StorageTrafficCounter();
  private final boolean hasStorage;
  private final List<Peer> peers = List.of(new Peer(0), new Peer(1));
  private final List<Double> delays = new ArrayList<>();
  private long bytes;

  /**
   * The simulated minutes since the start. The engines need this time, because they reject a peer
   * that reconnects every few milliseconds.
   */
  private volatile double now;

  private OfflineFigures(boolean hasStorage) {
    this.hasStorage = hasStorage;
  }

  private enum Kind {
    CONNECTS,
    DISCONNECTS,
    WRITES
  }

  private record Event(double minute, Kind kind, int peer) {}

  /** The bytes sent and the delays of the changes in one simulation. */
  record Result(long bytes, double medianHours, double longestHours) {}

  /** Simulates the given time, and prints a row for each percentage of online time. */
  public static void printTable(int hours) {
    long baselineBytes = new OfflineFigures(false).run(events(hours, 100)).bytes();
    System.out.println(
        "| online | bytes, peers alone | with a storage | hours, peers alone | with a storage |");
    System.out.println("|---|---|---|---|---|");
    for (int percent : PERCENT_ONLINE) {
      Result withoutStorage = new OfflineFigures(false).run(events(hours, percent));
      Result withStorage = new OfflineFigures(true).run(events(hours, percent));
      System.out.printf(
          Locale.ROOT,
          "| %d %% | %.1f | %.1f | %.1f, at most %.0f | %.1f, at most %.0f |%n",
          percent,
          withoutStorage.bytes() / (double) baselineBytes,
          withStorage.bytes() / (double) baselineBytes,
          withoutStorage.medianHours(),
          withoutStorage.longestHours(),
          withStorage.medianHours(),
          withStorage.longestHours());
    }
  }

  private static List<Event> events(int hours, int percent) {
    double minutes = hours * 60.0;
    Random random = new Random(percent);
    List<Event> events = new ArrayList<>();
    for (int peer = 0; peer < 2; peer++) {
      double offlineMinutes = ONLINE_MINUTES * (100 - percent) / percent;
      double at = percent == 100 ? 0 : exponential(random, offlineMinutes);
      while (at < minutes) {
        events.add(new Event(at, Kind.CONNECTS, peer));
        at += percent == 100 ? minutes : exponential(random, ONLINE_MINUTES);
        events.add(new Event(at, Kind.DISCONNECTS, peer));
        at += exponential(random, offlineMinutes);
      }
      for (double edit = exponential(random, EDIT_INTERVAL_MINUTES);
          edit < minutes;
          edit += exponential(random, EDIT_INTERVAL_MINUTES)) {
        events.add(new Event(edit, Kind.WRITES, peer));
      }
    }
    events.sort(Comparator.comparingDouble(Event::minute));
    return events;
  }

  private static double exponential(Random random, double mean) {
    return -Math.log(1 - random.nextDouble()) * mean;
  }

  private Result run(List<Event> events) {
    for (Event event : events) {
      now = event.minute();
      Peer peer = peers.get(event.peer());
      switch (event.kind()) {
        case CONNECTS -> {
          goOnline(peer);
          awaitSync(event.minute());
        }
        case DISCONNECTS -> {
          awaitSync(event.minute());
          goOffline(peer);
        }
        case WRITES -> peer.write(event.minute());
      }
    }
    peers.forEach(peer -> peer.replica.close());
    // In a short simulation, the peers may never meet.
    List<Double> sorted =
        delays.isEmpty() ? List.of(Double.NaN) : delays.stream().sorted().toList();
    return new Result(
        bytes + traffic.bytes.get(),
        sorted.get(sorted.size() / 2) / 60,
        sorted.get(sorted.size() - 1) / 60);
  }

  private void goOnline(Peer peer) {
    peer.isOnline = true;
    if (hasStorage) {
      peer.storageSync = Optional.of(peer.replica.via(traffic.wrap(storage.open())));
    }
    if (peers.stream().allMatch(one -> one.isOnline)) {
      await(peers.get(0).replica.connect(peers.get(1).replica.listenAddresses().get(0)));
    }
  }

  private void goOffline(Peer peer) {
    peer.storageSync.ifPresent(StorageSync::close);
    peer.storageSync = Optional.empty();
    if (peers.stream().allMatch(one -> one.isOnline)) {
      PeerStatus other = await(peer.replica.status()).peers().get(0);
      bytes += other.bytesIn() + other.bytesOut();
      await(peer.replica.disconnect(other.peer()));
      while (peers.stream().anyMatch(one -> !await(one.replica.status()).peers().isEmpty())) {
        Thread.onSpinWait(); // The other end sees the disconnect a moment later.
      }
    }
    peer.isOnline = false;
  }

  /** Waits until the online peers have received all available changes, and records the delays. */
  private void awaitSync(double minute) {
    for (Peer peer : peers) {
      peer.storageSync.ifPresent(storageSync -> await(storageSync.sync()));
    }
    while (peers.stream().allMatch(one -> one.isOnline)
        && !peers.get(0).fields().equals(peers.get(1).fields())) {
      Thread.onSpinWait();
    }
    for (int i = 0; i < peers.size(); i++) {
      Set<String> otherFields = peers.get(1 - i).fields();
      TreeMap<String, Double> written = peers.get(i).written;
      written.entrySet().stream()
          .filter(edit -> otherFields.contains(edit.getKey()))
          .forEach(edit -> delays.add(minute - edit.getValue()));
      written.keySet().removeAll(otherFields);
    }
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private final class Peer {
    private final int number;
    private final Replica replica;
    private final TreeMap<String, Double> written = new TreeMap<>();
    private Optional<StorageSync> storageSync = Optional.empty();
    private boolean isOnline;
    private int edits;

    Peer(int number) {
      this.number = number;
      KeyStore keys = InMemKeyStore.create(SystemPorts.entropy());
      Transport transport = network.transport(new PeerId(keys.peerKey().publicKey()));
      ReplicaPorts real = ReplicaPorts.of(InMemStore.create(), keys, transport);
      this.replica =
          Replica.open(
              new ReplicaPorts(
                  real.store(),
                  real.keys(),
                  real.scheduler(),
                  () -> real.ticker().nanos() + (long) (now * 60e9),
                  real.wallClock(),
                  real.entropy(),
                  real.transports()),
              ReplicaOptions.defaults());
      await(replica.join(SCOPE));
    }

    void write(double minute) {
      String field = number + "-" + edits++;
      await(
          replica.edit(
              SCOPE.document("week"),
              (editor, _) -> editor.set(Path.of(field), Value.of("an edit of some words"))));
      written.put(field, minute);
    }

    Set<String> fields() {
      return await(replica.read(SCOPE.document("week").documentId()))
          .map(state -> ((Value.MapValue) state.toValue()).entries().keySet())
          .orElse(Set.of());
    }
  }
}
