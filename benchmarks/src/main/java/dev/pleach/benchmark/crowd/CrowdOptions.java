package dev.pleach.benchmark.crowd;

import dev.pleach.benchmark.BadInputException;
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
 * What a run is asked for; {@link #HELP} says what each means.
 *
 * @param node further options of {@code pleach start}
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
      Starts a node, connects devices to it over loopback, and measures it while they write,
      come and go.

      java -Xmx4g -cp benchmarks/target/benchmarks.jar dev.pleach.benchmark.crowd.CrowdFigures \\
        [options] [-- options of pleach start]

        --devices N      connected at a time (100)
        --databases N    on the node (as many as are in use)
        --in-use N       databases that the devices are spread over (one for 20 devices)
        --minutes X      how long to measure once all are connected (1)
        --interval X     seconds between two lines (60)
        --churn X        devices that leave each second, and as many come; some are new, the
                         others have been away (1)
        --writes X       documents that devices insert each second, all together (5)
        --calls X        rounds of HTTP calls each second: an insert and a find, and in every
                         tenth a find in a database that is not in use (2)
        --folder PATH    keeps the node's data for further runs, and its logs
        --restart        at the end, kills the node and measures how soon all are back

      PLEACH_OPTS gives options to the JVM of the node, such as -Xmx2g.
      """;

  private static final Set<String> WITH_VALUE =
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
    for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
      String name = rest.next();
      if (name.equals("--")) {
        rest.forEachRemaining(node::add);
      } else if (name.equals("--restart")) {
        given.put(name, "");
      } else if (!WITH_VALUE.contains(name)) {
        throw new BadInputException("there is no option " + name + "; see --help");
      } else if (rest.hasNext()) {
        given.put(name, rest.next());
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

  private static int count(Map<String, String> given, String name, int usual) {
    String text = given.getOrDefault(name, "" + usual);
    if (!text.matches("[1-9][0-9]{0,6}")) {
      throw new BadInputException(name + " is a whole number from 1 on, got \"" + text + "\"");
    }
    return Integer.parseInt(text);
  }

  private static double number(Map<String, String> given, String name, int usual) {
    String text = given.getOrDefault(name, "" + usual);
    if (!text.matches("[0-9]{1,6}(\\.[0-9]+)?")) {
      throw new BadInputException(name + " is a number such as 0, 0.5 or 20, got \"" + text + "\"");
    }
    return Double.parseDouble(text);
  }
}
