package dev.pleach.node.internal.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pleach.inspector.internal.text.Failures;
import dev.pleach.node.internal.replay.LiveReplay;
import dev.pleach.node.internal.replay.ReplayRun;
import dev.pleach.node.internal.replay.Trace;
import dev.pleach.node.internal.text.StandardOutput;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Implements {@code pleach replay}, which replays a recorded editing trace and measures the cost.
 */
@Command(
    name = "replay",
    description = {
      "Replays an editing trace (JSON, optionally gzipped, sequential or concurrent)"
          + " and prints the measured cost.",
      "The exit code is 0 only if the resulting text equals the final text of the trace."
    })
public final class ReplayCommand implements Callable<Integer> {
  @Parameters(paramLabel = "TRACE.json.gz", description = "The trace.")
  private Path file = Path.of("");

  @Option(
      names = "--mode",
      paramLabel = "MODE",
      description = {
        "blocks: writes signed blocks to a durable store. Only for a sequential trace,"
            + " and the default for such a trace.",
        "ops: creates and merges one unsigned block per transaction, one at a time, in"
            + " memory.",
        "stream: creates the blocks in advance, then merges them one at a time, in memory.",
        "merge: creates the blocks in advance, then merges them in one call, in memory."
            + " The default for a concurrent trace."
      })
  private ReplayRun.@Nullable Mode mode;

  @Option(
      names = "--runs",
      defaultValue = "1",
      paramLabel = "N",
      description = "The number of runs. The printed times are medians.")
  private int runs;

  @Option(
      names = "--ops-per-block",
      defaultValue = "64",
      paramLabel = "N",
      description = "The number of ops per block, in mode blocks and with --live. Default: 64.")
  private int opsPerBlock;

  @Option(
      names = "--live",
      description =
          "Commits in this process while a node in a second process receives the blocks"
              + " over libp2p.")
  private boolean live;

  @Override
  public Integer call() {
    if (runs < 1 || runs > 1_000) {
      throw new Failures.BadInputException("--runs is " + runs + ", must be 1..1000");
    }
    if (opsPerBlock < 1 || opsPerBlock > 65_535) {
      throw new Failures.BadInputException(
          "--ops-per-block is " + opsPerBlock + ", must be 1..65535");
    }
    Trace trace = Trace.read(file);
    String name = file.getFileName().toString().replaceFirst("\\.json(\\.gz)?$", "");
    ObjectNode result =
        live
            ? LiveReplay.run(name, trace, opsPerBlock)
            : new ReplayRun(name, trace, modeFor(trace), opsPerBlock).run(runs);
    StandardOutput.printLine(result);
    return result.path("ok").asBoolean() ? 0 : 1;
  }

  private ReplayRun.Mode modeFor(Trace trace) {
    if (mode == null) {
      return trace.isConcurrent() ? ReplayRun.Mode.MERGE : ReplayRun.Mode.BLOCKS;
    }
    if (mode == ReplayRun.Mode.BLOCKS && trace.isConcurrent()) {
      throw new Failures.BadInputException(
          "--mode blocks replays one writer; use stream or merge for a concurrent trace");
    }
    return mode;
  }
}
