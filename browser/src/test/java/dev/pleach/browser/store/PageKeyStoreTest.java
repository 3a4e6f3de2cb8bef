package dev.pleach.browser.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.dag.PublicKey;
import dev.pleach.port.CorruptDataException;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.testkit.tck.KeyStoreTck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@link PageKeyStore} against the key store contract, and with truncated and corrupt files.
 */
class PageKeyStoreTest extends KeyStoreTck {
  @TempDir private Path folder;

  /**
   * Opens the key store. The method is synchronized, because a browser lets only one worker open a
   * file.
   */
  @Override
  protected synchronized KeyStore open(Path path) {
    try {
      FileChannel file = FileChannel.open(path, CREATE, READ, WRITE);
      return PageKeyStore.open(new ChannelFile(file), Entropy.system());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void open_lastKeyTruncated_preservesOtherKeys() throws IOException {
    Path path = folder.resolve("keys");
    KeyStore keys = open(path);
    PublicKey author = keys.authorKey().publicKey();
    keys.renewAuthorKey();
    byte[] complete = Files.readAllBytes(path);
    Files.write(path, Arrays.copyOf(complete, complete.length - 1));
    assertThat(open(path).authorKey().publicKey()).isEqualTo(author);
    assertThat(open(path).peerKey().publicKey()).isEqualTo(keys.peerKey().publicKey());
  }

  @Test
  void open_corruptKey_throws() throws IOException {
    Path path = folder.resolve("keys");
    open(path);
    byte[] corrupt = Files.readAllBytes(path);
    corrupt[0] ^= 1;
    Files.write(path, corrupt);
    assertThatThrownBy(() -> open(path)).isInstanceOf(CorruptDataException.class);
  }
}
