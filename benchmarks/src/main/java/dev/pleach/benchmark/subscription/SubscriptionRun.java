package dev.pleach.benchmark.subscription;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.pleach.benchmark.support.CheckFailedException;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.TextTable;
import dev.pleach.dag.member.Role;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.HostTerms;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Invite;
import dev.pleach.docdb.InviteTerms;
import dev.pleach.simulator.NetworkConditions;
import dev.pleach.simulator.SeededRandom;
import dev.pleach.simulator.SimulatedNetwork;
import dev.pleach.simulator.Timeline;
import dev.pleach.simulator.Traffic;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Measures each kind of phone for one number of documents, in virtual time. Not thread-safe. */
final class SubscriptionRun implements AutoCloseable {
  private static final String COLLECTION = "jobs";
  private static final Duration SYNC_TIMEOUT = Duration.ofHours(1);

  /** A period that exceeds the delay of the background work that follows a sync. */
  private static final Duration SETTLING_TIME = Duration.ofMinutes(1);

  /** A download of all documents takes about 30 samples of the heap. */
  private static final int BYTES_PER_DOCUMENT_AND_SAMPLE = 20;

  /** The documents that a phone wants, and the peers that the phone reaches. */
  enum Kind {
    FULL("full device"),
    SOURCE("readable source"),
    HOST("host"),
    MIXED("office, then host");

    final String heading;

    Kind(String heading) {
      this.heading = heading;
    }

    String id() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private record Phone(Kind kind, SimulatedDevice device) {}

  private final ScratchDirectory scratch = ScratchDirectory.create();
  private final SeededRandom random = SeededRandom.of(1);
  private final Timeline timeline = new Timeline();
  private final SimulatedNetwork network =
      new SimulatedNetwork(
          timeline, random.split("network"), NetworkConditions.ideal(Duration.ofMillis(25)));
  private final List<SimulatedDevice> devices = new ArrayList<>();
  private final List<Phone> phones = new ArrayList<>();
  private final Map<String, List<String>> rows = new LinkedHashMap<>();
  private final int count;
  private final Jobs jobs;
  private final SimulatedDevice office;
  private final SimulatedDevice host;
  private final Database database;
  private long peakHeap;
  private long nextSampleTraffic = Long.MAX_VALUE;

  SubscriptionRun(int count) {
    this.count = count;
    jobs = new Jobs(count);
    office = newDevice("office", false);
    host = newDevice("server", false);
    database = ApiBridge.createPrivateDatabase(office.pleach(), "office");
    network.tap((_, _, _, _) -> sampleHeapIfDue());
  }

  /** Returns a table with one column for each kind, or throws if a phone has a wrong document. */
  TextTable measure(List<Kind> kinds) {
    host.pleach()
        .hostFor(
            new HostTerms(
                (_, _) -> CompletableFuture.completedFuture(Optional.of("user")), 1L << 40, 1));
    connect(office, host);
    database.createCollection(COLLECTION).createIndex(Index.ascending("who"));
    database.hostAt(SimulatedNetwork.addressOf(host.peer()).text(), "token");
    disconnectAll();
    jobs.insertInto(database.collection(COLLECTION));
    Map<Kind, Invite> invites = new LinkedHashMap<>();
    kinds.forEach(kind -> invites.put(kind, database.members().invite(InviteTerms.of(Role.WRITE))));
    upload();
    invites.forEach(this::measureFirstSync);
    // The phones learn of each other's admissions before the later measurements.
    upload();
    phones.forEach(this::reconnect);
    phones.forEach(phone -> addKilobytes("idle reconnection", reconnect(phone)));
    for (int change = 0; change < 1_000; change++) {
      jobs.changeOne(database.collection(COLLECTION));
    }
    upload();
    phones.forEach(phone -> addKilobytes("1,000 changes while away", reconnect(phone)));
    phones.forEach(this::verify);
    measureLiveChanges();
    phones.forEach(this::verify);
    TextTable table = new TextTable();
    rows.values().forEach(table::add);
    return table;
  }

  private void measureFirstSync(Kind kind, Invite invite) {
    long heapBefore = heapAfterCollection();
    long peersNanos = office.cpuNanos() + host.cpuNanos();
    SimulatedDevice device = newDevice(kind.id(), true);
    Phone phone = new Phone(kind, device);
    phones.add(phone);
    if (kind == Kind.FULL) {
      device.pleach().join(invite, kind.id());
    } else {
      device
          .pleach()
          .join(invite, kind.id(), List.of())
          .subscriptions(COLLECTION)
          .subscribe("mine", Jobs.MINE);
    }
    peakHeap = 0;
    nextSampleTraffic = 0;
    if (kind == Kind.MIXED) {
      connect(office, host);
      connect(device, office);
    }
    reconnect(phone);
    nextSampleTraffic = Long.MAX_VALUE;
    long heapAfter = heapAfterCollection();
    add(String.format(Locale.ROOT, "%,d documents", count), kind.heading);
    addKilobytes("first sync", trafficOf(device));
    addKilobytes("store afterwards", device.store().size());
    addKilobytes("peak of the store", device.store().peakSize());
    addSeconds("CPU of the device", device.cpuNanos());
    addSeconds("CPU of the serving peers", office.cpuNanos() + host.cpuNanos() - peersNanos);
    device.stop();
    timeline.runFor(SETTLING_TIME);
    addHeap("heap of the device afterwards", heapAfter - heapAfterCollection());
    device.requireFreed();
    addHeap("peak heap growth of all peers", Math.max(peakHeap, heapAfter) - heapBefore);
    device.start();
    verify(phone);
  }

  private void measureLiveChanges() {
    connect(office, host);
    phones.forEach(phone -> connect(phone.device(), serverOf(phone)));
    timeline.runFor(SETTLING_TIME);
    Map<Kind, Long> before = new EnumMap<>(Kind.class);
    phones.forEach(phone -> before.put(phone.kind(), trafficOf(phone.device())));
    for (int change = 0; change < 60; change++) {
      jobs.changeOne(database.collection(COLLECTION));
      timeline.runFor(Duration.ofSeconds(10));
    }
    for (Phone phone : phones) {
      long traffic = trafficOf(phone.device()) - Objects.requireNonNull(before.get(phone.kind()));
      addKilobytes("60 live changes in 10 minutes", traffic);
    }
  }

  private SimulatedDevice newDevice(String name, boolean tracksSize) {
    SimulatedDevice device =
        new SimulatedDevice(
            timeline,
            network,
            random.split(name),
            scratch.path().resolve(name + ".db"),
            tracksSize);
    devices.forEach(other -> network.separate(device.peer(), other.peer()));
    devices.add(device);
    return device;
  }

  private SimulatedDevice serverOf(Phone phone) {
    return phone.kind() == Kind.SOURCE ? office : host;
  }

  private void connect(SimulatedDevice device, SimulatedDevice server) {
    network.heal(device.peer(), server.peer());
    // The first attempt may join a dial that began during the partition, and that times out.
    for (int attempt = 0; attempt < 3; attempt++) {
      device.dial(server);
      if (timeline.runUntil(
          () -> network.isConnected(device.peer(), server.peer()), SimulatedNetwork.DIAL_MAX)) {
        return;
      }
      timeline.runFor(Duration.ofSeconds(1));
    }
    throw new CheckFailedException("two devices have not connected");
  }

  private void disconnectAll() {
    for (SimulatedDevice one : devices) {
      for (SimulatedDevice other : devices.subList(0, devices.indexOf(one))) {
        network.cut(one.peer(), other.peer());
        network.separate(one.peer(), other.peer());
      }
    }
  }

  private void upload() {
    sync("office", office, host);
  }

  /** Syncs a phone with its serving peer, and returns the bytes in both directions. */
  private long reconnect(Phone phone) {
    long before = trafficOf(phone.device());
    sync(phone.kind().heading, phone.device(), serverOf(phone));
    return trafficOf(phone.device()) - before;
  }

  private void sync(String name, SimulatedDevice device, SimulatedDevice server) {
    connect(device, server);
    if (!device.pleach().sync(SYNC_TIMEOUT).isCurrent()) {
      throw new CheckFailedException(name + ": the sync has ended, but is not current");
    }
    timeline.runFor(SETTLING_TIME);
    disconnectAll();
  }

  private void verify(Phone phone) {
    Collection collection = phone.device().pleach().database(database.id()).collection(COLLECTION);
    jobs.verify(
        phone.kind().heading, collection, phone.kind() == Kind.FULL ? Filter.all() : Jobs.MINE);
  }

  private long trafficOf(SimulatedDevice device) {
    return devices.stream()
        .map(
            other ->
                network
                    .traffic(device.peer(), other.peer())
                    .plus(network.traffic(other.peer(), device.peer())))
        .mapToLong(Traffic::bytes)
        .sum();
  }

  private void sampleHeapIfDue() {
    long traffic = network.traffic().bytes();
    if (traffic >= nextSampleTraffic) {
      nextSampleTraffic = traffic + (long) count * BYTES_PER_DOCUMENT_AND_SAMPLE;
      // The sample is a separate event, so that no device is charged with the time.
      timeline.after(Duration.ZERO, () -> peakHeap = Math.max(peakHeap, heapAfterCollection()));
    }
  }

  private static long heapAfterCollection() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private void addKilobytes(String name, long bytes) {
    add(name + ", kB", String.format(Locale.ROOT, "%,.1f", bytes / 1e3));
  }

  private void addHeap(String name, long bytes) {
    // By default, a collection leaves some garbage in place, which would count as retained.
    String deadRatio =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption("MarkSweepDeadRatio")
            .getValue();
    add(
        name + ", MB",
        deadRatio.equals("0") ? String.format(Locale.ROOT, "%,.1f", bytes / 1e6) : "see --help");
  }

  private void addSeconds(String name, long nanos) {
    add(name + ", s", String.format(Locale.ROOT, "%,.2f", nanos / 1e9));
  }

  private void add(String row, String cell) {
    rows.computeIfAbsent(row, name -> new ArrayList<>(List.of(name))).add(cell);
  }

  @Override
  public void close() {
    devices.forEach(SimulatedDevice::close);
    scratch.close();
  }
}
