package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.support.PeerProcess;
import dev.pleach.docdb.Document;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Measures all libraries on one workload. Each library runs in its own process and is warmed up.
 * The rounds are then interleaved, so that other load on the machine affects all libraries equally.
 */
final class RoundRunner {
  private static final int WARMUPS_MAX = 20;
  private static final double WARM_MILLIS = 3_000;

  /** The warm-up time for complete nodes, which have much more code to compile. */
  private static final double WARM_NODES_MILLIS = 8_000;

  private static final String EXITED_FAULT = "failed";

  /** The file of each history. Workloads with the same history share the saved documents. */
  private final Map<History, Path> historyFiles = new HashMap<>();

  /** The replays that have exceeded the limit, and that later workloads do not try again. */
  private final Set<Replay> slowReplays = new HashSet<>();

  private record Replay(PeerLibrary peer, Path historyFile) {}

  private final Path folder;
  private final Duration extraWarmup;
  private final int count;
  private final double scale;
  private final Duration limit;
  private final Duration budget;
  private final PrintStream progress;

  /** Creates a runner for the libraries that are installed in the folder. */
  RoundRunner(Path folder, PeersOptions options, PrintStream progress) {
    this.folder = folder;
    this.extraWarmup = options.warmup();
    this.count = options.rounds();
    this.scale = options.scale();
    this.limit = options.limit().multipliedBy((long) Math.ceil(scale));
    this.budget = options.budget();
    this.progress = progress;
  }

  /** Returns one result per library, in the given order. */
  List<PeerResult> measure(
      Workload workload, List<History> traces, List<PeerLibrary> peers, Path scratch)
      throws IOException {
    History history = workload.history(traces, scale);
    Path file =
        historyFiles.computeIfAbsent(history, _ -> scratch.resolve(workload.id() + ".json"));
    Predicate<String> isCorrect = verifier(history.text(), workload.allowsAnyOrder(traces));
    history.write(file);
    List<Candidate> candidates = new ArrayList<>();
    try {
      for (PeerLibrary peer : peers) {
        candidates.add(new Candidate(workload, isCorrect, peer, file));
      }
      for (Candidate candidate : candidates) {
        candidate.start();
      }
      // The processes create their inputs in parallel, because that work is not timed.
      candidates.forEach(Candidate::awaitInput);
      for (Candidate candidate : candidates) {
        candidate.warmUp();
      }
      for (int round = 0; round < count; round++) {
        candidates.forEach(Candidate::round);
      }
      return candidates.stream().map(Candidate::figure).toList();
    } finally {
      candidates.forEach(Candidate::close);
    }
  }

  /** Returns a test that accepts the expected text, or optionally its characters in any order. */
  static Predicate<String> verifier(String expected, boolean allowsAnyOrder) {
    return text ->
        allowsAnyOrder
            ? Arrays.equals(sortedCharacters(text), sortedCharacters(expected))
            : text.equals(expected);
  }

  private static int[] sortedCharacters(String text) {
    return text.chars().sorted().toArray();
  }

  /** The process and the results of one library. */
  private final class Candidate {
    private final Workload workload;
    private final Predicate<String> isCorrect;
    private final Path file;
    private final PeerLibrary peer;
    private final List<Double> millis = new ArrayList<>();
    private final List<Double> processMillis = new ArrayList<>();
    private final Path log;
    private Optional<PeerProcess> process = Optional.empty();

    /** The elapsed time of the runs in {@link #millis}, including setup and verification. */
    private Duration elapsed = Duration.ZERO;

    private long bytes;
    private String fault = "";

    Candidate(Workload workload, Predicate<String> isCorrect, PeerLibrary peer, Path file) {
      this.workload = workload;
      this.isCorrect = isCorrect;
      this.file = file;
      this.peer = peer;
      this.log = file.resolveSibling(peer.id() + "-" + workload.id() + ".log");
    }

    void start() throws IOException {
      if (!peer.supports(workload.task())) {
        fault = "-";
        return;
      }
      if (slowReplays.contains(new Replay(peer, file))) {
        fault = PeerResult.NO_INPUT;
        return;
      }
      progress.println(workload.id() + ": " + peer.id() + " is preparing");
      process =
          Optional.of(
              PeerProcess.start(
                  peer.command(folder, workload.task(), file), peer.home(folder), log.toFile()));
    }

    void awaitInput() {
      if (process.isEmpty()) {
        return;
      }
      awaitResponse(limit.multipliedBy(workload.setupLimitFactor()));
      if (figure().isOverLimit()) {
        fault = PeerResult.NO_INPUT;
        slowReplays.add(new Replay(peer, file));
      }
    }

    private Duration responseLimit() {
      return limit.multipliedBy(workload.runLimitFactor());
    }

    private boolean hasTimeLeft() {
      return fault.isEmpty() && (workload.task().usesNodes() || elapsed.compareTo(budget) < 0);
    }

    /**
     * Warms the library up. If typing the long text or applying the late moves once exceeds the
     * budget, that run is the only round, because compilation is a small part of such a run.
     */
    void warmUp() {
      double warm = workload.task().usesNodes() ? WARM_NODES_MILLIS : WARM_MILLIS;
      double spent = 0;
      int runsMax = workload.task() == Task.MEMORY ? 1 : WARMUPS_MAX;
      for (int i = 0; i < runsMax && spent < warm && hasTimeLeft(); i++) {
        spent += run();
      }
      long start = System.nanoTime();
      while (System.nanoTime() - start < extraWarmup.toNanos() && fault.isEmpty()) {
        run();
      }
      if (workload.task() == Task.EDIT && figure().isOverLimit()) {
        slowReplays.add(new Replay(peer, file));
      }
      boolean mayRunOnce = workload.task() == Task.EDIT || workload.task() == Task.MOVE;
      if (!mayRunOnce || millis.size() > 1 || spent < budget.toMillis()) {
        millis.clear();
        processMillis.clear();
        elapsed = Duration.ZERO;
      }
    }

    /** Runs one timed round, unless the earlier rounds together have used the budget. */
    void round() {
      if (millis.size() < count && hasTimeLeft()) {
        progress.printf("%s: %s %.1f %s%n", workload.id(), peer.id(), run(), workload.unit());
      }
    }

    private double run() {
      try {
        process.orElseThrow().send("run");
      } catch (IOException _) {
        fail(EXITED_FAULT);
        return 0;
      }
      long start = System.nanoTime();
      Document response = awaitResponse(responseLimit());
      elapsed = elapsed.plusNanos(System.nanoTime() - start);
      double time = response.number("ms").orElse(0);
      if (fault.isEmpty()) {
        millis.add(time);
        processMillis.add(response.number("all").orElse(0));
        if (!isCorrect.test(response.text("text").orElse(""))) {
          fail("wrong text");
        }
      }
      return time;
    }

    private Document awaitResponse(Duration allowed) {
      try {
        Document response = process.orElseThrow().awaitResponse(allowed);
        bytes = response.int64("bytes").orElse(bytes);
        return response;
      } catch (TimeoutException _) {
        fail(PeerResult.OVER_LIMIT_PREFIX + allowed.toSeconds() + " s");
      } catch (IOException _) {
        fail(EXITED_FAULT);
      }
      return Document.EMPTY;
    }

    /**
     * Records a failure and kills the process, because a process that kept running would slow down
     * the others.
     */
    private void fail(String reason) {
      fault = reason;
      process.ifPresent(PeerProcess::kill);
      progress.println(workload.id() + ": " + peer.id() + ": " + reason + errorOutput());
    }

    /** Returns the beginning of the process's standard error output. */
    private String errorOutput() {
      try {
        String output = Files.readString(log).strip();
        return output.isEmpty() ? "" : ": " + output.substring(0, Math.min(500, output.length()));
      } catch (IOException _) {
        return "";
      }
    }

    PeerResult figure() {
      return new PeerResult(workload, peer, millis, processMillis, bytes, fault);
    }

    void close() {
      process.ifPresent(PeerProcess::close);
    }
  }
}
