package dev.pleach.benchmark;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.port.PeerAddress;
import dev.pleach.replica.Replica;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * Measures a database with many collections in RocksDB. A server has created all collections, and a
 * phone syncs 100 of them, each with one document. Times are the processor time of all Java
 * threads, so they include both devices where two take part. The rows labelled "greeting" measure
 * the handshake after a reconnect.
 *
 * <pre>
 * java -cp benchmarks/target/benchmarks.jar dev.pleach.benchmark.ManyCollectionsFigures \
 *     [COLLECTIONS [closed] [twin]]
 * </pre>
 *
 * <p>With {@code closed}, the database is private. With {@code twin}, a second device also syncs
 * all collections.
 */
public final class ManyCollectionsFigures {
  private static final int KEPT = 100;

  /**
   * The number of collection creations and of inserts that are timed at the end, in alternating
   * batches.
   */
  private static final int TIMED = 500;

  private final Device server;
  private final int count;
  private final DatabaseId id;

  private ManyCollectionsFigures(Device server, int count, boolean isClosed) {
    this.server = server;
    this.count = count;
    id =
        (isClosed ? server.pleach().createClosedDatabase("") : server.pleach().createDatabase())
            .id();
  }

  /**
   * Runs the measurement. The optional arguments are the number of collections (default 10000),
   * {@code closed} and {@code twin}.
   */
  public static void main(String[] arguments) throws Exception {
    int count = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 10_000;
    List<String> words = List.of(arguments);
    ExecutorService wires = Executors.newSingleThreadExecutor();
    InMemNetwork network = InMemNetwork.on(wires);
    try (ScratchDirectory directory = ScratchDirectory.create();
        Device server = Device.in(network, directory.path().resolve("server"))) {
      ManyCollectionsFigures figures =
          new ManyCollectionsFigures(server, count, words.contains("closed"));
      figures.create();
      figures.start("server", server);
      try (Device phone = Device.in(network, directory.path().resolve("phone"))) {
        figures.meet("phone", phone, "house-0/*", KEPT);
        figures.askForOneMore(phone);
      }
      if (words.contains("twin")) {
        try (Device twin = Device.in(network, directory.path().resolve("twin"))) {
          figures.meet("twin", twin, "*", count);
        }
      }
    } finally {
      wires.shutdown();
    }
  }

  private static String name(int number) {
    return "house-" + number / KEPT + "/" + number % KEPT;
  }

  private void create() throws Exception {
    Database database = server.pleach().database(id);
    int untimed = count - TIMED;
    for (int from = 0; from < untimed; from += KEPT) {
      IntStream.range(from, Math.min(untimed, from + KEPT))
          .mapToObj(i -> database.createCollectionAsync(name(i)).toCompletableFuture())
          .toList()
          .forEach(created -> created.join());
    }
    for (int i = 0; i <= KEPT; i++) {
      database.collection(name(i)).insertOne(Document.of("_id", i));
    }
    Collection last = database.collection(name(untimed - 1));
    for (int i = 0; i < TIMED; i++) {
      last.insertOne(Document.of("_id", "warm" + i));
    }
    double creating = 0;
    double inserting = 0;
    for (int from = untimed; from < count; from += KEPT) {
      List<Integer> numbers = IntStream.range(from, from + KEPT).boxed().toList();
      creating += millis(() -> numbers.forEach(i -> database.createCollection(name(i))));
      inserting += millis(() -> numbers.forEach(i -> last.insertOne(Document.of("_id", i))));
    }
    say("server: a new collection", creating / TIMED, "ms");
    say("server: a new document", inserting / TIMED, "ms");
  }

  private void start(String who, Device device) throws Exception {
    device.close();
    say(who + ": a start", millis(device::start), "ms");
    long with = heap();
    Database database = device.pleach().database(id);
    database.collectionNames();
    say(who + ": collectionNames", millis(database::collectionNames), "ms");
    say(who + ": heap of the process", with / 1e6, "MB");
  }

  private void meet(String who, Device device, String pattern, int kept) throws Exception {
    Database whole = server.pleach().database(id);
    Invite invite =
        whole.isClosed() ? whole.members().invite(InviteTerms.of(Role.READ)) : whole.invite();
    say(
        who + ": a join with " + kept + " kept",
        millis(
            () -> {
              device.pleach().join(invite, "", List.of(pattern));
              awaitInSync(device, kept);
            }),
        "ms");
    PeerAddress address = server.pleach().replica().listenAddresses().get(0);
    device.pleach().replica().removeReplicator(address).toCompletableFuture().join();
    server.close();
    start(who, device);
    server.start();
    Replica replica = device.pleach().replica();
    say(
        who + ": a greeting, until in sync",
        millis(
            () -> {
              replica.addReplicator(server.pleach().replica().listenAddresses().get(0));
              awaitInSync(device, kept);
            }),
        "ms");
    long bytes =
        replica.status().toCompletableFuture().join().peers().stream()
            .mapToLong(peer -> peer.bytesIn() + peer.bytesOut())
            .sum();
    say(who + ": the greeting's bytes", bytes / 1e3, "kB");
  }

  /**
   * Waits without a timeout, because a first sync of 100,000 names takes minutes on a busy machine.
   */
  private static void awaitInSync(Device device, int kept) throws InterruptedException {
    while (!isInSync(device, kept)) {
      Thread.sleep(100);
    }
  }

  private static boolean isInSync(Device device, int kept) {
    Replica replica = device.pleach().replica();
    replica.awaitInSync().toCompletableFuture().join();
    return replica.status().toCompletableFuture().join().peers().stream()
        .anyMatch(peer -> peer.isInSync() && peer.shared().size() > kept);
  }

  private void askForOneMore(Device phone) throws Exception {
    Database part = phone.pleach().database(id);
    say(
        "phone: asking for one more",
        millis(
            () -> {
              part.awaitHere(name(KEPT), Device.PATIENCE);
              if (part.collection(name(KEPT)).findById(KEPT).isEmpty()) {
                throw new IllegalStateException("the collection arrived without its document");
              }
            }),
        "ms");
  }

  private interface Work {
    void run() throws Exception;
  }

  private static double millis(Work work) throws Exception {
    CpuClock.start();
    work.run();
    return CpuClock.stop().threadNanos() / 1e6;
  }

  private static long heap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static void say(String what, double figure, String unit) {
    System.out.printf("%-40s %10.2f %s%n", what, figure, unit);
  }
}
