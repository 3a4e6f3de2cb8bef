package dev.pleach.benchmark.cost;

import static com.google.common.base.Verify.verify;

import dev.pleach.benchmark.cost.MeteredDevice.Work;
import dev.pleach.benchmark.support.TextTable;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.UnsentChanges;
import dev.pleach.docdb.Update;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;

/**
 * Measures the work of a host for one tenant, among few and among many other tenants who have
 * purged, erased and uploaded photos. Not thread-safe.
 */
final class TenantScenarios {
  private static final int FEW = 10;
  private static final int MANY = 1_000;

  /** A host unloads an unused database and its member log within this period. */
  private static final Duration UNLOADING_TIME = Duration.ofMinutes(30);

  /** The start's background work reads every scope once. */
  private static final Duration STARTING_TIME = Duration.ofSeconds(10);

  private static final Duration INSTANT = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Filter NOTE = Filter.eq("_id", "note");

  private final MeteredNetwork network = new MeteredNetwork();
  private final MeteredDevice host = newHost("host");
  private final MeteredDevice otherShard = newHost("other shard");
  private Map<String, Work> results = new LinkedHashMap<>();
  private int users;

  private TenantScenarios() {}

  /** Prints the costs, and fails if a cost follows the number of tenants. */
  public static void main(String[] arguments) {
    var _ = new TenantScenarios().measureAmong(FEW); // Class loading allocates too.
    TenantScenarios scenarios = new TenantScenarios();
    Map<String, Work> few = scenarios.measureAmong(FEW);
    Map<String, Work> many = scenarios.measureAmong(Integer.getInteger("tenants", MANY));

    TextTable table = new TextTable();
    table.add("the host's work among few / many tenants", "reads", "written rows", "allocated KB");
    List<String> growing = new ArrayList<>();
    few.forEach(
        (row, base) -> {
          List<String> cells = new ArrayList<>(List.of(row));
          for (Limit limit : Limit.values()) {
            long small = limit.counter.applyAsLong(base);
            long large = limit.counter.applyAsLong(many.get(row));
            cells.add(small + " / " + large);
            if (large > 1.25 * small + limit.allowance) {
              growing.add(row + ": " + limit);
            }
          }
          table.add(cells);
        });
    System.out.println(table);
    verify(growing.isEmpty(), "these costs follow the number of tenants: %s", growing);
  }

  /**
   * A counter, and the amount by which a large host may exceed a small host, because only a large
   * host unloads databases. Each amount is less than one row or 64 bytes for each tenant.
   */
  private enum Limit {
    READS(Work::reads, 100),
    WRITTEN_ROWS(Work::writtenRows, 10),
    ALLOCATED_KB(work -> work.allocatedBytes() / 1_000, 60);

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final ToLongFunction<Work> counter;

    private final long allowance;

    Limit(ToLongFunction<Work> counter, long allowance) {
      this.counter = counter;
      this.allowance = allowance;
    }
  }

  private Map<String, Work> measureAmong(int count) {
    while (users < count) {
      MeteredDevice other = signUp();
      switch (users % 10) {
        case 0 -> purge(other);
        case 1 -> erase(other);
        case 2 -> upload(other);
        default -> {}
      }
      verify(other.pleach().sync(TIMEOUT).isComplete());
      other.close();
    }
    network.pass(UNLOADING_TIME);
    results = new LinkedHashMap<>();
    measureTenant();
    return results;
  }

  private void measureTenant() {
    List<MeteredDevice> signedUp = new ArrayList<>();
    measure("sign-up", () -> signedUp.add(signUp()));
    MeteredDevice phone = signedUp.get(0);
    measure("write", INSTANT, () -> write(phone));
    // The phase of a periodic timer decides in which of two minutes the write's last work happens.
    measure("pause after the write", MeteredNetwork.SETTLING_TIME.multipliedBy(2), () -> {});
    measure("idle minute", () -> {});
    measure("purge", () -> purge(phone));
    measure("erasure", () -> erase(phone));
    measure("photo", () -> upload(phone));
    measure("disconnection", phone::close);
    measure("connection", () -> connect(phone));
    scrape(); // Each scrape counts the purge records that have arrived since the last scrape.
    measure("scrape of the metrics", INSTANT, this::scrape);

    phone.close();
    host.close();
    host.start();
    acceptAllUsers(host);
    network.pass(STARTING_TIME);
    measure("first connection after a start", () -> connect(phone));
    write(phone);
    network.settle();
    measure("later write and its pause", () -> write(phone));

    MeteredDevice leaving = signUp();
    network.settle();
    DatabaseId id = database(leaving).id();
    leaving.close();
    network.settle();
    measure(
        "deletion of a tenant",
        () -> verify(host.pleach().deleteDatabase(id, UnsentChanges.DISCARD)));

    String user = "user" + (users - 2);
    measure(
        "move of a tenant", () -> host.pleach().hosting().move(user, otherShard.address(), user));
    phone.close();
  }

  /**
   * Starts a host without discovery. Discovery covers at most 64 databases, so its cost is bounded,
   * but differs between the two sizes.
   */
  private MeteredDevice newHost(String name) {
    MeteredDevice node = network.newDevice(name, options -> options.findsPeers(false));
    acceptAllUsers(node);
    return node;
  }

  private static void acceptAllUsers(MeteredDevice node) {
    node.pleach()
        .hostFor(
            new HostTerms(
                (peer, token) -> CompletableFuture.completedFuture(Optional.of(token)),
                1_000_000_000L,
                10));
  }

  private MeteredDevice signUp() {
    String user = "user" + users++;
    MeteredDevice phone = network.newDevice(user);
    Database database = phone.createDatabase();
    phone.collection().insertOne(Document.of("_id", "note", "text", "x".repeat(200)));
    database.hostAt(host.address(), user);
    return phone;
  }

  private static Database database(MeteredDevice phone) {
    return phone.pleach().databases().get(0);
  }

  private static void connect(MeteredDevice phone) {
    phone.start();
    verify(phone.pleach().sync(TIMEOUT).isComplete(), "the phone has not reconnected");
  }

  private static void write(MeteredDevice phone) {
    var result = phone.collection().insertOne(Document.of("text", "hello"));
    verify(database(phone).awaitPeers(result, 1, TIMEOUT), "the host has not acknowledged");
  }

  private static void purge(MeteredDevice phone) {
    phone.collection().updateOne(NOTE, Update.set("text", "short"));
    verify(phone.pleach().sync(TIMEOUT).isComplete());
    verify(phone.collection().purgeHistory(NOTE) == 1, "nothing was purged");
  }

  private static void erase(MeteredDevice phone) {
    verify(phone.collection().eraseById("note"), "nothing was erased");
  }

  private static void upload(MeteredDevice phone) {
    byte[] photo = phone.address().repeat(100).getBytes(StandardCharsets.UTF_8);
    try {
      var attachment =
          phone.pleach().attachments().put(new ByteArrayInputStream(photo), "image/png");
      phone.collection().insertOne(Document.of("photo", attachment));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes the calls of the node's metrics. */
  private void scrape() {
    network.await(host.pleach().replica().status());
    verify(host.pleach().replica().ongoingProblems().isEmpty());
    verify(host.pleach().hosting().fullUserCount() == 0);
  }

  private void measure(String row, Runnable operation) {
    measure(row, MeteredNetwork.SETTLING_TIME, operation);
  }

  private void measure(String row, Duration period, Runnable operation) {
    results.put(row, host.measureOwn(operation, period));
  }
}
