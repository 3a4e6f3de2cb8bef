package dev.pleach.port.support.internal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reserves a store for one user, in this process or another, by locking a file. The file is never
 * deleted. The lock is released at the latest when the process ends.
 *
 * <p>On POSIX systems a process loses a file lock when the process closes any descriptor of the
 * file, for example after copying its own folder. On Linux and Android the file therefore also
 * names its owner, and stays reserved while that process runs. The content is one line with the
 * process id, the start time of the process, the boot id, and the device and inode of the file. The
 * inode keeps a copy of the file from being reserved too.
 *
 * <p>Thread-safe.
 */
public final class LockFile implements Closeable {
  private static final int OWNER_BYTES_MAX = 256;

  /** The positions in {@code /proc/PID/stat}, counted from the field after the command name. */
  private static final int FLAGS_FIELD = 6;

  private static final int START_TIME_FIELD = 19;

  /** The kernel's flag for a process that is exiting or has exited. */
  private static final long PF_EXITING = 0x4;

  /** The files that this process has locked, which must not be opened a second time. */
  private static final Set<Path> LOCKED_FILES = ConcurrentHashMap.newKeySet();

  private final Path file;
  private final FileChannel channel;
  private boolean isClosed;

  private LockFile(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /**
   * Locks a file in an existing folder, and creates the file if necessary.
   *
   * @param attributes the attributes of a new file, such as its permissions
   * @return the lock, or empty if another store holds the lock
   * @throws IOException if the file cannot be opened or locked, or is a symbolic link
   */
  public static Optional<LockFile> tryAcquire(Path file, FileAttribute<?>... attributes)
      throws IOException {
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Path real = folder.toRealPath().resolve(file.getFileName());
    if (!LOCKED_FILES.add(real)) {
      return Optional.empty();
    }
    Optional<LockFile> lock = Optional.empty();
    boolean isInterrupted = Thread.interrupted(); // An interrupt would close the channel.
    try {
      lock = open(real, attributes);
      return lock;
    } finally {
      if (lock.isEmpty()) {
        LOCKED_FILES.remove(real);
      }
      restoreInterrupt(isInterrupted);
    }
  }

  private static Optional<LockFile> open(Path file, FileAttribute<?>[] attributes)
      throws IOException {
    Set<OpenOption> options =
        Set.of(
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            LinkOption.NOFOLLOW_LINKS);
    FileChannel channel = FileChannel.open(file, options, attributes);
    boolean isAcquired = false;
    try {
      isAcquired = channel.tryLock() != null && takeOwnership(file, channel);
    } catch (OverlappingFileLockException _) {
      // Another copy of this class in the same process holds the lock.
    } finally {
      if (!isAcquired) {
        channel.close();
      }
    }
    return isAcquired ? Optional.of(new LockFile(file, channel)) : Optional.empty();
  }

  /**
   * Names this process in the locked file. Returns false if the file names another live process.
   */
  private static boolean takeOwnership(Path file, FileChannel channel) throws IOException {
    Object fileKey = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    Optional<String> self = describeProcess("self").map(process -> process + " " + fileKey + "\n");
    if (self.isEmpty()) {
      return true;
    }
    ByteBuffer content = ByteBuffer.allocate(OWNER_BYTES_MAX);
    int length = Math.max(0, channel.read(content, 0));
    String owner = new String(content.array(), 0, length, StandardCharsets.US_ASCII);
    String pid = owner.substring(0, Math.max(0, owner.indexOf(' ')));
    if (pid.matches("[0-9]+")
        && !owner.equals(self.get())
        && describeProcess(pid)
            .filter(process -> owner.equals(process + " " + fileKey + "\n"))
            .isPresent()) {
      return false;
    }
    try {
      channel.truncate(0);
      channel.write(ByteBuffer.wrap(self.get().getBytes(StandardCharsets.US_ASCII)), 0);
      return true;
    } catch (IOException _) {
      return channel.isOpen(); // A store on a full disk must open, with only the file lock.
    }
  }

  /**
   * Returns the id, the start time and the boot id of a process. Returns empty if the process is
   * not running, or if the system has no {@code /proc}.
   */
  private static Optional<String> describeProcess(String pid) {
    String stat = readOrEmpty("/proc/" + pid + "/stat");
    // The command name is in parentheses, and may contain spaces and parentheses.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).trim().split(" ", -1);
    if (fields.length <= START_TIME_FIELD
        || (Long.parseLong(fields[FLAGS_FIELD]) & PF_EXITING) != 0) {
      return Optional.empty();
    }
    return Optional.of(
        String.join(
            " ",
            stat.substring(0, stat.indexOf(' ')),
            fields[START_TIME_FIELD],
            readOrEmpty("/proc/sys/kernel/random/boot_id").trim()));
  }

  private static String readOrEmpty(String path) {
    try {
      return new String(Files.readAllBytes(Paths.get(path)), StandardCharsets.ISO_8859_1);
    } catch (IOException _) {
      return "";
    }
  }

  private static void restoreInterrupt(boolean isInterrupted) {
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Empties the file and releases the lock. This method is idempotent. */
  @Override
  public synchronized void close() throws IOException {
    if (isClosed) {
      return;
    }
    isClosed = true;
    boolean isInterrupted = Thread.interrupted();
    try (channel) {
      channel.truncate(0);
    } finally {
      LOCKED_FILES.remove(file);
      restoreInterrupt(isInterrupted);
    }
  }
}
