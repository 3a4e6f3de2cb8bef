package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Broadcaster;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.BroadcasterTck;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the contract suite for broadcasters detects deliberately faulty broadcasters. */
class FaultyBroadcastersTest {
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();
  private static BiFunction<Broadcaster, PeerId, Broadcaster> factory = (inner, self) -> inner;

  static final class Suite extends BroadcasterTck {
    private final InMemNetwork network = InMemNetwork.on(THREADS);

    @Override
    protected Transport create(SigningKey key) {
      Transport correct = network.transport(key);
      Broadcaster broadcaster = factory.apply(correct.broadcaster().orElseThrow(), correct.self());
      return new InterceptingTransport(correct) {
        @Override
        public Optional<Broadcaster> broadcaster() {
          return Optional.of(broadcaster);
        }
      };
    }
  }

  @AfterAll
  static void shutDown() {
    THREADS.shutdownNow();
  }

  /**
   * Forwards all calls to a correct broadcaster. Faulty broadcasters override the methods that they
   * get wrong.
   */
  private static class Forwarding implements Broadcaster {
    final Broadcaster inner;

    Forwarding(Broadcaster inner) {
      this.inner = inner;
    }

    @Override
    public Subscription subscribe(Topic topic, Listener listener) {
      return inner.subscribe(topic, (from, message) -> deliver(listener, from, message));
    }

    void deliver(Listener listener, PeerId from, byte[] message) {
      listener.message(from, message);
    }

    @Override
    public void publish(Topic topic, byte[] message) {
      inner.publish(topic, message);
    }
  }

  private static final class DeliversTwice extends Forwarding {
    DeliversTwice(Broadcaster inner, PeerId self) {
      super(inner);
    }

    @Override
    void deliver(Listener listener, PeerId from, byte[] message) {
      listener.message(from, message.clone());
      listener.message(from, message);
    }
  }

  private static final class TruncatesMessages extends Forwarding {
    TruncatesMessages(Broadcaster inner, PeerId self) {
      super(inner);
    }

    @Override
    void deliver(Listener listener, PeerId from, byte[] message) {
      byte[] cut = Arrays.copyOf(message, Math.min(message.length, 1_024));
      listener.message(from, Arrays.copyOf(cut, message.length));
    }
  }

  private static final class ReportsReceiverAsSender extends Forwarding {
    private final PeerId self;

    ReportsReceiverAsSender(Broadcaster inner, PeerId self) {
      super(inner);
      this.self = self;
    }

    @Override
    void deliver(Listener listener, PeerId from, byte[] message) {
      listener.message(self, message);
    }
  }

  private static final class DeliversConcurrently extends Forwarding {
    DeliversConcurrently(Broadcaster inner, PeerId self) {
      super(inner);
    }

    @Override
    void deliver(Listener listener, PeerId from, byte[] message) {
      THREADS.execute(() -> listener.message(from, message));
    }
  }

  private static final class IgnoresTopics extends Forwarding {
    IgnoresTopics(Broadcaster inner, PeerId self) {
      super(inner);
    }

    @Override
    public Subscription subscribe(Topic topic, Listener listener) {
      return super.subscribe(new Topic("all"), listener);
    }

    @Override
    public void publish(Topic topic, byte[] message) {
      super.publish(new Topic("all"), message);
    }
  }

  private static final class NeverCloses extends Forwarding {
    NeverCloses(Broadcaster inner, PeerId self) {
      super(inner);
    }

    @Override
    public Subscription subscribe(Topic topic, Listener listener) {
      var _ = super.subscribe(topic, listener);
      return () -> {};
    }
  }

  private static final class AcceptsAnyLength extends Forwarding {
    AcceptsAnyLength(Broadcaster inner, PeerId self) {
      super(inner);
    }

    @Override
    public void publish(Topic topic, byte[] message) {
      if (message.length <= MESSAGE_BYTES_MAX) {
        super.publish(topic, message);
      }
    }
  }

  static Stream<Arguments> faultyBroadcasters() {
    return Stream.of(
        faulty("b1_1", "B1: The subscribers of a topic receive its messages: ", IgnoresTopics::new),
        faulty("b1_2", "B1: A message arrives intact", TruncatesMessages::new),
        faulty("b1_4", "B1: A message reaches each listener at most once", DeliversTwice::new),
        faulty(
            "b2_1", "B2: A peer does not receive its own messages", ReportsReceiverAsSender::new),
        faulty(
            "b3_1",
            "B3: A listener is not called after close of its subscription",
            NeverCloses::new),
        faulty("b3_2", "B3: Calls to one listener are serial", DeliversConcurrently::new),
        faulty(
            "b4_1", "should throw IllegalArgumentException and does not", AcceptsAnyLength::new));
  }

  private static Arguments faulty(
      String rule,
      String expectedMessage,
      BiFunction<Broadcaster, PeerId, Broadcaster> faultyFactory) {
    return Arguments.of(rule, expectedMessage, faultyFactory);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("faultyBroadcasters")
  void faultyBroadcaster_failsTheViolatedRule(
      String rule,
      String expectedMessage,
      BiFunction<Broadcaster, PeerId, Broadcaster> faultyFactory) {
    factory = faultyFactory;
    assertThat(SuiteRun.of(Suite.class, rule).failures())
        .singleElement(STRING)
        .contains(expectedMessage);
  }

  /** Waits for the suite's timeout of eight seconds. */
  @Test
  @Tag("long")
  @Tag("extended")
  void broadcasterThatDropsMessages_failsAfterTimeout() {
    factory =
        (inner, self) ->
            new Forwarding(inner) {
              @Override
              public void publish(Topic topic, byte[] message) {}
            };
    assertThat(SuiteRun.of(Suite.class, "b1_3").failures())
        .singleElement(STRING)
        .startsWith("B1: A message may be forwarded by other peers: ")
        .endsWith("there was no call of message for the messages that Alice publishes");
  }

  @Test
  @Tag("long")
  void correctBroadcaster_passes() {
    factory = (inner, self) -> new Forwarding(inner);
    for (String rule : new String[] {"b1", "b2", "b3", "b4"}) {
      assertThat(SuiteRun.of(Suite.class, rule).failures()).isEmpty();
    }
  }
}
