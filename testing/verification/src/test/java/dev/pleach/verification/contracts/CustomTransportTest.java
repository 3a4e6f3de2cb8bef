package dev.pleach.verification.contracts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.SigningKey;
import dev.pleach.docdb.MessageTopic;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportException;
import dev.pleach.port.TransportListener;
import java.time.Duration;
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
  void topic_noTransportCanBroadcast_refusesMessagesAndValues() {
    try (Pleach pleach = Pleach.open(options().transport(IsolatedTransport::new).build())) {
      MessageTopic topic = pleach.room("a secret of sufficient length").topic("typing");

      assertThat(topic.isCarried()).isFalse();
      assertThatThrownBy(() -> topic.publish("hello"))
          .hasMessageContainingAll("no transport supports broadcasting", "'typing'", "isCarried");
      assertThatThrownBy(() -> topic.shareValues(Duration.ofSeconds(30)))
          .hasMessageContaining("no transport supports broadcasting");
    }
  }

  @Test
  void topic_nodeHasNoTransport_acceptsMessages() {
    try (Pleach pleach = Pleach.open(options().build())) {
      assertThatCode(() -> pleach.topic("typing").publish("hello")).doesNotThrowAnyException();
    }
  }
}
