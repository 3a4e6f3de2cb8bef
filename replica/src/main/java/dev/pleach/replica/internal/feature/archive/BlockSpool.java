package dev.pleach.replica.internal.feature.archive;

import dev.pleach.dag.Digest;
import dev.pleach.dag.DocumentName;
import dev.pleach.dag.ScopeId;
import dev.pleach.dag.SealingKey;
import dev.pleach.dag.Signature;
import dev.pleach.dag.block.Block;
import dev.pleach.dag.block.SignedBlock;
import dev.pleach.port.Entropy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Buffers block runs, first in memory and then, if there are many, in a temporary file. The file is
 * encrypted with a key that is never stored, because the store may be encrypted. Methods throw
 * {@link UncheckedIOException} if file I/O fails.
 *
 * <p>Not thread-safe.
 */
final class BlockSpool implements AutoCloseable {
  private static final int MEMORY_BYTES_MAX = 8 << 20;

  /** The approximate memory overhead of a block, in addition to its bytes. */
  private static final int BLOCK_OVERHEAD_BYTES = 512;

  private static final int ID_BYTES = 32;

  private final SealingKey key;
  private final int memoryBytesMax;

  /**
   * The runs in memory. A position below the size of this list is an index into the list. Higher
   * positions are offsets in the file, plus that size.
   */
  private final List<BlockRun> inMemory = new ArrayList<>();

  private long memoryBytes;
  private Optional<FileChannel> file = Optional.empty();
  private long end;

  /**
   * Creates a spool.
   *
   * @param shares the number of spools that share the limit of the memory
   */
  BlockSpool(Entropy entropy, int shares) {
    memoryBytesMax = MEMORY_BYTES_MAX / shares;
    byte[] bytes = new byte[ID_BYTES];
    entropy.fill(bytes);
    key = SealingKey.of(bytes);
  }

  /** Returns the position of the next run that is added. The first position is 0. */
  long end() {
    return end;
  }

  void add(BlockRun run) {
    if (memoryBytes < memoryBytesMax) {
      inMemory.add(run);
      memoryBytes += run.bytes() + (long) BLOCK_OVERHEAD_BYTES * run.blocks().size();
      end++;
      return;
    }
    byte[] encrypted = key.seal(nonce(end), encode(run));
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + encrypted.length);
    bytes.putInt(encrypted.length).put(encrypted).rewind();
    try {
      while (bytes.hasRemaining()) {
        end += file().write(bytes, end - inMemory.size());
      }
    } catch (IOException e) {
      throw wrapFailure(e);
    }
  }

  /** Passes the run at a position to the consumer, and returns the position of the next run. */
  long read(long position, Consumer<BlockRun> consumer) {
    if (position < inMemory.size()) {
      consumer.accept(inMemory.get((int) position));
      return position + 1;
    }
    int length = ByteBuffer.wrap(readFile(position, Integer.BYTES)).getInt();
    byte[] decrypted =
        key.open(nonce(position), readFile(position + Integer.BYTES, length))
            .orElseThrow(() -> wrapFailure(new IOException("it was modified")));
    consumer.accept(decode(ByteBuffer.wrap(decrypted)));
    return position + Integer.BYTES + length;
  }

  private byte[] readFile(long position, int count) {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    try {
      while (bytes.hasRemaining()) {
        if (file().read(bytes, position - inMemory.size() + bytes.position()) < 0) {
          throw new IOException("it ends early");
        }
      }
    } catch (IOException e) {
      throw wrapFailure(e);
    }
    return bytes.array();
  }

  private FileChannel file() throws IOException {
    if (file.isEmpty()) {
      file =
          Optional.of(
              FileChannel.open(
                  Files.createTempFile("pleach-archive-", ".tmp"),
                  StandardOpenOption.READ,
                  StandardOpenOption.WRITE,
                  StandardOpenOption.DELETE_ON_CLOSE));
    }
    return file.orElseThrow();
  }

  private static UncheckedIOException wrapFailure(IOException e) {
    return new UncheckedIOException(
        new IOException(
            "a temporary file in '"
                + System.getProperty("java.io.tmpdir")
                + "' failed ("
                + e.getMessage()
                + "): free disk space there, or choose another folder with the property java.io.tmpdir",
            e));
  }

  private static byte[] nonce(long position) {
    return ByteBuffer.allocate(SealingKey.NONCE_BYTES).putLong(position).array();
  }

  private static byte[] encode(BlockRun run) {
    int overhead = run.blocks().size() * (2 * Integer.BYTES + Signature.BYTES);
    ByteBuffer out =
        ByteBuffer.allocate(2 * ID_BYTES + Integer.BYTES + overhead + (int) run.bytes());
    DocumentName name = run.name();
    out.put(name.scope().bytes()).putInt(name.rootType()).put(name.idHash().bytes());
    for (SignedBlock one : run.blocks()) {
      byte[] signature = one.signature().map(Signature::bytes).orElse(new byte[0]);
      out.putInt(one.block().length()).put(one.block().bytes());
      out.putInt(signature.length).put(signature);
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  private static BlockRun decode(ByteBuffer in) {
    DocumentName name =
        new DocumentName(
            ScopeId.of(readBytes(in, ID_BYTES)), in.getInt(), Digest.of(readBytes(in, ID_BYTES)));
    List<SignedBlock> blocks = new ArrayList<>();
    while (in.hasRemaining()) {
      Block block = Block.decode(readBytes(in, in.getInt())).orThrow().resolveStub();
      Optional<byte[]> signature = Optional.of(readBytes(in, in.getInt()));
      blocks.add(new SignedBlock(block, signature.filter(s -> s.length > 0).map(Signature::of)));
    }
    return new BlockRun(name, blocks);
  }

  private static byte[] readBytes(ByteBuffer in, int count) {
    byte[] bytes = new byte[count];
    in.get(bytes);
    return bytes;
  }

  @Override
  public void close() throws IOException {
    if (file.isPresent()) {
      file.get().close();
    }
  }
}
