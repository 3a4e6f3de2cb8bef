package dev.pleach.files;

import dev.pleach.docdb.WholeFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;

/**
 * An input text file that can be read several times. A stream is first copied to a temporary file.
 */
final class InputFile implements AutoCloseable {
  /** The signature at the start of ZIP archives, which include spreadsheet workbooks. */
  private static final String ZIP_SIGNATURE = "504b0304";

  private static final String UTF_8_BYTE_ORDER_MARK = "efbbbf";
  private static final int SIGNATURE_LENGTH = 4;

  private final String name;
  private final Path path;
  private final Charset charset;
  private final boolean isTemporary;
  private Optional<SeekableByteChannel> channel = Optional.empty();

  private InputFile(String name, Path path, Charset charset, boolean isTemporary) {
    this.name = name;
    this.path = path;
    this.charset = charset;
    this.isTemporary = isTemporary;
  }

  static InputFile of(Path path, Charset charset) throws IOException {
    if (Files.isRegularFile(path)) {
      return new InputFile("'" + path + "'", path, charset, false);
    }
    try (InputStream stream = Files.newInputStream(path)) { // a pipe, or a path that fails here
      return of(stream, "'" + path + "'", charset);
    }
  }

  /** Copies a stream to a temporary file. */
  static InputFile of(InputStream in, String name, Charset charset) throws IOException {
    Path copy = Files.createTempFile("pleach-import-", ".tmp"); // owner-only
    copy.toFile().deleteOnExit(); // also if the user interrupts the program
    try (var out = Files.newOutputStream(copy)) {
      in.transferTo(out);
    } catch (IOException e) {
      WholeFile.deleteTempFile(copy);
      throw e;
    }
    return new InputFile(name, copy, charset, true);
  }

  /** Returns the name of the file for use in messages. */
  public String name() {
    return name;
  }

  /** Returns the format that the file extension indicates, if any. */
  Optional<DocumentForm> form() {
    return isTemporary ? Optional.empty() : DocumentForm.of(path.getFileName().toString());
  }

  /**
   * Throws if the start of the file shows a mistake that the decoder would accept or describe
   * wrongly: a spreadsheet workbook, or UTF-8 or UTF-16 that is read in another encoding.
   */
  void requireText() throws IOException {
    try (InputStream in = Files.newInputStream(path)) {
      byte[] start = in.readNBytes(SIGNATURE_LENGTH);
      String signature = HexFormat.of().formatHex(start);
      if (signature.equals(ZIP_SIGNATURE)) {
        throw new InvalidFileException(
            name + " is a workbook (.xlsx, .ods) or another ZIP file: save it as CSV");
      }
      if (signature.startsWith(UTF_8_BYTE_ORDER_MARK) && !charset.equals(StandardCharsets.UTF_8)) {
        throw new InvalidFileException(
            name + " begins with the byte-order mark of UTF-8; remove --encoding");
      }
      if (new String(start, charset).indexOf('\0') >= 0) {
        throw encodingError();
      }
    }
  }

  /** Returns the error for a file that is not valid in its encoding. */
  InvalidFileException encodingError() {
    return new InvalidFileException(
        ("%s is not %s; save the file as UTF-8, or use --encoding NAME (Java: encoding(charset)),"
                + " such as windows-1252 for Excel's CSV in Western Europe, UTF-16 for Excel's"
                + " Unicode text, or UTF-16LE if such a file has no byte-order mark")
            .formatted(name, charset));
  }

  /**
   * Opens a reader at the start of the file, after a byte-order mark. The reader throws {@link
   * java.nio.charset.CharacterCodingException} at an invalid byte.
   */
  Reader open() throws IOException {
    SeekableByteChannel opened = Files.newByteChannel(path);
    channel = Optional.of(opened);
    try {
      Reader in = new BufferedReader(Channels.newReader(opened, charset));
      in.mark(1);
      if (in.read() != '\ufeff') {
        in.reset();
      }
      return in;
    } catch (IOException e) {
      opened.close();
      throw e;
    }
  }

  /**
   * Returns the percentage of the file, from 0 to 100, that has been read since the file was last
   * opened.
   */
  public long percentRead() throws IOException {
    long size = Files.size(path);
    Optional<SeekableByteChannel> open = channel.filter(SeekableByteChannel::isOpen);
    return size == 0 || open.isEmpty() ? 100 : open.get().position() * 100 / size;
  }

  @Override
  public void close() throws IOException {
    if (isTemporary) {
      WholeFile.deleteTempFile(path);
    }
  }
}
