package dev.pleach.benchmark.jmh;

import dev.pleach.benchmark.support.CpuClock;
import java.util.Collection;
import java.util.List;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.ScalarResult;

/**
 * Reports the processor time per operation next to each JMH score. {@code cpu.java} is the time of
 * all Java threads. {@code cpu.all} is the time of the process, including the compiler, the garbage
 * collector and native threads.
 */
public final class CpuProfiler implements InternalProfiler {
  /** The label of the processor time of all Java threads. */
  public static final String JAVA = "cpu.java";

  private static final double NANOS_PER_MICRO = 1_000.0;

  /** Creates the profiler. JMH calls this constructor by reflection. */
  public CpuProfiler() {}

  @Override
  public String getDescription() {
    return "processor time per operation";
  }

  @Override
  public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {
    CpuClock.start();
  }

  @Override
  public Collection<? extends Result<?>> afterIteration(
      BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
    CpuClock.Reading cpu = CpuClock.stop();
    long ops = Math.max(1, result.getMetadata().getAllOps());
    return List.of(
        perOperation(JAVA, cpu.threadNanos(), ops),
        perOperation("cpu.all", cpu.processNanos(), ops));
  }

  private static ScalarResult perOperation(String label, long nanos, long ops) {
    return new ScalarResult(label, nanos / NANOS_PER_MICRO / ops, "us/op", AggregationPolicy.AVG);
  }
}
