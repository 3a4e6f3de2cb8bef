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
final class Rounds {
  private static final int WARMUPS_MAX = 20;
  private static final double WARM_MILLIS = 3_000;

  /** The warm-up time for complete nodes, which have much more code to compile. */
  private static final double WARM_NODES_MILLIS = 8_000;

  private static final String ENDED = "failed";

  private final Path folder;
  private final int count;
  private final Duration limit;
  private final PrintStream progress;

  /**
   * Creates a runner.
   *
   * @param folder the folder in which the libraries are installed
   * @param count the number of timed runs
   * @param limit the processor time allowed for one run. A library is skipped if it exceeds the
   *     limit, or needs twice the limit to prepare (four times the limit to create the store that
   *     it opens).
   */
  Rounds(Path folder, int count, Duration limit, PrintStream progress) {
    this.folder = folder;
    this.count = count;
    this.limit = limit;
    this.progress = progress;
  }

  /** Returns one result per library, in the given order. */
  List<Figure> measure(Workload workload, History history, List<Peer> peers, Path scratch)
      throws IOException {
    Path file = scratch.resolve(workload.id() + ".json");
    history.write(file);
    List<Entrant> entrants = new ArrayList<>();
    try {
      for (Peer peer : peers) {
        entrants.add(new Entrant(workload, history, peer, scratch));
      }
      for (Entrant entrant : entrants) {
        entrant.start(file);
      }
      for (Entrant entrant : entrants) {
        entrant.warmUp();
      }
      for (int round = 0; round < count; round++) {
        entrants.forEach(Entrant::round);
      }
      entrants.forEach(Entrant::askSize);
      return entrants.stream().map(Entrant::figure).toList();
    } finally {
      entrants.forEach(Entrant::close);
    }
  }

  /** The process and the results of one library. */
  private final class Entrant {
    private final Workload workload;
    private final History history;
    private final Peer peer;
    private final List<Double> millis = new ArrayList<>();
    private final List<Double> allMillis = new ArrayList<>();
    private final Path log;
    private Optional<PeerProcess> process = Optional.empty();
    private long bytes;
    private String fault = "";

    Entrant(Workload workload, History history, Peer peer, Path scratch) {
      this.workload = workload;
      this.history = history;
      this.peer = peer;
      this.log = scratch.resolve(peer.id() + "-" + workload.id() + ".log");
    }

    void start(Path file) throws IOException {
      if (!peer.can(workload.task())) {
        fault = "-";
        return;
      }
      progress.println(workload.id() + ": " + peer.id() + " is preparing");
      process =
          Optional.of(
              PeerProcess.start(
                  peer.command(folder, workload.task(), file), peer.home(folder), log.toFile()));
      answer(allowed().multipliedBy(workload.task() == Task.OPEN ? 4 : 2));
    }

    /**
     * Returns the time limit for a response. Starting and stopping nodes is not timed, but takes
     * longer than the timed work.
     */
    private Duration allowed() {
      return workload.task().isOfNodes() ? limit.multipliedBy(5) : limit;
    }

    void warmUp() {
      double warm = workload.task().isOfNodes() ? WARM_NODES_MILLIS : WARM_MILLIS;
      double spent = 0;
      for (int i = 0; i < WARMUPS_MAX && spent < warm && fault.isEmpty(); i++) {
        spent += run();
      }
      millis.clear();
      allMillis.clear();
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
    void askSize() {
      if (fault.isEmpty() && bytes == 0) {
        try {
          process.orElseThrow().say(PleachPeer.SIZE);
          answer(allowed().multipliedBy(5));
        } catch (IOException e) {
          fail(ENDED);
        }
      }
    }

    private double run() {
      try {
        process.orElseThrow().say("run");
      } catch (IOException e) {
        fail(ENDED);
        return 0;
      }
      Document answer = answer(allowed());
      double time = answer.number("ms").orElse(0);
      if (fault.isEmpty()) {
        millis.add(time);
        allMillis.add(answer.number("all").orElse(0));
        if (!isRight(answer.text("text").orElse(""))) {
          fail("wrong text");
        }
      }
      return time;
    }

    /**
     * Returns true if the text is correct. Libraries order concurrent inserts at one position
     * differently, so a concurrent history only needs the same characters.
     */
    private boolean isRight(String text) {
      return text.equals(history.text())
          || history.isConcurrent() && letters(text).equals(letters(history.text()));
    }

    private String letters(String text) {
      char[] letters = text.toCharArray();
      Arrays.sort(letters);
      return new String(letters);
    }

    private Document answer(Duration allowed) {
      try {
        Document answer = process.orElseThrow().answer(allowed);
        bytes = answer.int64("bytes").orElse(bytes);
        return answer;
      } catch (TimeoutException e) {
        fail(Figure.OVER + allowed.toSeconds() + " s");
      } catch (IOException e) {
        fail(ENDED);
      }
      return Document.EMPTY;
    }

    /**
     * Records a failure and kills the process, because a process that kept running would slow down
     * the others.
     */
    private void fail(String why) {
      fault = why;
      process.ifPresent(PeerProcess::kill);
      progress.println(workload.id() + ": " + peer.id() + ": " + why + said());
    }

    /** Returns the beginning of the process's standard error output. */
    private String said() {
      try {
        String said = Files.readString(log).strip();
        return said.isEmpty() ? "" : ": " + said.substring(0, Math.min(500, said.length()));
      } catch (IOException e) {
        return "";
      }
    }

    Figure figure() {
      return new Figure(workload, peer, millis, allMillis, bytes, fault);
    }

    void close() {
      process.ifPresent(PeerProcess::close);
    }
  }
}
