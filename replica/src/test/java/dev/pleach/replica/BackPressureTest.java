package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.Connection;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests that a replica lets a peer send more frames only after the received blocks are durable. */
class BackPressureTest {
  private static final DocumentId DOCUMENT = Histories.name("d").documentId();

  private final HandTurnedLane lane = new HandTurnedLane();
  private final InMemNetwork network = InMemNetwork.on(lane::run);
  private final Store store = InMemStore.create();

  /** For each time that frames were reported as consumed, whether the document was in the store. */
  private final List<Boolean> wasHere = new ArrayList<>();

  private record Watched(Connection real, Runnable onConsumed) implements Connection {
    @Override
    public PeerId remote() {
      return real.remote();
    }

    @Override
    public boolean isDialler() {
      return real.isDialler();
    }

    @Override
    public int frameBytesMax() {
      return real.frameBytesMax();
    }

    @Override
    public boolean send(byte[] frame) {
      return real.send(frame);
    }

    @Override
    public void consumed(int frameBytes) {
      onConsumed.run();
      real.consumed(frameBytes);
    }

    @Override
    public void close(String reason) {
      real.close(reason);
    }
  }

  private record Watching(Transport real, Runnable onConsumed) implements Transport {
    @Override
    public PeerId self() {
      return real.self();
    }

    @Override
    public void start(TransportListener listener) {
      real.start(connection -> listener.connected(new Watched(connection, onConsumed)));
    }

    @Override
    public List<PeerAddress> listenAddresses() {
      return real.listenAddresses();
    }

    @Override
    public boolean canDial(PeerAddress address) {
      return real.canDial(address);
    }

    @Override
    public CompletionStage<PeerId> dial(PeerAddress address) {
      return real.dial(address);
    }

    @Override
    public void close() {
      real.close();
    }
  }

  private Replica open(int number, Store of, Runnable onConsumed) {
    Random random = new Random(number);
    KeyStore keys = InMemKeyStore.create(random::nextBytes);
    Transport transport = network.transport(new PeerId(keys.peerKey().publicKey()));
    Replica replica =
        Replica.open(
            lane.ports(of, keys, random, new Watching(transport, onConsumed)),
            ReplicaOptions.defaults());
    lane.await(replica.join(ScopeMembership.open(Histories.SECRET)));
    return replica;
  }

  @Test
  void framesAreConsumed_onlyOnceTheirBlocksAreStored() {
    Replica alice = open(1, InMemStore.create(), () -> {});
    Replica bob = open(2, store, () -> wasHere.add(!store.heads().heads(DOCUMENT).isEmpty()));
    lane.await(bob.addReplicator(alice.listenAddresses().get(0)));
    lane.pass(Duration.ofSeconds(5));
    wasHere.clear();
    lane.await(
        alice.edit(Histories.name("d"), (editor, now) -> editor.addToCounter(Path.of("n"), 1)));
    lane.pass(Duration.ofSeconds(1));
    assertThat(wasHere).isNotEmpty().containsOnly(true);
  }
}
