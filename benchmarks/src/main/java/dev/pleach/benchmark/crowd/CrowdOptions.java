package dev.pleach.benchmark.crowd;

import dev.pleach.benchmark.support.BadInputException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The command-line options of a run. {@link #HELP} describes each option.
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

  static final String HELP =
      """
      Starts a node, connects devices to it over loopback, and measures the node while the
      devices write, disconnect and connect.

      java -Xmx4g -cp benchmarks/target/benchmarks.jar dev.pleach.benchmark.crowd.CrowdFigures \\
        [options] [-- options of pleach start]

        --devices N      number of devices that are connected at a time (100)
        --databases N    number of databases on the node (same as --in-use)
        --in-use N       number of databases that the devices use (one per 20 devices)
        --minutes X      duration of the measurement after all devices have connected (1)
        --interval X     seconds between two output lines (60)
        --churn X        devices that disconnect per second; as many new or returning devices
                         connect (1)
        --writes X       documents that all devices together insert per second (5)
        --calls X        rounds of HTTP calls per second: an insert and a find, and in every
                         tenth round a find in a database that is not in use (2)
        --folder PATH    folder that retains the node's logs, and its data for later runs
        --restart        finally kill the node, and measure the time until all devices resync

      PLEACH_OPTS sets JVM options for the node, such as -Xmx2g.
      """;

  private static final Set<String> OPTIONS_WITH_VALUE =
      Set.of(
          "--devices",
          "--databases",
          "--in-use",
          "--minutes",
          "--interval",
          "--churn",
          "--writes",
          "--calls",
          "--folder");

  static CrowdOptions of(List<String> arguments) {
    Map<String, String> given = new HashMap<>();
    List<String> node = new ArrayList<>();
    for (Iterator<String> remaining = arguments.iterator(); remaining.hasNext(); ) {
      String name = remaining.next();
      if (name.equals("--")) {
        remaining.forEachRemaining(node::add);
      } else if (name.equals("--restart")) {
        given.put(name, "");
      } else if (!OPTIONS_WITH_VALUE.contains(name)) {
        throw new BadInputException("unknown option " + name + "; see --help");
      } else if (remaining.hasNext()) {
        given.put(name, remaining.next());
      } else {
        throw new BadInputException(name + " needs a value; see --help");
      }
    }
    int devices = count(given, "--devices", 100);
    int inUse =
        count(
            given,
            "--in-use",
            Math.min(count(given, "--databases", devices), Math.max(1, devices / 20)));
    int databases = count(given, "--databases", inUse);
    if (inUse > databases || inUse > devices) {
      throw new BadInputException(
          "--in-use " + inUse + " must be at most --databases and --devices");
    }
    return new CrowdOptions(
        devices,
        databases,
        inUse,
        Duration.ofMillis((long) (60_000 * number(given, "--minutes", 1))),
        Duration.ofMillis(Math.max(1_000, (long) (1_000 * number(given, "--interval", 60)))),
        number(given, "--churn", 1),
        number(given, "--writes", 5),
        number(given, "--calls", 2),
        Optional.ofNullable(given.get("--folder")).map(Path::of),
        given.containsKey("--restart"),
        node);
  }

  private static int count(Map<String, String> given, String name, int defaultValue) {
    String value = given.getOrDefault(name, "" + defaultValue);
    if (!value.matches("[1-9][0-9]{0,6}")) {
      throw new BadInputException(name + " must be a positive integer, got \"" + value + "\"");
    }
    return Integer.parseInt(value);
  }

  private static double number(Map<String, String> given, String name, int defaultValue) {
    String value = given.getOrDefault(name, "" + defaultValue);
    if (!value.matches("[0-9]{1,6}(\\.[0-9]+)?")) {
      throw new BadInputException(
          name + " must be a number such as 0, 0.5 or 20, got \"" + value + "\"");
    }
    return Double.parseDouble(value);
  }
}
