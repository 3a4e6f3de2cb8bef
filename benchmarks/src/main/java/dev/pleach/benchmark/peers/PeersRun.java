package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.BadInputException;
import dev.pleach.benchmark.ScratchDirectory;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Merges beside the peers that are installed, in one run, and prints how they compare. */
public final class PeersRun {
  private final PeersOptions options;
  private final PrintStream out;
  private final PrintStream progress;

  private PeersRun(PeersOptions options, PrintStream out, PrintStream progress) {
    this.options = options;
    this.out = out;
    this.progress = progress;
  }

  /**
   * Does what the arguments say.
   *
   * @throws BadInputException naming an argument that cannot be used
   */
  public static void run(List<String> arguments, PrintStream out, PrintStream progress)
      throws IOException {
    if (arguments.contains("--help") || arguments.contains("-h")) {
      out.print(PeersOptions.HELP);
      return;
    }
    new PeersRun(PeersOptions.of(arguments), out, progress).run();
  }

  private void run() throws IOException {
    List<History> traces = options.traces().stream().map(History::read).toList();
    tellUnused(traces);
    Path folder = Install.folder();
    Install.writeScripts(folder);
    if (options.installs()) {
      Install.run(folder, options.peers());
    }
    Map<Peer, String> versions = installed(folder);
    Rounds rounds = new Rounds(folder, options.rounds(), options.limit(), progress);
    List<Figure> figures = new ArrayList<>();
    double loadBefore = load();
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      for (Workload workload : options.workloads()) {
        History history = workload.history(traces);
        figures.addAll(
            rounds.measure(workload, history, List.copyOf(versions.keySet()), scratch.path()));
      }
    }
    Report report = new Report(figures);
    out.print(report.tables());
    out.println();
    Map<String, String> made = made(versions, loadBefore);
    made.forEach((what, value) -> out.println("- " + what + ": " + value));
    if (options.out().isPresent()) {
      Files.writeString(options.out().get(), report.json(made));
    }
    if (options.plot().isPresent()) {
      Files.writeString(options.plot().get(), new PeersPlot(report).toSvg());
    }
  }

  private void tellUnused(List<History> traces) {
    for (int i = 0; i < traces.size(); i++) {
      History trace = traces.get(i);
      if (options.workloads().stream().noneMatch(row -> row.takes(trace))) {
        progress.println(
            "left out, since no row takes it: the trace "
                + options.traces().get(i)
                + "; choose "
                + (trace.isConcurrent() ? "live, whole or repeated" : "typed, told or opened"));
      }
    }
  }

  /** The peers that were asked for and are there, with their versions. */
  private Map<Peer, String> installed(Path folder) {
    Map<Peer, String> versions = new LinkedHashMap<>();
    List<String> missing = new ArrayList<>();
    for (Peer peer : options.peers()) {
      Optional<String> version = peer.version(folder);
      version.ifPresentOrElse(known -> versions.put(peer, known), () -> missing.add(peer.id()));
    }
    if (!missing.isEmpty()) {
      progress.println(
          "left out, since not installed: "
              + String.join(", ", missing)
              + "; --install installs them by npm and cargo");
    }
    int node = Install.nodeRelease();
    for (Peer peer : List.copyOf(versions.keySet())) {
      if (peer.nodeMin() > node) {
        versions.remove(peer);
        progress.printf(
            "left out, since it needs Node %d or newer on the PATH: %s%n",
            peer.nodeMin(), peer.id());
      }
    }
    return versions;
  }

  /** How the figures were made. */
  private Map<String, String> made(Map<Peer, String> versions, double loadBefore) {
    Map<String, String> made = new LinkedHashMap<>();
    versions.forEach((peer, version) -> made.put(peer.id(), version + "; " + peer.does()));
    made.put(
        "clock",
        "processor time of the working thread, "
            + options.rounds()
            + " rounds in turns after warming up; collectors and compilers on other threads do not"
            + " count. Where two nodes work, both count: all Java threads of Pleach, the main thread of OrbitDB");
    made.put(
        "machine",
        String.format(
            Locale.ROOT,
            "%d cores, load %.1f before and %.1f after, %s %s, Java %s%s",
            Runtime.getRuntime().availableProcessors(),
            loadBefore,
            load(),
            System.getProperty("os.name"),
            System.getProperty("os.arch"),
            System.getProperty("java.version"),
            Install.nodeVersion().map(version -> ", Node " + version).orElse("")));
    if (!options.traces().isEmpty()) {
      made.put("traces", options.traces().toString());
    }
    return made;
  }

  private static double load() {
    return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
  }
}
