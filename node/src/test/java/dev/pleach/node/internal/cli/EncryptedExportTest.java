package dev.pleach.node.internal.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.node.CommandRun;
import dev.pleach.node.internal.runtime.DataDirectory;
import dev.pleach.port.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class EncryptedExportTest {
  @Test
  void export_encryptedDirectoryInUse_writesABackupThatNeedsThePassword(@TempDir Path folder)
      throws IOException {
    String password = Files.writeString(folder.resolve("password"), "a password").toString();
    String archive = folder.resolve("backup.car").toString();
    String copy = folder.resolve("copy").toString();
    DataDirectory data =
        DataDirectory.of(folder.resolve("data")).withPassword("a password".getBytes(UTF_8));
    try (Store store = data.openStore();
        Pleach pleach = Pleach.open(PleachOptions.builder(store, data.keys()).build())) {
      pleach.publicDatabase("diary").createCollection("days").insertOne(Document.of("a", "secret"));
      CommandRun export =
          CommandRun.of(
              "export", "--data", "" + data.path(), "--password-file", password, "-o", archive);
      assertThat(export.exitCode()).as(export.messages()).isZero();
    }
    assertThat(Files.readString(Path.of(archive), ISO_8859_1)).doesNotContain("secret", "diary");

    CommandRun refused = CommandRun.of("import", "--data", copy, "-i", archive);
    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.messages()).contains("--archive-password-file");
    assertThat(Path.of(copy)).doesNotExist();

    CommandRun verified =
        CommandRun.of("verify", "--archive", archive, "--password-file", password);
    assertThat(verified.output()).as(verified.messages()).contains("\"ok\":true", "\"days\":1");
    CommandRun imported =
        CommandRun.of("import", "--data", copy, "-i", archive, "--archive-password-file", password);
    assertThat(imported.output()).as(imported.messages()).contains("\"databases\":1");
    assertThat(DataDirectory.of(Path.of(copy)).isEncrypted()).isTrue();
  }
}
