package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.support.Arguments;
import dev.pleach.benchmark.support.BadInputException;
import dev.pleach.benchmark.support.Command;
import dev.pleach.benchmark.support.ScratchDirectory;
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

/**
 * Runs the {@code peers} command, which measures Pleach and the installed libraries in one run and
 * prints a comparison.
 */
public final class PeersRun {
  /** The command line of the program. */
  public static final Command COMMAND =
      PeersOptions.declare().build(arguments -> run(arguments, System.out, System.err));

  private static final String RECORDING = "automerge-paper.json.gz";

  private final PeersOptions options;
  private final PrintStream out;
  private final PrintStream progress;

  private PeersRun(PeersOptions options, PrintStream out, PrintStream progress) {
    this.options = options;
    this.out = out;
    this.progress = progress;
  }

  /**
   * Runs the command with the given arguments.
   *
   * @throws BadInputException if an argument is invalid; the message names the argument
   */
  static void run(Arguments arguments, PrintStream out, PrintStream progress) throws IOException {

    new PeersRun(PeersOptions.of(arguments), out, progress).run();
  }

  private void run() throws IOException {
    List<History> traces = options.traces().stream().map(History::read).toList();
    reportUnusedTraces(traces);
    Path folder = PeerInstaller.folder();
    PeerInstaller.writeScripts(folder);
    if (options.installs()) {
      PeerInstaller.install(folder, options.peers());
    }
    Map<PeerLibrary, String> versions = installed(folder);
    List<History> recording = findRecording(traces);
    RoundRunner rounds = new RoundRunner(folder, options, progress);
    List<PeerResult> figures = new ArrayList<>();
    double loadBefore = load();
    try (ScratchDirectory scratch = ScratchDirectory.create()) {
      for (Workload workload : options.workloads()) {
        if (!workload.needsRecording() || !recording.isEmpty()) {
          List<History> inputs = workload.needsRecording() ? recording : traces;
          figures.addAll(
              rounds.measure(workload, inputs, List.copyOf(versions.keySet()), scratch.path()));
        }
      }
    }
    Report report = new Report(figures);
    out.print(report.tables());
    out.println();
    Map<String, String> setup = describeSetup(versions, loadBefore);
    setup.forEach((label, value) -> out.println("- " + label + ": " + value));
    if (options.out().isPresent()) {
      Files.writeString(options.out().get(), report.json(setup));
    }
    if (options.plot().isPresent()) {
      Files.writeString(options.plot().get(), new PeersPlot(report.onlyTimes()).toSvg());
    }
  }

  /**
   * Returns the recording for the selected rows that need one: a sequential trace of the command
   * line, or else the default recording. Names those rows and returns an empty list if there is no
   * recording.
   */
  private List<History> findRecording(List<History> traces) {
    List<String> rows =
        options.workloads().stream().filter(Workload::needsRecording).map(Workload::id).toList();
    if (rows.isEmpty() || traces.stream().anyMatch(Workload.VERIFIED::accepts)) {
      return traces;
    }
    String folder = System.getProperty("pleach.traces", System.getenv("PLEACH_TRACES"));
    if (folder != null && Files.exists(Path.of(folder, RECORDING))) {
      return List.of(History.read(Path.of(folder, RECORDING)));
    }
    progress.printf(
        "skipped because PLEACH_TRACES names no folder with %s of josephg/editing-traces: %s%n",
        RECORDING, String.join(", ", rows));
    return List.of();
  }

  private void reportUnusedTraces(List<History> traces) {
    for (int i = 0; i < traces.size(); i++) {
      History trace = traces.get(i);
      if (options.workloads().stream().noneMatch(row -> row.accepts(trace))) {
        progress.println(
            "skipped because no selected row uses it: the trace "
                + options.traces().get(i)
                + "; choose "
                + (trace.isConcurrent()
                    ? "live, whole or repeated"
                    : "typed, saved, opened, resumed, forked, reopened, autosaved, received, told or apart"));
      }
    }
  }

  /** Returns the requested libraries that are installed, with their versions. */
  private Map<PeerLibrary, String> installed(Path folder) {
    Map<PeerLibrary, String> versions = new LinkedHashMap<>();
    List<String> missing = new ArrayList<>();
    for (PeerLibrary peer : options.peers()) {
      Optional<String> version = peer.version(folder);
      version.ifPresentOrElse(known -> versions.put(peer, known), () -> missing.add(peer.id()));
    }
    if (!missing.isEmpty()) {
      progress.println(
          "skipped because not installed: "
              + String.join(", ", missing)
              + "; --install installs them with npm and cargo");
    }
    int node = PeerInstaller.nodeMajorVersion();
    for (PeerLibrary peer : List.copyOf(versions.keySet())) {
      if (peer.nodeMin() > node) {
        versions.remove(peer);
        progress.printf(
            "skipped because it needs Node %d or newer on the PATH: %s%n",
            peer.nodeMin(), peer.id());
      }
    }
    return versions;
  }

  /** Describes how the results were measured: the library versions, the clock and the machine. */
  private Map<String, String> describeSetup(Map<PeerLibrary, String> versions, double loadBefore) {
    Map<String, String> setup = new LinkedHashMap<>();
    versions.forEach((peer, version) -> setup.put(peer.id(), version + "; " + peer.remarks()));
    setup.put(
        "clock",
        "processor time of the working thread, at most "
            + options.rounds()
            + " interleaved rounds after warm-up"
            + (options.warmup().isZero()
                ? ""
                : " extended by " + options.warmup().toSeconds() + " s")
            + "; garbage collectors and compilers on other"
            + " threads are excluded. Workloads with two nodes include both nodes: all Java"
            + " threads of Pleach, the main thread of OrbitDB");
    setup.put(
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
            PeerInstaller.nodeVersion().map(version -> ", Node " + version).orElse("")));
    if (options.scale() != 1) {
      setup.put("scale", options.scale() + " times the sizes that the rows state");
    }
    if (!options.traces().isEmpty()) {
      setup.put("traces", options.traces().toString());
    }
    return setup;
  }

  private static double load() {
    return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
  }
}
