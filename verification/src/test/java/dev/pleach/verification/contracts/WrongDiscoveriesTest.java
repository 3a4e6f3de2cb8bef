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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
class WrongDiscoveriesTest {
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();
  private static Wrong making = (inner, self, topic, listener) -> inner.join(topic, listener);

  /** Replaces the {@code join} method of a correct discovery. */
  private interface Wrong {
    PeerDiscovery.Gathering join(
        PeerDiscovery inner, PeerId self, Topic topic, PeerDiscovery.Listener listener);
  }

  static final class Suite extends DiscoveryTck {
    private final InMemNetwork network = InMemNetwork.on(THREADS);

    @Override
    protected Transport create(SigningKey key) {
      Transport right = network.transport(new PeerId(key.publicKey()));
      PeerDiscovery inner = right.discovery().orElseThrow();
      return new ForwardingTransport(right) {
        @Override
        public Optional<PeerDiscovery> discovery() {
          return Optional.of((topic, heard) -> making.join(inner, self(), topic, heard));
        }
      };
    }
  }

  @AfterAll
  static void shutDown() {
    THREADS.shutdownNow();
  }

  /** Forwards all events to a listener. Subclasses change the events that are reported. */
  private static class Saying implements PeerDiscovery.Listener {
    final PeerDiscovery.Listener heard;

    Saying(PeerDiscovery.Listener heard) {
      this.heard = heard;
    }

    @Override
    public void found(PeerId peer, PeerAddress address) {
      heard.found(peer, address);
    }

    @Override
    public void lost(PeerId peer) {
      heard.lost(peer);
    }

    @Override
    public void reachable(boolean isReachable, String reason) {
      heard.reachable(isReachable, reason);
    }
  }

  static Stream<Arguments> wrongDiscoveries() {
    return Stream.of(
        wrong("d1_1", "close of its Gathering has returned: lost was called", goesOnAfterClose()),
        wrong("d1_2", "D1: Calls to one listener are serial", WrongDiscoveriesTest::saysAllAtOnce),
        wrong("d3_1", "D2: The local peer is never found", WrongDiscoveriesTest::findsItself),
        wrong("d3_1", "D2: A peer is not found twice", WrongDiscoveriesTest::findsTwice),
        wrong("d3_2", "D2: A peer is found before it is lost", WrongDiscoveriesTest::losesTwice),
        wrong(
            "d3_1",
            "found under a topic that it did not join",
            (inner, self, topic, heard) -> inner.join(new Topic("all"), heard)));
  }

  private static Arguments wrong(String rule, String what, Wrong wrong) {
    return Arguments.of(rule, what, wrong);
  }

  /**
   * Returns a discovery in which the first listener to close still receives events, each time
   * before the other listeners.
   */
  private static Wrong goesOnAfterClose() {
    AtomicReference<PeerDiscovery.@Nullable Listener> closed = new AtomicReference<>();
    return (inner, self, topic, heard) -> {
      PeerDiscovery.Gathering gathering =
          inner.join(
              topic,
              new Saying(heard) {
                @Override
                public void lost(PeerId peer) {
                  Optional.ofNullable(closed.get()).ifPresent(left -> left.lost(peer));
                  super.lost(peer);
                }
              });
      return () -> {
        closed.compareAndSet(null, heard);
        gathering.close();
      };
    };
  }

  private static PeerDiscovery.Gathering saysAllAtOnce(
      PeerDiscovery inner, PeerId self, Topic topic, PeerDiscovery.Listener heard) {
    return inner.join(
        topic,
        new Saying(heard) {
          @Override
          public void found(PeerId peer, PeerAddress address) {
            THREADS.execute(() -> heard.found(peer, address));
          }
        });
  }

  private static PeerDiscovery.Gathering findsItself(
      PeerDiscovery inner, PeerId self, Topic topic, PeerDiscovery.Listener heard) {
    return inner.join(
        topic,
        new Saying(heard) {
          @Override
          public void reachable(boolean isReachable, String reason) {
            heard.found(self, new PeerAddress("here"));
          }
        });
  }

  private static PeerDiscovery.Gathering findsTwice(
      PeerDiscovery inner, PeerId self, Topic topic, PeerDiscovery.Listener heard) {
    return inner.join(
        topic,
        new Saying(heard) {
          @Override
          public void found(PeerId peer, PeerAddress address) {
            heard.found(peer, address);
            heard.found(peer, address);
          }
        });
  }

  private static PeerDiscovery.Gathering losesTwice(
      PeerDiscovery inner, PeerId self, Topic topic, PeerDiscovery.Listener heard) {
    return inner.join(
        topic,
        new Saying(heard) {
          @Override
          public void lost(PeerId peer) {
            heard.lost(peer);
            heard.lost(peer);
          }
        });
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("wrongDiscoveries")
  void wrongDiscovery_isToldWhichRuleItBreaks(String rule, String what, Wrong wrong) {
    making = wrong;
    assertThat(SuiteRun.of(Suite.class, rule).failures()).singleElement(STRING).contains(what);
  }

  /** Waits for the suite's timeout of eight seconds. */
  @Test
  @Tag("long")
  void discoveryThatLosesNobody_isMissed() {
    making =
        (inner, self, topic, heard) ->
            inner.join(
                topic,
                new Saying(heard) {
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
  void rightDiscovery_passes() {
    making = (inner, self, topic, heard) -> inner.join(topic, new Saying(heard));
    for (String rule : new String[] {"d1", "d3"}) {
      assertThat(SuiteRun.of(Suite.class, rule).failures()).isEmpty();
    }
  }
}
