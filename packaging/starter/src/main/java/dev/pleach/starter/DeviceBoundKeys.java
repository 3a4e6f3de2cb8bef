package dev.pleach.starter;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.BackupCipher;
import dev.pleach.port.KeyStore;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

/**
 * The keys of a folder whose password is a random key. Applications keep such a key on the device,
 * so nobody could read a backup with that password after the loss of the device. Thread-safe.
 */
record DeviceBoundKeys(KeyStore keys) implements KeyStore {
  @Override
  public SigningKey peerKey() {
    return keys.peerKey();
  }

  @Override
  public SigningKey authorKey() {
    return keys.authorKey();
  }

  @Override
  public SigningKey renewAuthorKey() {
    return keys.renewAuthorKey();
  }

  @Override
  public Optional<BackupCipher> backupCipher() {
    return keys.backupCipher().map(DecryptingCipher::new);
  }

  private record DecryptingCipher(BackupCipher cipher) implements BackupCipher {
    @Override
    public OutputStream encrypt(OutputStream out) {
      throw new IllegalStateException(
          "the folder's password is not text, and may be lost with this device: give the backup a"
              + " password that the user keeps, with BackupOptions.withPassword");
    }

    @Override
    public InputStream decrypt(InputStream in) {
      return cipher.decrypt(in);
    }
  }
}
