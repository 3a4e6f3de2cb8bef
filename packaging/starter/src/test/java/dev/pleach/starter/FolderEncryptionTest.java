package dev.pleach.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Index;
import dev.pleach.docdb.Pleach;
import dev.pleach.port.StoreInUseException;
import dev.pleach.port.WrongPasswordException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests folders that are opened with a password. */
@Tag("integration")
@Tag("long")
class FolderEncryptionTest {
  private static final byte[] PASSWORD = {1};
  private static final byte[] OTHER_PASSWORD = {2};

  @TempDir private Path folder;

  private static Collection notes(Pleach pleach) {
    return pleach.publicDatabase("secret-database").createCollection("secret-collection");
  }

  private static void write(Pleach pleach) {
    notes(pleach).createIndex(Index.ascending("secret-field"));
    notes(pleach).insertOne(Document.of("_id", "secret-id", "secret-field", "secret-value"));
    notes(pleach).insertOne(Document.of("text", "secret-text".repeat(1_000)));
  }

  private void assertReadable(byte[] password) {
    try (Pleach pleach = Pleach.open(folder, password, options -> options.offline())) {
      assertThat(notes(pleach).countDocuments(Filter.eq("secret-field", "secret-value"))).isOne();
    }
  }

  /** Returns true if a file contains user data or an unencrypted private key. */
  private boolean hasPlaintext() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        if (text.contains("secret-") || text.contains("ed25519")) {
          return true;
        }
      }
    }
    return false;
  }

  @Test
  void encrypt_mistypedPath_isRefused() {
    assertThatThrownBy(() -> FolderEncryption.encrypt(folder.resolve("typo"), PASSWORD))
        .hasMessageContaining("check the path");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void open_newFolderWithPassword_isReadableOnlyWithPasswordAndKeyFile() throws IOException {
    try (Pleach pleach = Pleach.open(folder, PASSWORD)) {
      write(pleach);
      assertThat(hasPlaintext()).isFalse();
    }
    assertThatThrownBy(() -> Pleach.open(folder)).hasMessageContainingAll("encrypted", "password");
    assertThatThrownBy(() -> Pleach.open(folder, OTHER_PASSWORD))
        .isInstanceOf(WrongPasswordException.class);

    Path keyFile = folder.resolve("keys/store.key");
    Path moved = Files.move(keyFile, folder.resolve("moved"));
    assertThatThrownBy(() -> Pleach.open(folder, PASSWORD)).hasMessageContaining("keys/store.key");
    assertThat(keyFile).doesNotExist();
    Files.move(moved, keyFile);

    FolderEncryption.changePassword(folder, PASSWORD, OTHER_PASSWORD);
    assertReadable(OTHER_PASSWORD);
  }

  @Test
  void plainFolder_isEncryptedOnlyOnRequest() throws IOException {
    try (Pleach pleach = Pleach.open(folder)) {
      write(pleach);
      assertThatThrownBy(() -> FolderEncryption.encrypt(folder, PASSWORD))
          .isInstanceOf(StoreInUseException.class);
    }
    assertThatThrownBy(() -> Pleach.open(folder, PASSWORD))
        .hasMessageContaining("FolderEncryption.encrypt");
    Pleach.open(folder).close();
    assertThat(hasPlaintext()).isTrue();

    FolderEncryption.encrypt(folder, PASSWORD);
    assertThat(hasPlaintext()).isFalse();
    assertReadable(PASSWORD);
  }

  @Test
  void open_emptyPassword_throwsAndCreatesNothing() {
    assertThatThrownBy(() -> Pleach.open(folder, new byte[0])).hasMessageContaining("is empty");
    assertThat(folder).isEmptyDirectory();
  }
}
