package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Entropy;
import dev.pleach.port.KeyStore;
import dev.pleach.port.Store;
import dev.pleach.replica.internal.StoreCheck;
import java.security.Provider;
import java.security.Security;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link PleachOptions.Builder#signatureProvider} with the providers of the JDK. */
class SignatureProviderTest {
  private static final Provider WITH_ED25519 = Security.getProvider("SunEC");

  private final Store store = InMemStore.create();
  private final KeyStore keys = InMemKeyStore.create(Entropy.system());

  private Pleach open(Provider provider) {
    return Pleach.open(PleachOptions.builder(store, keys).signatureProvider(provider).build());
  }

  @Test
  @Tag("long")
  void insertMany_signedOnSeveralThreads_storesValidSignatures() {
    try (Pleach pleach = open(WITH_ED25519)) {
      Collection notes = pleach.createDatabase().createCollection("notes");
      notes.insertMany(IntStream.range(0, 100).mapToObj(i -> Document.of("n", i)).toList());

      assertThat(notes.countDocuments()).isEqualTo(100);
    }
    assertThat(StoreCheck.run(store, blocks -> {}).findings()).isEmpty();
  }

  @Test
  void renewAuthorKey_withProvider_signsLikeTheNewKey() {
    SigningKey renewed = new ProviderKeyStore(keys, WITH_ED25519).renewAuthorKey();
    byte[] message = {1, 2, 3};

    assertThat(renewed.sign(message)).isEqualTo(keys.authorKey().sign(message));
  }

  @Test
  void open_providerWithoutEd25519_namesTheProviderAndTheRemedy() {
    assertThatThrownBy(() -> open(Security.getProvider("SunJCE")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("SunJCE", "remove the option signatureProvider");
  }

  @Test
  void withSigner_signerWithOtherSignatures_throws() {
    SigningKey other = keys.peerKey();

    assertThatThrownBy(() -> keys.authorKey().withSigner(message -> other.sign(message).bytes()))
        .hasMessageContaining("RFC 8032");
  }
}
