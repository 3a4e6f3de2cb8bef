package dev.pleach.testkit.tck;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pleach.dag.PublicKey;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.KeyStore;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an implementation of {@link KeyStore} against the rules in docs/spec/ports.md. */
@Timeout(60)
public abstract class KeyStoreTck extends ContractSuite {
  /** The location of the keys for the current test. */
  @TempDir Path location;

  /** Constructor for the subclass of an implementor. */
  protected KeyStoreTck() {}

  /**
   * Opens the key store at a location, with a real source of randomness.
   *
   * @param location a path that does not exist on the first call. A durable key store returns the
   *     same keys when the same path is opened again
   */
  protected abstract KeyStore open(Path location);

  /**
   * Returns true if the keys persist when the key store is reopened. Override this method if the
   * keys do not persist.
   */
  protected boolean isDurable() {
    return true;
  }

  private static void assertSame(String subject, SigningKey first, SigningKey later) {
    ContractAssertions.assertEqual(subject, first.publicKey(), later.publicKey());
  }

  private static void assertDiffer(String subject, SigningKey one, SigningKey other) {
    ContractAssertions.assertTrue(
        !one.publicKey().equals(other.publicKey()), subject + " are equal: " + one.publicKey());
  }

  @Test
  @DisplayName("K1: Later calls return the same keys")
  void required_k1_1_laterCalls_returnTheSameKeys() {
    KeyStore keys = open(location.resolve("a"));
    assertSame("the peer key of a later call", keys.peerKey(), keys.peerKey());
    assertSame("the author key of a later call", keys.authorKey(), keys.authorKey());
  }

  @Test
  @DisplayName("K1: Later calls return the same keys, even if several threads make the first call")
  void required_k1_2_severalThreadsCallFirst_allGetTheSameKeys() {
    KeyStore keys = open(location.resolve("a"));
    Set<PublicKey> peers = ConcurrentHashMap.newKeySet();
    Set<PublicKey> authors = ConcurrentHashMap.newKeySet();
    ParallelRunner.run(
        8,
        _ -> {
          peers.add(keys.peerKey().publicKey());
          authors.add(keys.authorKey().publicKey());
        });
    ContractAssertions.assertEqual(
        "the number of peer keys that 8 threads were given", 1, peers.size());
    ContractAssertions.assertEqual(
        "the number of author keys that 8 threads were given", 1, authors.size());
  }

  @Test
  @DisplayName("K2: The peer key and the author key differ")
  void required_k2_1_peerAndAuthor_haveDifferentKeys() {
    KeyStore keys = open(location.resolve("a"));
    assertDiffer("the two keys", keys.peerKey(), keys.authorKey());
  }

  @Test
  @DisplayName("K2: The keys of two locations differ")
  void required_k2_2_twoLocations_haveDifferentKeys() {
    KeyStore one = open(location.resolve("a"));
    KeyStore other = open(location.resolve("b"));
    assertDiffer("the peer keys", one.peerKey(), other.peerKey());
    assertDiffer("the author keys", one.authorKey(), other.authorKey());
  }

  @Test
  @DisplayName("K4: renewAuthorKey returns the key that authorKey returns from then on")
  void required_k4_1_renewedAuthorKey_isReturnedFromThenOn() {
    KeyStore keys = open(location.resolve("a"));
    SigningKey peer = keys.peerKey();
    SigningKey renewed = keys.renewAuthorKey();
    assertSame("the author key afterwards", renewed, keys.authorKey());
    assertSame("the peer key afterwards", peer, keys.peerKey());
    if (isDurable()) {
      KeyStore reopened = open(location.resolve("a"));
      assertSame("the author key, opened again,", renewed, reopened.authorKey());
    }
  }

  @Test
  @DisplayName("K3: The keys persist when the key store is reopened")
  void durable_k3_1_reopened_returnsTheSameKeys() {
    assumeTrue(isDurable(), "K3 is skipped: the key store is not durable");
    KeyStore first = open(location.resolve("a"));
    SigningKey peer = first.peerKey();
    SigningKey author = first.authorKey();
    KeyStore second = open(location.resolve("a"));
    assertSame("the author key, opened again,", author, second.authorKey());
    assertSame("the peer key, opened again,", peer, second.peerKey());
  }

  @Test
  @DisplayName("K3: Concurrent first starts create only one key")
  void durable_k3_2_concurrentFirstStarts_createOneKey() {
    assumeTrue(isDurable(), "K3 is skipped: the key store is not durable");
    for (int round = 0; round < 10; round++) {
      Path roundLocation = location.resolve("round" + round);
      Set<PublicKey> seen = ConcurrentHashMap.newKeySet();
      ParallelRunner.run(8, _ -> seen.add(open(roundLocation).authorKey().publicKey()));
      ContractAssertions.assertEqual(
          "the number of author keys after 8 first starts", 1, seen.size());
    }
  }
}
