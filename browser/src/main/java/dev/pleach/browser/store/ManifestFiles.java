package dev.pleach.browser.store;

import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.port.WrongPasswordException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Writes manifests alternately to two files, so that one file is always intact.
 *
 * <table> <caption>The layout of a file</caption>
 * <tr><th>bytes</th><th>content</th></tr>
 * <tr><td>8</td><td>{@code pleachst}, ASCII</td></tr>
 * <tr><td>4</td><td>version of the format: 1, or 2 if the store is encrypted</td></tr>
 * <tr><td>4</td><td>length of the manifest</td></tr>
 * <tr><td>4</td><td>CRC-32 of the manifest</td></tr>
 * <tr><td></td><td>the manifest, then zeros</td></tr>
 * </table>
 */
final class ManifestFiles {
  private static final int PLAIN_VERSION = 1;
  private static final int ENCRYPTED_VERSION = 2;

  /** The latest version that this class can read. */
  static final int VERSION = ENCRYPTED_VERSION;

  private static final String LOCATION = "manifest";
  private static final byte[] MAGIC = "pleachst".getBytes(StandardCharsets.US_ASCII);

  /**
   * The files grow in steps of this size. They therefore grow so rarely that a full disk hardly
   * ever affects them.
   */
  private static final int PAGE_BYTES = 4096;

  private static final int HEADER_BYTES = MAGIC.length + 3 * Integer.BYTES;

  private final List<DiskFile> files;
  private final FileCipher cipher;
  private int current;
  private boolean isWriteInDoubt;

  ManifestFiles(DiskFile one, DiskFile other, FileCipher cipher) {
    this.cipher = cipher;
    files = List.of(one, other);
  }

  /**
   * Returns the current manifest, or empty if neither file contains one.
   *
   * @throws StoreException if a later version wrote a manifest
   * @throws WrongPasswordException if the store was not created with the key of the cipher
   */
  Optional<Manifest> read() {
    Optional<Manifest> one = read(files.get(0));
    Optional<Manifest> other = read(files.get(1));
    boolean isOther =
        other.isPresent() && one.filter(m -> m.number() > other.get().number()).isEmpty();
    current = isOther ? 1 : 0;
    return isOther ? other : one;
  }

  private Optional<Manifest> read(DiskFile file) {
    byte[] bytes = new byte[(int) file.size()];
    int bytesRead = file.read(bytes, 0, bytes.length, 0);
    if (bytesRead < HEADER_BYTES
        || !Arrays.equals(bytes, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(bytes, MAGIC.length, bytesRead - MAGIC.length);
    int version = in.getInt();
    if (version > VERSION) {
      throw new StoreException(
          ("the data of this page was written by a later version (format %d, this version"
                  + " supports %d): reload the page to get that version")
              .formatted(version, VERSION));
    }
    int length = in.getInt();
    int checksum = in.getInt();
    return length > 0
            && length <= in.remaining()
            && EntryBuffer.checksum(bytes, HEADER_BYTES, HEADER_BYTES + length) == checksum
        ? Optional.of(
            decode(version, Arrays.copyOfRange(bytes, HEADER_BYTES, HEADER_BYTES + length)))
        : Optional.empty();
  }

  /**
   * Decodes a manifest whose checksum is valid. A failed decryption therefore means a wrong key.
   */
  private Manifest decode(int version, byte[] stored) {
    if (cipher.isEnabled() != (version == ENCRYPTED_VERSION)) {
      throw new WrongPasswordException(
          cipher.isEnabled() ? "the data is not encrypted" : "the data is encrypted");
    }
    try {
      return Manifest.of(ByteBuffer.wrap(cipher.decrypt(LOCATION, stored)));
    } catch (CorruptDataException _) {
      throw new WrongPasswordException("the data is encrypted with another key");
    }
  }

  /** Writes a manifest, and returns when it is durable. The manifest is then the current one. */
  void write(Manifest manifest) {
    discardFailedWrite();
    byte[] content = cipher.encrypt(LOCATION, manifest.bytes());
    int length = (HEADER_BYTES + content.length) / PAGE_BYTES * PAGE_BYTES + PAGE_BYTES;
    ByteBuffer bytes = ByteBuffer.allocate(length);
    bytes.put(MAGIC).putInt(cipher.isEnabled() ? ENCRYPTED_VERSION : PLAIN_VERSION);
    bytes.putInt(content.length);
    bytes.putInt(EntryBuffer.checksum(content, 0, content.length)).put(content);
    DiskFile file = files.get(1 - current);
    isWriteInDoubt = true;
    file.write(bytes.array(), 0, length, 0);
    if (file.size() > length) {
      file.truncate(length); // removes the keys that a longer manifest left there
    }
    file.flush();
    isWriteInDoubt = false;
    current = 1 - current;
  }

  /**
   * Deletes the manifest that a failed write may have left, because all further writes belong to
   * the previous manifest.
   */
  void discardFailedWrite() {
    if (isWriteInDoubt) {
      DiskFile file = files.get(1 - current);
      file.truncate(0);
      file.flush();
      isWriteInDoubt = false;
    }
  }

  void close() {
    files.forEach(DiskFile::close);
  }
}
