package dev.pleach.node.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Records the writes of all clients, from which all expectations follow. Thread-safe. */
final class WriteLog {
  enum Outcome {
    /** The request is running or has failed, so the write may take effect at most once. */
    UNKNOWN,
    ACKNOWLEDGED,
    NO_EFFECT
  }

  private final List<Write> writes = new ArrayList<>();
  private final List<Outcome> outcomes = new ArrayList<>();

  /** Records a write before the write is sent. */
  synchronized Write begin(Write.Kind kind, String node, List<String> targets) {
    Write write = new Write(writes.size(), kind, node, List.copyOf(targets));
    writes.add(write);
    outcomes.add(Outcome.UNKNOWN);
    return write;
  }

  synchronized void end(Write write, Outcome outcome) {
    outcomes.set(write.number(), outcome);
  }

  synchronized Outcome outcome(Write write) {
    return outcomes.get(write.number());
  }

  /** Returns all writes. The index of a write is its number. */
  synchronized List<Write> all() {
    return List.copyOf(writes);
  }

  synchronized List<Write> acknowledged() {
    return writes.stream().filter(write -> outcome(write) == Outcome.ACKNOWLEDGED).toList();
  }

  List<Write> acknowledgedBy(String node) {
    return acknowledged().stream().filter(write -> write.node().equals(node)).toList();
  }

  void save(Path file) throws IOException {
    Files.write(file, all().stream().map(write -> write + " " + outcome(write)).toList());
  }

  /** Returns the number of writes of each outcome and kind. */
  Map<String, Long> counts() {
    return all().stream()
        .collect(
            Collectors.groupingBy(
                write -> outcome(write) + " " + write.kind(), TreeMap::new, Collectors.counting()));
  }
}
