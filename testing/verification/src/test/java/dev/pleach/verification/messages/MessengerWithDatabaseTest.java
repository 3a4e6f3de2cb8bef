package dev.pleach.verification.messages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pTransports;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.dag.DatabaseId;
import dev.pleach.dag.Digest;
import dev.pleach.docdb.ApiBridge;
import dev.pleach.docdb.ChangeEvent;
import dev.pleach.docdb.Collection;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Filter;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.docdb.WatchStart;
import dev.pleach.mvds.Group;
import dev.pleach.mvds.Message;
import dev.pleach.mvds.Messenger;
import dev.pleach.mvds.MessengerPorts;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.PeerId;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a database and a messenger that share one encrypted store and one peer key, over libp2p.
 */
@Tag("integration")
class MessengerWithDatabaseTest {
  private static final long SECONDS_MAX = 60;
  private static final Digest GROUP = Digest.sha256("notices".getBytes(UTF_8));

  private static final class Device implements AutoCloseable {
    private final FileKeyStore keys;
    private final Store store;
    private final Pleach pleach;
    private final Messenger messenger;

    Device(Path home) {
      keys = FileKeyStore.in(home, "a password".getBytes(UTF_8));
      store = RocksStores.open(RocksStoreOptions.of(home).withKey(keys.storeKey()));
      pleach = Pleach.open(PleachOptions.builder(store, keys).transport(transport()).build());
      messenger = Messenger.open(MessengerPorts.of(store, keys, transport()));
    }

    private Transport transport() {
      PeerAddress listen = new PeerAddress("/ip4/127.0.0.1/tcp/0");
      return Libp2pTransports.create(keys.peerKey(), Libp2pOptions.defaults().withListen(listen));
    }

    PeerId id() {
      return messenger.self();
    }

    @Override
    public void close() {
      messenger.close();
      pleach.close();
      store.close();
    }
  }

  @Test
  void messagesAndDocuments_surviveARestart(@TempDir Path folder) throws Exception {
    String address;
    try (Device alice = new Device(folder.resolve("alice"));
        Device bob = new Device(folder.resolve("bob"))) {
      Database database = ApiBridge.createDatabase(alice.pleach);
      database.createCollection("todos").insertOne(Document.of("_id", "hedge"));
      address = database.address();
      Group group = alice.messenger.join(GROUP, Set.of(bob.id()));
      group.send(address.getBytes(UTF_8));
      assertThat(receiveInvite(bob, alice)).isEqualTo(address);

      bob.pleach.replica().addReplicator(alice.pleach.replica().listenAddresses().get(0));
      Collection todos =
          bob.pleach
              .joinDatabase(DatabaseId.parse(address))
              .awaitCollection("todos", Duration.ofSeconds(SECONDS_MAX));
      CompletableFuture<ChangeEvent> arrived = new CompletableFuture<>();
      todos.watch(Filter.all(), WatchStart.EXISTING, arrived::complete);
      assertThat(arrived.get(SECONDS_MAX, TimeUnit.SECONDS)).isNotNull();
    }
    try (Device bob = new Device(folder.resolve("bob"))) {
      assertThat(bob.messenger.groups().get(0).read(0, 10))
          .extracting(MessengerWithDatabaseTest::text)
          .containsExactly(address);
      assertThat(bob.pleach.databases().get(0).collection("todos").findById("hedge")).isPresent();
    }
  }

  private static String receiveInvite(Device guest, Device host) throws Exception {
    CompletableFuture<String> invite = new CompletableFuture<>();
    guest
        .messenger
        .join(GROUP, Set.of(host.id()))
        .subscribe(0, message -> invite.complete(text(message)));
    guest.messenger.dial(host.messenger.listenAddresses().get(0));
    host.messenger.dial(guest.messenger.listenAddresses().get(0));
    return invite.get(SECONDS_MAX, TimeUnit.SECONDS);
  }

  private static String text(Message message) {
    return new String(message.body(), UTF_8);
  }
}
