package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.support.BadInputException;
import dev.pleach.benchmark.support.OutputFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The command-line options of the {@code peers} command. */
record PeersOptions(
    List<Workload> workloads,
    List<PeerLibrary> peers,
    List<Path> traces,
    Duration warmup,
    int rounds,
    Duration limit,
    Duration budget,
    Optional<Path> out,
    Optional<Path> plot,
    boolean installs,
    boolean namesHashing) {
  static final String HELP =
      """
      Compares Pleach and other libraries through their public APIs, in one run.

      java -jar benchmarks/target/benchmarks.jar peers [options]

        --install          first install the libraries below benchmarks/target with npm and cargo;
                           they need Node 20, and orbitdb needs Node 22
        --rows A,B         measure only these rows (default: all except repeated):
                           %s
        --peers A,B        measure only these libraries:
                           %s
        --trace FILE       use a recorded history from josephg/editing-traces instead of a generated
                           one: a sequential history for typed, saved, opened, resumed, forked,
                           told and apart, which turns two parts of the history into branches; a
                           concurrent history for live, whole and repeated. May be given twice.
                           FILE may also name a generated history; only the last is concurrent:
                           %s
        --warmup SECONDS   continue each library's warm-up for this long. The default warm-up of at
                           most 20 runs ends before the JVM has compiled a short workload
        --rounds N         maximum number of timed runs per library and row (5)
        --limit SECONDS    stop a library whose process needs more processor time for one run and
                           its verification (30). The rows typed, filled and followed get five times
                           as much, and creating a row's input gets two to ten times as much
        --budget SECONDS   elapsed time per library and row after which no further round starts
                           (30); the warm-up has the same budget. Ignored by filled and followed
        --out FILE         write the results as JSON, which the "compare" command can also read
        --plot FILE        draw the results as SVG
      """
          .formatted(
              ids(Workload.values(), Workload::id),
              ids(PeerLibrary.values(), PeerLibrary::id),
              HistoryShape.ids());

  private static final Set<String> OPTIONS_WITH_VALUE =
      Set.of(
          "--rows",
          "--peers",
          "--trace",
          "--warmup",
          "--rounds",
          "--limit",
          "--budget",
          "--out",
          "--plot");

  /** All rows except {@code repeated}, whose input takes minutes to create. */
  private static final Workload[] DEFAULT_ROWS =
      EnumSet.complementOf(EnumSet.of(Workload.REPEATED)).toArray(Workload[]::new);

  static PeersOptions of(List<String> arguments) {
    Map<String, List<String>> given = new HashMap<>();
    for (Iterator<String> remaining = arguments.iterator(); remaining.hasNext(); ) {
      String name = remaining.next();
      List<String> values = given.computeIfAbsent(name, any -> new ArrayList<>());
      if (OPTIONS_WITH_VALUE.contains(name)) {
        values.add(value(name, remaining));
      } else if (!name.equals("--install")) {
        throw new BadInputException("peers has no option " + name + "; see peers --help");
      }
    }
    List<String> rows = names("--rows", given, ids(DEFAULT_ROWS, Workload::id));
    List<String> peers = names("--peers", given, ids(PeerLibrary.values(), PeerLibrary::id));
    // Commands for earlier versions may name two columns that timed internal steps.
    Collections.replaceAll(peers, "pleach-from-bytes", PeerLibrary.PLEACH.id());
    boolean namesHashing = peers.removeIf("hashing"::equals);
    return new PeersOptions(
        chosen("--rows", rows, Workload.values(), Workload::id),
        chosen("--peers", peers, PeerLibrary.values(), PeerLibrary::id),
        given.getOrDefault("--trace", List.of()).stream().map(Path::of).toList(),
        given.containsKey("--warmup")
            ? Duration.ofSeconds(number("--warmup", given, 1))
            : Duration.ZERO,
        number("--rounds", given, 5),
        Duration.ofSeconds(number("--limit", given, 30)),
        Duration.ofSeconds(number("--budget", given, 30)),
        last("--out", given).map(file -> OutputFiles.requireWritableFile("--out", file)),
        last("--plot", given).map(file -> OutputFiles.requireWritableFile("--plot", file)),
        given.containsKey("--install"),
        namesHashing);
  }

  private static Optional<String> last(String name, Map<String, List<String>> given) {
    return given.getOrDefault(name, List.of()).stream().reduce((earlier, later) -> later);
  }

  private static String value(String name, Iterator<String> remaining) {
    if (!remaining.hasNext()) {
      throw new BadInputException(name + " needs a value; see peers --help");
    }
    return remaining.next();
  }

  private static int number(String name, Map<String, List<String>> given, int defaultValue) {
    String value = last(name, given).orElse("" + defaultValue);
    if (!value.matches("[1-9][0-9]{0,5}")) {
      throw new BadInputException(name + " must be a positive integer, got \"" + value + "\"");
    }
    return Integer.parseInt(value);
  }

  private static List<String> names(
      String name, Map<String, List<String>> given, String defaultValue) {
    return new ArrayList<>(
        List.of(last(name, given).orElse(defaultValue).strip().split("\\s*,\\s*")));
  }

  private static <T> List<T> chosen(
      String name, List<String> wanted, T[] all, Function<T, String> id) {
    for (String one : wanted) {
      if (Arrays.stream(all).map(id).noneMatch(one::equals)) {
        throw new BadInputException(
            name + " does not accept \"" + one + "\"; the choices are " + ids(all, id));
      }
    }
    return Arrays.stream(all).filter(one -> wanted.contains(id.apply(one))).toList();
  }

  private static <T> String ids(T[] all, Function<T, String> id) {
    return Arrays.stream(all).map(id).collect(Collectors.joining(","));
  }
}
