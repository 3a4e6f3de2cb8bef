package dev.pleach.docdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.inmem.InMemKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.adapter.libp2p.Libp2pOptions;
import dev.pleach.adapter.libp2p.Libp2pTransports;
import dev.pleach.adapter.rocksdb.RocksStoreOptions;
import dev.pleach.adapter.rocksdb.RocksStores;
import dev.pleach.dag.member.Role;
import dev.pleach.port.KeyStore;
import dev.pleach.port.PeerAddress;
import dev.pleach.port.Store;
import dev.pleach.port.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests sync between two applications that create their store, key store and transport adapters
 * explicitly.
 */
@Tag("integration")
class ExplicitAdaptersTest {
  private static final long TIMEOUT_SECONDS = 60;

  @Test
  void rocksDbAndInMemoryNodes_syncOverLibp2p(@TempDir Path folder) throws Exception {
    Path home = folder.resolve("alice");
    KeyStore keys = FileKeyStore.in(home); // home: a folder of this device's own
    Libp2pOptions options =
        Libp2pOptions.defaults().withListen(new PeerAddress("/ip4/127.0.0.1/tcp/0"));
    Transport transport = Libp2pTransports.create(keys.peerKey(), options);

    try (Store store = RocksStores.open(RocksStoreOptions.of(home));
        Pleach pleach =
            Pleach.open(PleachOptions.builder(store, keys).transport(transport).build())) {
      Database database = pleach.privateDatabase("garden");
      Collection todos = database.createCollection("todos");
      todos.insertOne(
          Document.of("_id", "hedge").with("title", "water the hedge").with("times", 0));
      todos.updateOne(
          Filter.eq("_id", "hedge"),
          Update.combine(Update.inc("times", 1), Update.push("by", "alice")));

      List<Document> done =
          todos.find(Filter.gt("times", 0)).sort(Sort.descending("times")).toList();
      List<Revision> history = todos.history("hedge");
      Invite invite = database.members().invite(InviteTerms.of(Role.READ));
      assertThat(done).hasSize(1);
      assertThat(history).hasSize(2);
      assertThat(receiveOnSecondNode(invite)).isEqualTo(done.get(0));
    }
  }

  private static Document receiveOnSecondNode(Invite invite) throws Exception {
    KeyStore keys = InMemKeyStore.create();
    Transport transport = Libp2pTransports.create(keys.peerKey(), Libp2pOptions.defaults());

    try (Store store = InMemStore.create();
        Pleach pleach =
            Pleach.open(PleachOptions.builder(store, keys).transport(transport).build())) {
      Database database = pleach.join(invite);
      Collection todos = database.awaitCollection("todos", Duration.ofSeconds(30));
      todos.watch(Filter.all(), WatchStart.EXISTING, event -> System.out.println(event.after()));
      CompletableFuture<Document> arrived = new CompletableFuture<>();
      todos.watch(
          Filter.gt("times", 0),
          WatchStart.EXISTING,
          event -> event.after().ifPresent(arrived::complete));
      return arrived.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
  }
}
