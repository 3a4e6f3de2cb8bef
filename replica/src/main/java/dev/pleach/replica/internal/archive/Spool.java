package dev.pleach.replica.internal.archive;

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
final class Spool implements AutoCloseable {
  private static final int MEMORY_BYTES_MAX = 8 << 20;

  /** The approximate memory overhead of a block, in addition to its bytes. */
  private static final int BLOCK_BYTES_HELD = 512;

  private static final int ID_BYTES = 32;

  private final SealingKey key;

  /**
   * The runs in memory. A position below the size of this list is an index into the list. Higher
   * positions are offsets in the file, plus that size.
   */
  private final List<Piece> held = new ArrayList<>();

  private long heldBytes;
  private Optional<FileChannel> file = Optional.empty();
  private long end;

  Spool(Entropy entropy) {
    byte[] bytes = new byte[ID_BYTES];
    entropy.fill(bytes);
    key = SealingKey.of(bytes);
  }

  /** Returns the position of the next run that is added. The first position is 0. */
  long end() {
    return end;
  }

  void add(Piece piece) {
    if (heldBytes < MEMORY_BYTES_MAX) {
      held.add(piece);
      heldBytes += piece.bytes() + (long) BLOCK_BYTES_HELD * piece.blocks().size();
      end++;
      return;
    }
    byte[] sealed = key.seal(nonce(end), encode(piece));
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + sealed.length);
    bytes.putInt(sealed.length).put(sealed).rewind();
    try {
      while (bytes.hasRemaining()) {
        end += file().write(bytes, end - held.size());
      }
    } catch (IOException e) {
      throw failed(e);
    }
  }

  /** Passes the run at a position to the consumer, and returns the position of the next run. */
  long read(long place, Consumer<Piece> taker) {
    if (place < held.size()) {
      taker.accept(held.get((int) place));
      return place + 1;
    }
    int length = ByteBuffer.wrap(bytes(place, Integer.BYTES)).getInt();
    byte[] opened =
        key.open(nonce(place), bytes(place + Integer.BYTES, length))
            .orElseThrow(() -> failed(new IOException("it was modified")));
    taker.accept(decode(ByteBuffer.wrap(opened)));
    return place + Integer.BYTES + length;
  }

  private byte[] bytes(long place, int count) {
    ByteBuffer bytes = ByteBuffer.allocate(count);
    try {
      while (bytes.hasRemaining()) {
        if (file().read(bytes, place - held.size() + bytes.position()) < 0) {
          throw new IOException("it ends early");
        }
      }
    } catch (IOException e) {
      throw failed(e);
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

  private static UncheckedIOException failed(IOException e) {
    return new UncheckedIOException(
        new IOException(
            "a temporary file in '"
                + System.getProperty("java.io.tmpdir")
                + "' failed ("
                + e.getMessage()
                + "): free disk space there, or choose another folder with the property java.io.tmpdir",
            e));
  }

  private static byte[] nonce(long place) {
    return ByteBuffer.allocate(SealingKey.NONCE_BYTES).putLong(place).array();
  }

  private static byte[] encode(Piece piece) {
    int beside = piece.blocks().size() * (2 * Integer.BYTES + Signature.BYTES);
    ByteBuffer out =
        ByteBuffer.allocate(2 * ID_BYTES + Integer.BYTES + beside + (int) piece.bytes());
    DocumentName name = piece.name();
    out.put(name.scope().bytes()).putInt(name.rootType()).put(name.idHash().bytes());
    for (SignedBlock one : piece.blocks()) {
      byte[] signature = one.signature().map(Signature::bytes).orElse(new byte[0]);
      out.putInt(one.block().length()).put(one.block().bytes());
      out.putInt(signature.length).put(signature);
    }
    return Arrays.copyOf(out.array(), out.position());
  }

  private static Piece decode(ByteBuffer in) {
    DocumentName name =
        new DocumentName(
            ScopeId.of(take(in, ID_BYTES)), in.getInt(), Digest.of(take(in, ID_BYTES)));
    List<SignedBlock> blocks = new ArrayList<>();
    while (in.hasRemaining()) {
      Block block = Block.decode(take(in, in.getInt())).orThrow();
      Optional<byte[]> signature = Optional.of(take(in, in.getInt()));
      blocks.add(new SignedBlock(block, signature.filter(s -> s.length > 0).map(Signature::of)));
    }
    return new Piece(name, blocks);
  }

  private static byte[] take(ByteBuffer in, int count) {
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
