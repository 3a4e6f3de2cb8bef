package files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pleach.adapter.file.FileKeyStore;
import dev.pleach.adapter.inmem.InMemStore;
import dev.pleach.docdb.Database;
import dev.pleach.docdb.Document;
import dev.pleach.docdb.Pleach;
import dev.pleach.docdb.PleachOptions;
import dev.pleach.port.Store;
import dev.pleach.transport.MessageTransport;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests that two devices sync through a real broker, across restarts. */
class MqttSyncTest {
  @RegisterExtension static final Mosquitto BROKER = new Mosquitto();

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path folder;

  @Test
  void sync_brokerAndDeviceRestart_deliversEveryWrite() throws Exception {
    Store bobStore = InMemStore.create();
    BROKER.kill(); // A device must also start without the broker.
    try (Pleach alice = open("alice", InMemStore.create(), BROKER.uri())) {
      Database garden = alice.publicDatabase("garden");
      var todos = garden.createCollection("todos");
      var first = todos.insertOne(Document.of("title", "water the hedge"));
      BROKER.start();
      try (Pleach bob = open("bob", bobStore, BROKER.uri())) {
        bob.join(garden.invite().link()).setName("ours");
        assertThat(garden.awaitPeers(first, 1, TIMEOUT)).isTrue();

        BROKER.kill();
        var second = todos.insertOne(Document.of("title", "cut the hedge"));
        BROKER.start();
        assertThat(garden.awaitPeers(second, 1, TIMEOUT)).isTrue();
      }
      var third = todos.insertOne(Document.of("title", "plant a tree"));
      try (Pleach bob = open("bob", bobStore, BROKER.uri())) {
        assertThat(garden.awaitPeers(third, 1, TIMEOUT)).isTrue();
        assertThat(bob.publicDatabase("ours").collection("todos").countDocuments()).isEqualTo(3);
      }
    }
  }

  private Pleach open(String name, Store store, String uri) {
    var options = PleachOptions.builder(store, FileKeyStore.in(folder.resolve(name)));
    options.transport(key -> MessageTransport.over("mqtt", key, new MqttCarrier(uri)));
    return Pleach.open(options.build());
  }
}
