package dev.pleach.mvds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemNetwork;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.dag.Digest;
import dev.pleach.port.Batch;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.StateRecord;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the example code of docs/how-to/messages.md on real threads. */
class ExampleTest {
  private final InMemNetwork network = InMemNetwork.create();
  private final KeyStore aliceKeys = InMemKeyStore.create();
  private final KeyStore bobKeys = InMemKeyStore.create();
  private final PeerId alice = new PeerId(aliceKeys.peerKey().publicKey());
  private final PeerId bob = new PeerId(bobKeys.peerKey().publicKey());
  private final Digest groupId = Digest.sha256("alerts of Alice and Bob".getBytes(UTF_8));
  private final BlockingQueue<String> shown = new LinkedBlockingQueue<>();

  @Test
  void send_recipientOffline_isDeliveredLater() throws InterruptedException {
    KeyStore keys = aliceKeys;
    Store store = InMemStore.create();
    Transport transport = network.transport(keys.peerKey());

    Messenger messenger = Messenger.open(MessengerPorts.of(store, keys, transport));
    Group group = messenger.join(groupId, Set.of(alice, bob));
    Digest id = group.send("The pump has stopped.".getBytes(UTF_8));

    Map<Digest, Set<PeerId>> missing = group.unacknowledged(); // {id=[bob]}

    assertThat(missing).isEqualTo(Map.of(id, Set.of(bob)));
    bobReads(messenger.listenAddresses().get(0));
    messenger.close();
  }

  private void bobReads(PeerAddress address) throws InterruptedException {
    Store store = InMemStore.create();
    Transport transport = network.transport(bobKeys.peerKey());
    try (Messenger messenger = Messenger.open(MessengerPorts.of(store, bobKeys, transport))) {
      Group group = messenger.join(groupId, Set.of(alice, bob));
      messenger.dial(address); // One side dials, and the messenger reconnects.
      long last = store.states().get("alerts/last").map(ExampleTest::number).orElse(0L);
      group.subscribe(
          last,
          message -> {
            show(message.sender(), new String(message.body(), UTF_8));
            StateRecord heard = StateRecord.put("alerts/last", bytes(message.number()));
            store.commit(Batch.ofStates(List.of(heard)));
          });
      assertThat(shown.poll(30, TimeUnit.SECONDS)).isEqualTo("The pump has stopped.");
    }
  }

  private void show(PeerId sender, String text) {
    assertThat(sender).isEqualTo(alice);
    shown.add(text);
  }

  private static long number(byte[] bytes) {
    return Long.parseLong(new String(bytes, UTF_8));
  }

  private static byte[] bytes(long number) {
    return Long.toString(number).getBytes(UTF_8);
  }
}
