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

/** Tests {@link PageKeys} against the key store contract, and with truncated and corrupt files. */
class PageKeysTest extends KeyStoreTck {
  @TempDir private Path folder;

  /**
   * Opens the key store. The method is synchronized, because a browser lets only one worker open a
   * file.
   */
  @Override
  protected synchronized KeyStore open(Path place) {
    try {
      FileChannel file = FileChannel.open(place, CREATE, READ, WRITE);
      return PageKeys.open(new ChannelFile(file), Entropy.system());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void keyThatWasCutOffWhileItWasWritten_costsNoOther() throws IOException {
    Path place = folder.resolve("keys");
    KeyStore keys = open(place);
    PublicKey author = keys.authorKey().publicKey();
    keys.renewAuthorKey();
    byte[] whole = Files.readAllBytes(place);
    Files.write(place, Arrays.copyOf(whole, whole.length - 1));
    assertThat(open(place).authorKey().publicKey()).isEqualTo(author);
    assertThat(open(place).peerKey().publicKey()).isEqualTo(keys.peerKey().publicKey());
  }

  @Test
  void damagedKey_isNotReplacedWithoutAWord() throws IOException {
    Path place = folder.resolve("keys");
    open(place);
    byte[] damaged = Files.readAllBytes(place);
    damaged[0] ^= 1;
    Files.write(place, damaged);
    assertThatThrownBy(() -> open(place)).isInstanceOf(CorruptDataException.class);
  }
}
