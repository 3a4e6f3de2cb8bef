package dev.pleach.benchmark.crowd;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.BadInputException;
import dev.pleach.benchmark.support.Command;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The command-line options of a run. {@link #declare} describes each option.
 *
 * @param node additional options for {@code pleach start}
 */
record CrowdOptions(
    int devices,
    int databases,
    int inUse,
    Duration duration,
    Duration interval,
    double churnPerSecond,
    double writesPerSecond,
    double callsPerSecond,
    Optional<Path> folder,
    boolean restarts,
    List<String> node) {

  static Command.Builder declare() {
    return Command.named(
            "CrowdFigures", "Measures a node with many devices that write, disconnect and connect.")
        .option("--devices N", "100", "the number of devices that are connected at a time")
        .option("--databases N", "", "the number of databases on the node (default: as --in-use)")
        .option(
            "--in-use N",
            "",
            "the number of databases that the devices use (default: one per 20 devices)")
        .option(
            "--minutes X", "1", "the duration of the measurement after all devices have connected")
        .option("--interval X", "60", "the seconds between two output lines")
        .option(
            "--churn X",
            "1",
            "the devices that disconnect per second; as many new or returning devices " + "connect")
        .option("--writes X", "5", "the documents that all devices together insert per second")
        .option(
            "--calls X",
            "2",
            "the rounds of HTTP calls per second: an insert and a find, and in every tenth "
                + "round a find in a database that is not in use")
        .option(
            "--folder PATH",
            "",
            "a folder that retains the node's logs, and its data for later runs")
        .flag("--restart", "finally kills the node, and measures the time until all devices resync")
        .forwarded("OPTION", "options of pleach start")
        .details(
            """
        PLEACH_OPTS sets JVM options for the node, such as -Xmx2g. The output has these columns:

          resident MB, threads, files  the resources of the node's process, on Linux
          heap MB            the node's live heap after a full collection, with the load paused;
                             heap.txt in the folder has the last class histogram
          node, devices      the CPU time of each process, in percent of one core
          dials              the node's attempts to dial a device, which always fail
          HTTP find, unused  the query latency in a database that no device uses
          connect            the time from opening a device until the device is in sync
          write              the time until an insert reaches another device

        Memory counts as stable if the live heap grows by at most a tenth in the second half of
        the run. The exit status is 1 if a call fails, or if the node lacks an acknowledged write
        at the end. With --restart, this check follows kill -9.
        """);
  }

  static CrowdOptions of(Arguments given) {
    int devices = given.count("--devices");
    int available = given.has("--databases") ? given.count("--databases") : devices;
    int inUse =
        given.has("--in-use")
            ? given.count("--in-use")
            : Math.min(available, Math.max(1, devices / 20));
    int databases = given.has("--databases") ? available : inUse;
    if (inUse > databases || inUse > devices) {
      throw new BadInputException(
          "--in-use " + inUse + " must be at most --databases and --devices");
    }
    return new CrowdOptions(
        devices,
        databases,
        inUse,
        Duration.ofMillis((long) (60_000 * given.decimal("--minutes"))),
        Duration.ofMillis(Math.max(1_000, (long) (1_000 * given.decimal("--interval")))),
        given.decimal("--churn"),
        given.decimal("--writes"),
        given.decimal("--calls"),
        given.optional("--folder").map(Path::of),
        given.has("--restart"),
        given.texts("OPTION"));
  }
}
