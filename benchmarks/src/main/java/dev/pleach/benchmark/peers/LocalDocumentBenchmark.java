package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.jmh.SteadyBenchmark;
import dev.pleach.benchmark.support.CpuClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures Pleach's rows of the {@code peers} command through the public API, until the compiler is
 * warm.
 */
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@State(Scope.Benchmark)
public class LocalDocumentBenchmark extends SteadyBenchmark {

  /** The row of the {@code peers} command. */
  @Param({
    "typed",
    "saved",
    "resumed",
    "forked",
    "reopened",
    "autosaved",
    "received",
    "told",
    "live",
    "whole",
    "apart",
    "fields",
    "list",
    "marks"
  })
  public String row;

  private Path savedFile;
  private Work work;

  /** Creates the input. */
  @Setup(Level.Trial)
  public void createInput() throws IOException {
    CpuClock.pause();
    Workload workload = Workload.valueOf(row.toUpperCase(Locale.ROOT));
    savedFile = Files.createTempDirectory("pleach-benchmark").resolve("saved");
    work =
        JavaPeer.work(PeerLibrary.PLEACH, workload.task(), workload.history(List.of()), savedFile);
    CpuClock.resume();
  }

  /** Creates the replica that one run changes. */
  @Setup(Level.Invocation)
  public void prepare() {
    CpuClock.pause();
    work.prepare();
    CpuClock.resume();
  }

  /** Runs the row once. */
  @Benchmark
  public long run() {
    work.run();
    return work.bytes();
  }

  /** Deletes the saved document. */
  @TearDown(Level.Trial)
  public void deleteInput() throws IOException {
    work.close();
    Files.deleteIfExists(savedFile);
    Files.delete(savedFile.getParent());
  }
}
