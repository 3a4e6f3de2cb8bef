package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.ScratchDirectory;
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
 */
public final class ManyCollectionsFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named("ManyCollectionsFigures", "Measures a database with many collections.")
          .positional("COLLECTIONS", "10000", "the number of collections")
          .flag("closed", "uses a private database")
          .flag("twin", "adds a device that syncs all collections")
          .option(
              "--timed N", "500", "the number of timed creations and inserts, a multiple of 100")
          .build(ManyCollectionsFigures::execute);

  private static final int SYNCED_COLLECTIONS = 100;

  private final Device server;
  private final int count;
  private final DatabaseId id;

  private ManyCollectionsFigures(Device server, int count, boolean isPrivate) {
    this.server = server;
    this.count = count;
    id =
        (isPrivate ? server.pleach().createPrivateDatabase("") : server.pleach().createDatabase())
            .id();
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws Exception {
    int timed = arguments.multipleOf("--timed", SYNCED_COLLECTIONS);
    int count = arguments.count("COLLECTIONS", timed + SYNCED_COLLECTIONS + 1);
    ExecutorService networkExecutor = Executors.newSingleThreadExecutor();
    InMemNetwork network = InMemNetwork.on(networkExecutor);
    try (ScratchDirectory directory = ScratchDirectory.create();
        Device server = Device.onNetwork(network, directory.path().resolve("server"))) {
      ManyCollectionsFigures figures =
          new ManyCollectionsFigures(server, count, arguments.has("closed"));
      figures.createCollections(timed);
      figures.measureStart("server", server);
      try (Device phone = Device.onNetwork(network, directory.path().resolve("phone"))) {
        figures.measureJoinAndReconnect("phone", phone, "house-0/*", SYNCED_COLLECTIONS);
        figures.measureFetchOfOneMore(phone);
      }
      if (arguments.has("twin")) {
        try (Device twin = Device.onNetwork(network, directory.path().resolve("twin"))) {
          figures.measureJoinAndReconnect("twin", twin, "*", count);
        }
      }
    } finally {
      networkExecutor.shutdown();
    }
  }

  private static String name(int number) {
    return "house-" + number / SYNCED_COLLECTIONS + "/" + number % SYNCED_COLLECTIONS;
  }

  private void createCollections(int timed) throws Exception {
    Database database = server.pleach().database(id);
    int untimed = count - timed;
    for (int from = 0; from < untimed; from += SYNCED_COLLECTIONS) {
      IntStream.range(from, Math.min(untimed, from + SYNCED_COLLECTIONS))
          .mapToObj(i -> database.createCollectionAsync(name(i)).toCompletableFuture())
          .toList()
          .forEach(created -> created.join());
    }
    for (int i = 0; i <= SYNCED_COLLECTIONS; i++) {
      database.collection(name(i)).insertOne(Document.of("_id", i));
    }
    Collection last = database.collection(name(untimed - 1));
    for (int i = 0; i < timed; i++) {
      last.insertOne(Document.of("_id", "warm" + i));
    }
    double creating = 0;
    double inserting = 0;
    for (int from = untimed; from < count; from += SYNCED_COLLECTIONS) {
      List<Integer> numbers = IntStream.range(from, from + SYNCED_COLLECTIONS).boxed().toList();
      creating += millis(() -> numbers.forEach(i -> database.createCollection(name(i))));
      inserting += millis(() -> numbers.forEach(i -> last.insertOne(Document.of("_id", i))));
    }
    print("server: a new collection", creating / timed, "ms");
    print("server: a new document", inserting / timed, "ms");
  }

  private void measureStart(String deviceName, Device device) throws Exception {
    device.close();
    print(deviceName + ": a start", millis(device::start), "ms");
    long heapBytes = liveHeapBytes();
    Database database = device.pleach().database(id);
    database.collectionNames();
    print(deviceName + ": collectionNames", millis(database::collectionNames), "ms");
    print(deviceName + ": heap of the process", heapBytes / 1e6, "MB");
  }

  private void measureJoinAndReconnect(
      String deviceName, Device device, String pattern, int syncedCount) throws Exception {
    Database serverDatabase = server.pleach().database(id);
    Invite invite =
        serverDatabase.isPrivate()
            ? serverDatabase.members().invite(InviteTerms.of(Role.READ))
            : serverDatabase.invite();
    print(
        deviceName + ": a join with " + syncedCount + " kept",
        millis(
            () -> {
              device.pleach().join(invite, "", List.of(pattern));
              awaitInSync(device, syncedCount);
            }),
        "ms");
    PeerAddress address = server.pleach().replica().listenAddresses().get(0);
    device.pleach().replica().removeReplicator(address).toCompletableFuture().join();
    server.close();
    measureStart(deviceName, device);
    server.start();
    Replica replica = device.pleach().replica();
    print(
        deviceName + ": a greeting, until in sync",
        millis(
            () -> {
              replica.addReplicator(server.pleach().replica().listenAddresses().get(0));
              awaitInSync(device, syncedCount);
            }),
        "ms");
    long bytes =
        replica.status().toCompletableFuture().join().peers().stream()
            .mapToLong(peer -> peer.bytesIn() + peer.bytesOut())
            .sum();
    print(deviceName + ": the greeting's bytes", bytes / 1e3, "kB");
  }

  /**
   * Waits without a timeout, because a first sync of 100,000 names takes minutes on a busy machine.
   */
  private static void awaitInSync(Device device, int syncedCount) throws InterruptedException {
    while (!isInSync(device, syncedCount)) {
      Thread.sleep(100);
    }
  }

  private static boolean isInSync(Device device, int syncedCount) {
    Replica replica = device.pleach().replica();
    replica.awaitInSync().toCompletableFuture().join();
    return replica.status().toCompletableFuture().join().peers().stream()
        .anyMatch(peer -> peer.isInSync() && peer.shared().size() > syncedCount);
  }

  private void measureFetchOfOneMore(Device phone) throws Exception {
    Database phoneDatabase = phone.pleach().database(id);
    print(
        "phone: asking for one more",
        millis(
            () -> {
              phoneDatabase.awaitInitialSync(name(SYNCED_COLLECTIONS), Device.TIMEOUT);
              if (phoneDatabase
                  .collection(name(SYNCED_COLLECTIONS))
                  .findById(SYNCED_COLLECTIONS)
                  .isEmpty()) {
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

  private static long liveHeapBytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static void print(String label, double figure, String unit) {
    System.out.printf("%-40s %10.2f %s%n", label, figure, unit);
  }
}
