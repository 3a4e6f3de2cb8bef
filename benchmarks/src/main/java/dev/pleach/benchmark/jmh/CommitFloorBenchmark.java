package dev.pleach.benchmark.jmh;

import dev.pleach.benchmark.support.ScratchDirectory;
import dev.pleach.dag.Signature;
import dev.pleach.dag.SigningKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures the lower bound of a signed, durable commit: forcing a record to disk, and signing. */
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class CommitFloorBenchmark extends SteadyBenchmark {
  private static final int RECORD_BYTES = 200;
  private static final int SIGNED_BYTES = 40;
  private static final int GROUP = 64;

  /** An append-only file. */
  @State(Scope.Benchmark)
  public static class Log {
    private final ByteBuffer record = ByteBuffer.allocateDirect(RECORD_BYTES);
    private ScratchDirectory directory;
    private FileChannel file;

    /** Creates the file. */
    @Setup(Level.Trial)
    public void open() throws IOException {
      directory = ScratchDirectory.create();
      file =
          FileChannel.open(
              directory.path().resolve("log"),
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.WRITE);
    }

    void append() throws IOException {
      record.clear();
      while (record.hasRemaining()) {
        file.write(record);
      }
    }

    void force() throws IOException {
      file.force(false);
    }

    /** Deletes the file. */
    @TearDown(Level.Trial)
    public void close() throws IOException {
      file.close();
      directory.close();
    }
  }

  /** A signing key and a message as long as the signed bytes of a block. */
  @State(Scope.Thread)
  public static class Signer {
    private final SigningKey key = SigningKey.ofSeed(new byte[32]);
    private final byte[] message = new byte[SIGNED_BYTES];

    Signature sign() {
      message[0]++;
      return key.sign(message);
    }
  }

  /** Appends a record of 200 bytes and forces it to disk. */
  @Benchmark
  public void force(Log log) throws IOException {
    log.append();
    log.force();
  }

  /** Appends 64 records of 200 bytes and forces them to disk together. */
  @Benchmark
  @OperationsPerInvocation(GROUP)
  public void forceShared64(Log log) throws IOException {
    for (int i = 0; i < GROUP; i++) {
      log.append();
    }
    log.force();
  }

  /** Signs one message. */
  @Benchmark
  public Signature sign(Signer signer) {
    return signer.sign();
  }
}
