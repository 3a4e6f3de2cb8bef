package dev.pleach.starter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.BackupOptions;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.InvalidArchiveException;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.RestoreResult;
import dev.pleach.port.WrongPasswordException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the backup of a folder with a password needs that password. */
@Tag("integration")
class EncryptedBackupTest {
  private static final byte[] PASSWORD = "a long password".getBytes(UTF_8);
  private static final Document DAY = Document.of("_id", "monday", "text", "a secret");

  @TempDir Path root;

  private Pleach openEncrypted(String folder) {
    return Pleach.open(root.resolve(folder), PASSWORD, PleachOptions.Builder::offline);
  }

  private Pleach openPlain() {
    return Pleach.open(root.resolve("plain"), PleachOptions.Builder::offline);
  }

  private static void assertHasTheDay(RestoreResult result) {
    assertThat(result.databases())
        .isNotEmpty()
        .allMatch(one -> one.collection("days").find().toList().contains(DAY));
  }

  @Test
  void restore_backupOfOneDatabase_needsThePasswordAndAnIntactFile() throws IOException {
    Path file = root.resolve("diary.car");
    try (Pleach pleach = openEncrypted("phone")) {
      Database diary = pleach.publicDatabase("diary");
      diary.createCollection("days").insertOne(DAY);
      diary.backup(file);
    }
    byte[] bytes = Files.readAllBytes(file);
    assertThat(new String(bytes, ISO_8859_1)).doesNotContain("a secret", "diary");

    try (Pleach pleach = openPlain()) {
      assertThatThrownBy(() -> pleach.restore(file))
          .isInstanceOf(InvalidArchiveException.class)
          .hasMessageContaining("restore(file, password)");
      assertThatThrownBy(() -> pleach.restore(file, new byte[1]))
          .isInstanceOf(WrongPasswordException.class);
      Path cut = Files.write(root.resolve("cut.car"), Arrays.copyOf(bytes, bytes.length - 1));
      assertThatThrownBy(() -> pleach.restore(cut, PASSWORD))
          .isInstanceOf(InvalidArchiveException.class)
          .hasMessageContaining("cut short");
      assertThat(pleach.databases()).isEmpty();

      assertHasTheDay(pleach.restore(file, PASSWORD));
    }
    try (Pleach pleach = openEncrypted("replacement")) {
      assertHasTheDay(pleach.restore(file));
    }
  }

  @Test
  void backup_severalArchivesAfterAChangeOfThePassword_needsTheNewPassword() throws IOException {
    Path folder = Files.createDirectory(root.resolve("backups"));
    byte[] changed = "another password".getBytes(UTF_8);
    try (Pleach pleach = openEncrypted("phone")) {
      pleach.privateDatabase("ann").createCollection("days").insertOne(DAY);
      pleach.privateDatabase("bob").createCollection("days").insertOne(DAY);
      FolderEncryption.changePassword(root.resolve("phone"), PASSWORD, changed);
      BackupOptions options = BackupOptions.defaults().withDatabasesPerArchive(1);
      assertThatThrownBy(() -> pleach.backup(folder, options)).hasMessageContaining("has changed");
      pleach.backup(folder, options.withPassword(changed));
    }

    try (Pleach pleach = openPlain()) {
      assertThatThrownBy(() -> pleach.restore(folder, PASSWORD))
          .isInstanceOf(WrongPasswordException.class);
      assertHasTheDay(pleach.restore(folder, changed));
      assertThat(pleach.databases()).hasSize(2);
    }
  }

  @Test
  void backup_folderWithARandomKey_needsAPasswordThatTheUserKeeps() throws IOException {
    byte[] key = new byte[32];
    new Random(1).nextBytes(key);
    Path file = root.resolve("diary.car");
    try (Pleach pleach = Pleach.open(root.resolve("phone"), key, PleachOptions.Builder::offline)) {
      pleach.privateDatabase("diary").createCollection("days").insertOne(DAY);
      assertThatThrownBy(() -> pleach.backup(file)).hasMessageContaining("withPassword");
      assertThat(file).doesNotExist();
      pleach.backup(file, BackupOptions.defaults().withPassword(PASSWORD));
    }

    try (Pleach pleach = openPlain()) {
      assertHasTheDay(pleach.restore(file, PASSWORD));
    }
  }
}
