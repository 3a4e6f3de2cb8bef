package dev.pleach.adapter.file;

import dev.pleach.port.KeyStore;
import dev.pleach.port.StoreKey;
import dev.pleach.testkit.tck.KeyStoreTck;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/**
 * Tests an encrypted {@link FileKeyStore} against the key store contract. The test uses a fixed
 * store key, because deriving a key from a password is slow and the suite opens the key store
 * often.
 */
@Tag("long")
class EncryptedKeyStoreContractTest extends KeyStoreTck {
  @Override
  protected KeyStore open(Path place) {
    return FileKeyStore.encryptedIn(place, StoreKey.of(new byte[32]));
  }
}
