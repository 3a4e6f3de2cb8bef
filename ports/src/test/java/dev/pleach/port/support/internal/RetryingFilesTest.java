package dev.pleach.port.support.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the repetitions with a simulated clock and the exceptions of the JDK for Windows. */
class RetryingFilesTest {
  private static final IOException DENIED = new AccessDeniedException("a.part", "a", null);

  private Duration now = Duration.ZERO;
  private int attempts;

  private RetryingFiles retries(boolean isWindows) {
    return new RetryingFiles(
        isWindows, () -> now.toNanos(), millis -> now = now.plusMillis(millis));
  }

  private RetryingFiles.Operation failing(IOException failure, int times) {
    return () -> {
      if (++attempts <= times) {
        throw failure;
      }
    };
  }

  @Test
  void run_fileIsReleased_succeeds() throws IOException {
    for (IOException failure :
        List.of(
            DENIED,
            new FileSystemException("a", null, "Zugriffsverletzung"),
            new DirectoryNotEmptyException("a"))) {
      attempts = 0;

      retries(true).run(failing(failure, 3));

      assertThat(attempts).isEqualTo(4);
    }
  }

  @Test
  void run_fileStaysOpen_namesCauseAndRemedyAfterTheTimeout() {
    assertThatThrownBy(() -> retries(true).run(failing(DENIED, Integer.MAX_VALUE)))
        .isExactlyInstanceOf(AccessDeniedException.class)
        .hasMessageStartingWith("a.part -> a: another program may have the file open")
        .hasMessageContaining("close that program")
        .hasCause(DENIED);
    assertThat(now).hasSeconds(5);
  }

  @Test
  void run_severalFilesStayOpen_sharesTheTimeout() {
    RetryingFiles retries = retries(true);

    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> retries.run(failing(DENIED, Integer.MAX_VALUE))).hasCause(DENIED);
    }

    assertThat(now).hasSeconds(5);
  }

  @Test
  void run_slowAttempts_countTowardsTheTimeout() {
    RetryingFiles.Operation slow =
        () -> {
          now = now.plusSeconds(30);
          throw new FileSystemException("a", null, "The network path was not found.\r\n");
        };

    assertThatThrownBy(() -> retries(true).run(slow))
        .hasMessageContaining("(The network path was not found.)");
    assertThat(now).isLessThan(Duration.ofSeconds(61));
  }

  @Test
  void run_permanentFailure_isNotRepeated() {
    for (IOException failure :
        List.of(
            new NoSuchFileException("a"),
            new FileAlreadyExistsException("a"),
            new AtomicMoveNotSupportedException("a", "b", "another drive"))) {
      attempts = 0;

      assertThatThrownBy(() -> retries(true).run(failing(failure, 1))).isSameAs(failure);
    }
  }

  @Test
  void run_otherSystem_isNotRepeated() {
    assertThatThrownBy(() -> retries(false).run(failing(DENIED, 1))).isSameAs(DENIED);
  }

  @Test
  void run_interrupted_stopsAndKeepsTheInterrupt() {
    RetryingFiles retries =
        new RetryingFiles(
            true,
            () -> 0,
            millis -> {
              throw new InterruptedException();
            });

    assertThatThrownBy(() -> retries.run(failing(DENIED, 1)))
        .isInstanceOf(InterruptedIOException.class)
        .hasCause(DENIED);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void deleteAll_onePathFails_deletesTheOthersAndThrows(@TempDir Path folder) throws IOException {
    Path full = Files.createDirectories(folder.resolve("full/child")).getParent();
    Path file = Files.createFile(folder.resolve("file"));

    assertThatThrownBy(
            () -> RetryingFiles.deleteAll(List.of(folder.resolve("missing"), full, file)))
        .isInstanceOf(FileSystemException.class)
        .hasMessageStartingWith(full.toString())
        .hasNoSuppressedExceptions();
    assertThat(file).doesNotExist();
  }
}
