package dev.pleach.benchmark.peers;

import dev.pleach.benchmark.jmh.SteadyBenchmark;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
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
import org.openjdk.jmh.infra.Blackhole;

/**
 * Measures internal steps of loading a history of the {@code peers} command. An application never
 * runs one of these steps alone, so the times are not comparable with those of other libraries.
 */
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@State(Scope.Benchmark)
public class InternalHistoryBenchmark extends SteadyBenchmark {
  /** The row of the {@code peers} command whose history is used. */
  @Param({"typed", "live", "apart"})
  public String row;

  private InternalMerge oneByOne;
  private InternalMerge atOnce;
  private List<byte[]> encodedBlocks;
  private byte[] columns;

  /** Creates one block per edit. */
  @Setup(Level.Trial)
  public void createBlocks() {
    CpuClock.pause();
    History history = Workload.valueOf(row.toUpperCase(Locale.ROOT)).history(List.of());
    List<Block> blocks = HistoryBlocks.of(history);
    oneByOne = new InternalMerge(history, true);
    atOnce = new InternalMerge(history, false);
    encodedBlocks = blocks.stream().map(Block::bytes).toList();
    columns = HistoryBlocks.encode(blocks);
    CpuClock.resume();
  }

  /** Merges decoded blocks one by one. */
  @Benchmark
  public String mergeOneByOne() {
    return oneByOne.run();
  }

  /** Merges decoded blocks in one step. */
  @Benchmark
  public String mergeAtOnce() {
    return atOnce.run();
  }

  /** Inflates the history, and rebuilds and hashes each block. */
  @Benchmark
  public List<SignedBlock> decode() {
    return HistoryBlocks.decode(columns);
  }

  /** Computes only the SHA-256 digest of each block. */
  @Benchmark
  public void hash(Blackhole digests) throws NoSuchAlgorithmException {
    MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    encodedBlocks.forEach(block -> digests.consume(sha256.digest(block)));
  }
}
