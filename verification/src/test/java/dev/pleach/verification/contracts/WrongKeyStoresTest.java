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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the contract suite for key stores detects deliberately faulty key stores. */
class WrongKeyStoresTest {
  private static final Map<Path, KeyStore> KEPT = new ConcurrentHashMap<>();
  private static Function<Path, KeyStore> making = WrongKeyStoresTest::kept;

  static final class Suite extends KeyStoreTck {
    @Override
    protected KeyStore open(Path place) {
      return making.apply(place);
    }
  }

  static KeyStore kept(Path place) {
    return KEPT.computeIfAbsent(place, path -> fresh());
  }

  private static KeyStore fresh() {
    return InMemKeyStore.create(SystemPorts.entropy());
  }

  static Stream<Arguments> wrongKeyStores() {
    KeyStore one = fresh();
    return Stream.of(
        wrong("k1_1", place -> new Keys(fresh()::renewAuthorKey, fresh()), "the peer key of a"),
        wrong("k1_2", place -> new Keys(fresh()::renewAuthorKey, fresh()), "1 and is 8"),
        wrong(
            "k2_1",
            place -> new Keys(kept(place)::authorKey, kept(place)),
            "the two keys are equal: "),
        wrong("k2_2", place -> one, "the peer keys are equal: "),
        wrong("k3_1", place -> fresh(), "the author key, opened again, should be "),
        wrong("k3_2", place -> fresh(), "author keys after 8 first starts should be 1 and is 8"),
        wrong("k4_1", RenewsForNow::new, "the author key afterwards should be "));
  }

  private static Arguments wrong(String rule, Function<Path, KeyStore> wrong, String what) {
    return Arguments.of(rule, what, wrong);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("wrongKeyStores")
  void wrongKeyStore_isToldWhichRuleItBreaks(
      String rule, String what, Function<Path, KeyStore> wrong) {
    making = wrong;
    assertThat(SuiteRun.of(Suite.class, rule).failures())
        .singleElement(STRING)
        .startsWith(rule.toUpperCase(Locale.ROOT).replaceAll("_.*", ": "))
        .contains(what);
  }

  @ParameterizedTest
  @MethodSource("wrongKeyStores")
  void rightKeyStore_passesTheRule(String rule) {
    making = WrongKeyStoresTest::kept;
    assertThat(SuiteRun.of(Suite.class, rule).failures()).isEmpty();
  }

  /** A key store that gets its peer key from a separate supplier. */
  private record Keys(Supplier<SigningKey> peer, KeyStore inner) implements KeyStore {
    @Override
    public SigningKey peerKey() {
      return peer.get();
    }

    @Override
    public SigningKey authorKey() {
      return inner.authorKey();
    }
  }

  private record RenewsForNow(Path place) implements KeyStore {
    @Override
    public SigningKey peerKey() {
      return kept(place).peerKey();
    }

    @Override
    public SigningKey authorKey() {
      return kept(place).authorKey();
    }

    @Override
    public SigningKey renewAuthorKey() {
      return fresh().authorKey();
    }
  }
}
