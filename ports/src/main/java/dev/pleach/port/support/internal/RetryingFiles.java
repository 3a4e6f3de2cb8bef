package dev.pleach.port.support.internal;

import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * Renames and deletes files. Windows refuses both operations while another program, such as a virus
 * scanner or a sync tool, has the file open. On Windows, a refused operation is therefore repeated
 * for up to five seconds. Other systems get one attempt.
 *
 * <p>The calling thread waits, and an interrupt ends the wait with an {@link
 * InterruptedIOException}. A thread that must not wait calls {@link #tryDelete}. The static methods
 * are thread-safe.
 */
public final class RetryingFiles {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long PAUSE_MILLIS = 50;

  interface Operation {
    void run() throws IOException;
  }

  /**
   * An operation that renames or deletes files, and that is safe to repeat after a failure.
   *
   * @param <T> the type of the result
   * @param <E> the type of the failures that are never repeated
   */
  public interface Attempt<T, E extends Exception> {
    /** Runs the operation, and throws a {@link FileSystemException} if a file is blocked. */
    T call() throws IOException, E;
  }

  interface Sleeper {
    void sleep(long millis) throws InterruptedException;
  }

  private final boolean isWindows;
  private final LongSupplier nanoTime;
  private final Sleeper sleeper;

  /** The time that remains for repetitions. All operations of an instance share this time. */
  private long remainingNanos = TIMEOUT.toNanos();

  RetryingFiles(boolean isWindows, LongSupplier nanoTime, Sleeper sleeper) {
    this.isWindows = isWindows;
    this.nanoTime = nanoTime;
    this.sleeper = sleeper;
  }

  private static RetryingFiles forThisSystem() {
    return new RetryingFiles(File.separatorChar == '\\', System::nanoTime, Thread::sleep);
  }

  /** Renames a file or a folder like {@link Files#move}. */
  public static void move(Path source, Path target, CopyOption... options) throws IOException {
    forThisSystem().run(() -> Files.move(source, target, options));
  }

  /** Returns the result of an operation in which a library renames or deletes files. */
  public static <T, E extends Exception> T call(Attempt<T, E> attempt) throws IOException, E {
    return forThisSystem().repeat(attempt);
  }

  /** Deletes a file or an empty folder, and does nothing if the path does not exist. */
  public static void delete(Path path) throws IOException {
    deleteAll(List.of(path));
  }

  /**
   * Deletes files and empty folders in the given order, and waits at most five seconds for all of
   * them together. Continues after a failure, and throws the first failure at the end.
   */
  public static void deleteAll(Iterable<Path> paths) throws IOException {
    RetryingFiles retries = forThisSystem();
    List<IOException> failures = new ArrayList<>();
    for (Path path : paths) {
      try {
        retries.run(() -> Files.deleteIfExists(path));
      } catch (IOException e) {
        failures.add(e);
      }
    }
    if (!failures.isEmpty()) {
      IOException first = failures.remove(0);
      failures.forEach(first::addSuppressed);
      throw first;
    }
  }

  /**
   * Tries once to delete a file or an empty folder, and never waits.
   *
   * @return true if the path has been deleted or did not exist
   */
  public static boolean tryDelete(Path path) {
    try {
      Files.deleteIfExists(path);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  /** Runs an operation, and repeats the operation while another program may be blocking it. */
  void run(Operation operation) throws IOException {
    boolean _ =
        repeat(
            () -> {
              operation.run();
              return true;
            });
  }

  private <T, E extends Exception> T repeat(Attempt<T, E> attempt) throws IOException, E {
    while (true) {
      long start = nanoTime.getAsLong();
      try {
        return attempt.call();
      } catch (FileSystemException e) {
        if (!isWindows || !mayBeOpenElsewhere(e)) {
          throw e;
        }
        if (remainingNanos <= 0) {
          throw withRemedy(e);
        }
        pause(e);
        // The attempt counts too, because a network drive can take long to report a failure.
        remainingNanos -= nanoTime.getAsLong() - start;
      }
    }
  }

  /**
   * Returns true for the exceptions that an open file causes on Windows.
   *
   * <ul>
   *   <li>Access is denied if the target of a rename is open, if a renamed folder contains an open
   *       file, or if a deleted file is still open.
   *   <li>A folder is not empty while a deleted file in the folder is still open.
   *   <li>A sharing violation has neither its own exception class nor an error code, and its text
   *       is localized. Other errors without their own class are therefore repeated too.
   * </ul>
   */
  private static boolean mayBeOpenElsewhere(FileSystemException e) {
    return e instanceof AccessDeniedException
        || e instanceof DirectoryNotEmptyException
        || e.getClass() == FileSystemException.class;
  }

  private void pause(FileSystemException failure) throws InterruptedIOException {
    try {
      sleeper.sleep(PAUSE_MILLIS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      var interrupted =
          new InterruptedIOException("interrupted while waiting for " + failure.getMessage());
      interrupted.initCause(failure);
      throw interrupted;
    }
  }

  private static FileSystemException withRemedy(FileSystemException failure) {
    String problem =
        failure instanceof DirectoryNotEmptyException
            ? "the folder is not empty"
            : Objects.toString(failure.getReason(), "access is denied").trim();
    String reason =
        "another program may have the file open ("
            + problem
            + "): close that program, or exclude the folder from the virus scanner; otherwise check"
            + " the permissions";
    // Callers may catch the more specific class.
    FileSystemException explained =
        failure instanceof AccessDeniedException
            ? new AccessDeniedException(failure.getFile(), failure.getOtherFile(), reason)
            : new FileSystemException(failure.getFile(), failure.getOtherFile(), reason);
    explained.initCause(failure);
    return explained;
  }
}
