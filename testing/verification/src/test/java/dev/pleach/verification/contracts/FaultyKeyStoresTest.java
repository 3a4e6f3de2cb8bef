package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.SystemPorts;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.KeyStore;
import dev.pleach.testkit.tck.KeyStoreTck;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the contract suite for key stores detects deliberately faulty key stores. */
class FaultyKeyStoresTest {
  private static final Map<Path, KeyStore> STORES_BY_PATH = new ConcurrentHashMap<>();
  private static Function<Path, KeyStore> factory = FaultyKeyStoresTest::storeAt;

  static final class Suite extends KeyStoreTck {
    @Override
    protected KeyStore open(Path folder) {
      return factory.apply(folder);
    }
  }

  static KeyStore storeAt(Path folder) {
    return STORES_BY_PATH.computeIfAbsent(folder, path -> fresh());
  }

  private static KeyStore fresh() {
    return InMemKeyStore.create(SystemPorts.entropy());
  }

  static Stream<Arguments> faultyKeyStores() {
    KeyStore shared = fresh();
    return Stream.of(
        faulty(
            "k1_1",
            folder -> new ReplacesPeerKey(fresh()::renewAuthorKey, fresh()),
            "the peer key of a"),
        faulty(
            "k1_2", folder -> new ReplacesPeerKey(fresh()::renewAuthorKey, fresh()), "1 and is 8"),
        faulty(
            "k2_1",
            folder -> new ReplacesPeerKey(storeAt(folder)::authorKey, storeAt(folder)),
            "the two keys are equal: "),
        faulty("k2_2", folder -> shared, "the peer keys are equal: "),
        faulty("k3_1", folder -> fresh(), "the author key, opened again, should be "),
        faulty("k3_2", folder -> fresh(), "author keys after 8 first starts should be 1 and is 8"),
        faulty("k4_1", DoesNotStoreRenewedKey::new, "the author key afterwards should be "));
  }

  private static Arguments faulty(
      String rule, Function<Path, KeyStore> faultyFactory, String expectedMessage) {
    return Arguments.of(rule, expectedMessage, faultyFactory);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("faultyKeyStores")
  @Tag("long")
  void faultyKeyStore_failsTheViolatedRule(
      String rule, String expectedMessage, Function<Path, KeyStore> faultyFactory) {
    factory = faultyFactory;
    assertThat(SuiteRun.of(Suite.class, rule).failures())
        .singleElement(STRING)
        .startsWith(rule.toUpperCase(Locale.ROOT).replaceAll("_.*", ": "))
        .contains(expectedMessage);
  }

  @ParameterizedTest
  @MethodSource("faultyKeyStores")
  void correctKeyStore_passesTheRule(String rule) {
    factory = FaultyKeyStoresTest::storeAt;
    assertThat(SuiteRun.of(Suite.class, rule).failures()).isEmpty();
  }

  /** A key store that gets its peer key from a separate supplier. */
  private record ReplacesPeerKey(Supplier<SigningKey> peer, KeyStore inner) implements KeyStore {
    @Override
    public SigningKey peerKey() {
      return peer.get();
    }

    @Override
    public SigningKey authorKey() {
      return inner.authorKey();
    }
  }

  private record DoesNotStoreRenewedKey(Path folder) implements KeyStore {
    @Override
    public SigningKey peerKey() {
      return storeAt(folder).peerKey();
    }

    @Override
    public SigningKey authorKey() {
      return storeAt(folder).authorKey();
    }

    @Override
    public SigningKey renewAuthorKey() {
      return fresh().authorKey();
    }
  }
}
