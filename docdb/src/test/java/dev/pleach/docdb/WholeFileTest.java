package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that {@link WholeFile} writes a regular file atomically, and writes directly into a named
 * pipe.
 */
class WholeFileTest {
  @TempDir private Path folder;

  private static int write(Path file, boolean replaceExisting) throws IOException {
    return WholeFile.write(
        file,
        replaceExisting,
        out -> {
          out.write(new byte[] {1, 2});
          return 2;
        });
  }

  @Test
  void write_fails_leavesExistingFileUnchanged() throws IOException {
    Path file = Files.writeString(folder.resolve("a"), "mine");
    assertThatThrownBy(() -> write(file, false)).isInstanceOf(FileAlreadyExistsException.class);
    assertThatThrownBy(
            () ->
                WholeFile.write(
                    file,
                    true,
                    out -> {
                      out.write(1);
                      throw new IOException("no more");
                    }))
        .hasMessage("no more");
    assertThat(file).hasContent("mine");
    assertThat(folder.toFile().list()).containsExactly("a");
    assertThat(write(file, true)).isEqualTo(2);
    assertThat(file).hasBinaryContent(new byte[] {1, 2});
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void write_namedPipe_writesContentWithoutReplacingPipe()
      throws IOException, InterruptedException {
    Path pipe = folder.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    CompletableFuture<byte[]> read = CompletableFuture.supplyAsync(() -> readAllBytes(pipe));
    write(pipe, false);
    assertThat(read.join()).containsExactly(1, 2);
    assertThat(Files.isRegularFile(pipe)).isFalse();
  }

  private static byte[] readAllBytes(Path file) {
    try {
      return Files.newInputStream(file).readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
