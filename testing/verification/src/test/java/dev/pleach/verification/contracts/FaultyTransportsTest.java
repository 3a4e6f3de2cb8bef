package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.dag.SigningKey;
import dev.pleach.port.Connection;
import dev.pleach.port.ConnectionListener;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.testkit.tck.TransportTck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the contract suite for transports detects deliberately faulty transports. Each
 * transport must fail the test of the rule that it violates, with a message that describes the
 * fault. The failure is immediate, unless the transport omits a final event, which only a timeout
 * can detect.
 */
@Tag("long")
class FaultyTransportsTest {
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();
  static final String SILENCE = "without any event, there was no ";
  private static UnaryOperator<Transport> decorator = correct -> correct;
  private static Duration timeout = Duration.ZERO;

  static final class Suite extends TransportTck {
    private final InMemNetwork network = InMemNetwork.on(THREADS);

    @Override
    protected Transport create(SigningKey key) {
      return decorator.apply(network.transport(new PeerId(key.publicKey())));
    }

    @Override
    protected Duration patience() {
      return timeout;
    }
  }

  @AfterAll
  static void shutDown() {
    THREADS.shutdownNow();
  }

  static Stream<Arguments> faultyTransports() {
    return Stream.of(
        faulty(
            "t1_1",
            AlwaysClaimsToBeDialler::new,
            "isDialler at Bob, who was dialled, should be false"),
        faulty("t1_1", CompletesDialEarly::new, "Bob completed, and connected had not been called"),
        faulty("t1_2", ReportsConnectionsAgain::new, "a second connection was reported"),
        faulty("t1_3", ReportsConnectionsAgain::new, "a second connection was reported"),
        faulty("t1_4", IgnoresPeerId::new, " reached 12D3Koo"),
        faulty("t1_5", NeverFails::new, SILENCE + "end of the dial of /memory/2/p2p/"),
        faulty("t1_5", OmitsAddressFromError::new, "names the address, not with"),
        faulty("t1_6", ReachesItself::new, " reached 12D3Koo"),
        faulty("t1_7", DialsEverything::new, "should be false and is true"),
        faulty("t1_8", HasAddressEarly::new, "listenAddresses before start should be []"),
        faulty("t5_1", ConnectsOnce::new, "the dial of Bob, who listens, failed: "),
        faulty("t5_2", ServesOnePeer::new, "who listens, failed: "),
        faulty("t5_3", IgnoresClose::new, SILENCE + "call of closed at the end that closes"),
        faulty("t5_3", DialsAfterClose::new, " reached 12D3Koo"),
        faulty(
            "t5_3", ThrowsOnSecondClose::new, "the adapter threw java.lang.IllegalStateException"),
        faulty("t5_4", ConnectsOnce::new, "the dial of Bob, who listens, failed: "));
  }

  static Arguments faulty(
      String rule, UnaryOperator<Transport> faultyDecorator, String expectedMessage) {
    return Arguments.of(rule, expectedMessage, faultyDecorator);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource({"faultyTransports", "dev.pleach.verification.contracts.FaultyConnections#all"})
  @Tag("extended")
  void faultyTransport_failsTheViolatedRule(
      String rule, String expectedMessage, UnaryOperator<Transport> faultyDecorator) {
    decorator = faultyDecorator;
    // The suite must detect a visible fault without waiting, so only the cases that need a timeout
    // get a short one.
    timeout = expectedMessage.startsWith(SILENCE) ? Duration.ofSeconds(1) : Duration.ofHours(1);
    assertThat(SuiteRun.of(Suite.class, rule).failures())
        .singleElement(STRING)
        .matches("T\\d: (?s).*")
        .contains(expectedMessage);
  }

  /** Waits eight seconds for a call that never returns. */
  @Test
  @Tag("extended")
  void blockingTransport_failsWithTheBlockedMethod() {
    decorator =
        transport -> new WrapsConnections(transport, FaultyConnections.BlocksTheCaller::new);
    timeout = Duration.ofHours(1);
    assertThat(SuiteRun.of(Suite.class, "t4_1").failures())
        .singleElement(STRING)
        .contains("BlocksTheCaller.send, which waits at ", "has not returned for ");
  }

  @Test
  void correctTransport_passesAllRules() {
    decorator = correct -> new WrapsConnections(correct, ForwardingConnection::new);
    timeout = Duration.ofSeconds(60);
    Stream.concat(faultyTransports(), FaultyConnections.all())
        .map(transport -> (String) transport.get()[0])
        .distinct()
        .forEach(rule -> assertThat(SuiteRun.of(Suite.class, rule).failures()).isEmpty());
  }

  interface ConnectionWrapper {
    ForwardingConnection wrap(Connection inner);
  }

  static final class WrapsConnections extends InterceptingTransport {
    private final ConnectionWrapper wrapper;

    WrapsConnections(Transport inner, ConnectionWrapper wrapper) {
      super(inner);
      this.wrapper = wrapper;
    }

    @Override
    ConnectionListener connected(Connection connection) {
      ForwardingConnection end = wrapper.wrap(connection);
      end.listener = super.connected(end);
      return end;
    }
  }

  private static final class AlwaysClaimsToBeDialler extends InterceptingTransport {
    AlwaysClaimsToBeDialler(Transport inner) {
      super(inner);
    }

    @Override
    ConnectionListener connected(Connection connection) {
      ForwardingConnection end =
          new ForwardingConnection(connection) {
            @Override
            public boolean isDialler() {
              return true;
            }
          };
      end.listener = super.connected(end);
      return end;
    }
  }

  private static final class ReportsConnectionsAgain extends InterceptingTransport {
    private final List<Connection> reported = new ArrayList<>();

    ReportsConnectionsAgain(Transport inner) {
      super(inner);
    }

    @Override
    ConnectionListener connected(Connection connection) {
      reported.add(connection);
      return super.connected(connection);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      List.copyOf(reported).forEach(super::connected);
      return super.dial(address);
    }
  }

  private static final class IgnoresPeerId extends InterceptingTransport {
    private static final List<PeerAddress> KNOWN = new ArrayList<>();

    IgnoresPeerId(Transport inner) {
      super(inner);
    }

    @Override
    public List<PeerAddress> listenAddresses() {
      KNOWN.addAll(super.listenAddresses());
      return super.listenAddresses();
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      String location = address.text().substring(0, address.text().indexOf("/p2p/"));
      Optional<PeerAddress> knownAddress =
          KNOWN.stream()
              .filter(known -> known.text().startsWith(location + "/p2p/"))
              .reduce((first, second) -> second);
      return super.dial(knownAddress.orElse(address));
    }
  }

  private static final class NeverFails extends InterceptingTransport {
    NeverFails(Transport inner) {
      super(inner);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      CompletableFuture<PeerId> dialled = new CompletableFuture<>();
      var _ = super.dial(address).thenAccept(dialled::complete);
      return dialled;
    }
  }

  private static final class ReachesItself extends InterceptingTransport {
    ReachesItself(Transport inner) {
      super(inner);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      return listenAddresses().contains(address)
          ? CompletableFuture.completedFuture(self())
          : super.dial(address);
    }
  }

  private static final class DialsEverything extends InterceptingTransport {
    DialsEverything(Transport inner) {
      super(inner);
    }

    @Override
    public boolean canDial(PeerAddress address) {
      return true;
    }
  }

  private static final class HasAddressEarly extends InterceptingTransport {
    HasAddressEarly(Transport inner) {
      super(inner);
    }

    @Override
    public List<PeerAddress> listenAddresses() {
      return List.of(new PeerAddress("/memory/0/p2p/" + self()));
    }
  }

  private static final class ConnectsOnce extends InterceptingTransport {
    private boolean connected;

    ConnectsOnce(Transport inner) {
      super(inner);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      if (connected) {
        return CompletableFuture.failedFuture(new TransportException("planted: " + address));
      }
      connected = true;
      return super.dial(address);
    }
  }

  private static final class IgnoresClose extends InterceptingTransport {
    IgnoresClose(Transport inner) {
      super(inner);
    }

    @Override
    public void close() {}
  }

  private static final class CompletesDialEarly extends InterceptingTransport {
    CompletesDialEarly(Transport inner) {
      super(inner);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      String text = address.text();
      return CompletableFuture.completedFuture(
          PeerId.parse(text.substring(text.lastIndexOf('/') + 1)));
    }
  }

  private static final class OmitsAddressFromError extends InterceptingTransport {
    OmitsAddressFromError(Transport inner) {
      super(inner);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      return CompletableFuture.failedFuture(new TransportException("refused"));
    }
  }

  private static final class ServesOnePeer extends InterceptingTransport {
    private final Set<PeerAddress> served = new HashSet<>();

    ServesOnePeer(Transport inner) {
      super(inner);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      served.add(address);
      return served.size() > 1 || address.text().startsWith("/memory/1/")
          ? CompletableFuture.failedFuture(new TransportException("busy: " + address))
          : super.dial(address);
    }
  }

  private static final class DialsAfterClose extends InterceptingTransport {
    private boolean closed;

    DialsAfterClose(Transport inner) {
      super(inner);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      return closed ? CompletableFuture.completedFuture(self()) : super.dial(address);
    }

    @Override
    public void close() {
      closed = true;
      super.close();
    }
  }

  private static final class ThrowsOnSecondClose extends InterceptingTransport {
    private boolean closed;

    ThrowsOnSecondClose(Transport inner) {
      super(inner);
    }

    @Override
    public void close() {
      if (closed) {
        throw new IllegalStateException("closed already");
      }
      closed = true;
      super.close();
    }
  }
}
