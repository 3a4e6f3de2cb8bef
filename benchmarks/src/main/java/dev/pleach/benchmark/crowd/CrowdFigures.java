package dev.pleach.benchmark.crowd;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.CheckFailedException;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.TextTable;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Measures the resource usage and response times of one node with many connected devices. The node
 * is a separate process with RocksDB. The devices are complete engines with in-memory stores in
 * this process, and connect over libp2p on loopback.
 */
public final class CrowdFigures {
  /** The command line of the program. */
  public static final Command COMMAND = CrowdOptions.declare().build(CrowdFigures::execute);

  /** The number of devices that connect concurrently during ramp-up. */
  private static final int CONCURRENT_CONNECTS = 32;

  /**
   * The relative growth of the live heap over the second half of a run that still counts as stable.
   */
  private static final double STABLE_GROWTH_MAX = 0.1;

  private static final int PRINTED_FAILURES_MAX = 10;

  private final CrowdOptions options;
  private final Path folder;
  private final PrintStream out;
  private final AtomicLong failures = new AtomicLong();
  private final AtomicLong deviceFaults = new AtomicLong();
  private final List<Double> heaps = new ArrayList<>();
  private MeasuredNode node;

  private CrowdFigures(CrowdOptions options, Path folder, PrintStream out) throws IOException {
    this.options = options;
    this.folder = folder;
    this.out = out;
    Files.createDirectories(folder);
    long startNanos = System.nanoTime();
    int databases =
        CrowdData.createMissing(
            MeasuredNode.data(folder), folder.resolve("databases.txt"), options.databases());
    print("%d databases, ready after %.1f s", databases, secondsSince(startNanos));
    Files.deleteIfExists(folder.resolve("node.log"));
    this.node = new MeasuredNode(folder, 0, options.node());
  }

  /** Runs the program; {@code --help} lists the arguments. */
  public static void main(String[] arguments) throws Exception {
    COMMAND.runAndExit(arguments);
  }

  private static void execute(Arguments arguments) throws IOException, InterruptedException {

    // The devices of a database verify the same signatures, so they share a cache. The node still
    // verifies every signature itself.
    System.getProperties().putIfAbsent("pleach.signatures.remembered", "50000");
    System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "error");
    if (!run(CrowdOptions.of(arguments), System.out)) {
      throw new CheckFailedException("a task failed or a write was lost; see the output above");
    }
  }

  /** Runs the measurement, and returns true if no task failed and no write was lost. */
  static boolean run(CrowdOptions options, PrintStream out)
      throws IOException, InterruptedException {
    if (options.folder().isPresent()) {
      return new CrowdFigures(options, options.folder().get(), out).run();
    }
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      return new CrowdFigures(options, scratch.path(), out).run();
    }
  }

  private boolean run() throws IOException, InterruptedException {
    try (SharedSockets sockets = new SharedSockets(node.port());
        Crowd crowd =
            new Crowd(options, node.address(), sockets, _ -> deviceFaults.incrementAndGet())) {
      print(
          "node: started in %.1f s; %.0f MB resident, %.0f MB live heap",
          node.startSeconds(), node.resident(false), node.liveHeap());
      LoadGenerator load = new LoadGenerator(options, crowd, this::reportFailure);
      connectDevices(crowd, load);
      measure(crowd, load, sockets);
      if (options.restarts()) {
        restart(crowd);
      }
      long lost = load.countLostWrites(node);
      print("acknowledged writes: %d, of which the node lacks %d", load.acknowledged(), lost);
      print(
          "failed tasks: %d; skipped because too many were in flight: %d",
          failures.get(), load.skipped());
      print(
          "lines in the node's log: %d; device warnings: %d",
          Files.readAllLines(node.log()).size(), deviceFaults.get());
      return lost == 0 && failures.get() == 0;
    } finally {
      node.close();
    }
  }

  private void reportFailure(String reason) {
    if (failures.incrementAndGet() <= PRINTED_FAILURES_MAX) {
      print("failed: %s", reason);
    }
  }

  private void connectDevices(Crowd crowd, LoadGenerator load) {
    long startNanos = System.nanoTime();
    double cpu = node.cpuSeconds();
    Workers.forEach(
        CONCURRENT_CONNECTS,
        0,
        options.devices(),
        slot -> {
          try {
            crowd.connectFirstDevice(slot, (from, to) -> load.arrivals.add(to - from));
          } catch (RuntimeException e) {
            reportFailure("device " + slot + ": " + e);
          }
        });
    print(
        "%d devices of %d databases in sync after %.1f s, using %.1f s of the node's"
            + " processor time",
        options.devices(), options.inUse(), secondsSince(startNanos), node.cpuSeconds() - cpu);
  }

  /**
   * Applies the load and prints one line per interval. The load pauses while the live heap is
   * measured, because that measurement stops the node.
   */
  private void measure(Crowd crowd, LoadGenerator load, SharedSockets sockets)
      throws IOException, InterruptedException {
    print("%ntimes in ms, as median/99th percentile/slowest; processor time in %% of one core");
    String line = "%7s %7s %11s %7s %5s %7s %7s %6s %5s" + "  %17s".repeat(load.timings().size());
    print(
        line,
        Stream.concat(
                Stream.of(
                    "minute",
                    "devices",
                    "resident MB",
                    "heap MB",
                    "node",
                    "devices",
                    "threads",
                    "files",
                    "dials"),
                load.timings().stream().map(Timings::name))
            .toArray());
    long intervals =
        Math.max(
            1, Math.round((double) options.duration().toMillis() / options.interval().toMillis()));
    long startNanos = System.nanoTime();
    load.start(node);
    for (int i = 1; i <= intervals; i++) {
      long from = System.nanoTime();
      double nodeCpu = node.cpuSeconds();
      double devicesCpu = ownCpuSeconds();
      long dials = sockets.dialCount();
      Thread.sleep(options.duration().toMillis() / intervals);
      long nodePercent = Math.round(100 * (node.cpuSeconds() - nodeCpu) / secondsSince(from));
      long devicesPercent = Math.round(100 * (ownCpuSeconds() - devicesCpu) / secondsSince(from));
      long resident = Math.round(node.resident(false));
      load.pause();
      double heap = node.liveHeap();
      heaps.add(heap);
      print(
          line,
          Stream.concat(
                  Stream.of(
                      String.format(Locale.ROOT, "%.1f", secondsSince(startNanos) / 60),
                      crowd.connectedCount(),
                      resident,
                      Math.round(heap),
                      nodePercent,
                      devicesPercent,
                      node.threads(),
                      node.openFiles(),
                      sockets.dialCount() - dials),
                  load.timings().stream().map(Timings::takeInterval))
              .toArray());
      if (i < intervals) {
        load.resume();
      }
    }
    load.shutdown();
    printSummary(load);
  }

  private void printSummary(LoadGenerator load) throws IOException {
    TextTable table = new TextTable();
    table.add(List.of("ms", "count", "median", "99th percentile", "slowest"));
    table.add(load.arrivals.row());
    load.timings().forEach(timings -> table.add(timings.row()));
    print("%n%s", table);
    print(
        "node: %.0f s of processor time, at most %.0f MB resident",
        node.cpuSeconds(), node.resident(true));
    print(
        "longest GC pause of the node: %.0f ms; longest requested full collection: %.0f ms",
        node.longestPause(false), node.longestPause(true));
    print("%s", describeHeapTrend(heaps));
  }

  /**
   * Compares the live heap in the middle of a run with the live heap at its end, using the median
   * of three intervals for each.
   */
  static String describeHeapTrend(List<Double> heaps) {
    int count = heaps.size();
    if (count < 6) {
      return "the memory trend needs at least six intervals";
    }
    double middle = medianOfThree(heaps.subList(count / 2 - 2, count / 2 + 1));
    double end = medianOfThree(heaps.subList(count - 3, count));
    return String.format(
        Locale.ROOT,
        "memory %s: the live heap was %.1f MB in the middle, and %.1f MB at the end",
        end <= middle * (1 + STABLE_GROWTH_MAX) ? "is level" : "grows",
        middle,
        end);
  }

  private static double medianOfThree(List<Double> three) {
    return three.stream().sorted().toList().get(1);
  }

  private void restart(Crowd crowd) throws IOException {
    node.kill();
    node = new MeasuredNode(folder, node.port(), options.node());
    long startNanos = System.nanoTime();
    Workers.forEach(CONCURRENT_CONNECTS, 0, options.devices(), crowd::awaitInSync);
    print(
        "after kill -9: started in %.1f s; %.1f s later %d devices are in sync, using"
            + " %.1f s of the node's processor time; at most %.0f MB resident",
        node.startSeconds(),
        secondsSince(startNanos),
        crowd.connectedCount(),
        node.cpuSeconds(),
        node.resident(true));
  }

  private static double ownCpuSeconds() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3;
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private void print(String format, Object... values) {
    out.println(String.format(Locale.ROOT, format, values));
  }
}
