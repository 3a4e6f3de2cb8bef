package dev.pleach.adapter.file;

import dev.pleach.dag.Digest;
import dev.pleach.dag.SealingKey;
import dev.pleach.port.BackupCipher;
import dev.pleach.port.Entropy;
import dev.pleach.port.WrongPasswordException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Paths;
import java.util.Arrays;

/**
 * Implements the format in docs/spec/archives.md, section "Encryption". The archives of one
 * instance share a random key, which is independent of the key of the store. Thread-safe.
 */
final class PasswordBackupCipher implements BackupCipher {
  private static final byte[] HEADER_BYTES = HEADER.getBytes(StandardCharsets.US_ASCII);
  private static final int SALT_BYTES = 16;

  /** The length of each segment of plaintext. Only the last segment is shorter. */
  private static final int SEGMENT_BYTES = 1 << 16;

  private final PasswordKeyEncoding password;
  private final byte[] backupKey = new byte[KeyEncoding.SEED_BYTES];

  /** Empty until the first archive, because the encryption with the password is slow. */
  private byte[] encryptedBackupKey = {};

  PasswordBackupCipher(byte[] password) {
    this.password = new PasswordKeyEncoding(Paths.get(""), password.clone(), Entropy.system());
    Entropy.system().fill(backupKey);
  }

  @Override
  public OutputStream encrypt(OutputStream out) throws IOException {
    byte[] salt = new byte[SALT_BYTES];
    Entropy.system().fill(salt);
    out.write(HEADER_BYTES);
    out.write(encryptedBackupKey());
    out.write(salt);
    return new EncryptingStream(new DataOutputStream(out), archiveKey(backupKey, salt));
  }

  private synchronized byte[] encryptedBackupKey() {
    if (encryptedBackupKey.length == 0) {
      encryptedBackupKey = password.encode(KeyRole.STORE, backupKey);
    }
    return encryptedBackupKey;
  }

  @Override
  public InputStream decrypt(InputStream in) {
    return new DecryptingStream(new DataInputStream(in), password);
  }

  private static SealingKey archiveKey(byte[] backupKey, byte[] salt) {
    return SealingKey.of(Digest.hmacSha256(backupKey, HEADER_BYTES, salt).bytes());
  }

  private static byte[] nonce(long segment) {
    return ByteBuffer.allocate(SealingKey.NONCE_BYTES).putInt(0).putLong(segment).array();
  }

  private static final class EncryptingStream extends OutputStream {
    private final DataOutputStream out;
    private final SealingKey key;
    private final byte[] segment = new byte[SEGMENT_BYTES];
    private int length;
    private long number;

    EncryptingStream(DataOutputStream out, SealingKey key) {
      this.out = out;
      this.key = key;
    }

    @Override
    public void write(int octet) throws IOException {
      write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      for (int done = 0; done < count; ) {
        int copied = Math.min(count - done, SEGMENT_BYTES - length);
        System.arraycopy(bytes, offset + done, segment, length, copied);
        done += copied;
        length += copied;
        if (length == SEGMENT_BYTES) {
          writeSegment();
        }
      }
    }

    private void writeSegment() throws IOException {
      out.writeInt(length);
      out.write(key.seal(nonce(number++), Arrays.copyOf(segment, length)));
      length = 0;
    }

    @Override
    public void close() throws IOException {
      writeSegment();
      out.flush();
    }
  }

  private static final class DecryptingStream extends InputStream {
    private final DataInputStream in;
    private final PasswordKeyEncoding password;

    /** The archives of a backup have the same key, whose decryption is slow. */
    private byte[] encryptedBackupKey = {};

    private byte[] backupKey = {};
    private byte[] salt = {};
    private ByteBuffer segment = ByteBuffer.allocate(0);
    private long number;

    DecryptingStream(DataInputStream in, PasswordKeyEncoding password) {
      this.in = in;
      this.password = password;
    }

    @Override
    public int read() throws IOException {
      return fill() ? segment.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int count) throws IOException {
      if (count > 0 && !fill()) {
        return -1;
      }
      int copied = Math.min(count, segment.remaining());
      segment.get(bytes, offset, copied);
      return copied;
    }

    /** Returns false at the end of the last archive. */
    private boolean fill() throws IOException {
      try {
        while (!segment.hasRemaining()) {
          if (segment.capacity() < SEGMENT_BYTES && !beginArchive()) {
            return false;
          }
          readSegment();
        }
        return true;
      } catch (EOFException _) {
        throw new CorruptBackupException("the encrypted archive is cut short");
      }
    }

    private boolean beginArchive() throws IOException {
      int first = in.read();
      if (first < 0) {
        return false;
      }
      byte[] rest = Arrays.copyOfRange(HEADER_BYTES, 1, HEADER_BYTES.length);
      if (first != HEADER_BYTES[0] || !Arrays.equals(readBytes(rest.length), rest)) {
        throw new CorruptBackupException("an encrypted archive lacks its header");
      }
      byte[] encrypted = readBytes(password.encodedLength());
      salt = readBytes(SALT_BYTES);
      number = 0;
      if (!Arrays.equals(encrypted, encryptedBackupKey)) {
        backupKey =
            password
                .tryDecode(KeyRole.STORE, encrypted)
                .orElseThrow(
                    () ->
                        new WrongPasswordException(
                            "this is not the password of the backup; give the password that its"
                                + " folder had when the backup was written"));
        encryptedBackupKey = encrypted;
      }
      return true;
    }

    private void readSegment() throws IOException {
      int length = in.readInt();
      if (length < 0 || length > SEGMENT_BYTES) {
        throw corruptSegment();
      }
      byte[] ciphertext = readBytes(length + SealingKey.TAG_BYTES);
      segment =
          ByteBuffer.wrap(
              archiveKey(backupKey, salt)
                  .open(nonce(number), ciphertext)
                  .orElseThrow(this::corruptSegment));
      number++;
    }

    private CorruptBackupException corruptSegment() {
      return new CorruptBackupException(
          "segment " + (number + 1) + " of the encrypted archive is corrupt");
    }

    private byte[] readBytes(int count) throws IOException {
      byte[] bytes = new byte[count];
      in.readFully(bytes);
      return bytes;
    }

    @Override
    public void close() throws IOException {
      in.close();
    }
  }
}
