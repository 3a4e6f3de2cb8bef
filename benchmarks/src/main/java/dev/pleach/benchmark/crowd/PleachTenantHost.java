package dev.pleach.benchmark.crowd;

import static com.google.common.base.Verify.verify;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import dev.pleach.dag.DatabaseId;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.DatabaseOptions;
import dev.pleach.docdb.Pleach;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Runs {@code pleach start --host-for}, with devices that follow the hosting guide. */
final class PleachTenantHost implements TenantHost {
  private static final String SECRET = "the-secret-of-the-tenant-benchmark";

  private final Path folder;
  private final int port = FreePorts.next();
  private final int metricsPort = FreePorts.next();
  private final List<String> options;
  private final SharedSockets sockets = new SharedSockets(port);
  private final ScheduledThreadPoolExecutor engines =
      new ScheduledThreadPoolExecutor(2, Workers.named("crowd-engine"));
  private Optional<MeasuredNode> node = Optional.empty();

  /** Creates a host that is not started yet. The options are passed to {@code pleach start}. */
  PleachTenantHost(Path folder, List<String> options) throws IOException {
    this.folder = folder;
    this.options = options;
    engines.setRemoveOnCancelPolicy(true);
  }

  @Override
  public void start() throws IOException {
    List<String> all = new ArrayList<>(options);
    all.addAll(List.of("--host-for", SECRET, "--metrics", "127.0.0.1:" + metricsPort));
    node = Optional.of(new MeasuredNode(folder, port, all));
  }

  @Override
  public ProcessHandle process() {
    return node.orElseThrow().process();
  }

  @Override
  public Path data() {
    return MeasuredNode.data(folder);
  }

  @Override
  public Device signUp(String user) {
    SimulatedPhone.Disk disk = SimulatedPhone.Disk.empty();
    try (SimulatedPhone phone = open(disk, pleach -> createDatabase(pleach, user))) {
      String token =
          user + "." + Hashing.hmacSha256(SECRET.getBytes(UTF_8)).hashString(user, UTF_8);
      phone.database().hostAt(node.orElseThrow().address().text(), token);
      return new Phone(disk, phone.database().id());
    }
  }

  private static Database createDatabase(Pleach pleach, String user) {
    Database database =
        pleach.privateDatabase(
            "app", DatabaseOptions.defaults().withMemberName(user).withRecoveryLink(_ -> {}));
    database
        .createCollection(CrowdData.COLLECTION)
        .insertMany(IntStream.range(0, INITIAL_DOCUMENTS).mapToObj(TenantHost::note).toList());
    return database;
  }

  private SimulatedPhone open(SimulatedPhone.Disk disk, Function<Pleach, Database> database) {
    return new SimulatedPhone(disk, database, sockets.forDevice(), engines, _ -> {});
  }

  @Override
  public void scrape() {
    try (HttpConnection connection = new HttpConnection(metricsPort, "")) {
      verify(connection.call("GET", "/metrics", "").contains("\npleach_databases "));
    }
  }

  @Override
  public void stop() {
    node.ifPresent(MeasuredNode::close);
    node = Optional.empty();
  }

  @Override
  public void close() throws IOException {
    stop();
    engines.shutdownNow();
    sockets.close();
  }

  private final class Phone implements Device {
    private final SimulatedPhone.Disk disk;
    private final DatabaseId id;
    private Optional<SimulatedPhone> running = Optional.empty();
    private int documents = INITIAL_DOCUMENTS;

    Phone(SimulatedPhone.Disk disk, DatabaseId id) {
      this.disk = disk;
      this.id = id;
    }

    @Override
    public void connect() {
      running = Optional.of(open(disk, pleach -> pleach.database(id)));
      running.orElseThrow().awaitInSync();
    }

    @Override
    public void write() {
      SimulatedPhone phone = running.orElseThrow();
      phone.awaitAcknowledgement(phone.insert(TenantHost.note(documents++)));
    }

    @Override
    public void disconnect() {
      running.ifPresent(SimulatedPhone::close);
      running = Optional.empty();
    }
  }
}
