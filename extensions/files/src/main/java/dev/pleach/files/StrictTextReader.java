package dev.pleach.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Optional;

/**
 * Decodes a byte stream strictly, without replacing invalid bytes. Uses the declared charset unless
 * a byte-order mark indicates another. Invalid input causes an {@link InvalidFileException} that
 * names the line.
 */
final class StrictTextReader extends Reader {
  private static final int BUFFER_BYTES = 1 << 16;

  private final String inputName;
  private final InputStream in;
  private final CharsetDecoder decoder;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES);
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_BYTES);
  private long bytesRead;
  private long line = 1;
  private boolean isAtEnd;

  /**
   * Creates a reader and consumes the byte-order mark.
   *
   * @param inputName the name of the input in messages
   */
  public StrictTextReader(String inputName, InputStream in, Charset declared) throws IOException {
    this.inputName = inputName;
    this.in = in;
    byte[] first = in.readNBytes(ByteOrderMark.LENGTH_MAX);
    Optional<ByteOrderMark> mark = ByteOrderMark.of(first);
    int markLength = mark.map(ByteOrderMark::length).orElse(0);
    this.bytesRead = first.length;
    bytes.put(first, markLength, first.length - markLength).flip();
    chars.flip();
    this.decoder = mark.map(ByteOrderMark::charset).orElse(declared).newDecoder();
  }

  /** Returns the number of bytes that have been read so far. */
  public long bytesRead() {
    return bytesRead;
  }

  @Override
  public int read(char[] target, int from, int length) throws IOException {
    while (!chars.hasRemaining()) {
      if (isAtEnd) {
        return -1;
      }
      fill();
    }
    int count = Math.min(length, chars.remaining());
    chars.get(target, from, count);
    return count;
  }

  private void fill() throws IOException {
    bytes.compact();
    int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
    isAtEnd = count < 0;
    if (count > 0) {
      bytesRead += count;
      bytes.position(bytes.position() + count);
    }
    bytes.flip();
    chars.clear();
    CoderResult result = decoder.decode(bytes, chars, isAtEnd);
    chars.flip();
    for (int i = 0; i < chars.length(); i++) {
      char next = chars.charAt(i);
      if (next == '\0') { // valid input has no NUL, but UTF-16 without a BOM has many
        throw encodingError("byte 0x00", "UTF-16LE or UTF-16BE if every second byte is 0");
      }
      line += next == '\n' ? 1 : 0;
    }
    if (result.isError()) {
      throw encodingError(
          String.format("byte 0x%02x", bytes.get(bytes.position())),
          "windows-1252 for Western Windows, windows-1250 for Central European");
    }
  }

  private InvalidFileException encodingError(String invalidByte, String encodings) {
    return new InvalidFileException(
        ("%s is not %s: %s in line %s; save it as UTF-8, or specify its encoding with"
                + " --encoding, such as %s")
            .formatted(inputName, decoder.charset(), invalidByte, line, encodings));
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
