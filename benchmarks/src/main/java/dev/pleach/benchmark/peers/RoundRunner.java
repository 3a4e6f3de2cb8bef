package dev.pleach.benchmark.peers;

import dev.pleach.docdb.Document;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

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

  private final Path folder;
  private final Duration extraWarmup;
  private final int count;
  private final Duration limit;
  private final PrintStream progress;

  /**
   * Creates a runner.
   *
   * @param folder the folder in which the libraries are installed
   * @param extraWarmup the elapsed time for which each library continues its warm-up
   * @param count the number of timed runs
   * @param limit the processor time allowed for one run. A library is skipped if it exceeds the
   *     limit, or needs twice the limit to prepare (four times the limit to create the store that
   *     it opens).
   */
  RoundRunner(Path folder, Duration extraWarmup, int count, Duration limit, PrintStream progress) {
    this.folder = folder;
    this.extraWarmup = extraWarmup;
    this.count = count;
    this.limit = limit;
    this.progress = progress;
  }

  /** Returns one result per library, in the given order. */
  List<PeerResult> measure(
      Workload workload, History history, List<PeerLibrary> peers, Path scratch)
      throws IOException {
    Path file = scratch.resolve(workload.id() + ".json");
    history.write(file);
    List<Candidate> candidates = new ArrayList<>();
    try {
      for (PeerLibrary peer : peers) {
        candidates.add(new Candidate(workload, history, peer, scratch));
      }
      for (Candidate candidate : candidates) {
        candidate.start(file);
      }
      for (Candidate candidate : candidates) {
        candidate.warmUp();
      }
      for (int round = 0; round < count; round++) {
        candidates.forEach(Candidate::round);
      }
      candidates.forEach(Candidate::requestSize);
      return candidates.stream().map(Candidate::figure).toList();
    } finally {
      candidates.forEach(Candidate::close);
    }
  }

  /** The process and the results of one library. */
  private final class Candidate {
    private final Workload workload;
    private final History history;
    private final PeerLibrary peer;
    private final List<Double> millis = new ArrayList<>();
    private final List<Double> processMillis = new ArrayList<>();
    private final Path log;
    private Optional<PeerProcess> process = Optional.empty();
    private long bytes;
    private String fault = "";

    Candidate(Workload workload, History history, PeerLibrary peer, Path scratch) {
      this.workload = workload;
      this.history = history;
      this.peer = peer;
      this.log = scratch.resolve(peer.id() + "-" + workload.id() + ".log");
    }

    void start(Path file) throws IOException {
      if (!peer.supports(workload.task())) {
        fault = "-";
        return;
      }
      progress.println(workload.id() + ": " + peer.id() + " is preparing");
      process =
          Optional.of(
              PeerProcess.start(
                  peer.command(folder, workload.task(), file), peer.home(folder), log.toFile()));
      awaitResponse(responseLimit().multipliedBy(workload.task() == Task.OPEN ? 4 : 2));
    }

    /**
     * Returns the time limit for a response. Starting and stopping nodes is not timed, but takes
     * longer than the timed work.
     */
    private Duration responseLimit() {
      return workload.task().usesNodes() ? limit.multipliedBy(5) : limit;
    }

    void warmUp() {
      double warm = workload.task().usesNodes() ? WARM_NODES_MILLIS : WARM_MILLIS;
      double spent = 0;
      for (int i = 0; i < WARMUPS_MAX && spent < warm && fault.isEmpty(); i++) {
        spent += run();
      }
      long start = System.nanoTime();
      while (System.nanoTime() - start < extraWarmup.toNanos() && fault.isEmpty()) {
        run();
      }
      millis.clear();
      processMillis.clear();
    }

    /**
     * Runs one timed round, unless the earlier rounds together have already reached the limit of
     * one run.
     */
    void round() {
      double spent = millis.stream().mapToDouble(Double::doubleValue).sum();
      if (fault.isEmpty() && spent < limit.toMillis()) {
        progress.printf("%s: %s %.1f ms%n", workload.id(), peer.id(), run());
      }
    }

    /**
     * Requests the stored size with a higher limit. Storing may take longer than a run, and the
     * limit is not meant for storing.
     */
    void requestSize() {
      if (fault.isEmpty() && bytes == 0) {
        try {
          process.orElseThrow().send(PleachPeer.SIZE);
          awaitResponse(responseLimit().multipliedBy(5));
        } catch (IOException e) {
          fail(EXITED_FAULT);
        }
      }
    }

    private double run() {
      try {
        process.orElseThrow().send("run");
      } catch (IOException e) {
        fail(EXITED_FAULT);
        return 0;
      }
      Document response = awaitResponse(responseLimit());
      double time = response.number("ms").orElse(0);
      if (fault.isEmpty()) {
        millis.add(time);
        processMillis.add(response.number("all").orElse(0));
        if (!isCorrect(response.text("text").orElse(""))) {
          fail("wrong text");
        }
      }
      return time;
    }

    /**
     * Returns true if the text is correct. Libraries order concurrent inserts at one position
     * differently, so a concurrent history only needs the same characters.
     */
    private boolean isCorrect(String text) {
      return text.equals(history.text())
          || history.isConcurrent()
              && sortedCharacters(text).equals(sortedCharacters(history.text()));
    }

    private String sortedCharacters(String text) {
      char[] characters = text.toCharArray();
      Arrays.sort(characters);
      return new String(characters);
    }

    private Document awaitResponse(Duration allowed) {
      try {
        Document response = process.orElseThrow().awaitResponse(allowed);
        bytes = response.int64("bytes").orElse(bytes);
        return response;
      } catch (TimeoutException e) {
        fail(PeerResult.OVER_LIMIT_PREFIX + allowed.toSeconds() + " s");
      } catch (IOException e) {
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
      } catch (IOException e) {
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
