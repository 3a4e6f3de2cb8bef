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
class WrongBroadcastersTest {
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();
  private static BiFunction<Broadcaster, PeerId, Broadcaster> making = (inner, self) -> inner;

  static final class Suite extends BroadcasterTck {
    private final InMemNetwork network = InMemNetwork.on(THREADS);

    @Override
    protected Transport create(SigningKey key) {
      Transport right = network.transport(key);
      Broadcaster made = making.apply(right.broadcaster().orElseThrow(), right.self());
      return new ForwardingTransport(right) {
        @Override
        public Optional<Broadcaster> broadcaster() {
          return Optional.of(made);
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
      return inner.subscribe(topic, (from, message) -> hear(listener, from, message));
    }

    void hear(Listener listener, PeerId from, byte[] message) {
      listener.message(from, message);
    }

    @Override
    public void publish(Topic topic, byte[] message) {
      inner.publish(topic, message);
    }
  }

  private static final class HearsTwice extends Forwarding {
    HearsTwice(Broadcaster inner, PeerId self) {
      super(inner);
    }

    @Override
    void hear(Listener listener, PeerId from, byte[] message) {
      listener.message(from, message.clone());
      listener.message(from, message);
    }
  }

  private static final class CutsOff extends Forwarding {
    CutsOff(Broadcaster inner, PeerId self) {
      super(inner);
    }

    @Override
    void hear(Listener listener, PeerId from, byte[] message) {
      byte[] cut = Arrays.copyOf(message, Math.min(message.length, 1_024));
      listener.message(from, Arrays.copyOf(cut, message.length));
    }
  }

  private static final class NamesTheReceiver extends Forwarding {
    private final PeerId self;

    NamesTheReceiver(Broadcaster inner, PeerId self) {
      super(inner);
      this.self = self;
    }

    @Override
    void hear(Listener listener, PeerId from, byte[] message) {
      listener.message(self, message);
    }
  }

  private static final class HearsAtOnce extends Forwarding {
    HearsAtOnce(Broadcaster inner, PeerId self) {
      super(inner);
    }

    @Override
    void hear(Listener listener, PeerId from, byte[] message) {
      THREADS.execute(() -> listener.message(from, message));
    }
  }

  private static final class KnowsOneTopic extends Forwarding {
    KnowsOneTopic(Broadcaster inner, PeerId self) {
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
      var unused = super.subscribe(topic, listener);
      return () -> {};
    }
  }

  private static final class TakesAnyLength extends Forwarding {
    TakesAnyLength(Broadcaster inner, PeerId self) {
      super(inner);
    }

    @Override
    public void publish(Topic topic, byte[] message) {
      if (message.length <= MESSAGE_BYTES_MAX) {
        super.publish(topic, message);
      }
    }
  }

  static Stream<Arguments> wrongBroadcasters() {
    return Stream.of(
        wrong("b1_1", "B1: The subscribers of a topic receive its messages: ", KnowsOneTopic::new),
        wrong("b1_2", "B1: A message arrives intact", CutsOff::new),
        wrong("b1_4", "B1: A message reaches each listener at most once", HearsTwice::new),
        wrong("b2_1", "B2: A peer does not receive its own messages", NamesTheReceiver::new),
        wrong(
            "b3_1",
            "B3: A listener is not called after close of its subscription",
            NeverCloses::new),
        wrong("b3_2", "B3: Calls to one listener are serial", HearsAtOnce::new),
        wrong("b4_1", "should throw IllegalArgumentException and does not", TakesAnyLength::new));
  }

  private static Arguments wrong(
      String rule, String what, BiFunction<Broadcaster, PeerId, Broadcaster> wrong) {
    return Arguments.of(rule, what, wrong);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("wrongBroadcasters")
  void wrongBroadcaster_isToldWhichRuleItBreaks(
      String rule, String what, BiFunction<Broadcaster, PeerId, Broadcaster> wrong) {
    making = wrong;
    assertThat(SuiteRun.of(Suite.class, rule).failures()).singleElement(STRING).contains(what);
  }

  /** Waits for the suite's timeout of eight seconds. */
  @Test
  @Tag("long")
  void broadcasterThatReachesNobody_isMissed() {
    making =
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
  void rightBroadcaster_passes() {
    making = (inner, self) -> new Forwarding(inner);
    for (String rule : new String[] {"b1", "b2", "b3", "b4"}) {
      assertThat(SuiteRun.of(Suite.class, rule).failures()).isEmpty();
    }
  }
}
