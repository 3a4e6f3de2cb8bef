package dev.pleach.adapter.file;

import dev.pleach.port.KeyStore;
import dev.pleach.testkit.tck.KeyStoreTck;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Tests {@link FileKeyStore} against the key store contract on a drive without links and
 * permissions, which is how memory cards and USB sticks are sold.
 */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
class ExFatKeyStoreContractTest extends KeyStoreTck {
  @Override
  protected KeyStore open(Path place) {
    return FileKeyStore.in(
        ForwardingFileSystem.on(place, new ExFatProvider()), new SecureRandom()::nextBytes);
  }
}
