package dev.pleach.node.internal.replay;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.crdt.ContainerType;
import dev.pleach.crdt.DocumentCrdt;
import dev.pleach.crdt.DocumentState;
import dev.pleach.crdt.EventGraph;
import dev.pleach.crdt.Path;
import dev.pleach.crdt.Payload;
import dev.pleach.dag.Digest;
import dev.pleach.dag.Multibase;
import dev.pleach.dag.block.Block;
import dev.pleach.inspector.internal.text.Json;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Replays a trace in one mode for a given number of runs, and reports the median cost. */
public final class ReplayRun {
  /** The replay modes, which the help of {@code ReplayCommand} describes. */
  public enum Mode {
    BLOCKS,
    OPS,
    STREAM,
    MERGE
  }

  private static final DocumentCrdt TEXT = new DocumentCrdt(ContainerType.TEXT);

  private final String name;
  private final Trace trace;
  private final Mode mode;
  private final int opsPerBlock;

  public ReplayRun(String name, Trace trace, Mode mode, int opsPerBlock) {
    this.name = name;
    this.trace = trace;
    this.mode = mode;
    this.opsPerBlock = opsPerBlock;
  }

  /**
   * The result of one run.
   *
   * @param stored the storage cost, if the mode uses a store
   */
  record Outcome(String text, long blocks, long cpuMillis, Optional<StoredReplay.Cost> stored) {}

  public ObjectNode run(int runs) {
    List<Outcome> outcomes = new ArrayList<>();
    for (int i = 0; i < runs; i++) {
      outcomes.add(runOnce());
    }
    Outcome last = outcomes.get(runs - 1);
    ObjectNode result =
        Json.node(
            "trace", name,
            "mode", mode.name().toLowerCase(Locale.ROOT),
            "edits", trace.edits(),
            "blocks", last.blocks(),
            "ok", last.text().equals(trace.endContent()),
            "sha256", sha256(last.text()),
            "cpuMillis", median(outcomes.stream().map(Outcome::cpuMillis).toList()),
            "runs", runs);
    if (mode == Mode.BLOCKS) {
      List<StoredReplay.Cost> costs =
          outcomes.stream().flatMap(outcome -> outcome.stored().stream()).toList();
      result.put("storedBytes", median(costs.stream().map(StoredReplay.Cost::bytes).toList()));
      result.put("loadMillis", median(costs.stream().map(StoredReplay.Cost::loadMillis).toList()));
      long readMicros = median(costs.stream().map(StoredReplay.Cost::readMicros).toList());
      result.put("readMillis", readMicros / 1_000.0);
    }
    return result;
  }

  private Outcome runOnce() {
    return switch (mode) {
      case BLOCKS -> StoredReplay.run(trace, opsPerBlock);
      case OPS -> replayInMemory(true, true);
      case STREAM -> replayInMemory(false, true);
      case MERGE -> replayInMemory(false, false);
    };
  }

  /**
   * Replays the trace in memory.
   *
   * @param measuresBlockCreation whether the measured time includes creating the blocks
   * @param oneByOne whether each block is merged before the next block is read
   */
  private Outcome replayInMemory(boolean measuresBlockCreation, boolean oneByOne) {
    TraceGraph source = new TraceGraph(trace);
    long started = cpuNanos();
    List<Block> blocks = new ArrayList<>();
    EventGraph<Payload> graph = new EventGraph<>();
    DocumentState state = TEXT.empty();
    if (!measuresBlockCreation) {
      while (source.hasNext()) {
        blocks.add(source.next());
      }
      started = cpuNanos();
    }
    for (int i = 0; i < trace.transactions().size(); i++) {
      Block block = measuresBlockCreation ? source.next() : blocks.get(i);
      graph.append(block, Payload.of(block));
      if (oneByOne) {
        state = TEXT.advance(state, graph, i);
      }
    }
    if (!oneByOne) {
      state = TEXT.replay(graph);
    }
    String text = state.snapshot().text(Path.ROOT).orElse("");
    long cpuMillis = (cpuNanos() - started) / 1_000_000;
    return new Outcome(text, trace.transactions().size(), cpuMillis, Optional.empty());
  }

  static String sha256(String text) {
    return Multibase.base16(Digest.sha256(text.getBytes(StandardCharsets.UTF_8)).bytes());
  }

  private static long median(List<Long> values) {
    List<Long> sorted = new ArrayList<>(values);
    Collections.sort(sorted);
    return sorted.get(sorted.size() / 2);
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
