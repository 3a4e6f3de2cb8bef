package files;

import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.port.Batch;
import dev.pleach.port.BlockStore;
import dev.pleach.port.CommitResult;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.HeadMove;
import dev.pleach.port.HeadStore;
import dev.pleach.port.IndexStore;
import dev.pleach.port.StateStore;
import dev.pleach.port.Store;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreInUseException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.zip.CRC32;

/**
 * A store that appends the batch of each commit to one file. Opening the store replays the file
 * into an in-memory store, which serves all reads. The file only grows, which is fine for thousands
 * of commits.
 *
 * <p>A record consists of the batch length (4 bytes), the complement of the length (4), the CRC-32
 * of the batch (4), and the batch. If a crash truncated the last record, that record was never
 * acknowledged, and opening the store drops it.
 */
public final class JournalStore implements Store {
  private static final int HEADER_BYTES = 12;

  private final Store memory = InMemStore.create();
  private final FileChannel file;
  private final Path path;
  private final Object inode;
  private boolean hasFailed;

  private JournalStore(FileChannel file, Path path) {
    this.file = file;
    this.path = path;
    this.inode = inodeAt(path);
  }

  /** Returns an object that identifies the file at a path, or a constant for a missing file. */
  private static Object inodeAt(Path path) {
    try {
      Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
      return key == null ? path : key; // Windows has no keys.
    } catch (IOException e) {
      return "missing";
    }
  }

  /** Opens the store in a folder, and creates the folder if it does not exist. */
  public static JournalStore in(Path folder) {
    Path path = folder.resolve("journal");
    try {
      Files.createDirectories(folder);
      FileChannel file =
          FileChannel.open(
              path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
      JournalStore store = new JournalStore(file, path);
      try {
        store.lock(path);
        store.replay(path);
        sync(folder); // The directory entry must also survive a power loss.
        return store;
      } catch (IOException | RuntimeException e) {
        file.close();
        throw e;
      }
    } catch (IOException e) {
      throw new StoreException("cannot open " + path, e);
    }
  }

  private void lock(Path path) throws IOException {
    try {
      if (file.tryLock() != null) {
        return;
      }
    } catch (OverlappingFileLockException e) {
      // This process already has the file open.
    }
    throw new StoreInUseException(path + " is already open: close the other store first");
  }

  private void replay(Path path) throws IOException {
    long end = 0;
    for (long next = next(end, path); next > end; next = next(end, path)) {
      int length = (int) (next - end - HEADER_BYTES);
      memory.commit(BatchBytes.read(read(length, end + HEADER_BYTES).array()));
      end = next;
    }
    file.truncate(end);
    file.force(true);
  }

  /**
   * Returns the end of the record that starts at {@code begin}, or {@code begin} if no complete
   * record starts there.
   */
  private long next(long begin, Path path) throws IOException {
    long size = file.size();
    if (size - begin < HEADER_BYTES) {
      return begin;
    }
    ByteBuffer header = read(HEADER_BYTES, begin);
    int length = header.getInt();
    int complement = header.getInt();
    long end = begin + HEADER_BYTES + length;
    boolean isLengthValid = complement == ~length;
    if ((length | complement) == 0 || (isLengthValid && end > size)) {
      return begin; // A crash leaves a partial record or zeros.
    }
    if (isLengthValid && crc(read(length, begin + HEADER_BYTES).array()) == header.getInt()) {
      return end;
    }
    if (isLengthValid && end == size) {
      return begin;
    }
    throw new CorruptDataException(
        path + " is corrupt at byte " + begin + ": restore it from a backup");
  }

  private ByteBuffer read(int length, long at) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(length);
    while (bytes.hasRemaining()) {
      if (file.read(bytes, at + bytes.position()) < 0) {
        throw new EOFException();
      }
    }
    return bytes.flip();
  }

  private static int crc(byte[] bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  private static void sync(Path folder) throws IOException {
    if (!System.getProperty("os.name").startsWith("Windows")) { // Windows cannot open a folder.
      try (FileChannel channel = FileChannel.open(folder)) {
        channel.force(true);
      }
    }
  }

  @Override
  public synchronized CommitResult commit(Batch batch) {
    if (hasFailed) {
      throw new StoreException("an earlier write failed: open the store again to go on");
    }
    for (HeadMove move : batch.headMoves()) {
      var actual = memory.heads().heads(move.document());
      if (!actual.equals(move.expected())) {
        return new CommitResult.HeadsMoved(move.document(), actual);
      }
    }
    append(BatchBytes.write(batch));
    return memory.commit(batch); // seen by others only once it is on disk
  }

  private void append(byte[] batch) {
    ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + batch.length);
    record.putInt(batch.length).putInt(~batch.length).putInt(crc(batch)).put(batch).flip();
    try {
      file.position(file.size());
      while (record.hasRemaining()) {
        file.write(record);
      }
      file.force(false);
    } catch (IOException e) {
      hasFailed = true; // The state on disk is unknown, so nothing more may be acknowledged.
      throw new StoreException("cannot write the journal", e);
    }
    if (!inode.equals(inodeAt(path))) { // A deleted file still accepts writes while it is open.
      hasFailed = true;
      throw new StoreException(path + " was moved, deleted or replaced: open the store again");
    }
  }

  @Override
  public BlockStore blocks() {
    return memory.blocks();
  }

  @Override
  public HeadStore heads() {
    return memory.heads();
  }

  @Override
  public IndexStore indexes() {
    return memory.indexes();
  }

  @Override
  public StateStore states() {
    return memory.states();
  }

  @Override
  public synchronized void close() {
    memory.close();
    try {
      file.close();
    } catch (IOException e) {
      throw new StoreException("cannot close the journal", e);
    }
  }
}
