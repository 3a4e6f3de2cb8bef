package dev.pleach.benchmark.jmh;

import dev.pleach.benchmark.support.BenchmarkReplica;
import dev.pleach.benchmark.support.BlockGenerator;
import dev.pleach.benchmark.support.CpuClock;
import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.benchmark.support.StoreKind;
import dev.pleach.crdt.Path;
import dev.pleach.dag.AuthorId;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import dev.pleach.dag.Value;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.dag.sync.Delivery;
import dev.pleach.dag.sync.PackRecord;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.ingest.BlockReceiverFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the time per block to ingest blocks from a peer: decoding, signature verification,
 * validation and storing. The blocks arrive in packs of 512 blocks of one document.
 */
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 25)
@Measurement(iterations = 25)
@Fork(1)
public class IntakeBenchmark {
  private static final int PACKS = 8;
  private static final int PACK_BLOCKS = 512;
  private static final int SEGMENT_BLOCKS = 64;
  private static final PeerId SENDER = new PeerId(BlockGenerator.key(9_999).publicKey());
  private static final SigningKey SELF = BlockGenerator.key(9_998);

  /** The pattern of authors, signatures and deliveries. */
  public enum Shape {
    /** Four authors alternate in runs of 64 blocks. The last block of each run is signed. */
    segments(4, SEGMENT_BLOCKS, false, PACK_BLOCKS),
    /**
     * Four authors alternate in runs of 64 blocks, and every block is signed. Only the last
     * signature of each author is verified.
     */
    signed(4, SEGMENT_BLOCKS, true, PACK_BLOCKS),
    /** Each block has a different author, so every signature is verified. */
    authors(PACK_BLOCKS, 1, true, PACK_BLOCKS),
    /**
     * The blocks arrive one at a time, like live updates. Each block is verified and stored
     * separately.
     */
    live(4, SEGMENT_BLOCKS, true, 1);

    private final int authorCount;
    private final int segmentBlocks;
    private final boolean isEachSigned;
    private final int deliveryBlocks;

    Shape(int authorCount, int segmentBlocks, boolean isEachSigned, int deliveryBlocks) {
      this.authorCount = authorCount;
      this.segmentBlocks = segmentBlocks;
      this.isEachSigned = isEachSigned;
      this.deliveryBlocks = deliveryBlocks;
    }

    private int author(int block) {
      return 1 + block / segmentBlocks % authorCount;
    }

    private boolean isSigned(int block) {
      return isEachSigned || (block + 1) % segmentBlocks == 0;
    }
  }

  /** The blocks of several documents, and an empty store for each iteration. */
  @State(Scope.Benchmark)
  public static class Packs {
    /** The store that receives the blocks. */
    @Param({"memory", "rocksdb"})
    public StoreKind store;

    /** The pattern of the received blocks. */
    @Param public Shape shape;

    private final List<Delivery> deliveries = new ArrayList<>();
    private ScratchDirectory directory;
    private Store openStore;
    private BlockReceiverFixture receiver;

    /** Creates and signs the blocks. */
    @Setup(Level.Trial)
    public void write() {
      for (int i = 0; i < PACKS; i++) {
        DocumentName name = BenchmarkReplica.document("sent " + i);
        List<PackRecord> records = records(name);
        for (int from = 0; from < PACK_BLOCKS; from += shape.deliveryBlocks) {
          deliveries.add(delivery(name, records.subList(from, from + shape.deliveryBlocks)));
        }
      }
    }

    private List<PackRecord> records(DocumentName name) {
      List<PackRecord> records = new ArrayList<>();
      BlockGenerator writer = new BlockGenerator(name, List.of());
      for (int i = 0; i < PACK_BLOCKS; i++) {
        SigningKey key = BlockGenerator.key(shape.author(i));
        Value note = Value.of("call back, try " + i);
        Block block =
            writer.commit(
                AuthorId.of(key.publicKey()), editor -> editor.set(Path.of("note"), note));
        Optional<Signature> signature =
            shape.isSigned(i) ? SignedBlock.sign(block, key).signature() : Optional.empty();
        records.add(new PackRecord(block.bytes(), signature));
      }
      return records;
    }

    private static Delivery delivery(DocumentName name, List<PackRecord> records) {
      return new Delivery(
          1,
          name.scope(),
          name.documentId(),
          Optional.of(name),
          Delivery.Origin.NEW_DOCUMENT,
          records);
    }

    /** Opens an empty store. */
    @Setup(Level.Iteration)
    public void open() {
      directory = ScratchDirectory.create();
      openStore = store.open(directory);
      receiver = new BlockReceiverFixture(openStore, BenchmarkReplica.SECRET, SELF);
      CpuClock.start();
    }

    /** Deletes the store. */
    @TearDown(Level.Iteration)
    public void close() {
      CpuClock.pause();
      openStore.close();
      directory.close();
    }
  }

  /** Ingests all deliveries in order. */
  @Benchmark
  @OperationsPerInvocation(PACKS * PACK_BLOCKS)
  public int intake(Packs packs) {
    int added = 0;
    for (Delivery delivery : packs.deliveries) {
      added += packs.receiver.ingest(delivery, SENDER).added();
    }
    if (added != PACKS * PACK_BLOCKS) {
      throw new IllegalStateException("only " + added + " blocks were added");
    }
    return added;
  }
}
