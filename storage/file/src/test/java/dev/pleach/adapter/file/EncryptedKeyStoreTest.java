package dev.pleach.adapter.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.SigningKey;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.StoreException;
import dev.pleach.port.StoreKey;
import dev.pleach.port.WrongPasswordException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a {@link FileKeyStore} that is encrypted with a password. */
@Tag("long")
@Tag("extended")
class EncryptedKeyStoreTest {
  private static final byte[] PASSWORD = "water the hedge".getBytes(StandardCharsets.UTF_8);
  private static final byte[] OTHER = "cut the hedge".getBytes(StandardCharsets.UTF_8);

  @TempDir private Path directory;

  @Test
  void reopen_samePassword_returnsSameKeysAndNoFileContainsThem() throws IOException {
    FileKeyStore keys = FileKeyStore.in(directory, PASSWORD);
    SigningKey author = keys.authorKey();
    SigningKey peer = keys.peerKey();
    FileKeyStore reopened = FileKeyStore.in(directory, PASSWORD);
    assertThat(reopened.storeKey()).isEqualTo(keys.storeKey());
    assertThat(reopened.authorKey().seed()).isEqualTo(author.seed());
    assertThat(reopened.peerKey().seed()).isEqualTo(peer.seed());
    assertNotInAnyFile(keys.storeKey().bytes());
    assertNotInAnyFile(author.seed());
    assertNotInAnyFile(peer.seed());
  }

  @Test
  void plainKeys_requestedWithPassword_areEncryptedAndUnchanged() throws IOException {
    FileKeyStore plain = FileKeyStore.in(directory);
    SigningKey author = plain.authorKey();
    SigningKey peer = plain.peerKey();
    FileKeyStore encrypted = FileKeyStore.in(directory, PASSWORD);
    assertThat(encrypted.authorKey().seed()).isEqualTo(author.seed());
    assertThat(encrypted.peerKey().seed()).isEqualTo(peer.seed());
    assertNotInAnyFile(author.seed());
    assertNotInAnyFile(peer.seed());
    assertThat(FileKeyStore.in(directory, PASSWORD).authorKey().seed()).isEqualTo(author.seed());
  }

  @Test
  void open_wrongOrMissingPassword_throwsAndChangesNothing() throws IOException {
    assertThat(FileKeyStore.isEncrypted(directory)).isFalse();
    FileKeyStore.in(directory, PASSWORD).authorKey();
    assertThat(FileKeyStore.isEncrypted(directory)).isTrue();
    Map<String, String> before = files();
    assertThatThrownBy(() -> FileKeyStore.in(directory, OTHER))
        .isInstanceOf(WrongPasswordException.class)
        .hasMessageContaining(directory.toString());
    assertThatThrownBy(() -> FileKeyStore.in(directory).authorKey())
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("is encrypted");
    assertThat(files()).isEqualTo(before);
  }

  @Test
  void changePassword_keepsKeysAndInvalidatesOldPassword() {
    FileKeyStore keys = FileKeyStore.in(directory, PASSWORD);
    SigningKey author = keys.authorKey();
    keys.changePassword(OTHER);
    for (int i = 0; i < 2; i++) {
      FileKeyStore reopened = FileKeyStore.in(directory, OTHER);
      assertThat(reopened.storeKey()).isEqualTo(keys.storeKey());
      assertThat(reopened.authorKey().seed()).isEqualTo(author.seed());
    }
    assertThatThrownBy(() -> FileKeyStore.in(directory, PASSWORD))
        .isInstanceOf(WrongPasswordException.class);
  }

  /** A replacement key would leave all data permanently unreadable. */
  @Test
  void open_corruptStoreKey_throwsAndKeepsTheFile() throws IOException {
    StoreKey key = FileKeyStore.in(directory, PASSWORD).storeKey();
    Path file = directory.resolve("keys").resolve("store.key");
    byte[] intact = Files.readAllBytes(file);
    for (int at = 0; at < intact.length; at += 7) {
      byte[] corrupt = intact.clone();
      corrupt[at] ^= 1;
      Files.write(file, corrupt);
      assertThatThrownBy(() -> FileKeyStore.in(directory, PASSWORD))
          .isInstanceOf(CorruptDataException.class)
          .hasMessageContaining(file.toString());
      assertThat(Files.readAllBytes(file)).isEqualTo(corrupt);
    }
    Files.write(file, intact);
    assertThat(FileKeyStore.in(directory, PASSWORD).storeKey()).isEqualTo(key);
  }

  @Test
  @Tag("long")
  void open_concurrentFirstCalls_createOneKey() {
    List<StoreKey> keys =
        Stream.generate(() -> PASSWORD)
            .limit(4)
            .map(password -> CompletableFuture.supplyAsync(() -> open(password)))
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .toList();
    assertThat(keys).containsOnly(open(PASSWORD));
  }

  private StoreKey open(byte[] password) {
    return FileKeyStore.in(directory, password).storeKey();
  }

  private Map<String, String> files() throws IOException {
    Map<String, String> contents = new TreeMap<>();
    try (Stream<Path> found = Files.walk(directory)) {
      for (Path file : found.filter(Files::isRegularFile).toList()) {
        contents.put(file.toString(), Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return contents;
  }

  private void assertNotInAnyFile(byte[] secret) throws IOException {
    assertThat(files().values())
        .isNotEmpty()
        .noneMatch(text -> text.contains(HexFormat.of().formatHex(secret)))
        .noneMatch(text -> text.contains(new String(secret, StandardCharsets.ISO_8859_1)));
  }
}
