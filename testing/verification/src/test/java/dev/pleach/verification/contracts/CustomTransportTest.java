package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.SigningKey;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Topic;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import dev.pleach.replica.PoolOptions;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests how a node validates a custom transport, and reports the features that are missing. */
class CustomTransportTest {
  private final InMemKeyStore keys = InMemKeyStore.create();
  private final InMemStore store = InMemStore.create();

  /** A transport that reaches no peer, and has neither discovery nor a broadcaster. */
  private record IsolatedTransport(SigningKey key) implements Transport {
    @Override
    public PeerId self() {
      return new PeerId(key.publicKey());
    }

    @Override
    public void start(TransportListener listener) {}

    @Override
    public List<PeerAddress> listenAddresses() {
      return List.of(new PeerAddress("/isolated/p2p/" + self()));
    }

    @Override
    public boolean canDial(PeerAddress address) {
      return false;
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      return CompletableFuture.failedFuture(new TransportException("cannot dial " + address));
    }

    @Override
    public void close() {}
  }

  private PleachOptions.Builder options() {
    return PleachOptions.builder(store, keys);
  }

  @Test
  void open_transportHasAnotherKey_throwsWithBothIdsAndTheRemedy() {
    Transport wrong = new IsolatedTransport(keys.authorKey());
    String device = new PeerId(keys.peerKey().publicKey()).toString();
    assertThatThrownBy(() -> Pleach.open(options().transport(wrong).build()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(wrong.self().toString(), device, "transport(key -> ...)");

    try (Pleach pleach = Pleach.open(options().transport(IsolatedTransport::new).build())) {
      assertThat(pleach.replica().listenAddresses())
          .containsExactly(new PeerAddress("/isolated/p2p/" + device));
    }
  }

  @Test
  void unsupportedFeatures_usedTwice_areLoggedOnce() {
    assertThat(logOfFeatures(options().transport(IsolatedTransport::new)))
        .containsOnlyOnce("a room finds no peers")
        .containsOnlyOnce("a replication pool finds no peers")
        .containsOnlyOnce("no transport supports broadcasting");
  }

  @Test
  void unsupportedFeatures_nodeIsOffline_areNotLogged() {
    assertThat(logOfFeatures(options())).doesNotContain("no transport supports");
  }

  private static String logOfFeatures(PleachOptions.Builder options) {
    PrintStream original = System.err;
    ByteArrayOutputStream log = new ByteArrayOutputStream();
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    try (Pleach pleach = Pleach.open(options.build())) {
      for (int i = 0; i < 2; i++) {
        pleach.room("a secret of sufficient length").topic("typing").publish("hello");
        pleach.replica().replicate(new Topic("garden"), PoolOptions.defaults()).close();
      }
    } finally {
      System.setErr(original);
    }
    return log.toString(StandardCharsets.UTF_8);
  }
}
