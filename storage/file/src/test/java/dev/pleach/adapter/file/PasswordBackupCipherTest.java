package dev.pleach.adapter.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.port.BackupCipher;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class PasswordBackupCipherTest {
  private static final int SEGMENT_BYTES = 65_536;

  @Test
  void decrypt_archivesAroundTheSegmentLength_returnsTheirBytesOrRejectsDamage(@TempDir Path folder)
      throws IOException {
    BackupCipher cipher = FileKeyStore.in(folder, new byte[] {1}).backupCipher().orElseThrow();
    ByteArrayOutputStream plain = new ByteArrayOutputStream();
    ByteArrayOutputStream encrypted = new ByteArrayOutputStream();
    for (int length : List.of(1, 0, SEGMENT_BYTES - 1, SEGMENT_BYTES + 1, 2 * SEGMENT_BYTES)) {
      byte[] archive = new byte[length];
      new Random(length).nextBytes(archive);
      plain.write(archive);
      try (OutputStream out = cipher.encrypt(encrypted)) {
        out.write(archive);
      }
    }
    byte[] intact = encrypted.toByteArray();
    byte[] withoutLastSegment = Arrays.copyOf(intact, intact.length - 20);
    byte[] modified = intact.clone();
    modified[intact.length / 2] ^= 1;

    assertThat(cipher.decrypt(new ByteArrayInputStream(intact)).readAllBytes())
        .isEqualTo(plain.toByteArray());
    for (byte[] damaged : List.of(withoutLastSegment, modified)) {
      assertThatThrownBy(() -> cipher.decrypt(new ByteArrayInputStream(damaged)).readAllBytes())
          .isInstanceOf(BackupCipher.CorruptBackupException.class);
    }
  }
}
