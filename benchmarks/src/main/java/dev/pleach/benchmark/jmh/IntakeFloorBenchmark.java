package dev.pleach.benchmark.jmh;

import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.BlockGenerator;
import dev.pleach.crdt.Path;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.Decoded;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the lower bound of ingesting blocks: one strict decoding per block, and one verification
 * per signature.
 */
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class IntakeFloorBenchmark extends SteadyBenchmark {
  /** A signed block as received from a peer. */
  @State(Scope.Thread)
  public static class ReceivedBlock {
    private final SignedBlock block =
        SignedBlock.sign(
            new BlockGenerator(BenchmarkReplica.document("sent"), List.of())
                .commit(
                    BlockGenerator.author(1),
                    editor -> editor.set(Path.of("note"), Value.of("call back, try 1000"))),
            BlockGenerator.key(1));
    private final byte[] bytes = block.block().bytes();
  }

  /** Strictly decodes and hashes the block. */
  @Benchmark
  public Decoded<Block> decode(ReceivedBlock received) {
    return Block.decode(received.bytes);
  }

  /** Strictly verifies the signature. */
  @Benchmark
  public boolean verify(ReceivedBlock received) {
    return received.block.isVerified();
  }
}
