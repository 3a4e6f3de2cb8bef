package dev.pleach.docdb.internal.backup;

import dev.pleach.docdb.WholeFile;
import dev.pleach.port.BackupCipher;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Applies the cipher of a device to the streams of its backups. */
public final class BackupEncryption {
  private BackupEncryption() {}

  /** Writes one archive, which is encrypted if there is a cipher. */
  static <T> T write(Optional<BackupCipher> cipher, OutputStream out, WholeFile.Content<T> archive)
      throws IOException {
    if (cipher.isEmpty()) {
      return archive.writeTo(out);
    }
    OutputStream encrypted = cipher.get().encrypt(out);
    T result = archive.writeTo(encrypted);
    encrypted.close(); // A failed archive must stay without its end.
    return result;
  }

  /** Returns the plain archives of a stream, and calls the function only for encrypted archives. */
  public static InputStream decryptIfEncrypted(
      InputStream source, UnaryOperator<InputStream> decrypt) throws IOException {
    InputStream in = new BufferedInputStream(source);
    in.mark(BackupCipher.HEADER.length());
    int matched = 0;
    while (matched < BackupCipher.HEADER.length()
        && in.read() == BackupCipher.HEADER.charAt(matched)) {
      matched++;
    }
    in.reset();
    return matched == BackupCipher.HEADER.length() ? decrypt.apply(in) : in;
  }
}
