package dev.pleach.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** A text file that is read several times; a stream is kept in a file of its own until then. */
final class DocumentFile implements AutoCloseable {
  /** What files begin with that are ZIP archives, as workbooks are. */
  private static final byte[] ZIP = {'P', 'K', 3, 4};

  private final String name;
  private final Path path;
  private final Charset charset;
  private final boolean isOurs;
  private Optional<TextReader> reader = Optional.empty();

  private DocumentFile(String name, Path path, Charset charset, boolean isOurs) {
    this.name = name;
    this.path = path;
    this.charset = charset;
    this.isOurs = isOurs;
  }

  static DocumentFile of(Path path, Charset charset) throws IOException {
    if (Files.isRegularFile(path)) {
      return new DocumentFile("'" + path + "'", path, charset, false);
    }
    try (InputStream once = Files.newInputStream(path)) { // a pipe, or what fails here
      return of(once, "'" + path + "'", charset);
    }
  }

  /** Reads a stream to its end. */
  static DocumentFile of(InputStream in, String name, Charset charset) throws IOException {
    Path copy = Files.createTempFile("pleach-import-", ".tmp"); // for its owner only
    copy.toFile().deleteOnExit(); // also if somebody interrupts it
    try (var out = Files.newOutputStream(copy)) {
      in.transferTo(out);
    } catch (IOException e) {
      Files.delete(copy);
      throw e;
    }
    return new DocumentFile(name, copy, charset, true);
  }

  /** Returns its name for messages. */
  public String name() {
    return name;
  }

  /** Returns the form that its name tells. */
  Optional<DocumentForm> form() {
    return isOurs ? Optional.empty() : DocumentForm.of(path.getFileName().toString());
  }

  /**
   * Refuses workbooks, which people take for tables: their bytes would be blamed on the encoding.
   */
  void requireNoWorkbook() throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      if (Arrays.equals(in.readNBytes(ZIP.length), ZIP)) {
        throw new InvalidFileException(
            name + " is a workbook (.xlsx, .ods) or another ZIP file: save it as CSV");
      }
    }
  }

  /** Begins to read from the beginning. */
  TextReader open() throws IOException {
    InputStream in = Files.newInputStream(path);
    try {
      TextReader opened = new TextReader(name, in, charset);
      reader = Optional.of(opened);
      return opened;
    } catch (IOException | RuntimeException e) {
      in.close();
      throw e;
    }
  }

  /** Returns how much of it has been read since it was last opened, from 0 to 100. */
  public long percentRead() throws IOException {
    long size = Files.size(path);
    return size == 0 ? 100 : reader.map(TextReader::bytesRead).orElse(0L) * 100 / size;
  }

  @Override
  public void close() throws IOException {
    if (isOurs) {
      Files.deleteIfExists(path);
    }
  }
}
