package dev.pleach.port;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Encrypts and decrypts the backups of a device whose data has a password. Thread-safe. */
public interface BackupCipher {
  /** The first bytes of each encrypted archive, in ASCII. No unencrypted archive begins so. */
  String HEADER = "pleach-backup-1\n";

  /**
   * Returns a stream that encrypts one archive. Closing the result completes the archive, and
   * flushes {@code out} without closing it.
   */
  OutputStream encrypt(OutputStream out) throws IOException;

  /**
   * Returns a stream that decrypts a sequence of archives. Its reads return only authenticated
   * bytes, and throw {@link WrongPasswordException} or {@link CorruptBackupException}.
   */
  InputStream decrypt(InputStream in);

  /** Thrown if an encrypted backup is cut short or modified. */
  final class CorruptBackupException extends IOException {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message describes the damage. */
    public CorruptBackupException(String message) {
      super(message);
    }
  }
}
