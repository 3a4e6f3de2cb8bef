package dev.pleach.port;

import java.util.Optional;
import java.util.SortedMap;

/**
 * Keeps short records that change, each under a name. What has been written may be seen late, and
 * after it what was there before: whoever reads has to tell by the record itself.
 *
 * <p>A name is {@code folder/rest}; its writer chooses lower-case letters, digits and hyphens for
 * both. Names that no writer has chosen may turn up beside them: tools that keep folders alike on
 * several devices make copies where two have written.
 *
 * <p>Calls block, may come from any thread, may be repeated, and throw {@link StorageException} if
 * nothing can be said: it cannot be reached, refuses, or is closed. The contract, rule by rule, is
 * in docs/spec/ports.md and tested by {@code NameSystemTck}.
 */
public interface NameSystem extends AutoCloseable {
  /** Longest record. */
  int RECORD_BYTES_MAX = 1 << 16;

  /** Longest name, in characters. */
  int NAME_CHARS_MAX = 200;

  /**
   * A record as it was found.
   *
   * @param bytes the record, whole
   * @param version differs from that of any other bytes under the name
   */
  @SuppressWarnings("ArrayRecordComponent") // raw bytes, compared by their version
  record Named(byte[] bytes, String version) {}

  /**
   * Checks what is to be written, for whoever implements {@link #write}.
   *
   * @throws IllegalArgumentException if it may not be; the message names it
   */
  static void requireWritable(String name, byte[] bytes) {
    if (name.length() > NAME_CHARS_MAX || !name.matches("[a-z0-9-]+/[a-z0-9-]+")) {
      throw new IllegalArgumentException(
          String.format(
              "a name is two words of up to %s lower-case letters, digits and hyphens with a"
                  + " slash between, got '%s'",
              NAME_CHARS_MAX, name));
    }
    if (bytes.length > RECORD_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a record has up to " + RECORD_BYTES_MAX + " bytes, got " + bytes.length);
    }
  }

  /**
   * Returns the names in a folder and the versions of their records; none if there is no folder.
   */
  SortedMap<String, String> list(String folder);

  /** Returns the record under a name, or empty. */
  Optional<Named> read(String name);

  /**
   * Writes a record if nobody has done so meanwhile, as far as the storage can tell.
   *
   * @param bytes up to {@link #RECORD_BYTES_MAX} bytes
   * @param last the version that is replaced; empty if there is no record
   * @return the version written; empty if the present one is another, and nothing was written
   * @throws IllegalArgumentException if the record is longer, or the name is none
   */
  Optional<String> write(String name, byte[] bytes, Optional<String> last);

  /** Deletes a record, if there is one. */
  void delete(String name);

  /**
   * Tells from now on when records may have changed, so that nobody has to look from time to time.
   *
   * @param changed is called from any thread, once or several times, until the result is closed
   * @return empty if the storage does not hear of all that changes
   */
  default Optional<AutoCloseable> watch(Runnable changed) {
    return Optional.empty();
  }

  @Override
  void close();
}
