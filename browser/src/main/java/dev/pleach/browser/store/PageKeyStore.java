package dev.pleach.browser.store;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.StoreKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Stores the keys of a web page in a file. The file contains the seed of the peer key, followed by
 * the seeds of all author keys. The last author key is the current one. Each seed has 32 bytes, is
 * encrypted if the store is encrypted, is followed by its CRC-32, and is written once.
 */
public final class PageKeyStore implements KeyStore {
  private static final int SEED_BYTES = 32;
  private static final int CHECKSUM_BYTES = 4;

  private final DiskFile file;
  private final Entropy entropy;
  private final FileCipher cipher;
  private final int recordBytes;
  private final List<SigningKey> keys = new ArrayList<>();

  private PageKeyStore(DiskFile file, Entropy entropy, FileCipher cipher) {
    this.file = file;
    this.entropy = entropy;
    this.cipher = cipher;
    recordBytes = SEED_BYTES + cipher.overheadBytes() + CHECKSUM_BYTES;
  }

  /**
   * Opens the keys in a file, and generates them if the file has none.
   *
   * @throws CorruptDataException if the keys are corrupt
   */
  public static PageKeyStore open(DiskFile file, Entropy entropy) {
    return open(file, entropy, Optional.empty());
  }

  /**
   * Opens or generates the keys, which are encrypted if a store key is given. Open the {@link
   * PageStore} first, because only the store validates the store key.
   *
   * @throws CorruptDataException if the keys are corrupt
   */
  public static PageKeyStore open(DiskFile file, Entropy entropy, Optional<StoreKey> storeKey) {
    PageKeyStore keys = new PageKeyStore(file, entropy, new FileCipher(storeKey));
    keys.read();
    while (keys.keys.size() < 2) {
      keys.add();
    }
    return keys;
  }

  /**
   * Reads the keys, and ignores an incomplete last record. The key of such a record was never used,
   * because a key is returned only after it is durable.
   */
  private void read() {
    long records = file.size() / recordBytes;
    byte[] record = new byte[recordBytes];
    for (int i = 0; i < records; i++) {
      file.read(record, 0, recordBytes, (long) i * recordBytes);
      byte[] seed = Arrays.copyOf(record, recordBytes - CHECKSUM_BYTES);
      if (Arrays.equals(record, recordOf(seed))) {
        keys.add(SigningKey.ofSeed(cipher.decrypt("key " + i, seed)));
      } else if (i < records - 1) {
        throw new CorruptDataException(
            "the keys of this page are corrupt: clear the site's data, and join again");
      }
    }
  }

  private static byte[] recordOf(byte[] seed) {
    CRC32 check = new CRC32();
    check.update(seed, 0, seed.length);
    byte[] record = Arrays.copyOf(seed, seed.length + CHECKSUM_BYTES);
    for (int i = 0; i < CHECKSUM_BYTES; i++) {
      record[seed.length + i] = (byte) (check.getValue() >>> 8 * i);
    }
    return record;
  }

  private SigningKey add() {
    byte[] seed = new byte[SEED_BYTES];
    entropy.fill(seed);
    byte[] record = recordOf(cipher.encrypt("key " + keys.size(), seed));
    file.write(record, 0, recordBytes, (long) keys.size() * recordBytes);
    file.flush();
    SigningKey key = SigningKey.ofSeed(seed);
    keys.add(key);
    return key;
  }

  @Override
  public synchronized SigningKey peerKey() {
    return keys.get(0);
  }

  @Override
  public synchronized SigningKey authorKey() {
    return keys.get(keys.size() - 1);
  }

  @Override
  public synchronized SigningKey renewAuthorKey() {
    return add();
  }
}
