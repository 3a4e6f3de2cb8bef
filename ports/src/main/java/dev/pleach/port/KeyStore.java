package dev.pleach.port;

import dev.pleach.dag.SigningKey;
import java.util.Optional;

/**
 * Stores the peer key and the author key of a device. The keys are generated on first use, and
 * later calls return the same keys. Thread-safe.
 */
public interface KeyStore {
  /**
   * Returns the peer key, which identifies this device on the network.
   *
   * @throws StoreException if the key cannot be read or generated
   */
  SigningKey peerKey();

  /**
   * Returns the author key, which signs blocks.
   *
   * @throws StoreException if the key cannot be read or generated
   */
  SigningKey authorKey();

  /**
   * Generates a new author key, stores it durably and returns it. Later calls of {@link #authorKey}
   * return the new key. The engine calls this method when it finds blocks that were signed with the
   * current key but that this device does not have. That means that the device was restored from a
   * backup, or that another device has a copy of the key. The engine also calls this method before
   * the device joins a private database again.
   *
   * <p>The default implementation keeps and returns the current key. The device then forks its
   * author chains, which costs time but loses no data. After the removal of its member, the device
   * can join again only if an admin has also removed the device.
   *
   * @throws StoreException if the key cannot be generated, in which case the current key remains in
   *     use
   */
  default SigningKey renewAuthorKey() {
    return authorKey();
  }

  /**
   * Returns the cipher for backups if the keys have a password. A backup grants the rights of its
   * device, so it needs the same protection as the keys. The default implementation returns empty.
   */
  default Optional<BackupCipher> backupCipher() {
    return Optional.empty();
  }
}
