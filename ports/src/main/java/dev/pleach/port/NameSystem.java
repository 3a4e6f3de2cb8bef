package dev.pleach.port;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/**
 * Stores short, mutable records under names in a remote storage. Reads are eventually consistent: a
 * write may become visible late, and a later read may return the previous record again. A reader
 * must therefore determine from the content of a record whether it is current.
 *
 * <p>A name has the form {@code folder/rest}, and the writer uses lower-case ASCII characters
 * (a-z), digits and hyphens in both parts. Other names may appear as well, because folder
 * synchronization tools create conflict copies if two devices have written the same file.
 *
 * <p>All methods block, are thread-safe and may be retried. They throw {@link StorageException} if
 * the storage is unreachable, rejects the request or is closed. The rules of the contract are
 * listed in docs/spec/ports.md and tested by {@code NameSystemTck}.
 */
public interface NameSystem extends AutoCloseable {
  /** The maximum length of a record, in bytes. */
  int RECORD_BYTES_MAX = 1 << 16;

  /** The maximum length of a name, in characters. */
  int NAME_CHARS_MAX = 200;

  /**
   * A record that was read from the storage, with its version.
   *
   * @param bytes the complete record
   * @param version a token that differs from the version of any other content under the same name
   */
  @SuppressWarnings("ArrayRecordComponent") // raw bytes, compared by version
  record Named(byte[] bytes, String version) {}

  /**
   * Validates the name and the length of a record, as a helper for implementations of {@link
   * #write}.
   *
   * @throws IllegalArgumentException if the name or the length is invalid; the message contains the
   *     invalid value
   */
  static void requireWritable(String name, byte[] bytes) {
    if (name.length() > NAME_CHARS_MAX || !name.matches("[a-z0-9-]+/[a-z0-9-]+")) {
      throw new IllegalArgumentException(
          String.format(
              "a name must be two words separated by a slash, with up to %s lower-case"
                  + " letters, digits and hyphens in total, got '%s'",
              NAME_CHARS_MAX, name));
    }
    if (bytes.length > RECORD_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a record has up to " + RECORD_BYTES_MAX + " bytes, got " + bytes.length);
    }
  }

  /**
   * Returns the names in a folder, mapped to the versions of their records. Returns an empty map if
   * the folder does not exist.
   */
  SortedMap<String, String> list(String folder);

  /**
   * Lists several folders at once, if that is cheaper than a call of {@link #list} for each folder.
   * A device calls this method at each poll. The default implementation lists no folder.
   *
   * @return the result of {@link #list} for each folder that this method has listed, including the
   *     empty folders; the caller lists the other folders one by one
   */
  default Map<String, SortedMap<String, String>> listTogether(Set<String> folders) {
    return Map.of();
  }

  /**
   * Returns the devices whose records may be missing from the last listing of a folder, or from the
   * reads since that listing. Only a storage in which each device publishes its own records has
   * such devices. The method does not access the storage.
   *
   * @return the reason with its remedy, by the name under which users know the device
   */
  default Map<String, String> unreachableWriters(String folder) {
    return Map.of();
  }

  /** Returns the record with the given name, or an empty optional if there is none. */
  Optional<Named> read(String name);

  /**
   * Writes a record if its current version is the expected version, as far as the storage can
   * detect concurrent writes.
   *
   * @param bytes up to {@link #RECORD_BYTES_MAX} bytes
   * @param last the version to replace, or an empty optional if no record is expected to exist
   * @return the new version, or an empty optional if the current version differs and nothing was
   *     written
   * @throws IllegalArgumentException if the record is too long or the name is invalid
   */
  Optional<String> write(String name, byte[] bytes, Optional<String> last);

  /** Deletes a record, if there is one. */
  void delete(String name);

  /**
   * Registers a callback for possible changes of records, so that the caller does not have to poll.
   *
   * @param changed the callback, which is called from any thread, one or more times per change,
   *     until the returned registration is closed
   * @return the registration, or an empty optional if the storage cannot detect all changes
   */
  default Optional<AutoCloseable> watch(Runnable changed) {
    return Optional.empty();
  }

  @Override
  void close();
}
