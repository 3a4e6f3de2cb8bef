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
 * Measures all peers with one workload: each in a process of its own, warmed up, then in turns, so
 * that what else the machine does meets all alike.
 */
final class Rounds {
  private static final int WARMUPS_MAX = 20;
  private static final double WARM_MILLIS = 3_000;

  /** Whole nodes have much more code to compile. */
  private static final double WARM_NODES_MILLIS = 8_000;

  private static final String ENDED = "failed";

  private final Path folder;
  private final int count;
  private final Duration limit;
  private final PrintStream progress;

  /**
   * States how to measure.
   *
   * @param folder where the peers are installed
   * @param count of timed runs
   * @param limit of processor time; a peer that takes more for one run, or twice that to prepare
   *     (four times to type and store what it opens), is left out
   */
  Rounds(Path folder, int count, Duration limit, PrintStream progress) {
    this.folder = folder;
    this.count = count;
    this.limit = limit;
    this.progress = progress;
  }

  /** Returns a figure for each peer, in their order. */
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

  /** One peer and how it does. */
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
      progress.println(workload.id() + ": " + peer.id() + " prepares");
      process =
          Optional.of(
              PeerProcess.start(
                  peer.command(folder, workload.task(), file), peer.home(folder), log.toFile()));
      answer(allowed().multipliedBy(workload.task() == Task.OPEN ? 4 : 2));
    }

    /** Starting and ending nodes is not timed, but takes longer than what is. */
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

    /** Who has taken as long as one run may take has been seen often enough. */
    void round() {
      double spent = millis.stream().mapToDouble(Double::doubleValue).sum();
      if (fault.isEmpty() && spent < limit.toMillis()) {
        progress.printf("%s: %s %.1f ms%n", workload.id(), peer.id(), run());
      }
    }

    /** Storing may take longer than a run, and is not what the limit is for. */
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

    /** Where people write at one place, each merge has an order of its own. */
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

    /** Ends the program at once: one that went on working would slow the others down. */
    private void fail(String why) {
      fault = why;
      process.ifPresent(PeerProcess::kill);
      progress.println(workload.id() + ": " + peer.id() + ": " + why + said());
    }

    /** The beginning of what the program wrote on standard error. */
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
