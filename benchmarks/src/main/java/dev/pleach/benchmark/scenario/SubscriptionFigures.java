package dev.pleach.benchmark.scenario;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.Device;
import dev.pleach.benchmark.support.Samples;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.Subscriptions;
import dev.pleach.port.KeyStore;
import dev.pleach.replica.Replica;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * Measures a subscription to 1,000 documents of a large collection, beside a collection that has
 * only those documents. Then measures the cost of a write on a node with a growing number of
 * subscribers.
 */
public final class SubscriptionFigures {
  /** The command line of the program. */
  public static final Command COMMAND =
      Command.named(
              "SubscriptionFigures", "Measures a subscriber, and a node with many subscribers.")
          .positional("DOCUMENTS", "1000000", "the number of documents")
          .positional("SUBSCRIBERS", "1000", "the largest number of subscribers")
          .option(
              "--evicted N",
              "",
              "the number of documents that the subscriber writes and evicts (default: a "
                  + "tenth of DOCUMENTS)")
          .option("--writes N", "300", "the number of timed inserts per round")
          .build(SubscriptionFigures::execute);

  private static final String ORDERS = "orders";
  private static final String VISITS = "visits";
  private static final int SUBSCRIBED = 1_000;
  private static final int VISITS_PER_SUBSCRIBER = 10;
  private static final int ROUNDS = 7;

  private final InMemNetwork network;
  private final Path folder;
  private final Device server;
  private final int writes;

  private SubscriptionFigures(InMemNetwork network, Path folder, Device server, int writes) {
    this.writes = writes;
    this.network = network;
    this.folder = folder;
    this.server = server;
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws Exception {
    int regions = Math.max(1, arguments.count("DOCUMENTS") / SUBSCRIBED);
    int subscribers = arguments.count("SUBSCRIBERS");
    int evicted =
        arguments.has("--evicted") ? arguments.count("--evicted") : regions * SUBSCRIBED / 10;
    int writes = arguments.count("--writes");
    ExecutorService executor = Executors.newSingleThreadExecutor();
    InMemNetwork network = InMemNetwork.on(executor);
    try (ScratchDirectory directory = ScratchDirectory.create();
        Device server = Device.onNetwork(network, directory.path().resolve("server"))) {
      SubscriptionFigures figures =
          new SubscriptionFigures(network, directory.path(), server, writes);
      System.out.printf(
          "%-28s %12s %12s %12s %8s%n", "bytes", "first sync", "store", "reconnect", "sync, s");
      figures.measurePhone("only these documents", figures.fill(regions, regions), false);
      figures.measurePhone("subscription", figures.fill(regions, 1), true);
      figures.measureEvictedWrites(evicted);
      figures.measureWrites(subscribers);
    } finally {
      executor.shutdown();
    }
  }

  private static Document order(int id, int region) {
    Random random = new Random(id);
    return Document.of(
        "_id",
        id,
        "region",
        region,
        "customer",
        "customer " + random.nextInt(100_000),
        "total",
        random.nextInt(1_000_000),
        "note",
        "deliver to gate " + random.nextLong());
  }

  /** Creates a database with every {@code stride}-th order. */
  private Database fill(int regions, int stride) {
    Database database = server.pleach().createDatabase();
    Collection orders = database.createCollection(ORDERS);
    orders.createIndex(Index.ascending("region"));
    for (int from = 0; from < regions * SUBSCRIBED / stride; from += SUBSCRIBED) {
      orders.insertMany(
          IntStream.range(from, from + SUBSCRIBED)
              .mapToObj(i -> order(i * stride, i * stride % regions))
              .toList());
      if (from % 100_000 == 99_000) {
        System.err.println("inserted " + (from + SUBSCRIBED) + " documents");
      }
    }
    return database;
  }

  private void measurePhone(String label, Database source, boolean subscribes) throws Exception {
    try (Device phone = Device.onNetwork(network, folder.resolve(label), Device::sqlite)) {
      long start = System.nanoTime();
      Database database =
          phone.pleach().join(source.invite(), "", subscribes ? List.of() : List.of(ORDERS));
      if (subscribes) {
        database.subscriptions(ORDERS).subscribe("mine", Filter.eq("region", 0));
      }
      Collection orders = database.awaitCollection(ORDERS, Device.TIMEOUT);
      Device.await(() -> orders.countDocuments() == SUBSCRIBED);
      double seconds = (System.nanoTime() - start) / 1e9;
      long firstSync = bytesUntilInSync(phone);
      phone.store().compact();
      phone.close();
      long stored = Files.size(folder.resolve(label).resolve("pleach.db"));
      phone.start();
      System.out.printf(
          "%-28s %12d %12d %12d %8.1f%n",
          label, firstSync, stored, bytesUntilInSync(phone), seconds);
    }
  }

  private void measureEvictedWrites(int documents) throws Exception {
    Database source = server.pleach().createDatabase();
    Collection received = source.createCollection(ORDERS);
    Path directory = folder.resolve("writer");
    try (Device phone = Device.onNetwork(network, directory, Device::sqlite)) {
      Database database = phone.pleach().join(source.invite(), "", List.of());
      database.subscriptions(ORDERS).subscribe("mine", Filter.eq("region", 0));
      Collection orders = database.awaitCollection(ORDERS, Device.TIMEOUT);
      for (int from = 0; from < documents; from += SUBSCRIBED) {
        int end = Math.min(documents, from + SUBSCRIBED);
        orders.insertMany(IntStream.range(from, end).mapToObj(id -> order(id, 1)).toList());
        // The phone writes faster than the server receives, and a backlog delays all evictions.
        Device.await(() -> received.countDocuments() == end);
      }
      awaitEviction(orders);
      long unused = bytesUntilInSync(phone);
      phone.store().compact();
      phone.close();
      System.out.printf(
          "%nstore after writing and evicting %d documents: %d bytes each%n",
          documents, Files.size(directory.resolve("pleach.db")) / documents);
      phone.start();
    }
  }

  /** Waits until the collection is empty. The timeout restarts whenever the collection shrinks. */
  private static void awaitEviction(Collection orders) throws InterruptedException {
    for (long left = orders.countDocuments(); left > 0; left = orders.countDocuments()) {
      System.err.println(left + " documents are not evicted yet");
      long before = left;
      Device.await(1_000, () -> orders.countDocuments() < before);
    }
  }

  private static long bytesUntilInSync(Device device) {
    Replica replica = device.pleach().replica();
    replica.awaitInSync().toCompletableFuture().join();
    return replica.status().toCompletableFuture().join().peers().stream()
        .mapToLong(peer -> peer.bytesIn() + peer.bytesOut())
        .sum();
  }

  private void measureWrites(int subscribers) {
    Database database = server.pleach().createDatabase();
    Invite invite = database.invite();
    Collection visits = database.createCollection(VISITS);
    visits.createIndex(Index.ascending("region"));
    visits.insertMany(
        IntStream.range(0, subscribers * VISITS_PER_SUBSCRIBER)
            .mapToObj(id -> order(id, id % subscribers))
            .toList());
    System.out.printf(
        "%nus of the node's engine thread per durable insert%n%12s %14s %14s%n",
        "subscribers", "matches none", "matches one");
    List<Pleach> phones = new ArrayList<>();
    try {
      for (int count : new TreeSet<>(List.of(1, Math.max(1, subscribers / 10), subscribers))) {
        while (phones.size() < count) {
          phones.add(subscriber(invite, phones.size()));
        }
        for (int i = 0; i < (count == 1 ? 4 : 1); i++) { // Warms up the JIT compiler.
          double unused = insertMicros(visits, 0) + insertMicros(visits, -1);
        }
        System.out.printf(
            "%12d %14.0f %14.0f%n", count, insertMicros(visits, -1), insertMicros(visits, 0));
      }
    } finally {
      phones.forEach(Pleach::close);
    }
  }

  private Pleach subscriber(Invite invite, int region) {
    KeyStore keys = InMemKeyStore.create(new SecureRandom()::nextBytes);
    Pleach phone =
        Pleach.open(
            PleachOptions.builder(InMemStore.create(), keys)
                .offline()
                .findsPeers(false)
                .transport(network.transport(keys.peerKey()))
                .build());
    Database database = phone.join(invite, "", List.of());
    Subscriptions subscriptions = database.subscriptions(VISITS);
    subscriptions.subscribe("mine", Filter.eq("region", region));
    if (!subscriptions.awaitComplete(Device.TIMEOUT).isComplete()
        || database.collection(VISITS).countDocuments() != VISITS_PER_SUBSCRIBER) {
      throw new IllegalStateException("subscriber " + region + " has not received its documents");
    }
    return phone;
  }

  /** Returns the median of several rounds. */
  private double insertMicros(Collection visits, int region) {
    double[] rounds = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      long start = engineNanos();
      for (int i = 0; i < writes; i++) {
        visits.insertOne(Document.of("region", region, "total", i));
      }
      rounds[round] = (engineNanos() - start) / 1e3 / writes;
    }
    return Samples.median(rounds);
  }

  private long engineNanos() {
    CompletableFuture<Long> nanos = new CompletableFuture<>();
    server
        .pleach()
        .replica()
        .scheduler()
        .run(() -> nanos.complete(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime()));
    return nanos.join();
  }
}
