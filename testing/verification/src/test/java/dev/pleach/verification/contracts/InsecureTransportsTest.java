package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.Interceptor;
import dev.pleach.testkit.tck.TransportSecurityTck;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the security suite detects each missing protection of a transport. */
class InsecureTransportsTest {
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();

  /**
   * Runs the suite on a transport without encryption, without a key check and without a timeout.
   */
  static class Unprotected extends TransportSecurityTck {
    private final InMemNetwork network = InMemNetwork.on(THREADS);

    @Override
    protected Transport create(SigningKey key, Interceptor interceptor) {
      return new FaultyTransportsTest.WrapsConnections(
          network.transport(new PeerId(key.publicKey())),
          connection ->
              new ForwardingConnection(connection) {
                @Override
                public boolean send(byte[] frame) {
                  return interceptor.intercept(frame).stream().allMatch(inner::send);
                }
              });
    }
  }

  static final class WithoutTimeout extends Unprotected {
    @Override
    protected Duration timeout() {
      return Duration.ofSeconds(1);
    }
  }

  static final class Base64Encoded extends Unprotected {
    @Override
    protected Transport create(SigningKey key, Interceptor interceptor) {
      return super.create(
          key,
          frame ->
              interceptor.intercept(Base64.getEncoder().encode(frame)).stream()
                  .map(Base64.getDecoder()::decode)
                  .toList());
    }
  }

  static final class NotIntercepted extends Unprotected {
    @Override
    protected Transport create(SigningKey key, Interceptor interceptor) {
      return super.create(key, List::of);
    }
  }

  @AfterAll
  static void shutDown() {
    THREADS.shutdownNow();
  }

  @ParameterizedTest
  @CsvSource({
    "t6_1, visible on the medium",
    "t7_1, Alice accepted a peer that claimed",
    "t7_2, Alice accepted a peer that claimed",
    "t7_3, frame 1 arrived corrupted",
    "t7_4, frame 1 arrived again"
  })
  void suite_missingProtection_failsTheRule(String rule, String message) {
    assertFails(Unprotected.class, rule, message);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void suite_missingTimeout_failsLiveness() {
    assertFails(WithoutTimeout.class, "t8_1", "needs heartbeats and a timeout");
  }

  @Test
  void suite_encodedPlaintext_failsConfidentiality() {
    assertFails(Base64Encoded.class, "t6_1", "visible on the medium");
  }

  @Test
  void suite_interceptorIsNotUsed_fails() {
    assertFails(NotIntercepted.class, "t6_1", "the interceptor saw only 0 bytes");
  }

  private static void assertFails(Class<?> suite, String rule, String message) {
    assertThat(SuiteRun.of(suite, rule).failures()).singleElement(STRING).contains(message);
  }
}
