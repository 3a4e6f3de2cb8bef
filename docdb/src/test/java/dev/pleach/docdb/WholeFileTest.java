package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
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

  private static String mode(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  private List<String> modesInFolder() throws IOException {
    List<String> modes = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
      for (Path file : files) {
        modes.add(mode(file));
      }
    }
    return modes;
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void writePrivate_newFile_isForItsOwnerEvenWhileItIsWritten() throws IOException {
    List<String> whileWriting = WholeFile.writePrivate(folder.resolve("a"), out -> modesInFolder());
    assertThat(whileWriting).containsExactly("rw-------");
    assertThat(modesInFolder()).containsExactly("rw-------");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void write_newOrExistingFile_hasTheDefaultOrItsFormerMode() throws IOException {
    Path file = folder.resolve("a");
    write(file, true);
    assertThat(mode(file)).isEqualTo(mode(Files.createFile(folder.resolve("b"))));

    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--rw----"));
    write(file, true);
    assertThat(mode(file)).isEqualTo("r--rw----");
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void write_chainOfLinks_createsAndReplacesTheTarget() throws IOException {
    Path disk = Files.createDirectory(folder.resolve("disk"));
    Files.createSymbolicLink(disk.resolve("latest"), Path.of("target"));
    Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of("disk/latest"));

    write(link, false);
    assertThat(disk.resolve("target")).hasBinaryContent(new byte[] {1, 2});
    Files.writeString(disk.resolve("target"), "old");
    write(link, true);

    assertThat(disk.resolve("target")).hasBinaryContent(new byte[] {1, 2});
    assertThat(link).isSymbolicLink();
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void write_linkLeadsToNoWritableFile_failsAndKeepsTheLink() throws IOException {
    Files.createFile(folder.resolve("pleach.db-lock"));
    for (String target : List.of("link", "unmounted/file", "pleach.db")) {
      Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of(target));
      assertThatThrownBy(() -> write(link, true)).isInstanceOf(IOException.class);
      assertThat(link).isSymbolicLink();
      Files.delete(link);
    }
  }

  private static byte[] readAllBytes(Path file) {
    try {
      return Files.newInputStream(file).readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
