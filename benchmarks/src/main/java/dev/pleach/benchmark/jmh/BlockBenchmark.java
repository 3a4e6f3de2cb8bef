package dev.pleach.benchmark.jmh;

import dev.pleach.benchmark.support.BlockGenerator;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentId;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.codec.DagCbor;
import dev.pleach.dag.codec.Decoded;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the operations on a single block: encoding with hashing, strict decoding, signing and
 * signature verification.
 */
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class BlockBenchmark extends SteadyBenchmark {
  /** A block that links to its author's previous block and to one parent. */
  @State(Scope.Thread)
  public static class Blocks {
    /** The payload size: a keystroke, a batch of edits, or the maximum size. */
    @Param({"30", "1000", "262144"})
    public int payloadBytes;

    private SigningKey key;
    private Block back;
    private Block parent;
    private Block block;
    private byte[] bytes;
    private byte[] payload;
    private SignedBlock signed;
    private final Value map =
        Value.of(
            Map.of(
                "_id", Value.of("todo-17"),
                "title", Value.of("water the hedge"),
                "done", Value.of(false),
                "tags", Value.of(List.of(Value.of("garden"), Value.of("today"))),
                "rank", Value.of(1.5),
                "created", Value.of(1_800_000_000_000L)));
    private final byte[] mapBytes = DagCbor.encode(map);

    /** Creates the blocks from fixed keys. */
    @Setup
    public void createBlocks() {
      key = BlockGenerator.key(0);
      payload = new byte[payloadBytes];
      back = firstBlock(key);
      parent = firstBlock(BlockGenerator.key(1));
      block = nextBlock();
      bytes = block.bytes();
      signed = SignedBlock.sign(block, key);
    }

    private static Block firstBlock(SigningKey author) {
      return Block.append(
          AuthorId.of(author.publicKey()), document(), Optional.empty(), List.of(), 1, new byte[1]);
    }

    private static DocumentId document() {
      return DocumentId.of(Digest.sha256(new byte[1]).bytes());
    }

    Block nextBlock() {
      return Block.append(
          back.author(), back.document(), Optional.of(back), List.of(parent), 1, payload);
    }
  }

  /** Appends a block, which builds its fields, canonical bytes and CID. */
  @Benchmark
  public Block encode(Blocks blocks) {
    return blocks.nextBlock();
  }

  /**
   * Decodes a block strictly: parses the bytes, encodes them again, compares both, and computes the
   * CID.
   */
  @Benchmark
  public Decoded<Block> decode(Blocks blocks) {
    return Block.decode(blocks.bytes);
  }

  /** Strictly decodes a map of six entries (90 bytes). */
  @Benchmark
  public Decoded<Value> decodeMap(Blocks blocks) {
    return DagCbor.decode(blocks.mapBytes, blocks.mapBytes.length);
  }

  /** Encodes a map of six entries (90 bytes). */
  @Benchmark
  public byte[] encodeMap(Blocks blocks) {
    return DagCbor.encode(blocks.map);
  }

  /** Signs the CID of a block. */
  @Benchmark
  public SignedBlock sign(Blocks blocks) {
    return SignedBlock.sign(blocks.block, blocks.key);
  }

  /** Strictly verifies the signature of a block whose author's key is already known. */
  @Benchmark
  public boolean verify(Blocks blocks) {
    return blocks.signed.isVerified();
  }
}
