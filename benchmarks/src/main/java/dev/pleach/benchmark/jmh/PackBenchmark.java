package dev.pleach.benchmark.jmh;

import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.BlockGenerator;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.PackFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the time per block to turn a received pack into verified blocks that are not yet stored.
 * The pack contains 4,096 blocks of one op each.
 */
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class PackBenchmark extends SteadyBenchmark {
  private static final int BLOCKS = 4_096;

  /** A deflated compact pack. */
  @State(Scope.Benchmark)
  public static class ReceivedPack {
    /** The number of alternating authors. The pack has one signature per author. */
    @Param({"1", "8"})
    public int authors;

    private PackFixture pack;

    /** Creates the blocks and packs them. */
    @Setup
    public void write() {
      DocumentName name = BenchmarkReplica.document("packed");
      BlockGenerator writer = new BlockGenerator(name, List.of());
      List<SignedBlock> blocks = new ArrayList<>();
      for (int i = 0; i < BLOCKS; i++) {
        SigningKey key = BlockGenerator.key(1 + i % authors);
        Value note = Value.of("call back, try " + i);
        Block block =
            writer.commit(
                BlockGenerator.author(1 + i % authors), editor -> editor.set(Path.of("n"), note));
        blocks.add(SignedBlock.sign(block, key));
      }
      pack = PackFixture.of(blocks, List.of());
    }
  }

  /** Inflates the pack, rebuilds the canonical bytes of each block, and hashes them. */
  @Benchmark
  @OperationsPerInvocation(BLOCKS)
  public int unpack(ReceivedPack received) {
    return received.pack.unpack();
  }

  /**
   * Unpacks the blocks, validates their structure, and determines which blocks the signatures
   * cover.
   */
  @Benchmark
  @OperationsPerInvocation(BLOCKS)
  public int verify(ReceivedPack received) {
    return received.pack.verify();
  }
}
