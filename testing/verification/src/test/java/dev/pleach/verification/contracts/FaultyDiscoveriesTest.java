package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerDiscovery;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.testkit.tck.DiscoveryTck;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the contract suite for peer discovery detects deliberately faulty implementations. */
@Tag("long")
class FaultyDiscoveriesTest {
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();
  private static JoinOverride joinOverride =
      (inner, self, topic, listener) -> inner.join(topic, listener);

  /** Replaces the {@code join} method of a correct discovery. */
  private interface JoinOverride {
    PeerDiscovery.Gathering join(
        PeerDiscovery inner, PeerId self, Topic topic, PeerDiscovery.Listener listener);
  }

  static final class Suite extends DiscoveryTck {
    private final InMemNetwork network = InMemNetwork.on(THREADS);

    @Override
    protected Transport create(SigningKey key) {
      Transport correct = network.transport(new PeerId(key.publicKey()));
      PeerDiscovery inner = correct.discovery().orElseThrow();
      return new InterceptingTransport(correct) {
        @Override
        public Optional<PeerDiscovery> discovery() {
          return Optional.of(
              (topic, listener) -> joinOverride.join(inner, self(), topic, listener));
        }
      };
    }
  }

  @AfterAll
  static void shutDown() {
    THREADS.shutdownNow();
  }

  /** Forwards all events to a listener. Subclasses change the events that are reported. */
  private static class ForwardingListener implements PeerDiscovery.Listener {
    final PeerDiscovery.Listener listener;

    ForwardingListener(PeerDiscovery.Listener listener) {
      this.listener = listener;
    }

    @Override
    public void found(PeerId peer, PeerAddress address) {
      listener.found(peer, address);
    }

    @Override
    public void lost(PeerId peer) {
      listener.lost(peer);
    }

    @Override
    public void reachable(boolean isReachable, String reason) {
      listener.reachable(isReachable, reason);
    }
  }

  static Stream<Arguments> faultyDiscoveries() {
    return Stream.of(
        faulty(
            "d1_1", "close of its Gathering has returned: lost was called", notifiesAfterClose()),
        faulty(
            "d1_2",
            "D1: Calls to one listener are serial",
            FaultyDiscoveriesTest::notifiesConcurrently),
        faulty("d3_1", "D2: The local peer is never found", FaultyDiscoveriesTest::findsItself),
        faulty("d3_1", "D2: A peer is not found twice", FaultyDiscoveriesTest::findsTwice),
        faulty("d3_2", "D2: A peer is found before it is lost", FaultyDiscoveriesTest::losesTwice),
        faulty("d3_1", "found under a topic that it did not join", ignoresTopics()));
  }

  /**
   * Returns a discovery with one topic for all peers. The suite cannot wait for an event that must
   * not happen, so each later join waits until the first listener has received its wrong event.
   */
  private static JoinOverride ignoresTopics() {
    Topic shared = new Topic("all");
    AtomicBoolean isFirst = new AtomicBoolean(true);
    CompletableFuture<PeerId> wrongEvent = new CompletableFuture<>();
    return (inner, self, topic, listener) -> {
      if (isFirst.getAndSet(false)) {
        return inner.join(
            shared,
            new ForwardingListener(listener) {
              @Override
              public void found(PeerId peer, PeerAddress address) {
                super.found(peer, address);
                wrongEvent.complete(peer);
              }
            });
      }
      PeerDiscovery.Gathering membership = inner.join(shared, listener);
      wrongEvent.join();
      return membership;
    };
  }

  private static Arguments faulty(String rule, String expectedMessage, JoinOverride faultyJoin) {
    return Arguments.of(rule, expectedMessage, faultyJoin);
  }

  /**
   * Returns a discovery in which the first listener to close still receives events, each time
   * before the other listeners.
   */
  private static JoinOverride notifiesAfterClose() {
    AtomicReference<PeerDiscovery.@Nullable Listener> closed = new AtomicReference<>();
    return (inner, self, topic, listener) -> {
      PeerDiscovery.Gathering membership =
          inner.join(
              topic,
              new ForwardingListener(listener) {
                @Override
                public void lost(PeerId peer) {
                  Optional.ofNullable(closed.get())
                      .ifPresent(closedListener -> closedListener.lost(peer));
                  super.lost(peer);
                }
              });
      return () -> {
        closed.compareAndSet(null, listener);
        membership.close();
      };
    };
  }

  private static PeerDiscovery.Gathering notifiesConcurrently(
      PeerDiscovery inner, PeerId self, Topic topic, PeerDiscovery.Listener listener) {
    return inner.join(
        topic,
        new ForwardingListener(listener) {
          @Override
          public void found(PeerId peer, PeerAddress address) {
            THREADS.execute(() -> listener.found(peer, address));
          }
        });
  }

  private static PeerDiscovery.Gathering findsItself(
      PeerDiscovery inner, PeerId self, Topic topic, PeerDiscovery.Listener listener) {
    return inner.join(
        topic,
        new ForwardingListener(listener) {
          @Override
          public void reachable(boolean isReachable, String reason) {
            listener.found(self, new PeerAddress("here"));
          }
        });
  }

  private static PeerDiscovery.Gathering findsTwice(
      PeerDiscovery inner, PeerId self, Topic topic, PeerDiscovery.Listener listener) {
    return inner.join(
        topic,
        new ForwardingListener(listener) {
          @Override
          public void found(PeerId peer, PeerAddress address) {
            listener.found(peer, address);
            listener.found(peer, address);
          }
        });
  }

  private static PeerDiscovery.Gathering losesTwice(
      PeerDiscovery inner, PeerId self, Topic topic, PeerDiscovery.Listener listener) {
    return inner.join(
        topic,
        new ForwardingListener(listener) {
          @Override
          public void lost(PeerId peer) {
            listener.lost(peer);
            listener.lost(peer);
          }
        });
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("faultyDiscoveries")
  void faultyDiscovery_failsTheViolatedRule(
      String rule, String expectedMessage, JoinOverride faultyJoin) {
    joinOverride = faultyJoin;
    assertThat(SuiteRun.of(Suite.class, rule).failures())
        .singleElement(STRING)
        .contains(expectedMessage);
  }

  /** Waits for the suite's timeout of eight seconds. */
  @Test
  @Tag("extended")
  void discoveryThatNeverReportsLostPeers_failsAfterTimeout() {
    joinOverride =
        (inner, self, topic, listener) ->
            inner.join(
                topic,
                new ForwardingListener(listener) {
                  @Override
                  public void lost(PeerId peer) {}
                });
    assertThat(SuiteRun.of(Suite.class, "d3_2").failures())
        .singleElement(STRING)
        .startsWith(
            "D3: A peer that leaves the topic or closes its transport is reported as lost: ")
        .endsWith("there was no call of lost at Alice for Bob");
  }

  @Test
  void correctDiscovery_passes() {
    joinOverride =
        (inner, self, topic, listener) -> inner.join(topic, new ForwardingListener(listener));
    for (String rule : new String[] {"d1", "d3"}) {
      assertThat(SuiteRun.of(Suite.class, rule).failures()).isEmpty();
    }
  }
}
