package dev.pleach.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.crdt.Path;
import dev.pleach.dag.DocumentId;
import dev.pleach.port.Connection;
import dev.pleach.port.ForwardingTransport;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import dev.pleach.port.TransportListener;
import dev.pleach.replica.internal.StoredMarks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a replica lets a peer send more frames only after the received blocks are durable. */
class BackPressureTest {
  private static final DocumentId DOCUMENT = Histories.name("d").documentId();

  private final ManualScheduler scheduler = new ManualScheduler();
  private final InMemNetwork network = InMemNetwork.on(scheduler::run);
  private final Store store = InMemStore.create();

  /** For each time that frames were reported as consumed, whether the document was in the store. */
  private final List<Boolean> wasStored = new ArrayList<>();

  private record ObservedConnection(Connection delegate, Runnable onConsumed)
      implements Connection {
    @Override
    public PeerId remote() {
      return delegate.remote();
    }

    @Override
    public boolean isDialler() {
      return delegate.isDialler();
    }

    @Override
    public int frameBytesMax() {
      return delegate.frameBytesMax();
    }

    @Override
    public boolean send(byte[] frame) {
      return delegate.send(frame);
    }

    @Override
    public void consumed(int frameBytes) {
      onConsumed.run();
      delegate.consumed(frameBytes);
    }

    @Override
    public void close(String reason) {
      delegate.close(reason);
    }
  }

  private record ObservedTransport(Transport inner, Runnable onConsumed)
      implements ForwardingTransport {

    @Override
    public void start(TransportListener listener) {
      inner.start(connection -> listener.connected(new ObservedConnection(connection, onConsumed)));
    }
  }

  private Replica open(int number, Store replicaStore, Runnable onConsumed) {
    Random random = new Random(number);
    KeyStore keys = InMemKeyStore.create(random::nextBytes);
    Transport transport = network.transport(new PeerId(keys.peerKey().publicKey()));
    Replica replica =
        Replica.open(
            scheduler.ports(
                replicaStore, keys, random, new ObservedTransport(transport, onConsumed)),
            ReplicaOptions.defaults());
    scheduler.await(replica.join(ScopeMembership.open(Histories.SECRET)));
    return replica;
  }

  @Test
  void framesAreConsumed_onlyOnceTheirBlocksAreStored() {
    Replica alice = open(1, InMemStore.create(), () -> {});
    Replica bob =
        open(
            2,
            store,
            () -> wasStored.add(!StoredMarks.logicalView(store).heads().heads(DOCUMENT).isEmpty()));
    scheduler.await(bob.addReplicator(alice.listenAddresses().get(0)));
    scheduler.advance(Duration.ofSeconds(5));
    wasStored.clear();
    scheduler.await(
        alice.edit(Histories.name("d"), (editor, now) -> editor.addToCounter(Path.of("n"), 1)));
    scheduler.advance(Duration.ofSeconds(1));
    assertThat(wasStored).isNotEmpty().containsOnly(true);
  }
}
