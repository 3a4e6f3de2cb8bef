package dev.pleach.benchmark.crowd;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/** Grows a host by real sign-ups, and measures the host's process. Not thread-safe. */
final class TenantRun {
  private static final int THREADS = 8;
  private static final int RECONNECTING_MAX = 300;
  private static final int ROUNDS = 3;
  private static final int SCRAPES = 20;
  private static final int USERS_PER_STEP = 1_000;

  private final TenantHost host;
  private final Path countFile;
  private final Duration idlePeriod;
  private final Consumer<String> progress;
  private final Map<String, Double> figures = new LinkedHashMap<>();
  private int users;

  /**
   * Creates a run for a stopped host.
   *
   * @param countFile records the number of users for later runs
   */
  TenantRun(TenantHost host, Path countFile, Duration idlePeriod, Consumer<String> progress)
      throws IOException {
    this.host = host;
    this.countFile = countFile;
    this.idlePeriod = idlePeriod;
    this.progress = progress;
    this.users =
        Files.exists(countFile) ? Integer.parseInt(Files.readString(countFile).strip()) : 0;
  }

  /** Returns the number of users, who have one database each. */
  int users() {
    return users;
  }

  /**
   * Returns the figures by their names, for a host with at least the given number of databases. The
   * measured devices belong to new users.
   */
  Map<String, Double> measure(int databases, int deviceCount) throws IOException {
    host.start();
    while (users < databases - deviceCount) {
      signUp(Math.min(USERS_PER_STEP, databases - deviceCount - users));
      progress.accept(users + " of " + databases + " databases");
    }
    List<TenantHost.Device> devices = measureSignUps(deviceCount);
    try {
      measureStart(devices.subList(0, Math.min(RECONNECTING_MAX, deviceCount)));
      measureConnected(devices);
    } finally {
      forEach(devices, TenantHost.Device::disconnect);
    }
    host.stop();
    record("disk for each database, KB", diskBytes() / 1e3 / users);
    return figures;
  }

  private List<TenantHost.Device> signUp(int count) throws IOException {
    List<TenantHost.Device> devices = Collections.synchronizedList(new ArrayList<>());
    Workers.forEach(THREADS, 0, count, _ -> devices.add(host.signUp("user" + UUID.randomUUID())));
    users += count;
    Files.writeString(countFile, users + "\n");
    return devices;
  }

  /** The first sign-ups warm the host up. */
  private List<TenantHost.Device> measureSignUps(int count) throws IOException {
    int perRound = Math.max(1, count / (ROUNDS + 2));
    List<TenantHost.Device> devices = new ArrayList<>(signUp(count - ROUNDS * perRound));
    recordMedian(
        "sign-up, ms", () -> 1e3 * cpuOf(() -> devices.addAll(signUp(perRound))) / perRound);
    return devices;
  }

  private void measureStart(List<TenantHost.Device> devices) throws IOException {
    recordMedian(
        "start and reconnection of " + devices.size() + " devices, s",
        () -> {
          host.stop();
          forEach(devices, TenantHost.Device::disconnect);
          host.start();
          forEach(devices, TenantHost.Device::connect);
          return cpuSeconds();
        });
  }

  private void measureConnected(List<TenantHost.Device> devices) throws IOException {
    int count = devices.size();
    recordMedian(
        "connection, ms",
        () -> {
          forEach(devices, TenantHost.Device::disconnect);
          return 1e3 * cpuOf(() -> forEach(devices, TenantHost.Device::connect)) / count;
        });
    record("first write to a database, ms", writeMillis(devices));
    recordMedian("replicated write, ms", () -> writeMillis(devices));
    record(
        "idle minute after the writes, s",
        cpuOf(() -> Uninterruptibles.sleepUninterruptibly(idlePeriod))
            * (60_000.0 / idlePeriod.toMillis()));
    IntConsumer scrape = _ -> host.scrape();
    recordMedian(
        "scrape of the metrics, ms",
        () -> 1e3 * cpuOf(() -> Workers.forEach(1, 0, SCRAPES, scrape)) / SCRAPES);
    record("resident memory, MB", MeasuredNode.resident(host.process(), false));
  }

  private double writeMillis(List<TenantHost.Device> devices) throws IOException {
    return 1e3 * cpuOf(() -> forEach(devices, TenantHost.Device::write)) / devices.size();
  }

  private static void forEach(List<TenantHost.Device> devices, Consumer<TenantHost.Device> step) {
    Workers.forEach(THREADS, 0, devices.size(), i -> step.accept(devices.get(i)));
  }

  private interface Step {
    void run() throws IOException;
  }

  private interface Measurement {
    double take() throws IOException;
  }

  private void recordMedian(String name, Measurement measurement) throws IOException {
    List<Double> values = new ArrayList<>();
    for (int i = 0; i < ROUNDS; i++) {
      values.add(measurement.take());
    }
    Collections.sort(values);
    record(name, values.get(ROUNDS / 2));
  }

  private void record(String name, double value) {
    figures.put(name, value);
    progress.accept(name + ": " + TenantFigures.format(value));
  }

  private double cpuOf(Step step) throws IOException {
    double before = cpuSeconds();
    step.run();
    return cpuSeconds() - before;
  }

  private double cpuSeconds() {
    return host.process().info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
  }

  private long diskBytes() throws IOException {
    try (Stream<Path> files = Files.walk(host.data())) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
