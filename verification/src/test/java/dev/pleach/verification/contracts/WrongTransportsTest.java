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
class WrongTransportsTest {
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();
  static final String SILENCE = "without any event, there was no ";
  private static UnaryOperator<Transport> making = right -> right;
  private static Duration patience = Duration.ZERO;

  static final class Suite extends TransportTck {
    private final InMemNetwork network = InMemNetwork.on(THREADS);

    @Override
    protected Transport create(SigningKey key) {
      return making.apply(network.transport(new PeerId(key.publicKey())));
    }

    @Override
    protected Duration patience() {
      return patience;
    }
  }

  @AfterAll
  static void shutDown() {
    THREADS.shutdownNow();
  }

  static Stream<Arguments> wrongTransports() {
    return Stream.of(
        wrong("t1_1", BothDialled::new, "isDialler at Bob, who was dialled, should be false"),
        wrong("t1_1", SaysItIsThere::new, "Bob completed, and connected had not been called"),
        wrong("t1_2", ReportsAgain::new, "a second connection was reported"),
        wrong("t1_3", ReportsAgain::new, "a second connection was reported"),
        wrong("t1_4", TakesAnyPeer::new, " reached 12D3Koo"),
        wrong("t1_5", NeverFails::new, SILENCE + "end of the dial of /memory/2/p2p/"),
        wrong("t1_5", HidesTheAddress::new, "names the address, not with"),
        wrong("t1_6", ReachesItself::new, " reached 12D3Koo"),
        wrong("t1_7", DialsEverything::new, "should be false and is true"),
        wrong("t1_8", HasAddressEarly::new, "listenAddresses before start should be []"),
        wrong("t5_1", ConnectsOnce::new, "the dial of Bob, who listens, failed: "),
        wrong("t5_2", ServesOne::new, "who listens, failed: "),
        wrong("t5_3", LeavesOpen::new, SILENCE + "call of closed at the end that closes"),
        wrong("t5_3", GoesOnDialling::new, " reached 12D3Koo"),
        wrong("t5_3", ClosesOnce::new, "the adapter threw java.lang.IllegalStateException"),
        wrong("t5_4", ConnectsOnce::new, "the dial of Bob, who listens, failed: "));
  }

  static Arguments wrong(String rule, UnaryOperator<Transport> wrong, String what) {
    return Arguments.of(rule, what, wrong);
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource({"faultyTransports", "dev.pleach.verification.contracts.WrongConnections#all"})
  @Tag("long")
  void wrongTransport_isToldWhichRuleItBreaks(
      String rule, String what, UnaryOperator<Transport> wrong) {
    making = wrong;
    // The suite must detect a visible fault without waiting, so only the cases that need a timeout
    // get a short one.
    patience = what.startsWith(SILENCE) ? Duration.ofSeconds(1) : Duration.ofHours(1);
    assertThat(SuiteRun.of(Suite.class, rule).failures())
        .singleElement(STRING)
        .matches("T\\d: (?s).*")
        .contains(what);
  }

  /** Waits eight seconds for a call that never returns. */
  @Test
  @Tag("long")
  void transportThatBlocksItsCaller_isToldWhere() {
    making = transport -> new EndsChanged(transport, WrongConnections.BlocksTheCaller::new);
    patience = Duration.ofHours(1);
    assertThat(SuiteRun.of(Suite.class, "t4_1").failures())
        .singleElement(STRING)
        .contains("BlocksTheCaller.send, which waits at ", "has not returned for ");
  }

  @Test
  void rightTransport_passesAllTheseRules() {
    making = right -> new EndsChanged(right, ForwardingConnection::new);
    patience = Duration.ofSeconds(60);
    Stream.concat(wrongTransports(), WrongConnections.all())
        .map(transport -> (String) transport.get()[0])
        .distinct()
        .forEach(rule -> assertThat(SuiteRun.of(Suite.class, rule).failures()).isEmpty());
  }

  interface EndMaker {
    ForwardingConnection make(Connection inner);
  }

  static final class EndsChanged extends ForwardingTransport {
    private final EndMaker maker;

    EndsChanged(Transport inner, EndMaker maker) {
      super(inner);
      this.maker = maker;
    }

    @Override
    ConnectionListener connected(Connection connection) {
      ForwardingConnection end = maker.make(connection);
      end.hearer = super.connected(end);
      return end;
    }
  }

  private static final class BothDialled extends ForwardingTransport {
    BothDialled(Transport inner) {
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
      end.hearer = super.connected(end);
      return end;
    }
  }

  private static final class ReportsAgain extends ForwardingTransport {
    private final List<Connection> reported = new ArrayList<>();

    ReportsAgain(Transport inner) {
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

  private static final class TakesAnyPeer extends ForwardingTransport {
    private static final List<PeerAddress> KNOWN = new ArrayList<>();

    TakesAnyPeer(Transport inner) {
      super(inner);
    }

    @Override
    public List<PeerAddress> listenAddresses() {
      KNOWN.addAll(super.listenAddresses());
      return super.listenAddresses();
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      String place = address.text().substring(0, address.text().indexOf("/p2p/"));
      Optional<PeerAddress> there =
          KNOWN.stream()
              .filter(known -> known.text().startsWith(place + "/p2p/"))
              .reduce((first, second) -> second);
      return super.dial(there.orElse(address));
    }
  }

  private static final class NeverFails extends ForwardingTransport {
    NeverFails(Transport inner) {
      super(inner);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      CompletableFuture<PeerId> dialled = new CompletableFuture<>();
      var unused = super.dial(address).thenAccept(dialled::complete);
      return dialled;
    }
  }

  private static final class ReachesItself extends ForwardingTransport {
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

  private static final class DialsEverything extends ForwardingTransport {
    DialsEverything(Transport inner) {
      super(inner);
    }

    @Override
    public boolean canDial(PeerAddress address) {
      return true;
    }
  }

  private static final class HasAddressEarly extends ForwardingTransport {
    HasAddressEarly(Transport inner) {
      super(inner);
    }

    @Override
    public List<PeerAddress> listenAddresses() {
      return List.of(new PeerAddress("/memory/0/p2p/" + self()));
    }
  }

  private static final class ConnectsOnce extends ForwardingTransport {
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

  private static final class LeavesOpen extends ForwardingTransport {
    LeavesOpen(Transport inner) {
      super(inner);
    }

    @Override
    public void close() {}
  }

  private static final class SaysItIsThere extends ForwardingTransport {
    SaysItIsThere(Transport inner) {
      super(inner);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      String text = address.text();
      return CompletableFuture.completedFuture(
          PeerId.parse(text.substring(text.lastIndexOf('/') + 1)));
    }
  }

  private static final class HidesTheAddress extends ForwardingTransport {
    HidesTheAddress(Transport inner) {
      super(inner);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      return CompletableFuture.failedFuture(new TransportException("refused"));
    }
  }

  private static final class ServesOne extends ForwardingTransport {
    private final Set<PeerAddress> served = new HashSet<>();

    ServesOne(Transport inner) {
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

  private static final class GoesOnDialling extends ForwardingTransport {
    private boolean closed;

    GoesOnDialling(Transport inner) {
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

  private static final class ClosesOnce extends ForwardingTransport {
    private boolean closed;

    ClosesOnce(Transport inner) {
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
